// Reads the fields of a binary format from bytes in memory, with every length checked.

/** Thrown by a read past the end. `end` is the number of bytes that the read needed. */
export class EndOfBytes extends Error {
  readonly end: number;

  constructor(end: number) {
    super('it is truncated, or a length in it is corrupt');
    this.end = end;
  }
}

export class Cursor {
  readonly bytes: Buffer;
  at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Moves past `length` bytes, and returns the position of the first. */
  skip(length: number): number {
    const { at } = this;
    if (!(length >= 0)) throw new Error('a length in it is negative');
    if (at + length > this.bytes.length) throw new EndOfBytes(at + length);
    this.at += length;
    return at;
  }

  byte(): number {
    return this.bytes[this.skip(1)]!;
  }

  /** Returns a view, which is only for use within the parser. */
  take(length: number): Buffer {
    return this.bytes.subarray(this.skip(length), this.at);
  }

  /** Throws if bytes are left, which means that a count or a length was wrong. */
  assertDone(): void {
    if (this.at < this.bytes.length) throw new Error('it has bytes that belong to no record');
  }
}
