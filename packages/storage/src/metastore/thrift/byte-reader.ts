// Buffers the chunks of a stream, so that a parser can take bytes regardless of where the chunks
// end.
import { MalformedReply, OversizedReply } from './values.ts';

/**
 * The limit for a reply, and so for any length in it. The names of a million partitions take about
 * 50 MB.
 */
const REPLY_MIB_MAX = 256;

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
    const length = decodeLength(await this.read(4));
    assertReplyBytes(length);
    return await this.read(length);
  }
}

/** Decodes a number of bytes or items. */
export function decodeLength(bytes: Buffer): number {
  const length = bytes.readInt32BE();
  if (length < 0) throw new MalformedReply(`it declares a length of ${length}`);
  return length;
}

export function assertReplyBytes(count: number): void {
  if (count > REPLY_MIB_MAX * 2 ** 20) throw new OversizedReply(`${REPLY_MIB_MAX} MiB`);
}
