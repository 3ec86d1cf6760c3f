// Reads standard input synchronously. The child reads only when it needs more, so the pipe applies
// backpressure to Hadoop.
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { errorCode } from '@lisping/core';

const CHUNK_BYTES = 256 * 1024;
const WAIT_MS = 2;

/** `next` returns a chunk that is valid until the next call, or null at the end. */
export interface ByteStream {
  next(): Uint8Array | null;
}

/**
 * Moves the task's input to a new file descriptor, which it returns, and points descriptor 0 at
 * /dev/null. Otherwise a subprocess of the job could consume records. Only a pipe, which is what
 * Hadoop provides, can be reopened; in any other case this returns 0.
 */
export function isolateInput(): number {
  if (!fstatSync(0).isFIFO()) return 0;
  let input: number;
  try {
    input = openSync('/dev/fd/0', 'r');
  } catch {
    return 0;
  }
  closeSync(0);
  openSync('/dev/null', 'r'); // gets the lowest free descriptor, 0
  return input;
}

/**
 * Reads from a file descriptor.
 *
 * @example
 * for (let chunk = input.next(); chunk !== null; chunk = input.next()) parser.write(chunk);
 */
export function readStream(fd: number): ByteStream {
  const buffer = new Uint8Array(CHUNK_BYTES);
  return {
    next() {
      const got = readWaiting(fd, buffer);
      return got === 0 ? null : buffer.subarray(0, got);
    },
  };
}

function readWaiting(fd: number, buffer: Uint8Array): number {
  for (;;) {
    try {
      return readSync(fd, buffer);
    } catch (error) {
      const code = errorCode(error);
      if (code === 'EOF') return 0; // how Windows signals the end of a pipe
      if (code !== 'EAGAIN') throw error;
      // The parent process has made the pipe non-blocking.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, WAIT_MS);
    }
  }
}
