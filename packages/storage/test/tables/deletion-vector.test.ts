// Compares the decoder of deletion vectors with CRoaring, and gives it malformed vectors.
import { crc32 } from 'node:zlib';
import { isLispingError } from '@lisping/core';
import { countDeletedRows, encodeDeletedRows } from '@lisping/core/formats/tables';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { RoaringBitmap32 } from 'roaring-wasm';
import { expect, test } from 'vitest';
import { decodeDeletionVector, unframe } from '../../src/tables/metadata/deletion-vector.ts';

const MAGIC = 1_681_511_377;

/** The high 32 bits of some positions, and the low 32 bits of each. */
type Bitmap = readonly [high: number, lows: readonly number[]];

const uint32s = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);
const series = (first: number, length: number, step = 1): number[] =>
  Array.from({ length }, (_, at) => first + at * step);

function encodeVector(bitmaps: readonly Bitmap[], allowsRuns = true): Buffer {
  const parts = bitmaps.flatMap(([high, lows]) => {
    const bitmap = new RoaringBitmap32(lows);
    if (allowsRuns) bitmap.runOptimize();
    else bitmap.removeRunCompression();
    const bytes = bitmap.serialize('portable');
    bitmap.dispose();
    return [uint32s(high), bytes];
  });
  return Buffer.concat([uint32s(MAGIC, bitmaps.length, 0), ...parts]);
}

function expectDecoded(bitmaps: readonly Bitmap[], allowsRuns = true): void {
  const positions = new Set(
    bitmaps.flatMap(([high, lows]) => lows.map((low) => high * 2 ** 32 + low)),
  );
  const decoded = decodeDeletionVector(encodeVector(bitmaps, allowsRuns), positions.size, 'v.bin');
  expect(decoded).toBe(encodeDeletedRows([...positions]));
}

test.each([
  ['the largest array', series(1, 4096, 3)],
  ['the smallest bitset, with its first and last bit', [...series(0, 4096, 3), 65_535]],
  ['a run across two containers', series(65_500, 100)],
  ['runs in 3 containers, without offsets', [...series(0, 9), ...series(70_000, 2, 2 ** 16)]],
  ['runs in 4 containers, with offsets', [...series(0, 9), ...series(70_000, 3, 2 ** 16)]],
  ['a run in the ninth container', [...series(0, 8, 2 ** 16), ...series(2 ** 32 - 9, 9)]],
])('decodes %s', (_, lows) => expectDecoded([[0, lows]]));

test('decodes random vectors', async () => {
  const stretch = fc
    .tuple(fc.nat(2 ** 19), fc.constantFrom(1, 2, 50, 5000), fc.constantFrom(1, 2, 7))
    .map(([first, length, step]) => series(first, length, step));
  const lows = fc.array(stretch, { maxLength: 4 }).map((stretches) => stretches.flat());
  const bitmaps = fc
    .array(lows, { maxLength: 3 })
    .map((all) => all.map((each, at): Bitmap => [3 * at, each]));
  await fc.assert(fc.property(bitmaps, fc.boolean(), expectDecoded), {
    numRuns: caseCount(30, { quick: 4 }),
  });
});

// prettier-ignore
test.each<[string, Buffer]>([
  ['unknown magic number', uint32s(MAGIC + 1, 0, 0)],
  ['unknown cookie', uint32s(MAGIC, 1, 0, 0, 12_345, 0)],
  ['fewer than 2 rows', encodeVector([[0, [1]]])],
  ['more than 2 rows', encodeVector([[0, [1, 2, 3]]])],
  ['do not ascend', encodeVector([[0, [1]], [0, [1]]])],
  ['too large', encodeVector([[2 ** 21, [1, 2]]])],
])('refuses a vector: %s', (problem, vector) => {
  expect(() => decodeDeletionVector(vector, 2, 'v.bin')).toThrow(problem);
});

test('a damaged vector has its number of rows, or is refused', async () => {
  const vector = encodeVector([[0, [1, 5, ...series(70_000, 98)]]]);
  const property = fc.property(fc.nat(vector.length - 1), fc.nat(255), (at, byte) => {
    try {
      const damaged = Buffer.from(vector.with(at, byte));
      return countDeletedRows(decodeDeletionVector(damaged, 100, 'v.bin')) === 100;
    } catch (error) {
      return isLispingError(error) && error.code === 'LISPING_E_TABLE_FORMAT';
    }
  });
  await fc.assert(property, { numRuns: caseCount(1000, { quick: 50 }) });
});

test('a change to any byte of a framed vector is detected', () => {
  const vector = encodeVector([[0, [1]]]);
  const framed = Buffer.concat([
    uint32s(vector.length).reverse(),
    vector,
    uint32s(crc32(vector)).reverse(),
  ]);
  expect(unframe(framed, 'v.bin')).toEqual(vector);
  for (const [at, byte] of framed.entries())
    expect(() => unframe(Buffer.from(framed.with(at, byte ^ 1)), 'v.bin')).toThrow(
      'length or checksum',
    );
});
