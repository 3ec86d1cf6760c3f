// A block of zstd must give the same result with Node's decoder, where it exists, as with fzstd.
import { expect, test } from 'vitest';
import { decompressBlock } from './block.ts';

/** `a\nbb\r\nccc` in one raw block, with a checksum. */
const FRAME = '28b52ffd 0458 490000 610a62620d0a636363 5675f43d';

function decompress(hex: string, bytesMax = 100): string {
  const bytes = Buffer.from(hex.replaceAll(' ', ''), 'hex');
  return Buffer.from(decompressBlock('zstd', bytes, bytesMax)).toString();
}

test('reads one frame, several frames, and padding', () => {
  expect(decompress(FRAME, 9)).toBe('a\nbb\r\nccc');
  expect(decompress(`${FRAME} 0000 ${FRAME}`)).toBe('a\nbb\r\nccc'.repeat(2));
});

test.each([
  ['a block has more than 8 bytes', FRAME, 8],
  ['a block has more than 0 bytes', '28b52ffd 2001 090000 61', 0],
  ['unexpected end of file', FRAME.slice(0, -2), 100],
  ['invalid zstd data', `${FRAME} 01020304`, 100],
  ['incorrect checksum', FRAME.replace('610a', '620a'), 100],
  ['incorrect length', '28b52ffd 2002 080000 61 010000', 100],
  ['its window exceeds 128 MiB', '28b52ffd 00a0 010000', 100],
  ['it was compressed with a dictionary', '28b52ffd 0158 07 010000', 100],
])('reports that %s', (message, hex, bytesMax) => {
  expect(() => decompress(hex, bytesMax)).toThrow(message);
});
