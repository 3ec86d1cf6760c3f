// Which files a compaction merges.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { groupByPartition } from '../../src/tables/upkeep/small-files.ts';

test('the small files of a partition are divided evenly, and a single one stays', () => {
  const files = Array.from({ length: 301 }, (_, at) => ({
    size: 1,
    partition: [at === 7 ? 'b' : 'a'],
  }));
  const lengths = groupByPartition(files, 128).map((groups) => groups.map(({ length }) => length));
  expect(lengths).toEqual([[150, 150]]);
});

test('each file is in one group, and each group has several, so that a compaction ends', async () => {
  const sizes = fc.array(fc.nat(49), { minLength: 2, size: 'medium' });
  await fc.assert(
    fc.property(sizes, (given) => {
      const files = given.map((size) => ({ size, partition: [] }));
      const groups = groupByPartition(files, 100).flat();
      expect(groups.flat()).toEqual(files);
      expect(groups.filter(({ length }) => length < 2)).toEqual([]);
    }),
  );
});
