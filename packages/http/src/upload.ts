// Sends the body of a request with backpressure. With the header `Expect`, it first waits for `100
// Continue`, so that a rejection arrives as a response instead of a broken connection.
import type { ClientRequest } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { Exchange } from './exchange.ts';

/** Some servers never send `100 Continue`. RFC 9110 says to send the body after a while anyway. */
const CONTINUE_TIMEOUT_MS = 1000;
const PIECE_BYTES = 256 * 1024;

export interface Uploaded {
  /** The number of bytes sent. */
  readonly sent: number;
  /** False if the exchange ended before the last byte was sent, so no response can confirm it. */
  readonly isComplete: boolean;
}

/** Sends a body, and ends the request. If the body throws, so does the exchange's response. */
export async function upload(
  request: ClientRequest,
  exchange: Exchange,
  body: Uint8Array | AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Uploaded> {
  let isOver = false; // the request has been answered or has failed
  let wake = (): void => undefined;
  // Reuse one listener. A Promise.race per chunk would retain memory until the upload ends.
  const event = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
    });
  const end = (): void => {
    isOver = true;
    wake();
  };
  exchange.response.then((response) => {
    // A connection with an unfinished request body cannot be reused.
    response.body.once('close', () => {
      if (!request.writableFinished) request.destroy();
    });
    end();
  }, end);
  for (const name of ['continue', 'drain']) request.on(name, () => wake());
  if (request.hasHeader('expect'))
    await Promise.race([event(), pause(CONTINUE_TIMEOUT_MS, null, { ref: false })]);
  exchange.enterPhase('source');
  let sent = 0;
  try {
    for await (const chunk of body instanceof Uint8Array ? piecesOf(body) : body) {
      if (chunk.length === 0) continue;
      if (isOver) return { sent, isComplete: false };
      exchange.enterPhase('bytes');
      sent += chunk.length;
      request.write(chunk);
      while (request.writableNeedDrain && !isOver) await event();
      exchange.enterPhase('source');
    }
  } catch (error) {
    exchange.fail(error);
    throw error;
  }
  if (!isOver) {
    exchange.enterPhase('response');
    request.end();
  }
  return { sent, isComplete: true };
}

/** Splits a large buffer, so that the idle timeout applies to each piece instead of the whole. */
function* piecesOf(bytes: Uint8Array): Generator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) yield bytes.subarray(at, at + PIECE_BYTES);
}
