// The keys that the tasks of a pass get, from a server that issues them as a container's agent does
// ("Container credential provider" in the AWS SDKs and Tools Reference Guide).
import { join } from 'node:path';
import { credentialsFor, FileSystems } from '@lisping/storage/io';
import { s3Connector } from '@lisping/storage/s3';
import { expect, onTestFinished, test, vi } from 'vitest';
import { serveStub } from '../../test/support/stub-server.ts';
import { temporaryDirectory } from '../../test/support/temporary-directory.ts';
import { keysForPass } from './s3.ts';

const FILE = 's3://lake/in/a';

/** Returns a client that already has the keys `key-1`, which last ten more minutes. */
async function connectClient() {
  const source = { issued: 0, isDown: false };
  const url = await serveStub(() => {
    if (source.isDown) return [403];
    const Expiration = new Date(Date.now() + 600_000).toISOString();
    const AccessKeyId = `key-${++source.issued}`;
    return [200, { AccessKeyId, SecretAccessKey: 'secret', Token: 'token', Expiration }];
  });
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of Object.keys(process.env))
    if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  const missing = join(temporaryDirectory(), 'missing');
  vi.stubEnv('AWS_CONFIG_FILE', missing);
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', missing);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', url);
  const client = new FileSystems(s3Connector({ environment: {}, onWait() {} }));
  onTestFinished(() => client.close());
  await client.delegate([FILE]);
  const nextPass = async (locations = [FILE]) =>
    credentialsFor(await keysForPass(locations, {}, client), FILE);
  return { source, nextPass };
}

test('each pass gets new keys, once for all its buckets, and none if it does not use S3', async () => {
  const { nextPass } = await connectClient();
  expect(await nextPass(['s3://other/a', FILE])).toContain('"key-2"');
  expect(await nextPass([])).toBeNull();
  expect(await nextPass()).toContain('"key-3"');
});

test("a pass gets the client's keys while their source is down", async () => {
  const { source, nextPass } = await connectClient();
  source.isDown = true;
  expect(await nextPass()).toContain('"key-1"');
});
