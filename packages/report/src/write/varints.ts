// Writes unsigned LEB128 varints as base64.
//
// Each byte holds seven bits, lowest first, and its top bit says that another byte follows: 300 is
// `AC 02`.

/** A growable buffer of integers from 0 to 2^53 - 1. */
export class Varints {
  #bytes = Buffer.alloc(64 * 1024);
  #length = 0;

  add(...values: readonly number[]): void {
    if (this.#length + values.length * BYTES_MAX > this.#bytes.length) {
      this.#bytes = Buffer.concat([this.#bytes], this.#bytes.length * 2);
    }
    for (const value of values) this.#one(value);
  }

  #one(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#length++] = rest;
  }

  base64(): string {
    return this.#bytes.toString('base64', 0, this.#length);
  }
}

/** The length of the longest varint: 53 bits at seven per byte. */
const BYTES_MAX = 8;
