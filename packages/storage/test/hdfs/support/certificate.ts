// Creates a self-signed certificate with Java's keytool, which is present wherever Hadoop is.
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Certificate } from './fault-proxy.ts';

/** `subjectAltName` is in keytool's syntax. The returned `ca` is what a client must trust. */
export async function selfSigned(
  subjectAltName = 'ip:127.0.0.1',
): Promise<{ server: Certificate; ca: string }> {
  const directory = await mkdtemp(join(tmpdir(), 'lisping-tls-'));
  const passphrase = 'changeit';
  const store = join(directory, 'store.p12');
  const keytool = async (...args: readonly string[]): Promise<string> => {
    const common = ['-keystore', store, '-storepass', passphrase, '-alias', 'here'];
    return (await promisify(execFile)('keytool', [...args, ...common])).stdout;
  };
  try {
    const names = ['-dname', 'CN=lisping', '-ext', `san=${subjectAltName}`, '-ext', 'bc:c'];
    const key = ['-keyalg', 'EC', '-groupname', 'secp256r1', '-storetype', 'PKCS12'];
    await keytool('-genkeypair', ...key, ...names);
    const ca = await keytool('-exportcert', '-rfc');
    return { server: { pfx: await readFile(store), passphrase }, ca };
  } finally {
    await rm(directory, { recursive: true });
  }
}
