// Decodes bzip2 streams block by block. The library verifies the CRCs.
import { unbzip2 } from '../libraries.ts';
import { OUT_BYTES, TRUNCATED, type MemberDecoder } from './decoder.ts';

const BLOCK_BYTES_MAX = 900_000;
/**
 * The input to buffer before decoding a block, because the library cannot wait for more within one.
 * A compressed block takes at most 20 bits per byte, plus its Huffman tables.
 */
const COMPRESSED_BLOCK_BYTES_MAX = 2_400_000;

export function createBzip2Decoder(): MemberDecoder {
  const bzip2 = unbzip2();
  const work = new Int32Array(BLOCK_BYTES_MAX);
  const out = new Uint8Array(OUT_BYTES);
  return function* (input, write) {
    let bytes = yield* input.peek(4);
    let position = 0; // in bits
    const bits = (count: number | null): number => {
      const end = count === null ? (position + 7) & ~7 : position + count;
      if (end > bytes.length * 8) throw new Error(TRUNCATED);
      let value = 0;
      for (; position < end; position++) {
        value = (value << 1) | ((bytes[position >> 3]! >> (7 - (position & 7))) & 1);
      }
      return value;
    };
    let used = 0;
    const flush = (): void => {
      write(out.subarray(0, used));
      used = 0;
    };
    const writeByte = (byte: number): void => {
      out[used++] = byte;
      if (used === OUT_BYTES) flush();
    };
    try {
      const blockBytes = bzip2.header(bits) * 100_000;
      for (let crc: number | null = 0; crc !== null;) {
        bytes = (yield* input.peek(COMPRESSED_BLOCK_BYTES_MAX)).subarray(
          0,
          COMPRESSED_BLOCK_BYTES_MAX,
        );
        crc = bzip2.decompress(bits, writeByte, work, blockBytes, crc);
        input.skip(position >> 3);
        position &= 7;
      }
    } catch (error) {
      // The library's messages do not describe the problem.
      const isOfLibrary = error instanceof Error && error.name === 'Bzip2Error';
      throw isOfLibrary ? new Error('invalid bzip2 data') : error;
    }
    flush();
    yield* input.skipPadding();
  };
}
