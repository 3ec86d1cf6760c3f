// How the primary accepts, commits and ends a job, for each result of each store operation.
import { describe, expect, test } from 'vitest';
import {
  jobId,
  partsDigest,
  type StoreOperation,
  type StoreStatus,
} from '../../../src/protocol/index.ts';
import { attempt, ERROR, FAILED, TIMING } from '../support/fixtures.ts';
import { mapped, PrimaryDriver, stored } from '../support/primary-driver.ts';

const { storeRetryDelay, maxStoreDelay, retainedJobs } = TIMING;

/** Runs a job of one part, in which one store operation has the given result once. */
function runWith(
  kind: StoreOperation['kind'],
  status: StoreStatus,
): { driver: PrimaryDriver; lines: string[] } {
  const driver = new PrimaryDriver({ A: 1 });
  driver.storeResults.set(kind, status);
  const lines = driver.submit('a', 1, 0);
  if (kind === 'delete-output') lines.push(...driver.cancel('a'));
  else if (driver.running().length > 0) lines.push(...driver.finish('A', 'map-0/3.0'));
  return { driver, lines };
}

test('a job succeeds after its last part is published, with the sums of the committed attempts', () => {
  const driver = new PrimaryDriver({ A: 3 });
  driver.submit('a', 1, 2);
  driver.finish('A', 'map-0/3.0');
  expect(driver.finish('A', 'reduce-1/3.0').at(-1)).toBe('publish');
  expect(driver.finish('A', 'reduce-0/3.0')).toEqual([
    'journal part-committed reduce-0/3.0',
    'accepted reduce-0/3.0',
    'publish',
    'journal succeeding',
    'make-success',
    'delete-temporary',
    'journal job-ended',
    'a is succeeded',
  ]);
  const parts = [0, 1].map((task) => ({ length: 20 + task, checksum: 30 + task }));
  const [job, output] = [jobId('a'), 'out-a'];
  expect(driver.effects.flatMap((each) => (each.kind === 'store' ? [each.operation] : []))).toEqual(
    [
      { kind: 'make-output', output, job },
      { kind: 'make-temporary', output, job },
      { kind: 'publish', output, attempt: attempt('reduce-1/3.0'), part: parts[1] },
      { kind: 'publish', output, attempt: attempt('reduce-0/3.0'), part: parts[0] },
      { kind: 'make-success', output, job, parts: 2 },
      { kind: 'delete-temporary', output, job },
    ],
  );
  driver.restart();
  expect(driver.jobStatus()).toMatchObject({
    status: 'succeeded',
    counters: { records: 12, parts: 2 },
    partsDigest: partsDigest(parts),
    progress: {
      maps: 1,
      mapsDone: 1,
      reduces: 2,
      reducesDone: 2,
      mapProgress: 1,
      reduceProgress: 1,
    },
    endedJobs: 1,
  });
});

describe('a store operation', () => {
  const KINDS = [
    'make-output',
    'make-temporary',
    'publish',
    'make-success',
    'delete-temporary',
    'delete-output',
  ] as const;
  const retried = KINDS.flatMap((kind) => {
    const statuses: StoreStatus[] = ['unknown', 'full'];
    if (kind.startsWith('delete')) statuses.push('no-parent');
    return statuses.map((status) => ({ kind, status }));
  });

  test.each(retried)(
    '$kind is retried after the delay if its result is $status',
    ({ kind, status }) => {
      const { driver } = runWith(kind, status);
      expect(driver.jobStatus().wait?.kind).toBe('output-store');
      expect(driver.advance(storeRetryDelay - 1)).not.toContain(kind);
      expect(driver.advance(1)[0]).toBe(kind);
      expect(driver.advance(storeRetryDelay)).not.toContain(kind);
    },
  );

  test.each([
    ['make-output', 'exists', 'LISPING_E_OUTPUT_EXISTS'],
    ['make-temporary', 'no-parent', 'LISPING_E_OUTPUT_DELETED'],
    ['publish', 'taken', 'LISPING_E_OUTPUT_TAKEN'],
    ['publish', 'no-source', 'LISPING_E_OUTPUT_DELETED'],
    ['publish', 'no-parent', 'LISPING_E_OUTPUT_DELETED'],
    ['make-success', 'no-source', 'LISPING_E_OUTPUT_DELETED'],
    ['make-success', 'no-parent', 'LISPING_E_OUTPUT_DELETED'],
  ] as const)('%s fails the job if its result is %s', (kind, status, code) => {
    const { driver, lines } = runWith(kind, status);
    expect(lines.slice(-5)).toEqual([
      `journal failing ${code}`,
      'delete-temporary',
      'delete-output',
      'journal job-ended',
      'a is failed',
    ]);
    expect(driver.jobStatus()).toMatchObject({
      error: { code },
      counters: null,
      partsDigest: null,
    });
  });

  test.each(['make-output', 'make-temporary', 'publish'] as const)(
    '%s is not retried for a cancelled job',
    (kind) => {
      const { driver } = runWith(kind, 'unknown');
      driver.cancel('a');
      expect(driver.advance(storeRetryDelay)).not.toContain(kind);
    },
  );

  test('that is in flight delays the deletion of the output, until the last one completes', () => {
    const driver = new PrimaryDriver({ A: 2 });
    driver.submit('a', 2, 0);
    driver.holding.add('store');
    driver.finish('A', 'map-0/3.0');
    driver.finish('A', 'map-1/3.0');
    expect(driver.cancel('a')).toEqual(['a is running', 'journal cancelling']);
    expect(driver.release()).toEqual([
      'delete-temporary',
      'delete-output',
      'journal job-ended',
      'a is cancelled',
    ]);
  });
});

