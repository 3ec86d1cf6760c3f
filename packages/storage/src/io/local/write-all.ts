// A synchronous write that also works on a pipe.
import { writeSync } from 'node:fs';
import { errorCode } from '@lisping/core';

const RETRY_MS = 2;

/** Writes all bytes. Retries on EAGAIN, which a non-blocking pipe returns if its reader is slow. */
export function writeAll(fd: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(fd, bytes, done);
    } catch (error) {
      if (errorCode(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}
