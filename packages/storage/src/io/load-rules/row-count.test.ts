import { expect, test } from 'vitest';
import { countRows } from './row-count.ts';

test('estimates the rows of many uneven files from a bounded number of footers', async () => {
  let reads = 0;
  const files = [...Array<number>(10_000).fill(1), 500_000, 490_000].map((rows) => ({
    size: 600 + 8 * rows,
    async readRows() {
      reads++;
      return rows;
    },
  }));
  const estimate = await countRows(files, 100);
  expect(reads).toBeLessThanOrEqual(100);
  expect(estimate?.isEstimate).toBe(true);
  expect((estimate?.count ?? 0) / 1_000_000).toBeCloseTo(1, 1);
  expect(await countRows(files.slice(-3), 3)).toEqual({ count: 990_001, isEstimate: false });
});
