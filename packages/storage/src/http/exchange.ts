// Applies timeouts to one request and its response. Each timeout covers a wait for the server, so
// neither a slow source of the request's body nor a slow reader of the response's can cause one.
//
// A timer checks at intervals whether any byte has moved. It counts its checks instead of reading a
// clock, since after a long synchronous task it runs before the bytes that are waiting.
import type { ClientRequest, IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { HttpError, type Timeout } from './errors.ts';

const CHECKS_PER_TIMEOUT = 4;

export interface Timeouts {
  /** The wait for the next bytes of a body, in either direction, and the default of the others. */
  readonly idleTimeoutMs: number;
  readonly connectTimeoutMs?: number;
  readonly responseTimeoutMs?: number;
}

/** Resolves once the headers of the response have arrived, or rejects with an `HttpError`. */
export function awaitResponse(
  request: ClientRequest,
  timeouts: Timeouts,
  onConnect: () => void,
): Promise<IncomingMessage> {
  const { idleTimeoutMs: idle, connectTimeoutMs = idle, responseTimeoutMs = idle } = timeouts;
  let hasConnected = false;
  let body: IncomingMessage | undefined;
  const findWait = (): Timeout | null => {
    if (!hasConnected) return { awaited: 'a connection', milliseconds: connectTimeoutMs };
    if (body !== undefined)
      return body.complete || body.readableLength > 0
        ? null
        : { awaited: 'data', milliseconds: idle };
    if (request.writableEnded) return { awaited: 'a response', milliseconds: responseTimeoutMs };
    return request.writableNeedDrain
      ? { awaited: 'the server to accept data', milliseconds: idle }
      : null;
  };
  const onUsable = (): void => {
    hasConnected = true;
    onConnect();
  };
  request.once('socket', (socket) => {
    // A TLS connection counts only after the handshake, since waiting does not fix a certificate.
    if (socket instanceof TLSSocket && !socket.getPeerFinished())
      socket.once('secureConnect', onUsable);
    else if (socket.connecting) socket.once('connect', onUsable);
    else onUsable();
  });

  return new Promise((resolve, reject) => {
    const intervalMs = Math.min(idle, connectTimeoutMs, responseTimeoutMs) / CHECKS_PER_TIMEOUT;
    let movedBytes = 0;
    let waitedMs = 0;
    const timer = setInterval(() => {
      const wait = findWait();
      const { socket } = request;
      const moved = hasConnected && socket !== null ? socket.bytesRead + socket.bytesWritten : 0;
      waitedMs = wait === null || moved !== movedBytes ? 0 : waitedMs + intervalMs;
      movedBytes = moved;
      if (wait === null || waitedMs < wait.milliseconds) return;
      clearInterval(timer);
      const error = new HttpError(wait, hasConnected);
      reject(error);
      (body ?? request).destroy(error);
    }, intervalMs).unref();
    request.once('close', () => clearInterval(timer));
    request.once('response', (response) => {
      body = response;
      resolve(response);
    });
    // Not `once`: destroying a request that has already failed can emit another error.
    request.on('error', (error) => reject(new HttpError(error, hasConnected)));
  });
}

/** Reads a whole body as UTF-8. Returns null if it has more than `bytesMax`. */
export async function readAtMost(
  body: AsyncIterable<Uint8Array>,
  bytesMax: number,
): Promise<string | null> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > bytesMax) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
