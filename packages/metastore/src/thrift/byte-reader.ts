// Buffers the chunks of a stream, so that a parser can take bytes regardless of where the chunks
// end.
import { MalformedReply } from './values.ts';

/**
 * The limit for a reply, and so for any length in it. The names of a million partitions take about
 * 50 MB.
 */
export const REPLY_BYTES_MAX: number = 256 * 2 ** 20;

export class ByteReader {
  readonly #nextChunk: () => Promise<Buffer>;
  #buffer: Buffer = Buffer.alloc(0);
  #offset = 0;

  /** @param nextChunk - Rejects at the end of the stream. */
  constructor(nextChunk: () => Promise<Buffer>) {
    this.#nextChunk = nextChunk;
  }

  /** Takes `length` bytes if they have arrived, and otherwise returns null. */
  tryRead(length: number): Buffer | null {
    if (this.#offset + length > this.#buffer.length) return null;
    this.#offset += length;
    return this.#buffer.subarray(this.#offset - length, this.#offset);
  }

  async read(length: number): Promise<Buffer> {
    const buffered = this.tryRead(length);
    if (buffered !== null) return buffered;
    const chunks = [this.#buffer.subarray(this.#offset)];
    let available = this.#buffer.length - this.#offset;
    while (available < length) {
      const chunk = await this.#nextChunk();
      chunks.push(chunk);
      available += chunk.length;
    }
    this.#buffer = Buffer.concat(chunks);
    this.#offset = length;
    return this.#buffer.subarray(0, length);
  }

  /** Reads a length of four bytes, and then that many bytes. */
  async readFrame(): Promise<Buffer> {
    return await this.read(decodeLength(await this.read(4)));
  }
}

/** Decodes a number of bytes or items. */
export function decodeLength(bytes: Buffer, max: number = REPLY_BYTES_MAX): number {
  const length = bytes.readUInt32BE();
  if (length > max) throw new MalformedReply(`it declares a length of ${length}`);
  return length;
}
