// A loopback HTTP server that ends with the current test, and a clock under which polling takes no
// time.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { assert, onTestFinished, vi } from 'vitest';

/** The real functions, since a test may call `skipSleeps` more than once. */
const { setTimeout: sleep, setImmediate: yieldToIo } = timers;

export interface StubRequest {
  readonly method: string;
  /** Decoded, and without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  /** The path and the query, as they were sent. */
  readonly target: string;
}

/**
 * A body that is neither text nor bytes is sent as JSON. `cut` closes the connection without a
 * reply.
 */
export type StubReply =
  readonly [status: number, body?: object | string, location?: string] | 'cut';

/** Starts a server, and returns its URL. */
export async function serveStub(
  answer: (request: StubRequest) => StubReply | Promise<StubReply>,
): Promise<string> {
  const server = createServer((request, response) => {
    const { method = '', url: target = '', headers } = request;
    const { pathname, searchParams: query } = new URL(target, 'http://stub');
    const respond = async (body: Buffer): Promise<void> => {
      const path = decodeURIComponent(pathname);
      const reply = await answer({ method, path, query, headers, body, target });
      if (reply === 'cut') {
        response.destroy();
        return;
      }
      const [status, content = '', location] = reply;
      const isBytes = Buffer.isBuffer(content);
      response.setHeader('Content-Type', isBytes ? 'application/octet-stream' : 'application/json');
      if (location !== undefined) response.setHeader('Location', location);
      response.statusCode = status;
      response.end(isBytes || typeof content === 'string' ? content : JSON.stringify(content));
    };
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => void respond(Buffer.concat(chunks)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const address = server.address();
  assert(typeof address === 'object' && address !== null);
  return `http://127.0.0.1:${address.port}`;
}

/**
 * Until the test ends, `setTimeout` of `node:timers/promises` returns at once, and advances
 * `performance.now()` by its delay. A timer with `ref: false` stays real, since it is a time limit
 * that races with other work. Returns the delays.
 */
export function skipSleeps(): readonly number[] {
  const delays: number[] = [];
  let now = Math.ceil(performance.now());
  const spies = [
    vi.spyOn(performance, 'now').mockImplementation(() => now),
    vi.spyOn(timers, 'setTimeout').mockImplementation((delay = 0, value, options) => {
      if (options?.ref === false) return sleep(delay, value, options);
      delays.push(delay);
      now += delay;
      return yieldToIo(value);
    }),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  return delays;
}
