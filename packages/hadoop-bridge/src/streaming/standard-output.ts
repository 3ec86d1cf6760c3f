// Buffered, blocking standard output. `writeSync` waits for the reader, so a child is never more
// than one pipe and one buffer ahead of Hadoop.
import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { errorCode } from '@lisping/core';
import { writeAll } from '@lisping/storage/io';

const BUFFER_BYTES = 64 * 1024;

/**
 * Moves the task's output to a new file descriptor, which it returns, and points descriptor 1 at
 * standard error. Otherwise anything that a subprocess of the job prints would become data. Only a
 * pipe, which is what Hadoop provides, can be reopened; in any other case this returns 1.
 */
export function isolateOutput(): number {
  if (!fstatSync(OUTPUT).isFIFO()) return OUTPUT;
  let output: number;
  let errors: number;
  try {
    output = reopen(OUTPUT);
    errors = reopen(ERRORS);
  } catch {
    return OUTPUT;
  }
  closeSync(OUTPUT);
  // The new file gets the lowest free descriptor, 1.
  openSync(`/dev/fd/${errors}`, constants.O_WRONLY | constants.O_APPEND);
  closeSync(errors);
  return output;
}

const OUTPUT = 1;
const ERRORS = 2;

/** Probes with a non-blocking open first: a blocking open would hang if the pipe has no reader. */
function reopen(fd: number): number {
  const path = `/dev/fd/${fd}`;
  closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
  return openSync(path, constants.O_WRONLY | constants.O_APPEND);
}

/** A buffered writer for a file descriptor. */
export class ByteOutput {
  readonly #fd: number;
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  #used = 0;
  /** The reader closed the pipe before everything was written. */
  isPipeClosed = false;

  constructor(fd: number) {
    this.#fd = fd;
  }

  write(bytes: Uint8Array, start = 0, end: number = bytes.length): void {
    const size = end - start;
    if (this.#used + size > BUFFER_BYTES) this.flush();
    if (size > BUFFER_BYTES) {
      this.#send(bytes.subarray(start, end));
    } else {
      this.#buffer.set(bytes.subarray(start, end), this.#used);
      this.#used += size;
    }
  }

  flush(): void {
    if (this.#used > 0) this.#send(this.#buffer.subarray(0, this.#used));
    this.#used = 0;
  }

  #send(bytes: Uint8Array): void {
    try {
      writeAll(this.#fd, bytes);
    } catch (error) {
      if (errorCode(error) === 'EPIPE') this.isPipeClosed = true;
      throw error;
    }
  }
}
