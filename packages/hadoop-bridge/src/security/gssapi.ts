// Gets a SPNEGO token from the user's ticket cache, and verifies the server's reply. GSSAPI blocks
// while it waits for the KDC. It runs in a child process, because Node cannot exit while one of its
// threads is in a native call (docs/adr/0041-spnego.md).
import { fork } from 'node:child_process';
import type { GssapiResult } from './gssapi-process.ts';
import { KDC_TIMED_OUT, KDC_TIMEOUT_MS, noTokenError } from './kerberos-error.ts';

/** Whether the server's reply token proves that the server has the key of its principal. */
type Verify = (reply: string) => Promise<boolean>;

/**
 * Calls `use` with a token, which is valid for one request to the server at `url`. Returns null if
 * GSSAPI is not available.
 *
 * @throws LISPING_E_KERBEROS if there is no token.
 */
export async function withToken<T>(
  url: URL,
  use: (token: string, verify: Verify) => Promise<T>,
): Promise<T | null> {
  const child = fork(new URL('./gssapi-process.js', import.meta.url), [url.hostname], {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'], // for KRB5_TRACE=/dev/stderr
  });
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  const ended = new Promise<GssapiResult>((resolve) => {
    for (const event of ['error', 'exit']) child.on(event, () => resolve({ kind: 'unavailable' }));
  });
  const nextResult = (): Promise<GssapiResult> =>
    new Promise((resolve) => {
      setTimeout(resolve, KDC_TIMEOUT_MS, { kind: 'failed', reason: KDC_TIMED_OUT }).unref();
      child.once('message', resolve);
      void ended.then(resolve);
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
