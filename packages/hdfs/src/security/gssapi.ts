// Gets a SPNEGO token from the user's ticket cache, and verifies the server's reply. GSSAPI blocks
// while it waits for the KDC. It runs in a child process, because Node cannot exit while one of its
// threads is in a native call (docs/internals/adr/0041-spnego.md).
import { fork } from 'node:child_process';
import type { GssapiResult } from './gssapi-process.ts';
import { KDC_TIMED_OUT, KDC_TIMEOUT_MS, kerberosError, noTokenError } from './kerberos-error.ts';

/** Whether the server's reply token proves that the server has the key of its principal. */
type Verify = (reply: string) => Promise<boolean>;

/**
 * Calls `use` with a token, which is valid for one request to the server at `url`. Returns null if
 * GSSAPI is not available.
 *
 * @throws LISPING_E_KERBEROS if there is no token, or the child process crashes.
 */
export async function withToken<T>(
  url: URL,
  environment: NodeJS.ProcessEnv,
  use: (token: string, verify: Verify) => Promise<T>,
): Promise<T | null> {
  const child = fork(new URL('./gssapi-process.js', import.meta.url), [url.hostname], {
    env: environment,
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'], // for KRB5_TRACE=/dev/stderr
  });
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  // Unlike 'exit', 'close' follows the child's last message.
  const ended = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(message));
    child.on('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  const nextResult = (): Promise<GssapiResult> =>
    new Promise((resolve, reject) => {
      setTimeout(resolve, KDC_TIMEOUT_MS, { kind: 'failed', reason: KDC_TIMED_OUT }).unref();
      child.once('message', resolve);
      void ended.then((reason) => reject(crashError(url, reason)));
    });
  try {
    const first = await nextResult();
    if (first.kind === 'unavailable') return null;
    if (first.kind === 'failed') throw noTokenError(url, first.reason);
    return await use(first.token, async (reply) => {
      child.send(reply);
      return (await nextResult()).kind === 'ok';
    });
  } finally {
    process.off('exit', kill);
    kill();
  }
}

/**
 * Returns the error for a crash of the child process. A crash must not count as "GSSAPI is unavailable": the caller
 * would then fall back to curl, which does not verify the server.
 */
function crashError(url: URL, reason: string): Error {
  return kerberosError(
    url,
    `the GSSAPI process crashed (${reason})`,
    'Repeat the command with KRB5_TRACE=/dev/stderr to see how far it gets, and check NODE_OPTIONS.',
  );
}
