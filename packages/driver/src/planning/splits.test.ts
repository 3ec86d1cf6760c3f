import { compileJobs, job } from '@lisping/core';
import { FileSystems } from '@lisping/io';
import { expect, test } from 'vitest';
import { programOf } from '../program.ts';
import { planMapTasks } from './splits.ts';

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
