import { expect, test } from 'vitest';
import { hysnappy } from '../libraries.ts';
import { resetSnappyCompressor } from './snappy-compressor.ts';

test('one compressor is reused, and gives the bytes of a new one', () => {
  const first = resetSnappyCompressor();
  for (const [length, modulus] of [
    [90_000, 997],
    [20_000, 997],
    [30_000, 13],
    [500, 101],
  ] as const) {
    const page = Buffer.from(Array.from({ length }, (_, at) => (at * at) % modulus).join());
    const compress = resetSnappyCompressor();
    expect(compress).toBe(first);
    expect(Buffer.compare(compress(page), hysnappy().snappyCompressor()(page))).toBe(0);
  }
});
