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

/**
 * Thrown if the output would be longer than the caller allows. Only the caller knows whether that
 * is a limit, or a length that the file itself has declared, so that the file is corrupt.
 */
export class OutputTooLong extends Error {
  constructor(bytesMax: number) {
    super(`a block has more than ${bytesMax} bytes`);
  }
}

/** The compressed bytes that have arrived and have not been consumed yet. */
export class ByteQueue {
  #bytes: Buffer = Buffer.alloc(0);
  /** The chunks after `#bytes`. Joining them one by one would take quadratic time. */
  #chunks: Buffer[] = [];
  #length = 0;
  #hasEnded = false;

  /** Copies `chunk`, so the views that the other methods return stay valid. */
  push(chunk: Uint8Array): void {
    this.#chunks.push(Buffer.from(chunk));
    this.#length += chunk.length;
  }

  end(): void {
    this.#hasEnded = true;
  }

  /** Returns all queued bytes, which are fewer than `length` only at the end of the file. */
  *peek(length: number): Decoding<Buffer> {
    while (this.#length < length && !this.#hasEnded) yield;
    if (this.#chunks.length > 0) {
      const parts = this.#bytes.length === 0 ? this.#chunks : [this.#bytes, ...this.#chunks];
      this.#bytes = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
      this.#chunks = [];
    }
    return this.#bytes;
  }

  /** Consumes bytes that `peek` has returned. */
  skip(length: number): void {
    this.#bytes = this.#bytes.subarray(length);
    this.#length -= length;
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
