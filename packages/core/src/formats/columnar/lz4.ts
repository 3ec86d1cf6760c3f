// Decompresses a raw block of LZ4. The library checks no length, and fills a short result with
// zeros.
import { Cursor } from '../binary/cursor.ts';
import { lz4 } from '../libraries.ts';

const LZ4_MATCH_MIN = 4;

/** Throws a plain `Error` if the block is corrupt, or would exceed `bytesMax`. */
export function decompressLz4(block: Uint8Array, bytesMax: number): Uint8Array {
  return lz4().decompressLz4Raw(block, measureLz4(block, bytesMax));
}

/**
 * Returns the decompressed length of an LZ4 block, which the library needs.
 * A block alternates between literals and matches, and a token has the lengths of both.
 */
function measureLz4(block: Uint8Array, bytesMax: number): number {
  const cursor = new Cursor(block);
  for (let total = 0; total <= bytesMax;) {
    const token = cursor.byte();
    const literals = readLz4Length(cursor, token >> 4);
    cursor.skip(literals);
    if (cursor.at === block.length) return total + literals;
    cursor.skip(2); // the distance of the match
    total += literals + LZ4_MATCH_MIN + readLz4Length(cursor, token & 15);
  }
  throw new Error('a block of LZ4 is too long');
}

/**
 * A length of 15 in a token continues with the next bytes, up to the first that is less than 255.
 */
function readLz4Length(cursor: Cursor, inToken: number): number {
  if (inToken < 15) return inToken;
  for (let length = inToken; ; length += 255) {
    const byte = cursor.byte();
    if (byte < 255) return length + byte;
  }
}
