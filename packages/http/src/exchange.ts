// Applies timeouts to one request and its response. Each timeout covers a wait for the server, so
// neither a slow source of the request's body nor a slow reader of the response's can cause one.
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { HttpError } from './errors.ts';

/** A body is checked this often within its timeout. */
const CHECKS_PER_TIMEOUT = 4;

export interface Timeouts {
  readonly connectTimeoutMs: number;
  /** The wait for the headers of the response. */
  readonly responseTimeoutMs: number;
  /** The wait for the next bytes of a body, in either direction. */
  readonly idleTimeoutMs: number;
}

/** The caller must read or destroy the body. It throws if it stalls or is cut off. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: IncomingMessage;
}

/** The request waits for the server to accept bytes, for its response, or for its own source. */
type Phase = 'bytes' | 'response' | 'source';

export interface Exchange {
  /** Rejects with an `HttpError`, or with the argument of `fail`. */
  readonly response: Promise<HttpResponse>;
  /** Restarts the timeout. */
  enterPhase(next: Phase): void;
  /** Breaks the connection, so that a partial body cannot look complete to the server. */
  fail(error: unknown): void;
}

/** Starts the timeouts of a new request. The caller sends the request. */
export function beginExchange(
  request: ClientRequest,
  timeouts: Timeouts,
  onConnect?: () => void,
): Exchange {
  let state: 'connecting' | 'connected' | 'over' = 'connecting';
  let phase: Phase = 'response';
  let timer: NodeJS.Timeout | undefined;
  let reject: (error: unknown) => void;
  const finish = (): void => {
    state = 'over';
    clearTimeout(timer);
  };
  const fail = (error: unknown): void => {
    finish();
    reject(error);
    request.destroy();
  };
  const waitFor = (awaited: string, milliseconds: number): void => {
    const onTimeout = (): void =>
      fail(new HttpError({ awaited, milliseconds }, state === 'connected'));
    timer = setTimeout(onTimeout, milliseconds);
  };
  const enterPhase = (next: Phase): void => {
    phase = next;
    if (state !== 'connected') return;
    clearTimeout(timer);
    if (next === 'bytes') waitFor('the server to accept data', timeouts.idleTimeoutMs);
    else if (next === 'response') waitFor('a response', timeouts.responseTimeoutMs);
  };
  const onUsable = (): void => {
    if (state !== 'connecting') return;
    state = 'connected';
    onConnect?.();
    enterPhase(phase);
  };

  waitFor('a connection', timeouts.connectTimeoutMs);
  request.once('socket', (socket) => {
    // A TLS connection counts only after the handshake, since waiting does not fix a certificate.
    if (socket instanceof TLSSocket && !socket.getPeerFinished())
      socket.once('secureConnect', onUsable);
    else if (socket.connecting) socket.once('connect', onUsable);
    else onUsable();
  });
  const response = new Promise<HttpResponse>((resolve, rejectResponse) => {
    reject = rejectResponse;
    request.once('response', (body) => {
      finish();
      watchBody(body, timeouts.idleTimeoutMs);
      resolve({ status: body.statusCode ?? 0, headers: body.headers, body });
    });
    // Not `once`: destroying a request that has already failed can emit another error.
    request.on('error', (error) => {
      reject(new HttpError(error, state === 'connected'));
      finish();
    });
  });
  response.catch(() => undefined); // an upload may await the response only after its body
  return { response, enterPhase, fail };
}

/**
 * Destroys a body if nothing arrives while its buffer is empty. It counts checks instead of setting
 * one timer, which could fire after a long synchronous task although bytes are waiting.
 */
function watchBody(body: IncomingMessage, milliseconds: number): void {
  const { socket } = body;
  let bytesRead = socket.bytesRead;
  let idleChecks = 0;
  const timer = setInterval(() => {
    const isIdle = body.readableLength === 0 && socket.bytesRead === bytesRead;
    bytesRead = socket.bytesRead;
    idleChecks = isIdle ? idleChecks + 1 : 0;
    if (body.complete) clearInterval(timer);
    else if (idleChecks === CHECKS_PER_TIMEOUT)
      body.destroy(new HttpError({ awaited: 'data', milliseconds }, true));
  }, milliseconds / CHECKS_PER_TIMEOUT).unref();
  body.once('close', () => clearInterval(timer));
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
