import { expect, test } from 'vitest';
import { ReadProgress } from './read-progress.ts';

test('follows the records of each file, whatever its reads and offsets overstate', () => {
  const increases: number[] = [];
  const ranges = [
    { start: 1000, length: 100 },
    { start: 0, length: 100 },
  ];
  const progress = new ReadProgress(ranges, (n) => increases.push(n));

  progress.onFile();
  progress.onRead(99); // a footer
  progress.onRecord(1020);
  progress.onRecord(1021);
  progress.onFile();
  progress.onRead(150);
  progress.onRecord(400); // in decompressed bytes
  progress.onRecord(null);

  expect(increases).toEqual([10, 65, 25]);
});
