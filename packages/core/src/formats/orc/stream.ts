// The bytes of one stream of a column. They are decompressed a chunk at a time, so memory holds
// only the compressed stripe.
import { decompressChunks, type Codec } from './compression.ts';

/** Returns the next `count` values of a stream or a column. */
export type Next<T> = (count: number) => T;

export class Stream {
  /** The decompressed bytes at hand. Any read may replace this array, but none modifies it. */
  bytes: Uint8Array = new Uint8Array(0);
  readonly storedBytes: number;
  #at = 0;
  readonly #chunks: Iterator<Uint8Array, undefined>;

  constructor(stored: Uint8Array, codec: Codec) {
    this.storedBytes = stored.length;
    this.#chunks = decompressChunks(stored, codec);
  }

  /** Moves past `length` bytes, and returns the position of the first in `bytes`. */
  skip(length: number): number {
    if (this.#at + length > this.bytes.length) this.#fill(length);
    const at = this.#at;
    this.#at += length;
    return at;
  }

  byte(): number {
    if (this.#at === this.bytes.length) this.#fill(1);
    return this.bytes[this.#at++]!;
  }

  /** Returns a view of the next bytes. */
  take(length: number): Uint8Array {
    const at = this.skip(length);
    return this.bytes.subarray(at, at + length);
  }

  /**
   * Joins the unread bytes with further chunks until there are `length`, since a value may span
   * chunks.
   */
  #fill(length: number): void {
    const unread = this.bytes.subarray(this.#at);
    const pieces = unread.length === 0 ? [] : [unread];
    for (let available = unread.length; available < length;) {
      const chunk = this.#chunks.next().value;
      if (chunk === undefined) throw new Error('a column ends before its last value');
      if (chunk.length > 0) pieces.push(chunk);
      available += chunk.length;
    }
    const joined = pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces);
    // The `slice` of a Buffer would not copy.
    this.bytes = new Uint8Array(joined.buffer, joined.byteOffset, joined.length);
    this.#at = 0;
  }
}
