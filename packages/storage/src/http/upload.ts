// Sends the body of a request with backpressure. With the header `Expect`, it first waits for `100
// Continue`, so that a rejection arrives as a response instead of a broken connection.
import type { ClientRequest } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

/** Some servers never send `100 Continue`. RFC 9110 says to send the body after a while anyway. */
const CONTINUE_TIMEOUT_MS = 1000;
const PIECE_BYTES = 256 * 1024;

export type Body = Uint8Array | AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Sends a body, and ends the request. It stops once the request is answered or has failed. */
export async function upload(
  request: ClientRequest,
  body: Body,
  onSent: (bytes: number) => void,
): Promise<void> {
  let isOver = false;
  let wake = (): void => undefined;
  // Reuse one listener. A Promise.race per chunk would retain memory until the upload ends.
  const event = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
    });
  for (const name of ['continue', 'drain', 'response', 'close']) {
    request.on(name, () => {
      isOver ||= name === 'response' || name === 'close';
      wake();
    });
  }
  if (request.hasHeader('expect'))
    await Promise.race([event(), pause(CONTINUE_TIMEOUT_MS, null, { ref: false })]);
  if (isOver) return;
  for await (const chunk of body instanceof Uint8Array ? piecesOf(body) : body) {
    if (isOver) return;
    onSent(chunk.length);
    request.write(chunk);
    while (request.writableNeedDrain && !isOver) await event();
  }
  if (!isOver) request.end();
}

/** Splits a large buffer, so that the idle timeout applies to each piece instead of the whole. */
function* piecesOf(bytes: Uint8Array): Generator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) yield bytes.subarray(at, at + PIECE_BYTES);
}
