// Decodes the blocks of Hadoop's SnappyCodec. A block is its decompressed length followed by chunks
// of raw Snappy, each preceded by its own length. Lengths are 32-bit big-endian. There is no
// checksum.
import { hysnappy } from '../libraries.ts';
import { limitError, MIB } from '../limit-error.ts';
import { OutputTooLong, type MemberDecoder } from './decoder.ts';

/** A chunk is decoded in memory. Hadoop's hold 256 KiB by default. */
const CHUNK_BYTES_MAX = 64 * MIB;
/** The highest possible compression ratio, since three bytes of Snappy stand for at most 64. */
const RATIO_MAX = 22;
const VARINT_BYTES_MAX = 5;
const INVALID = 'invalid Snappy data';

/** Creates a decoder that reads one block per call. */
export function createSnappyDecoder(): MemberDecoder {
  return function* (input, write) {
    // Four zeros are an empty block or padding. Fewer are padding at the end of the file.
    const head = (yield* input.peek(4)).subarray(0, 4);
    if (head.every((byte) => byte === 0)) return input.skip(head.length);
    for (let left = (yield* input.take(4)).readUInt32BE(); left > 0;) {
      const compressedBytes = (yield* input.take(4)).readUInt32BE();
      const length = readLength(yield* input.peek(VARINT_BYTES_MAX), compressedBytes);
      if (length > left) throw new Error(INVALID);
      // No compressor adds as much to data that it cannot compress.
      if (compressedBytes > 32 + 2 * length) throw new Error(INVALID);
      if (length > CHUNK_BYTES_MAX) {
        const problem = `a Snappy chunk exceeds the limit of ${CHUNK_BYTES_MAX / MIB} MiB`;
        const hint = 'Write it again with a smaller io.compression.codec.snappy.buffersize.';
        throw limitError(problem, hint);
      }
      write(uncompressSnappy(yield* input.take(compressedBytes), length));
      left -= length;
    }
  };
}

let uncompress: ((input: Uint8Array, length: number) => Uint8Array) | undefined;

/** Decodes raw Snappy, and throws `OutputTooLong` if the result would exceed `bytesMax`. */
export function uncompressSnappy(chunk: Uint8Array, bytesMax: number): Uint8Array {
  const length = readLength(chunk, chunk.length);
  if (length > bytesMax) throw new OutputTooLong(bytesMax);
  return (uncompress ??= hysnappy().snappyUncompressor())(chunk, length);
}

/**
 * Reads the decompressed length that starts a chunk: 7 bits per byte, the lowest first. Throws if a
 * chunk of `compressedBytes` cannot hold that much.
 */
function readLength(start: Uint8Array, compressedBytes: number): number {
  let length = 0;
  for (const [index, byte] of start.subarray(0, VARINT_BYTES_MAX).entries()) {
    length += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80 && length <= compressedBytes * RATIO_MAX) return length;
  }
  throw new Error(INVALID);
}
