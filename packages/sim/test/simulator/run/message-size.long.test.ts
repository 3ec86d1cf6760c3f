// No control message exceeds 256 KB, however large the job or whatever its code does.
import { encodeUtf8, job, type AnyJob } from '@lisping/core';
import { encodeMessage, type Message } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import { simulateModel } from '../support/model/simulate-model.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { clusterOptions } from '../support/run-schedule.ts';

const MAX_BYTES = 256_000;

class Traffic implements Observer {
  largest = 0;
  errors: string[] = [];

  sent(_now: number, _from: number, _to: number, message: Message): void {
    this.largest = Math.max(this.largest, Buffer.byteLength(encodeMessage(message)));
    if (message.kind === 'job-status' && message.error) this.errors.push(message.error.code);
  }
}

// A message grows with the maps or with the reduces, but not with their product.
const SIZES = [
  { maps: 8_192, reduces: 1 },
  { maps: 130, reduces: 1_000 },
];

test.each(SIZES)(
  '$maps splits and $reduces reduces on replicas with 64 slots',
  ({ maps, reduces }) => {
    const traffic = new Traffic();
    const large = {
      id: 'j'.repeat(100),
      after: 0,
      maps: { count: maps, durations: [1_000_000] },
      reduces: { count: reduces, durations: [1_000_000] },
      inputBytes: maps * 2 ** 27,
      shuffleBytes: maps * reduces * 1_000,
      outputBytes: reduces,
    };
    const { model } = simulateModel({
      workload: { name: 'large', jobs: [large] },
      replicas: 4,
      slots: 64,
      failRate: 0,
      seed: 'size',
      schedules: 1,
      keepGoing: false,
      // The restart makes the replicas send snapshots.
      faults: [{ kind: 'crash', target: 'primary', at: 4_000_000, until: 4_500_000, disk: 'kept' }],
      // The makespan only places generated faults. Giving one saves the run that measures it.
      makespan: 0,
      observe: () => [traffic],
    });
    expect(model.jobs.succeeded).toBe(1);
    expect(traffic.largest).toBeLessThan(MAX_BYTES);
  },
  600_000,
);

/** Runs a job on ten splits of one line each, and returns the first error that the client gets. */
function failureOf(failing: AnyJob): string | undefined {
  const traffic = new Traffic();
  const inputs = [{ path: 'digits', bytes: encodeUtf8('0\n1\n2\n3\n4\n5\n6\n7\n8\n9\n') }];
  simulate({
    ...clusterOptions('default'),
    job: failing,
    inputs,
    splitBytes: 2,
    observe: () => [traffic],
  });
  expect(traffic.largest).toBeLessThan(MAX_BYTES);
  return traffic.errors[0];
}

test('a long error message is truncated', () => {
  const failing = job({
    map() {
      throw new Error('x'.repeat(MAX_BYTES));
    },
    reduce() {},
  });
  expect(failureOf(failing)).toBe('LISPING_E_JOB_THREW');
});

test.each([
  { of: 'one task', length: MAX_BYTES },
  { of: 'all tasks together', length: MAX_BYTES / 5 },
])('a job fails if the counters of $of are too large', ({ length }) => {
  const failing = job({
    map(line: string, _emit, context) {
      context.counter(line.padEnd(length, 'x'));
    },
    reduce() {},
  });
  expect(failureOf(failing)).toBe('LISPING_E_CLUSTER_LIMIT');
});
