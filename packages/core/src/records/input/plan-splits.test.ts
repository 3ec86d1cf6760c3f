// Tests the division of files into splits. The splits of plain files were recorded on Hadoop 3.4.2.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { planSplits } from './plan-splits.ts';

const splitRanges = (size: number, splitBytes: number): [number, number][] =>
  planSplits([{ path: 'a', size }], splitBytes, () => true).map(({ start, length }) => [
    start,
    length,
  ]);

test('puts the remainder in a shorter last split', () => {
  expect(splitRanges(39, 7)).toEqual([
    [0, 7],
    [7, 7],
    [14, 7],
    [21, 7],
    [28, 7],
    [35, 4],
  ]);
});

test('lets the last split be up to 10% larger', () => {
  expect(splitRanges(110, 100)).toEqual([[0, 110]]);
  expect(splitRanges(111, 100)).toEqual([
    [0, 100],
    [100, 11],
  ]);
});

test('numbers the longest split first', () => {
  expect(splitRanges(209, 100)).toEqual([
    [100, 109],
    [0, 100],
  ]);
});

test('keeps a one-byte remainder that exceeds the 10% allowance', () => {
  expect(splitRanges(19, 9)).toEqual([
    [0, 9],
    [9, 9],
    [18, 1],
  ]);
});

test('gives an empty file one empty split, numbered last', () => {
  expect(splitRanges(0, 9)).toEqual([[0, 0]]);
  const files = [
    { path: 'a', size: 0 },
    { path: 'b', size: 5 },
  ];
  expect(planSplits(files, 9, () => true).map(({ file }) => file)).toEqual([1, 0]);
});

test('keeps file order among equal splits, and reads a repeated file twice', () => {
  const files = ['b', 'a', 'b'].map((path) => ({ path, size: 4 }));
  expect(planSplits(files, 9, () => true).map(({ file }) => file)).toEqual([0, 1, 2]);
});

test('does not divide files of an unsplittable format', () => {
  expect(planSplits([{ path: 'a', size: 100 }], 7, () => false)).toEqual([
    { file: 0, start: 0, length: 100 },
  ]);
});

test('divides at the blocks of each file, unless a size is given', () => {
  const files = [
    { path: 'a', size: 20, blockSize: 10 },
    { path: 'b', size: 20 },
  ];
  const lengthsWith = (splitBytes: number | null): number[] =>
    planSplits(files, splitBytes, () => true).map(({ length }) => length);
  expect(lengthsWith(null)).toEqual([20, 10, 10]);
  expect(lengthsWith(15)).toEqual([15, 15, 5, 5]);
});

test.each(['gz', 'GZ', 'deflate', 'bz2', 'snappy', 'zst'])(
  'does not divide a .%s file',
  (suffix) => {
    const files = [`a.${suffix}`, `a.${suffix}.txt`, `a${suffix}`].map((path) => ({
      path,
      size: 2,
    }));
    expect(planSplits(files, 1, () => true).map(({ file }) => file)).toEqual([0, 1, 1, 2, 2]);
  },
);

test('takes the ranges of a format as they are', () => {
  const ranges = [
    { start: 4, length: 1 },
    { start: 5, length: 90 },
  ];
  expect(planSplits([{ path: 'a', size: 100 }], 7, () => ranges)).toEqual([
    { file: 0, start: 5, length: 90 },
    { file: 0, start: 4, length: 1 },
  ]);
});

test('covers every byte once, with no split over 1.1 times the split size', async () => {
  await fc.assert(
    fc.property(fc.nat(5000), fc.integer({ min: 1, max: 600 }), (size, splitBytes) => {
      const splits = splitRanges(size, splitBytes).sort((a, b) => a[0] - b[0]);
      let at = 0;
      for (const [start, length] of splits) {
        if (start !== at || length > splitBytes * 1.1) expect.unreachable(`${start}+${length}`);
        at += length;
      }
      expect(at).toBe(size);
    }),
  );
});
