// Tests the frames, limits and errors of zstd, and the reuse of its decoder.
import { expect, test } from 'vitest';
import { decompressBlock } from './block.ts';
import { createDecompressingParser } from './decompress.ts';

/** `a\nbb\r\nccc` in one raw block, with a checksum. */
const FRAME = '28b52ffd 0458 490000 610a62620d0a636363 5675f43d';
const TEXT = 'a\nbb\r\nccc';
/** A skippable frame with three bytes. */
const SKIPPABLE = '502a4d18 03000000 010203';

const parseHex = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');

function decompress(hex: string, bytesMax = 100): string {
  return Buffer.from(decompressBlock('zstd', parseHex(hex), bytesMax)).toString();
}

test('reads one frame, several frames, padding and skippable frames', () => {
  expect(decompress(FRAME, 9)).toBe(TEXT);
  expect(decompress(`${FRAME} 0000 ${FRAME}`)).toBe(TEXT.repeat(2));
  expect(decompress(`${SKIPPABLE} ${FRAME} ${SKIPPABLE}`)).toBe(TEXT);
});

test.each([
  ['a block has more than 8 bytes', FRAME, 8],
  ['a block has more than 0 bytes', '28b52ffd 2001 090000 61', 0],
  ['unexpected end of file', FRAME.slice(0, -2), 100],
  ['unexpected end of file', SKIPPABLE.slice(0, -2), 100],
  ['invalid zstd data', `${FRAME} 01020304`, 100],
  ['incorrect checksum', FRAME.replace('610a', '620a'), 100],
  ['invalid zstd data', '28b52ffd 2002 080000 61 010000', 100],
  ['its zstd window exceeds the limit of 128 MiB', '28b52ffd 00a0 010000', 100],
  ['it was compressed with a dictionary', '28b52ffd 0158 07 010000', 100],
])('reports that %s, and then decodes the next block', (message, hex, bytesMax) => {
  expect(() => decompress(hex, bytesMax)).toThrow(message);
  expect(decompress(FRAME)).toBe(TEXT);
});

test('decodes other blocks in the middle of a file', () => {
  let text = '';
  const parser = createDecompressingParser('f', 'zstd', {
    write(bytes) {
      expect(decompress('28b52ffd 2001 090000 78')).toBe('x');
      text += Buffer.from(bytes).toString();
      return true;
    },
    end: () => undefined,
  });
  for (const byte of parseHex(FRAME)) {
    parser.write(Uint8Array.of(byte));
    expect(decompress(FRAME)).toBe(TEXT);
  }
  parser.write(parseHex(FRAME));
  parser.end();
  expect(text).toBe(TEXT.repeat(2));
});

test('shares a decoder among many frames with a large window', () => {
  expect(decompress('28b52ffd 0088 090000 61'.repeat(30_000), 1e6)).toHaveLength(30_000);
});

test('copies a match from 96 MiB back', () => {
  const frame = [
    '28b52ffd 0088', // a window of 128 MiB, and no checksum
    '400000 6162636465666768', // a raw block: abcdefgh
    '020010 2e'.repeat(768), // blocks of 128 KiB of dots
    '5d0000 00 01 54 001a2b 8005000003', // one sequence, which copies the first 131 bytes
  ];
  let lastBytes = '';
  const parser = createDecompressingParser('f', 'zstd', {
    write(bytes) {
      lastBytes = Buffer.from(bytes.subarray(-131)).toString();
      return true;
    },
    end: () => undefined,
  });
  parser.write(parseHex(frame.join('')));
  parser.end();
  expect(lastBytes).toBe('abcdefgh'.padEnd(131, '.'));
});
