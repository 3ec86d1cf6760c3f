// Sends a request body with backpressure. It first waits for `100 Continue`, so that a rejection
// arrives as a response instead of a broken connection. `100 Continue` does not mean that the file
// exists: a DataNode sends it before it asks the NameNode to create the file.
import type { ClientRequest } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { HttpResponse, Exchange } from './exchange.ts';
import type { ByteSource } from '../hdfs.ts';

/** Some servers never send `100 Continue`. RFC 9110 says to send the body after a while anyway. */
const CONTINUE_TIMEOUT_MS = 1000;

export interface Uploaded {
  readonly response: HttpResponse;
  /** The number of bytes sent. */
  readonly sent: number;
  /**
   * False if the response arrived before the last byte was sent, so it cannot confirm the upload.
   */
  readonly isComplete: boolean;
}

const PIECE_BYTES = 256 * 1024;

/** Splits a large buffer, so that the idle timeout applies to each piece instead of the whole. */
function* piecesOf(bytes: Uint8Array): Generator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) yield bytes.subarray(at, at + PIECE_BYTES);
}

export async function upload(
  request: ClientRequest,
  exchange: Exchange,
  source: ByteSource,
): Promise<Uploaded> {
  let isOver = false; // the request has been answered or has failed
  let wake = (): void => undefined;
  // Reuse one listener. A Promise.race per chunk would retain memory until the upload ends.
  const event = (): Promise<void> => new Promise((resolve) => void (wake = resolve));
  const end = (): void => {
    isOver = true;
    wake();
  };
  exchange.response.then(({ body }) => {
    // A connection with an unfinished request body cannot be reused.
    body.once('close', () => {
      if (!request.writableFinished) request.destroy();
    });
    end();
  }, end);
  for (const name of ['continue', 'drain']) request.on(name, () => wake());
  await Promise.race([event(), pause(CONTINUE_TIMEOUT_MS, null, { ref: false })]);
  exchange.enterPhase('source');
  let sent = 0;
  let isComplete = true;
  try {
    for await (const chunk of typeof source === 'function' ? source() : piecesOf(source)) {
      if (chunk.length === 0) continue;
      isComplete = !isOver;
      if (isOver) break;
      exchange.enterPhase('bytes');
      sent += chunk.length;
      request.write(chunk);
      while (request.writableNeedDrain && !isOver) await event();
      exchange.enterPhase('source');
    }
  } catch (error) {
    request.destroy(); // a partial body must not look complete to the server
    throw error;
  }
  if (!isOver) {
    exchange.enterPhase('response');
    request.end();
  }
  return { response: await exchange.response, sent, isComplete };
}
