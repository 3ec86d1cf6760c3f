// Tests the blocks that are large enough to be measured before they are kept.
import { deflateRawSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { decompressBlock } from './block.ts';
import { OutputTooLong } from './decoder.ts';
import { UNMEASURED_BYTES_MAX } from './decompress.ts';

const LENGTH = UNMEASURED_BYTES_MAX + 2 ** 18;

test.each([
  ['gzip', (bytes: Buffer) => gzipSync(bytes)],
  // Python leaves such bytes after the data.
  ['raw-deflate', (bytes: Buffer) => Buffer.concat([deflateRawSync(bytes), Buffer.of(1, 2, 3)])],
  ['zstd', () => Buffer.from(`28b52ffd0058${'0200102e'.repeat(LENGTH / 2 ** 17)}010000`, 'hex')],
] as const)('a large block of %s is returned whole, or refused', (codec, compress) => {
  const bytes = Buffer.alloc(LENGTH, '.');
  const compressed = compress(bytes);
  expect(bytes.equals(decompressBlock(codec, compressed, LENGTH))).toBe(true);
  expect(() => decompressBlock(codec, compressed, LENGTH - 1)).toThrow(OutputTooLong);
});
