// Bugs in the window between a decision of the primary and the moment when it becomes durable.
import { job } from '@lisping/core';
import { attemptName, type AttemptId } from '@lisping/core/protocol';
import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { entriesOf, runSchedule, type History } from '../support/run-schedule.ts';

function slowJournal(at: number, by: number, until = 80_000_000): Fault {
  return { at, kind: 'journal-slow', target: 'primary', until, by };
}

function cancel(at: number): Fault {
  return { at, kind: 'cancel', target: 'client' };
}

function isSameTask(a: AttemptId, b: AttemptId): boolean {
  return a.kind === b.kind && a.task === b.task;
}

/** Returns the attempts that were assigned while a failure of their task was being journaled. */
function prematureRetries({ effects, journal, assignments }: History): string[] {
  return effects.flatMap(({ at: issuedAt, effect }) => {
    if (effect.kind !== 'journal-write') return [];
    return effect.entries.flatMap((entry) => {
      if (entry.kind !== 'attempt-failed' && entry.kind !== 'process-lost') return [];
      const durableAt = journal.find((durable) => durable.entry === entry)?.at ?? Infinity;
      return assignments
        .filter(
          ({ at, attempt }) =>
            at > issuedAt && at < durableAt && isSameTask(attempt, entry.attempt),
        )
        .map(({ attempt }) => attemptName(attempt));
    });
  });
}

describe('task failures', () => {
  const alwaysFails = job({
    map(line: string) {
      throw new Error(`Cannot map ${line}`);
    },
  });

  // The primary crashed after journaling a failure. Its successor got the report again and counted
  // it a second time, so the job failed after three attempts instead of four.
  test.each([6, 7, 8, 9, 10])(
    'a failure counts once if the primary crashes at write %i',
    (write) => {
      const run = runSchedule('map-only', {
        job: alwaysFails,
        jobName: 'failing',
        inputs: [{ path: 'text', bytes: new TextEncoder().encode('one line') }],
        replicas: 2,
        slots: 1,
        seed: 'once',
        faults: [
          {
            at: 0,
            kind: 'crash-at-write',
            target: 'primary',
            until: 60_000_000,
            write,
            when: 'after',
            down: 200_000,
          },
        ],
      });
      const failed = entriesOf(run, 'attempt-failed').map(
        ({ attempt }) => `${attempt.epoch}.${attempt.number}`,
      );
      expect(failed).toHaveLength(4);
      expect(new Set(failed).size).toBe(4);
    },
  );

  // The replica crashed while the fourth failure was being journaled, and the task ran a fifth
  // time.
  test('a retry waits for the failure to be journaled, even if the replica crashes', () => {
    const run = runSchedule('failing record', {
      seed: 'failing',
      replicas: 1,
      faults: [
        slowJournal(0, 1_300_000, 120_000_000),
        { at: 53_000_000, kind: 'crash', target: 'replica-0', disk: 'kept', until: 53_300_000 },
      ],
    });
    expect(run.statuses).toEqual(['failed']);
    expect(prematureRetries(run)).toEqual([]);
  });

  // The map's old output came back, which revoked the failed attempt, and then proved corrupt.
  test('a retry waits for the failure to be journaled, even if the attempt is revoked', () => {
    const run = runSchedule('failing record', {
      seed: '20261225-last 1100 a record that fails 75',
      knobs: { page: 2, latency: 15_000, jitter: 5_000, nondeterministicMaps: true },
      faults: [
        {
          at: 3_578_578,
          kind: 'task',
          target: '*',
          until: 125_370_714,
          task: '*',
          effect: 'killed',
          record: 0,
        },
        { at: 4_691_264, kind: 'slow', target: 'replica-0', until: 65_450_656, factor: 4 },
        slowJournal(7_691_264, 1_459_539, 65_450_656),
        { at: 25_101_932, kind: 'cut', target: 'replica-0->primary', until: 33_158_466 },
        { at: 26_905_928, kind: 'corruption', target: 'replica-0', partition: 56 },
      ],
    });
    expect(run.statuses).toEqual(['failed']);
    expect(prematureRetries(run)).toEqual([]);
  });

  test('a failure does not count while another attempt of the task is committing', () => {
    const throughout = { at: 0, until: 60_000_000 };
    const run = runSchedule('default', {
      seed: '7686ae04ae57a3e9',
      faults: [
        { kind: 'slow', target: 'replica-0', ...throughout, factor: 5 },
        { kind: 'task', target: 'replica-0', task: '*', effect: 'throws', ...throughout },
        slowJournal(14_859_232, 996_173, 60_000_000),
      ],
    });
    const commits = entriesOf(run, 'map-committed');
    const lateFailures = entriesOf(run, 'attempt-failed').filter((failure) =>
      commits.some(({ at, attempt }) => at <= failure.at && isSameTask(attempt, failure.attempt)),
    );
    expect(lateFailures).toEqual([]);
  });
});

describe('cancellation', () => {
  test('a cancel takes effect while the submission is being journaled', () => {
    const run = runSchedule('nondeterministic map', {
      seed: '7110e1902ff88a28',
      faults: [slowJournal(0, 213_566), cancel(2_050_486)],
    });
    expect(run.statuses).toEqual(['cancelled']);
  });

  test('a cancel that races the last part yields one outcome', () => {
    const run = runSchedule('default', {
      seed: 'hunt-0',
      faults: [slowJournal(5_167_609, 203_170), cancel(19_980_697)],
    });
    expect(entriesOf(run, 'job-outcome')).toHaveLength(1);
  });

  test('a part that is reported after a cancel is not published', () => {
    const run = runSchedule('default', {
      seed: 'b9ddf0cc8201fead',
      faults: [slowJournal(6_946_258, 1_630_485), cancel(23_013_954)],
    });
    const decidedAt = entriesOf(run, 'job-outcome')[0]?.at ?? 0;
    const published = run.effects.filter(
      ({ at, effect }) =>
        at > decidedAt && effect.kind === 'store' && effect.operation.kind === 'publish',
    );
    expect(run.statuses).toEqual(['cancelled']);
    expect(published).toEqual([]);
  });
});

test('a map runs again if its disk is wiped while its commit is being journaled', () => {
  const { statuses, tasks } = runSchedule('default', {
    seed: '517acc42e4ace476',
    faults: [
      slowJournal(0, 854_825),
      { at: 12_621_879, kind: 'crash', target: 'replica-0', disk: 'wiped', until: 12_671_537 },
    ],
  });
  expect(statuses).toEqual(['succeeded']);
  expect(tasks.map.attempts).toBeGreaterThan(tasks.map.total);
});
