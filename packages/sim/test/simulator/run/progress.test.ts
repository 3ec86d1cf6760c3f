import { job, sum } from '@lisping/core';
import { expect, test } from 'vitest';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import type { TaskProgress } from '../../../src/simulator/trace/progress.ts';

const count = job({
  name: 'count',
  map(line: string, emit) {
    emit(line, 1);
  },
  combine: sum,
  reduce(line, counts, emit) {
    emit(line, sum(counts));
  },
});

test('reports progress from zero to all tasks, in the fault-free run and in each schedule', () => {
  const updates: TaskProgress[] = [];
  const result = simulate({
    job: count,
    jobName: 'count',
    inputs: [{ path: 'text', bytes: new TextEncoder().encode('a\nb\n'.repeat(40)) }],
    replicas: 3,
    slots: 2,
    reduces: 2,
    splitBytes: 40,
    failRate: 0.5,
    seed: 'far',
    schedules: 2,
    keepGoing: false,
    faults: null,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    onTasks: (tasks) => updates.push(tasks),
  });
  expect(result.verdict).toBe('passed');
  for (const schedule of [null, 0, 1]) {
    const own = updates.filter((tasks) => tasks.schedule === schedule);
    const done = own.map((tasks) => tasks.done);
    expect(done).toEqual(done.toSorted((a, b) => a - b));
    expect(own.at(0)).toMatchObject({ done: 0, total: 6 });
    expect(own.at(-1)).toMatchObject({ done: 6, total: 6 });
  }
});
