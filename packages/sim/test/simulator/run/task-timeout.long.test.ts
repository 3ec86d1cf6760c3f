// The simulator stops user code that makes no progress. These tests wait for real timeouts.
import { job, sum, type AnyJob, type Emit } from '@lisping/core';
import { expect, test } from 'vitest';
import { JobWorkload } from '../../../src/simulator/workload/job-workload.ts';

/** By default, one map and one reduce, which may make no progress for 300 ms. */
function workloadOf(
  userJob: AnyJob,
  text: string,
  { splitBytes = 1_000, taskTimeoutMs = 300 } = {},
): JobWorkload {
  const inputs = [{ path: 'in', bytes: Buffer.from(text) }];
  return new JobWorkload({
    job: userJob,
    inputs,
    reduces: 1,
    splitBytes,
    parameters: {},
    taskTimeoutMs,
  });
}

/** Blocks for 5 ms, and returns 0. */
function pause(): number {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  return 0;
}

function forever(action: () => unknown): void {
  for (;;) action();
}

test('a map that never returns is stopped, and its record is reported', () => {
  const hanging = job({
    map(line: string) {
      while (line === 'lighthouse');
    },
    reduce() {},
  });
  const workload = workloadOf(hanging, 'harbor\nlighthouse\nsea\n', { taskTimeoutMs: 1_000 });
  const { error } = workload.map(0, 0);
  expect(error?.code).toBe('LISPING_E_TASK_STUCK');
  expect(error?.record?.text).toContain('lighthouse');
  expect(workload.firstTimeout).toBe(error);
});

test('a task that makes progress may take longer than the timeout', () => {
  const slow = job({
    map(line, emit: Emit<string, number>) {
      pause();
      emit(line, 1);
    },
    combine(key, counts, emit) {
      for (const count of counts) emit(key, count + pause());
    },
    reduce: (key, counts, emit) => emit(key, sum(Array.from(counts, (n) => n + pause()))),
  });
  const workload = workloadOf(slow, 'a\n'.repeat(80));
  const { segments, error } = workload.map(0, 0);
  expect(error).toBeNull();
  // A new workload does not know yet that tasks are slow.
  const { part } = workloadOf(slow, '').reduce(0, 0, segments);
  expect(Buffer.from(part?.bytes ?? []).toString()).toBe('a\t80\n');
});

test.each<[string, AnyJob]>([
  ['emits', job({ map: (line, emit) => forever(() => emit(line, 1)), combine: sum, reduce() {} })],
  [
    'counts',
    job({ map: (_line, _emit, context) => forever(() => context.counter('n')), reduce() {} }),
  ],
  [
    'asks for values',
    job({
      map: (line, emit) => emit(line, 1),
      combine(_key, values, _emit) {
        const iterator = values[Symbol.iterator]();
        forever(() => iterator.next());
      },
      reduce() {},
    }),
  ],
  [
    'reads its source',
    job({
      *source() {
        for (;;) yield 'a';
      },
      map() {},
      reduce() {},
    }),
  ],
])('a task that %s forever is stopped', (_, endless) => {
  expect(workloadOf(endless, 'a\n').map(0, 0).error?.code).toBe('LISPING_E_TASK_STUCK');
});

test('a slow task does not time out because another task hung', () => {
  const uneven = job({
    map(line: string) {
      while (line === 'hangs');
      const end = performance.now() + (line === 'slow' ? 100 : 0);
      while (performance.now() < end);
    },
    reduce() {},
  });
  const workload = workloadOf(uneven, 'hangs\nslow\n', { splitBytes: 6, taskTimeoutMs: 1_000 });
  expect(workload.map(0, 0).error?.code).toBe('LISPING_E_TASK_STUCK');
  expect(workload.map(1, 0).error).toBeNull();
});
