// Decodes the blocks of Hadoop's SnappyCodec. A block is its decompressed length followed by chunks
// of raw Snappy, each preceded by its own length. Lengths are 32-bit big-endian. There is no checksum.
import { snappyUncompressor } from 'hysnappy';
import type { MemberDecoder } from './decoder.ts';

/** Hadoop's chunks hold 256 KiB by default. The limit keeps a corrupt length from using up memory. */
const CHUNK_BYTES_MAX = 64 * 1024 * 1024;
const INVALID = "invalid data for Hadoop's Snappy framing";

/** Creates a decoder that reads one block per call. */
export function createSnappyDecoder(): MemberDecoder {
  const uncompress = snappyUncompressor();
  return function* (input, write) {
    // Four zeros are an empty block or padding. Fewer are padding at the end of the file.
    const head = (yield* input.peek(4)).subarray(0, 4);
    if (head.every((byte) => byte === 0)) return input.skip(head.length);
    for (let left = (yield* input.take(4)).readUInt32BE(); left > 0;) {
      const compressedBytes = (yield* input.take(4)).readUInt32BE();
      if (compressedBytes > CHUNK_BYTES_MAX) throw new Error(INVALID);
      const chunk = yield* input.take(compressedBytes);
      const decompressedBytes = readVarint(chunk);
      if (decompressedBytes > Math.min(left, CHUNK_BYTES_MAX)) throw new Error(INVALID);
      write(uncompress(chunk, decompressedBytes));
      left -= decompressedBytes;
    }
  };
}

/** Reads the decompressed length that starts a chunk: 7 bits per byte, the lowest first. */
function readVarint(bytes: Uint8Array): number {
  let value = 0;
  for (const [index, byte] of bytes.subarray(0, 5).entries()) {
    value += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80) return value;
  }
  throw new Error(INVALID);
}
