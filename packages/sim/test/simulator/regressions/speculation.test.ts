// Bugs that kept a straggler from getting a useful speculative attempt, or started a useless one.
import { expect, test } from 'vitest';
import { variantOptions } from '@lisping/test-support/variants';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { entriesOf, runSchedule } from '../support/run-schedule.ts';

function slow(replica: number, at: number, until: number): Fault {
  return { at, kind: 'slow', target: `replica-${replica}`, until, factor: 10 };
}

// The slow replica was idle longest, so it got the speculative attempt of the other slow replica.
test('a speculative attempt avoids a replica that is known to be slow', () => {
  const { finishedAt } = runSchedule('nondeterministic map', {
    seed: '889fda830a23d4fb',
    faults: [slow(2, 271_592, 73_079_699), slow(1, 4_300_665, 78_361_944)],
  });
  expect(finishedAt).toBeLessThan(60_000_000);
});

test('a speculative attempt uses a formerly slow replica if there is no other', () => {
  const { finishedAt } = runSchedule('two replicas', {
    seed: 'dir-2-29',
    faults: [slow(0, 3_250_262, 33_691_471), slow(1, 17_185_357, 117_185_357)],
  });
  expect(finishedAt).toBeLessThan(70_000_000);
});

// Each job expected the other's slow map to free a slot soon, so neither preempted a reduce.
test('a reduce is preempted for a slow map although another job has one too', () => {
  const { finishedAt } = runSchedule('nondeterministic map', {
    seed: '8564fcf58f82bb58',
    faults: [slow(0, 5_443_348, 95_438_407)],
    knobs: { secondJob: 4_958_565 },
  });
  expect(finishedAt).toBeLessThan(60_000_000);
});

test('a reduce is preempted for a slow map although another slow map has no reduces waiting', () => {
  const { finishedAt } = runSchedule('failing record', {
    seed: 's1-119',
    faults: [slow(1, 216_679, 100_000_000), slow(1, 4_012_921, 100_000_000)],
    knobs: { secondJob: 8_830_154 },
  });
  expect(finishedAt).toBeLessThan(75_000_000);
});

test('no map is speculated after every part has committed', () => {
  const run = runSchedule(variantOptions('baseline'), {
    faults: [
      { at: 1_013_000, kind: 'cut', target: 'replica-0->replica-1', until: 5_613_000 },
      { at: 3_011_000, kind: 'cut', target: 'primary->*', until: 7_611_000 },
    ],
  });
  const lastPartAt = entriesOf(run, 'part-committed').at(-1)?.at ?? 0;
  expect(run.assignments.filter(({ at }) => at > lastPartAt)).toEqual([]);
});
