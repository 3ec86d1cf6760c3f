import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { createSpillCodec } from './spill-codec.ts';

const blocks = [7, 11, 13].map((step) =>
  Buffer.from(
    Array.from({ length: 3000 }, (_, at) => `row ${(at * step) % 1009} of a table`).join(),
  ),
);

it('restores each block, even after it has decompressed others', () => {
  const { compress, decompress } = createSpillCodec();
  const restored = blocks.map((block) => decompress(compress(block) ?? expect.unreachable()));
  expect(Buffer.concat(restored).equals(Buffer.concat(blocks))).toBe(true);
});

it('gives the same bytes in every attempt', () => {
  expect(blocks.map(createSpillCodec().compress)).toEqual(blocks.map(createSpillCodec().compress));
});

it('declines a block that is tiny, huge or incompressible', () => {
  const declined = [Buffer.alloc(500), Buffer.alloc(5_000_000), randomBytes(5000)];
  expect(declined.map(createSpillCodec().compress)).toEqual([null, null, null]);
});