describe('the second cleanup', () => {
  test('follows after the longest delay of the store, is retried, and keeps a successful output', () => {
    const driver = new PrimaryDriver();
    expect(driver.submit('a', 0, 0)).toContain('a is succeeded');
    driver.storeResults.set('delete-temporary', 'unknown');
    expect(driver.advance(maxStoreDelay - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['delete-temporary']);
    expect(driver.advance(storeRetryDelay - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['delete-temporary', 'journal job-cleaned']);
  });

  test('does not come sooner if the clock jumps', () => {
    const driver = new PrimaryDriver();
    driver.submit('a', 0, 0);
    driver.tick(10 * maxStoreDelay);
    expect(driver.advance(maxStoreDelay - TIMING.tickInterval - 1)).toEqual([]);
    expect(driver.advance(1)).toContain('delete-temporary');
  });
});

describe('the outcome of a job', () => {
  test('is the first one that is proposed', () => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.submit('a', 1, 0);
    driver.holding.add('journal-write');
    driver.cancel('a');
    driver.report('A', 'map-0/3.0', { kind: 'aborted', reason: 'output-deleted' });
    expect(driver.running()).toEqual([]);
    expect(driver.release()).toEqual([
      'delete-temporary',
      'delete-output',
      'journal job-ended',
      'a is cancelled',
    ]);
  });

  test('does not change by a cancellation once it is journaled', () => {
    const { driver } = runWith('make-success', 'unknown');
    expect(driver.cancel('a')).toEqual(['a is succeeding']);
    expect(driver.advance(storeRetryDelay)).toContain('a is succeeded');
    expect(driver.cancel('a')).toEqual(['a is succeeded']);
  });

  test('keeps a part that is journaled after it from being published', () => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.submit('a', 1, 0);
    driver.holding.add('journal-write');
    driver.cancel('a');
    driver.finish('A', 'map-0/3.0');
    expect(driver.release()).not.toContain('publish');
  });

  test.each([FAILED, { kind: 'process-lost', record: 0 } as const, mapped(0, 1)])(
    'is not changed by the outcome $kind that is journaled after it',
    (outcome) => {
      const driver = new PrimaryDriver({ A: 1 }, { attemptsPerTask: 1 });
      driver.submit('a', 1, 1);
      driver.holding.add('journal-write');
      driver.cancel('a');
      driver.report('A', 'map-0/3.0', outcome);
      expect(driver.release().at(-1)).toBe('a is cancelled');
      expect(driver.primary.scoreboard()).toMatchObject([{ running: 0, mapOutputs: 0 }]);
    },
  );

  test('is a failure if the counters of its tasks are too large together', () => {
    const driver = new PrimaryDriver({ A: 2 });
    driver.submit('a', 2, 0);
    for (const task of [0, 1]) {
      const counters = { [`${task}`.repeat(60_000)]: 1 };
      driver.report('A', `map-${task}/3.0`, { ...stored(task), counters });
    }
    expect(driver.jobStatus().error?.code).toBe('LISPING_E_CLUSTER_LIMIT');
  });
});

describe('a job id', () => {
  test.each(['plan', 'journal-write'] as const)('is accepted once, also during its %s', (step) => {
    const driver = new PrimaryDriver();
    driver.holding.add(step);
    driver.submit('a', 1, 1);
    expect([...driver.submit('a', 1, 1), ...driver.cancel('a')]).toEqual([]);
    driver.release();
    expect(driver.submit('a', 1, 1)).toEqual(['a is running']);
    expect(driver.journal.history().map(({ kind }) => kind)).toEqual([
      'checkpoint',
      'job-submitted',
    ]);
  });

  test('whose job cannot be planned is remembered with a shortened error', () => {
    const driver = new PrimaryDriver();
    const error = { ...ERROR, message: 'x'.repeat(100_000) };
    driver.results.set('plan', { kind: 'plan-failed', error });
    expect(driver.submit('a', 1, 1)).toEqual(['journal job-rejected', 'a is failed']);
    expect(driver.submit('a', 1, 1)).toEqual(['a is failed']);
    expect(driver.last('job-status').error?.message).toHaveLength(8_000);
  });

  test('expires if more jobs are forgotten than had ended before its submission', () => {
    const driver = new PrimaryDriver();
    for (let i = 0; i < retainedJobs + 2; i++) driver.cancel(`j${i}`, i);
    driver.restart();
    expect(driver.jobStatus('j2', 0)).toMatchObject({
      status: 'cancelled',
      endedJobs: retainedJobs + 2,
    });
    expect(driver.submit('j2', 1, 1, 2)).toEqual(['j2 is cancelled']);
    expect([1, 2, null].map((since) => driver.jobStatus('j1', since).status)).toEqual([
      'expired',
      'unknown',
      'unknown',
    ]);
    expect(driver.submit('j1', 1, 1, 1)).toEqual(['j1 is expired']);
    expect(driver.cancel('j1', 1)).toEqual(['j1 is expired']);
    expect(driver.submit('new', 1, 1, 2)).toContain('new is running');
  });
});
