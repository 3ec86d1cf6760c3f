import { compileJobs, job } from '@lisping/core';
import { FileSystems } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { programOf } from '../program.ts';
import { assertFewEnoughSegments, planMapTasks } from './splits.ts';

const MIB = 1024 * 1024;

test.each([
  [1, 47, 1],
  [1, 60, 2],
  [1, 200, 8],
  [1, 2048, 16],
  [1, 4096, 32],
  [12, 5, 2],
  [1024, 1 / 16, 9],
])(
  'a map-only output of %d files of %d MiB has %d tasks on any engine',
  async (count, mib, tasks) => {
    const program = programOf(
      compileJobs(job({ map() {} })),
      new FileSystems(() => expect.unreachable()),
    );
    const outline = { ...program.passes[0]!, independentOfSplits: true };
    const files = Array.from({ length: count }, (_, at) => ({
      path: `${at}`,
      location: `/${at}`,
      size: mib * MIB,
      version: '',
      input: 0,
    }));
    for (const parallelism of [1, 64]) {
      const { splits } = await planMapTasks(program, outline, files, null, {
        capacity: { parallelism },
        tentativeInputs: new Set(),
        discardedInputs: new Set(),
      });
      expect(splits).toHaveLength(tasks);
    }
  },
);

test('refuses more than a million map tasks', async () => {
  const program = programOf(
    compileJobs(job({ map() {} })),
    new FileSystems(() => expect.unreachable()),
  );
  const files = [{ path: 'f', location: '/f', size: 9_000_000, version: '', input: 0 }];
  const planned = planMapTasks(program, program.passes[0]!, files, 1, {
    capacity: {},
    tentativeInputs: new Set(),
    discardedInputs: new Set(),
  });
  await expect(planned).rejects.toThrow(
    'would create 9,000,000 map tasks, and the limit is 1,000,000',
  );
});

test('limits the product of the map tasks and the reduce tasks', () => {
  const splits = Array.from({ length: 20 }, () => ({ file: 0, start: 0, length: 1 }));
  expect(() => assertFewEnoughSegments({ splits, reduces: 50 }, 1000)).not.toThrow();
  expect(() => assertFewEnoughSegments({ splits, reduces: 51 }, 1000)).toThrow(
    'A pass has 20 map tasks and 51 reduce tasks, and the limit for their product is 1,000',
  );
});
