// The interface of decompressors. The engine pushes chunks, whereas a container format is easier to
// read by pulling, so a decoder is a generator that yields whenever it needs more input.

/** A computation that suspends until more input has arrived. */
export type Decoding<T> = Generator<void, T, void>;

/** Decodes one member (a stream, frame or block), and throws if it is corrupt. */
export type MemberDecoder = (
  input: ByteQueue,
  write: (bytes: Uint8Array) => void,
) => Decoding<void>;

export const OUT_BYTES: number = 256 * 1024;
export const TRUNCATED = 'unexpected end of file';

/** The compressed bytes that have arrived and have not been consumed yet. */
export class ByteQueue {
  #bytes: Buffer = Buffer.alloc(0);
  #hasEnded = false;

  /** Copies `chunk`, so the views that the other methods return stay valid. */
  push(chunk: Uint8Array): void {
    this.#bytes = Buffer.concat([this.#bytes, chunk]);
  }

  end(): void {
    this.#hasEnded = true;
  }

  /** Returns all queued bytes, which are fewer than `length` only at the end of the file. */
  *peek(length: number): Decoding<Buffer> {
    while (this.#bytes.length < length && !this.#hasEnded) yield;
    return this.#bytes;
  }

  /** Consumes bytes that `peek` has returned. */
  skip(length: number): void {
    this.#bytes = this.#bytes.subarray(length);
  }

  /** Consumes exactly `length` bytes. */
  *take(length: number): Decoding<Buffer> {
    const bytes = yield* this.peek(length);
    if (bytes.length < length) throw new Error(TRUNCATED);
    this.skip(length);
    return bytes.subarray(0, length);
  }

  /** Consumes the zeros with which tapes and block devices pad a file. */
  *skipPadding(): Decoding<void> {
    for (let bytes = yield* this.peek(1); bytes[0] === 0; bytes = yield* this.peek(1)) {
      const end = bytes.findIndex((byte) => byte !== 0);
      this.skip(end < 0 ? bytes.length : end);
    }
  }
}
