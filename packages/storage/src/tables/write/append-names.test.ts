import { expect, test } from 'vitest';
import type { NewFile } from '../lake-table.ts';
import { digestRows } from './append-names.ts';

function fileIn(day: string, rows: number, rowDigest: bigint): NewFile {
  return { location: '', size: 1, statistics: [], partition: [day], rows, rowDigest };
}

const WHOLE = digestRows([fileIn('mon', 3, 5n), fileIn('tue', 1, 7n)]);

test('the digest of rows is the one that tables have stored', () => {
  expect(WHOLE).toBe('LXDhyBHtM7F');
});

test('the digest depends on the partitions of the rows, but not on their files', () => {
  const monday = [fileIn('mon', 1, 2n ** 64n - 1n), fileIn('mon', 2, 6n)];
  expect(digestRows([fileIn('tue', 1, 7n), fileIn('wed', 0, 0n), ...monday])).toBe(WHOLE);
  expect(digestRows([fileIn('tue', 3, 5n), fileIn('mon', 1, 7n)])).not.toBe(WHOLE);
});

test('empty files have no digest', () => {
  expect(digestRows([fileIn('mon', 0, 0n)])).toBeUndefined();
});
