// Writes unsigned LEB128 varints as base64.
import { appendVarint, ByteWriter } from '@lisping/core';

/** A growable buffer of integers from 0 to 2^53 - 1. */
export class Varints {
  readonly #out = new ByteWriter(64 * 1024);

  add(...values: readonly number[]): void {
    for (const value of values) appendVarint(this.#out, value);
  }

  base64(): string {
    return Buffer.from(this.#out.bytes.buffer).toString('base64', 0, this.#out.length);
  }
}
