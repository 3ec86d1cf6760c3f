// Authenticates to a server with the user's ticket cache, and verifies the server's reply. GSSAPI
// blocks while it waits for the KDC. It runs in a child process, because Node cannot exit while one
// of its threads is in a native call.
//
// Users expect every tool to use the ticket from `kinit`, and only the system's library knows a
// site's settings. The child calls that library through koffi, an optional dependency, so a cluster
// without Kerberos needs no native code. The npm package `kerberos` is not used, because it
// downloads or compiles a binary when it is installed.
import { fork, type ChildProcess } from 'node:child_process';
import type { GssapiRequest, GssapiResult } from './gssapi-process.ts';
import { KDC_TIMED_OUT, KDC_TIMEOUT_MS, kerberosError, noTokenError } from './kerberos-error.ts';

/** Whether the server's reply token proves that the server has the key of its principal. */
type Verify = (reply: string) => Promise<boolean>;

/**
 * Calls `use` with a SPNEGO token, which is valid for one request to the server at `url`. Returns
 * null if GSSAPI is not available.
 *
 * @throws LISPING_E_KERBEROS if there is no token, or the child process crashes.
 */
export async function withToken<T>(
  url: URL,
  environment: NodeJS.ProcessEnv,
  use: (token: string, verify: Verify) => Promise<T>,
): Promise<T | null> {
  const context = new GssapiContext(url, environment);
  try {
    const server = { type: 'service', text: `HTTP@${url.hostname}` } as const;
    const first = await context.request({ kind: 'start', mechanism: 'spnego', server });
    if (first.kind === 'unavailable') return null;
    if (first.kind === 'failed') throw noTokenError(context, first.reason);
    return await use(first.bytes.toString('base64'), async (reply) => {
      const result = await context.request({ kind: 'verify', bytes: Buffer.from(reply, 'base64') });
      return result.kind === 'ok';
    });
  } finally {
    context.close();
  }
}

/**
 * A security context with the server at `url`. It keeps the process alive only during a request.
 */
export class GssapiContext {
  readonly url: URL;
  readonly environment: NodeJS.ProcessEnv;
  readonly #child: ChildProcess;
  #rejectPending: ((error: Error) => void) | undefined;
  /** Set once the child process can no longer answer. */
  #failure: Error | undefined;

  constructor(url: URL, environment: NodeJS.ProcessEnv) {
    this.url = url;
    this.environment = environment;
    this.#child = fork(new URL('./gssapi-process.ts', import.meta.url), {
      env: environment,
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'], // for KRB5_TRACE=/dev/stderr
    });
    this.#child.unref();
    this.#child.channel?.unref();
    this.#child.on('error', ({ message }) => this.#fail(crashError(url, message)));
    // Unlike 'exit', 'close' follows the child's last message.
    this.#child.on('close', (code, signal) =>
      this.#fail(crashError(url, signal ?? `exit code ${code}`)),
    );
    process.once('exit', this.close);
  }

  /**
   * Performs one step. Requests must not overlap.
   *
   * @throws LISPING_E_KERBEROS if the KDC does not answer, or the child process crashes.
   */
  async request(request: GssapiRequest): Promise<GssapiResult> {
    if (this.#failure !== undefined) throw this.#failure;
    const timer = setTimeout(() => this.#fail(noTokenError(this, KDC_TIMED_OUT)), KDC_TIMEOUT_MS);
    try {
      return await new Promise((resolve, reject) => {
        this.#rejectPending = reject;
        this.#child.once('message', resolve);
        this.#child.send(request, () => {}); // if the child has ended, 'close' tells why
      });
    } finally {
      clearTimeout(timer);
    }
  }

  readonly close = (): void => {
    process.off('exit', this.close);
    this.#child.kill('SIGKILL');
  };

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#rejectPending?.(error);
  }
}

/**
 * Returns the error for a crash of the child process. A crash must not count as "GSSAPI is
 * unavailable": the caller would then fall back to curl, which does not verify the server.
 */
function crashError(url: URL, reason: string): Error {
  return kerberosError(
    url,
    `the GSSAPI process crashed (${reason})`,
    'Repeat the command with KRB5_TRACE=/dev/stderr to see how far it gets, and check NODE_OPTIONS.',
  );
}
