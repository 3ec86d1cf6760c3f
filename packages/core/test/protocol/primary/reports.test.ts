// How the primary handles task reports and fetch failures. Each limit is tested on both sides.
import { describe, expect, test } from 'vitest';
import type { Outcome, Timing } from '../../../src/protocol/index.ts';
import { SHUFFLE_SHARE } from '../../../src/protocol/plan.ts';
import { attempt, ERROR, FAILED, TIMING, type NodeName } from '../support/fixtures.ts';
import { mapped, PrimaryDriver, stored, summary } from '../support/primary-driver.ts';

const { attemptsPerTask, maxStoreFullAborts, outageBackoff, outageTimeout, shuffleTimeout } =
  TIMING;
const NO_SPECULATION = { speculationDelay: 10 ** 12 };

type AbortReason = Extract<Outcome, { kind: 'aborted' }>['reason'];
const aborted = (reason: AbortReason): Outcome => ({ kind: 'aborted', reason });
const crashed = (record: number | null): Outcome => ({ kind: 'process-lost', record });
const UNAVAILABLE: Outcome = { kind: 'unavailable', error: ERROR };

function oneMap(slots: Partial<Record<NodeName, number>>): PrimaryDriver {
  const driver = new PrimaryDriver(slots, NO_SPECULATION);
  driver.submit('a', 1, 0);
  return driver;
}

/** Ends the first running attempt with each outcome in turn, and returns the job's status. */
function reportEach(driver: PrimaryDriver, outcomes: readonly Outcome[]): string {
  for (const outcome of outcomes) {
    const [name = '', replica] = driver.running()[0]?.split(' on ') ?? [];
    driver.report(replica as NodeName, name, outcome);
  }
  return driver.jobStatus().status;
}

function times(count: number, outcome: Outcome): Outcome[] {
  return new Array<Outcome>(count).fill(outcome);
}

describe('an unsuccessful attempt', () => {
  test.each<[Outcome, number, string]>([
    [FAILED, attemptsPerTask, 'LISPING_E_JOB_THREW'],
    [crashed(0), attemptsPerTask, 'LISPING_E_TASK_DIED'],
    [aborted('store-full'), maxStoreFullAborts, 'LISPING_E_DISK_FULL'],
    [aborted('output-deleted'), 1, 'LISPING_E_OUTPUT_DELETED'],
  ])('with the outcome %j fails the job at its limit', (outcome, limit, code) => {
    const driver = oneMap({ A: 1, B: 1 });
    expect(reportEach(driver, times(limit - 1, outcome))).toBe('running');
    expect(reportEach(driver, [outcome])).toBe('failed');
    expect(driver.jobStatus().error?.code).toBe(code);
  });

  test.each([
    crashed(null),
    aborted('lease-expired'),
    aborted('upload-failed'),
    aborted('stale-input'),
  ])('with the outcome %j counts toward no limit', (outcome) =>
    expect(reportEach(oneMap({ A: 1, B: 1 }), times(10, outcome))).toBe('running'),
  );

  test.each([FAILED, crashed(0), crashed(null), aborted('lease-expired'), mapped(0, 0)])(
    'with the outcome %j is retried on another replica, even if that one is busy',
    (outcome) => {
      const driver = new PrimaryDriver({ A: 1, B: 1 });
      driver.submit('a', 2, 0);
      driver.report('A', 'map-0/3.0', outcome);
      expect(driver.running()).toEqual(['map-1/3.0 on B']);
      expect(driver.finish('B', 'map-1/3.0')).toContain('assign map-0/3.1 to B');
    },
  );

  test.each([
    { slots: { A: 1 }, maps: 40, reduces: 0 },
    { slots: { A: 1 }, maps: 1, reduces: 40 },
    { slots: { A: 2, B: 2 }, maps: 40, reduces: 0 },
  ])('is retried first, so a job that always throws fails soon: %j', ({ slots, maps, reduces }) => {
    const driver = new PrimaryDriver(slots);
    driver.submit('a', maps, reduces);
    if (reduces > 0) driver.finish('A', 'map-0/3.0');
    // A slot takes another task while a failure is journaled, so two tasks take turns in it.
    for (let round = 0; round < 2 * attemptsPerTask; round++) {
      for (const [name = '', on] of driver.running().map((each) => each.split(' on ')))
        driver.report(on === 'A' ? 'A' : 'B', name, FAILED);
    }
    expect(driver.jobStatus().status).toBe('failed');
  });

  test('does not return early to a faulty replica, even while no other is active', () => {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.submit('a', 40, 0);
    driver.heartbeat('B', { draining: true });
    expect(driver.report('A', 'map-0/3.0', FAILED)).toContain('assign map-2/3.0 to A');
    expect(driver.join('C')).toContain('assign map-0/3.1 to C');
  });

  test('does not alternate between two faulty replicas', () => {
    const driver = new PrimaryDriver({ A: 1, B: 1, C: 1 });
    driver.submit('a', 40, 0);
    driver.report('A', 'map-0/3.0', FAILED);
    expect(driver.finish('B', 'map-1/3.0')).toContain('assign map-0/3.1 to B');
    driver.report('B', 'map-0/3.1', FAILED);
    expect(driver.finish('A', 'map-3/3.0')).toContain('assign map-5/3.0 to A');
    expect(driver.finish('C', 'map-2/3.0')).toContain('assign map-0/3.2 to C');
  });

  test('is counted once, and is acknowledged and retried only when it is journaled', () => {
    const driver = oneMap({ A: 1 });
    driver.holding.add('journal-write');
    expect(driver.report('A', 'map-0/3.0', FAILED)).toEqual(['journal attempt-failed map-0/3.0']);
    expect(driver.report('A', 'map-0/3.0', FAILED)).toEqual([]);
    expect(driver.release()).toEqual(['accepted map-0/3.0', 'assign map-0/3.1 to A']);
    expect(driver.status().failures).toMatchObject([
      { attempt: attempt('map-0/3.0'), error: ERROR },
    ]);
  });

  test('is not retried before it is journaled, even if its replica restarts', () => {
    const driver = oneMap({ A: 1 });
    driver.holding.add('journal-write');
    driver.report('A', 'map-0/3.0', FAILED);
    expect(driver.rejoin('A')).toEqual(['registered A']);
    expect(driver.release()).toEqual(['assign map-0/3.1 to A']);
  });

  test('gives the job the last error, and the task that is exhausted', () => {
    const driver = oneMap({ A: 1 });
    const error = { ...ERROR, message: 'the last one' };
    reportEach(driver, [...times(attemptsPerTask - 1, FAILED), { kind: 'failed', error }]);
    const exhausted = { kind: 'map', task: 0, failures: attemptsPerTask };
    expect(driver.jobStatus().error).toEqual({ ...error, exhausted });
  });

  test('fails the job at once if it is a stop', () => {
    const driver = oneMap({ A: 1 });
    const error = { ...ERROR, code: 'LISPING_E_STOPPED' } as const;
    const effects = driver.report('A', 'map-0/3.0', { kind: 'failed', error });
    expect(effects).not.toContain('assign map-0/3.1 to A');
    expect(driver.jobStatus().error).toEqual(error);
  });

  test('blames a record once it has crashed the process on three replicas', () => {
    const slots = { A: 1, B: 1, C: 1, D: 1 };
    expect(reportEach(oneMap(slots), [crashed(0), crashed(1), crashed(2)])).toBe('running');
    const driver = oneMap(slots);
    expect(reportEach(driver, times(2, crashed(7)))).toBe('running');
    expect(reportEach(driver, [crashed(7)])).toBe('failed');
    expect(driver.jobStatus().error?.record?.offset).toBe(7);
  });
});

describe.each([UNAVAILABLE, aborted('disk-full')])('the outage $kind', (outage) => {
  /** Reports the outage after each of the delays. */
  function statusAfter(driver: PrimaryDriver, delays: readonly number[]): string | undefined {
    const statuses = delays.map((delay) => {
      driver.advance(delay);
      return reportEach(driver, [outage]);
    });
    return statuses.at(-1);
  }

  test('makes the replica back off', () => {
    const driver = oneMap({ A: 1 });
    expect(driver.report('A', 'map-0/3.0', outage)).toEqual(['rejected map-0/3.0']);
    expect(driver.advance(outageBackoff - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['assign map-0/3.1 to A']);
  });

  test('fails the job after the timeout, if every replica has backed off three times', () => {
    const rest = outageTimeout - outageBackoff;
    expect(statusAfter(oneMap({ A: 1 }), [0, outageBackoff, rest])).toBe('failed');
    expect(statusAfter(oneMap({ A: 1 }), [0, outageBackoff, rest - 1])).toBe('running');
    expect(statusAfter(oneMap({ A: 1 }), [0, outageTimeout])).toBe('running');
    const driver = oneMap({ A: 1, B: 1 });
    expect(statusAfter(driver, new Array<number>(5).fill(outageTimeout / 4))).toBe('running');
    expect(statusAfter(driver, [outageBackoff])).toBe('failed');
  });

  test('counts once for the attempts that a replica runs together', () => {
    const driver = new PrimaryDriver({ A: 2 }, NO_SPECULATION);
    driver.submit('a', 2, 0);
    expect(statusAfter(driver, [0, 0, outageTimeout, 0])).toBe('running');
  });

  test('is timed anew after a pause of the primary', () => {
    const driver = oneMap({ A: 1 });
    statusAfter(driver, [0, outageBackoff]);
    driver.tick(10 * outageTimeout);
    expect(statusAfter(driver, [TIMING.expiryTimeout + outageTimeout - 1])).toBe('running');
    expect(statusAfter(driver, [outageBackoff])).toBe('failed');
  });

  test('ends with a success of the job', () => {
    const driver = new PrimaryDriver({ A: 1 }, NO_SPECULATION);
    driver.submit('a', 2, 0);
    statusAfter(driver, [0, outageBackoff]);
    driver.advance(outageTimeout);
    reportEach(driver, [stored(0)]);
    expect(statusAfter(driver, [0])).toBe('running');
  });
});

describe('a result', () => {
  test.each([
    stored(0),
    { ...mapped(0, 2), checksums: [1] },
    { ...mapped(0, 2), lengths: [1, 2, 3] },
  ])('that a map cannot have is rejected: %j', (outcome) => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.submit('a', 1, 2);
    expect(driver.report('A', 'map-0/3.0', outcome)[0]).toBe('rejected map-0/3.0');
  });

  test.each([0, 1])('that is being journaled excludes every other, with %i reduces', (reduces) => {
    for (const second of [reduces === 0 ? stored(0) : mapped(0, 1), FAILED]) {
      const driver = new PrimaryDriver({ A: 1, B: 1 });
      driver.submit('a', 1, reduces);
      driver.restart();
      driver.register('A', { running: [attempt('map-0/3.0')] });
      driver.register('B', { running: [attempt('map-0/3.1')] });
      driver.holding.add('journal-write');
      driver.finish('A', 'map-0/3.0');
      expect(driver.finish('A', 'map-0/3.0')).toEqual([]);
      expect(driver.report('B', 'map-0/3.1', second)).toEqual(['rejected map-0/3.1']);
      expect(driver.release()).toContain('accepted map-0/3.0');
    }
  });

  test('whose replica restarts during the write is committed, and the map runs again', () => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.submit('a', 1, 1);
    driver.holding.add('journal-write');
    driver.finish('A', 'map-0/3.0');
    driver.rejoin('A');
    expect(driver.release()).toEqual(['assign map-0/3.1 to A']);
  });
});

describe('a map that runs again', () => {
  /** A has lost the output of the only map, and runs it again. B runs both reduces. */
  function rerunning(): PrimaryDriver {
    const driver = new PrimaryDriver({ A: 1, B: 3 });
    driver.submit('a', 1, 2);
    driver.finish('A', 'map-0/3.0');
    driver.heartbeat('B', { draining: true });
    driver.rejoin('A');
    return driver;
  }
  const differs = mapped(0, 2, 1);

  test('needs no journal entry if its output is the same', () => {
    const driver = rerunning();
    expect(driver.finish('A', 'map-0/3.1')).toEqual(['accepted map-0/3.1']);
    expect(driver.finish('B', 'reduce-0/3.0')).toContain('publish');
  });

  test('leaves the reduces running if one checksum differs, and accepts only the new version', () => {
    const driver = rerunning();
    driver.report('A', 'map-0/3.1', differs);
    expect(driver.heartbeat('B')).toEqual([]);
    expect(driver.report('B', 'reduce-1/3.0', stored(1, [1]))[0]).toBe('rejected reduce-1/3.0');
    expect(driver.report('B', 'reduce-0/3.0', stored(0, [2]))).toContain('publish');
    expect(driver.status().jobs[0]).toMatchObject({
      counters: { records: 12 },
      progress: { mapsDone: 1 },
    });
  });

  test('keeps reduces from committing while its new version is journaled', () => {
    const driver = rerunning();
    driver.holding.add('journal-write');
    driver.report('A', 'map-0/3.1', differs);
    expect(driver.finish('B', 'reduce-0/3.0')).toContain('rejected reduce-0/3.0');
  });

  test.each(['committed', 'committing'])(
    'fails the job if it differs and a reduce is %s',
    (state) => {
      const driver = rerunning();
      if (state === 'committing') driver.holding.add('journal-write');
      driver.finish('B', 'reduce-1/3.0');
      driver.report('A', 'map-0/3.1', differs);
      driver.release();
      expect(driver.jobStatus().error?.code).toBe('LISPING_E_NONDETERMINISTIC_MAP');
    },
  );

  test('is cancelled by the return of its lost output, but only once', () => {
    const driver = rerunning();
    const outputs = [summary('map-0/3.0', 2)];
    expect(driver.register('C', { outputs })).not.toContain('kill map-0/3.0');
    expect(driver.heartbeat('A')).toEqual(['kill map-0/3.1']);
    expect(driver.register('C')).toContain('assign map-0/3.2 to A');
    expect(driver.register('C', { outputs })).toContain('kill map-0/3.0');
  });
});

describe('a fetch failure', () => {
  const REDUCE = 'reduce-0/3.0';

  /** A, B and C hold the outputs of maps 0, 1 and 2. D runs the reduce. */
  function shuffling(timing: Partial<Timing> = {}): PrimaryDriver {
    const driver = new PrimaryDriver({ A: 1, B: 1, C: 1, D: 1 }, { ...NO_SPECULATION, ...timing });
    driver.submit('a', 3, 1);
    driver.finish('A', 'map-0/3.0');
    driver.finish('B', 'map-1/3.0');
    driver.finish('C', 'map-2/3.0');
    return driver;
  }

  /** Has the primary move an attempt, which is given as in `reduce-0/3.0 on D`. */
  function failWithEverySource(driver: PrimaryDriver, running: string): void {
    const [name, reader] = running.split(' on ') as [string, NodeName];
    for (const source of ['A', 'B', 'C', 'D'] as const) {
      if (source !== reader) driver.failFetch(reader, name, source, { failures: 2 });
    }
  }

  test.each([
    ['missing', 'A'],
    ['corrupt', 'B'],
  ] as const)('of a %s segment runs its map again, on %s', (problem, replica) => {
    const driver = shuffling();
    expect(driver.failFetch('D', REDUCE, 'A', { problem })).toEqual([
      `assign map-0/3.1 to ${replica}`,
    ]);
    expect(driver.heartbeat('A')).toEqual(['kill map-0/3.0']);
  });

  test('moves the outputs of an unreachable source at the limit of failures', () => {
    const driver = shuffling();
    const failures = TIMING.fetchFailuresPerSource;
    expect(driver.failFetch('D', REDUCE, 'A', { failures: failures - 1 })).toEqual([]);
    expect(driver.failFetch('D', REDUCE, 'A', { failures })).toEqual(['assign map-0/3.1 to B']);
    expect(driver.heartbeat('A')).toEqual(['kill map-0/3.0']);
  });

  test.each([
    { witnesses: [], isMoved: true },
    { witnesses: ['F'], isMoved: true },
    { witnesses: ['F', 'G', 'H'], isMoved: false },
  ] as const)('moves a reduce unless most readers fail with the source too: %j', (row) => {
    const slots = { A: 1, B: 1, C: 1, D: 1, E: 1, F: 1, G: 1, H: 1 };
    const driver = new PrimaryDriver(slots, { failedSourcesPerReporter: 2 });
    driver.submit('a', 4, 4);
    for (const [map, source] of (['A', 'B', 'C', 'D'] as const).entries())
      driver.finish(source, `map-${map}/3.0`);
    for (const [at, witness] of row.witnesses.entries())
      driver.failFetch(witness, `reduce-${at + 1}/3.0`, 'B');
    driver.failFetch('E', REDUCE, 'A');
    driver.failFetch('E', REDUCE, 'B', { failures: 2 });
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(!row.isMoved);
  });

  test('moves a reduce that cannot reach half of the cluster, whatever the others report', () => {
    const slots = { A: 1, B: 1, C: 1, D: 1, E: 1, F: 1, G: 1, H: 1 };
    const driver = new PrimaryDriver(slots, { ...NO_SPECULATION, failedSourcesPerReporter: 2 });
    const replicas = ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H'] as const;
    driver.submit('a', 8, 8);
    for (const [map, source] of replicas.entries()) driver.finish(source, `map-${map}/3.0`);
    for (const [reduce, reader] of replicas.entries())
      if (reader !== 'B') driver.failFetch(reader, `reduce-${reduce}/3.0`, 'B');
    for (const source of ['C', 'D', 'E'] as const) driver.failFetch('A', REDUCE, source);
    driver.failFetch('A', REDUCE, 'B', { failures: TIMING.fetchFailuresPerSource });
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(false);
    expect(driver.heartbeat('B')).toEqual([]);
  });

  test('of a speculative attempt never fails the job, even if the original has failures too', () => {
    const driver = shuffling({ speculationDelay: TIMING.speculationDelay });
    driver.progress.set(REDUCE, 0.1);
    for (let round = 0; round < 12; round++) {
      driver.advance(2 * TIMING.speculationDelay);
      driver.failFetch('D', REDUCE, 'A');
      expect(driver.running()).toHaveLength(2);
      failWithEverySource(driver, driver.running()[1]!);
      expect(driver.running()).toEqual([`${REDUCE} on D`]);
    }
    failWithEverySource(driver, `${REDUCE} on D`);
    expect(driver.jobStatus().status).toBe('running');
  });

  test('that would exceed the budget of a map kills only its attempt, if that is speculative', () => {
    const driver = shuffling({ speculationDelay: TIMING.speculationDelay });
    driver.progress.set(REDUCE, 0.1);
    let output = 'map-0/3.0 on A';
    for (let drop = 1; drop <= 9; drop++) {
      driver.advance(2 * TIMING.speculationDelay);
      const speculative = driver.running().findLast((line) => line.startsWith('reduce'))!;
      const [name, reader] = speculative.split(' on ') as [string, NodeName];
      const [map, source] = output.split(' on ') as [string, NodeName];
      expect(name).not.toBe(REDUCE);
      driver.failFetch(reader, name, source, { problem: 'missing', outputs: [attempt(map)] });
      output = driver.running().find((line) => line.startsWith('map')) ?? '';
      const [rerun, replica] = output.split(' on ') as [string, NodeName];
      if (drop < 9) driver.finish(replica, rerun);
    }
    expect(driver.running()).toEqual([`${REDUCE} on D`]);
  });

  test('counts a source against the reduce even after its outputs have moved', () => {
    const driver = shuffling({ failedSourcesPerReporter: 2 });
    driver.failFetch('D', REDUCE, 'A', { failures: TIMING.fetchFailuresPerSource });
    driver.failFetch('D', REDUCE, 'A', { failures: 2 });
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(true);
    driver.failFetch('D', REDUCE, 'B', { failures: 2 });
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(false);
  });

  test.each([false, true])(
    'between two replicas moves the second reporter, unless there is a third: %s',
    (hasThird) => {
      const driver = new PrimaryDriver({ A: 3, B: 3 });
      driver.submit('a', 2, 2);
      driver.finish('A', 'map-0/3.0');
      driver.finish('B', 'map-1/3.0');
      if (hasThird) driver.join('C');
      const failures = TIMING.fetchFailuresPerSource;
      driver.failFetch('A', REDUCE, 'B', { failures });
      driver.failFetch('B', 'reduce-1/3.0', 'A', { failures });
      expect(driver.primary.isLive(attempt('reduce-1/3.0'))).toBe(hasThird);
    },
  );

  test('replaces the avoid list of a map if the reader cannot reach several replicas', () => {
    const driver = shuffling();
    driver.join('E');
    driver.failFetch('D', REDUCE, 'A', { problem: 'corrupt' });
    driver.finish('B', 'map-0/3.1');
    driver.failFetch('D', REDUCE, 'C');
    driver.failFetch('D', REDUCE, 'B', { failures: TIMING.fetchFailuresPerSource });
    expect(driver.running()).toContain('map-0/3.2 on A');
  });

  test('is left to the failure detector if the source is suspect', () => {
    const driver = shuffling();
    driver.silent.add('A');
    driver.advance(TIMING.suspectTimeout + 1);
    expect(driver.failFetch('D', REDUCE, 'A', { failures: 99 })).toEqual([]);
    expect(driver.jobStatus().wait).toBeNull();
  });

  test('is ignored once its attempt has ended', () => {
    const driver = shuffling();
    driver.heartbeat('D', { running: [], ended: [attempt(REDUCE)] });
    expect(driver.failFetch('D', REDUCE, 'A', { problem: 'missing' })).toEqual([]);
  });

  test('moves the reduce once enough sources have failed twice', () => {
    const driver = shuffling();
    expect(driver.failFetch('D', REDUCE, 'A', { failures: 2 })).toEqual([]);
    expect(driver.failFetch('D', REDUCE, 'B', { failures: 2 })).toEqual([]);
    expect(driver.failFetch('D', REDUCE, 'C', { failures: 1 })).toEqual([]);
    expect(driver.failFetch('D', REDUCE, 'C', { failures: 2 })).toEqual([
      'assign reduce-0/3.1 to A',
    ]);
  });

  test('runs the maps again, and keeps the reduce, if every source has corrupt segments', () => {
    const driver = shuffling();
    for (const source of ['A', 'B', 'C'] as const)
      driver.failFetch('D', REDUCE, source, { problem: 'corrupt' });
    expect(driver.running().map((line) => line.split(' on ')[0])).toEqual(
      expect.arrayContaining([REDUCE, 'map-0/3.1', 'map-1/3.1', 'map-2/3.1']),
    );
  });

  test.each([
    { fraction: SHUFFLE_SHARE, expected: 'running' },
    { fraction: SHUFFLE_SHARE / 2, expected: 'failed' },
  ])('restores the restarts of a reduce whenever an attempt completes its shuffle: %j', (row) => {
    const driver = shuffling();
    for (let round = 0; round < 10 && driver.running().length > 0; round++) {
      const [name, replica] = driver.running()[0]!.split(' on ') as [string, NodeName];
      driver.progress.set(name, row.fraction);
      driver.advance(shuffleTimeout / 4);
      driver.report(replica, name, aborted('upload-failed'));
      failWithEverySource(driver, driver.running()[0]!);
    }
    expect(driver.jobStatus().status).toBe(row.expected);
  });

  test.each([
    { drops: 8, pause: shuffleTimeout / 4, expected: 'running' },
    { drops: 9, pause: shuffleTimeout / 4, expected: 'failed' },
    { drops: 12, pause: 0, expected: 'running' },
  ])('fails the job once a map has spent its restarts, unless they were quick: %j', (row) => {
    const driver = shuffling();
    for (let number = 0; number < row.drops; number++) {
      const output = `map-0/3.${number}`;
      const running = driver.running().find((each) => each.startsWith(output));
      const source = (running?.at(-1) ?? 'A') as 'A';
      if (number > 0) driver.finish(source, output);
      driver.advance(number === 1 ? shuffleTimeout : row.pause);
      driver.failFetch('D', REDUCE, source, { problem: 'missing', outputs: [attempt(output)] });
    }
    expect(driver.jobStatus().status).toBe(row.expected);
  });

  test.each([
    { advancing: 'reduce-1', expected: 'failed' },
    { advancing: 'reduce-0', expected: 'running' },
  ])('restores the restarts of a reduce only when that reduce progresses: %j', (row) => {
    const driver = new PrimaryDriver({ A: 2, B: 2, C: 2, D: 2, E: 2 }, NO_SPECULATION);
    driver.submit('a', 5, 2);
    const nodes = ['A', 'B', 'C', 'D', 'E'] as const;
    nodes.forEach((node, map) => driver.finish(node, `map-${map}/3.0`));
    const find = (task: string) =>
      driver
        .running()
        .find((line) => line.startsWith(task))!
        .split(' on ');
    for (let round = 1; round <= 9; round++) {
      driver.progress.set(find(row.advancing)[0]!, round / 100);
      driver.advance(shuffleTimeout / 4);
      const [name, node] = find('reduce-0') as [string, (typeof nodes)[number]];
      for (const source of nodes.filter((other) => other !== node)) {
        driver.failFetch(node, name, source, { failures: 2 });
      }
    }
    expect(driver.jobStatus().status).toBe(row.expected);
  });

  test('does not move a reduce whose requests have each failed once, in a brief outage', () => {
    const driver = shuffling({ failedSourcesPerReporter: 2, fetchesInFlight: 1 });
    for (const source of ['A', 'B', 'C'] as const) driver.failFetch('D', REDUCE, source);
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(true);
  });

  test('keeps its evidence while another reduce on the replica is past its shuffle', () => {
    const timing = { ...NO_SPECULATION, failedSourcesPerReporter: 2 };
    const driver = new PrimaryDriver({ A: 1, B: 1 }, timing);
    driver.submit('a', 2, 2);
    driver.join('D', { slots: 2 });
    driver.finish('A', 'map-0/3.0');
    driver.finish('B', 'map-1/3.0');
    driver.progress.set('reduce-1/3.0', 0.9);
    driver.advance(1);
    driver.failFetch('D', REDUCE, 'A');
    driver.advance(1);
    driver.failFetch('D', REDUCE, 'B', { failures: 2 });
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(false);
  });

  test('forgets that a reader could not reach a source after the shuffle timeout', () => {
    const isMovedAfter = (pause: number): boolean => {
      const driver = shuffling({
        failedSourcesPerReporter: 2,
      });
      driver.failFetch('D', REDUCE, 'A');
      driver.advance(pause);
      driver.failFetch('D', REDUCE, 'B');
      driver.failFetch('D', REDUCE, 'B', { failures: 2 });
      return !driver.primary.isLive(attempt(REDUCE));
    };
    expect([isMovedAfter(1), isMovedAfter(shuffleTimeout)]).toEqual([true, false]);
  });

  test('does not excuse a replica from running a crashing reduce once it has expired', () => {
    const statusAfter = (pause: number): string => {
      const driver = new PrimaryDriver({ A: 1 }, { ...NO_SPECULATION, attemptsPerTask: 1 });
      driver.submit('a', 1, 2);
      driver.finish('A', 'map-0/3.0');
      driver.join('B');
      driver.failFetch('B', 'reduce-1/3.0', 'A');
      driver.advance(pause);
      driver.report('A', REDUCE, { kind: 'process-lost', record: 0 });
      return driver.jobStatus().status;
    };
    expect([statusAfter(1), statusAfter(shuffleTimeout)]).toEqual(['failed', 'running']);
  });

  test('counts a lost map as unfinished in the status of the cluster, but not for the client', () => {
    const driver = shuffling();
    driver.failFetch('D', REDUCE, 'A', { problem: 'missing' });
    expect(driver.status().jobs[0]?.progress).toMatchObject({ maps: 3, mapsDone: 2 });
    expect(driver.jobStatus().progress).toMatchObject({ maps: 3, mapsDone: 3 });
  });

  test('remembers a broken link across a pause of the primary', () => {
    const driver = shuffling({ failedSourcesPerReporter: 2 });
    driver.failFetch('D', REDUCE, 'A');
    driver.tick(10 * shuffleTimeout);
    driver.advance(1);
    driver.failFetch('D', REDUCE, 'B');
    driver.failFetch('D', REDUCE, 'B', { failures: 2 });
    expect(driver.primary.isLive(attempt(REDUCE))).toBe(false);
  });

  test('does not count a pause of the primary toward the timeout', () => {
    const driver = shuffling();
    driver.failFetch('D', REDUCE, 'A');
    driver.tick(10 * shuffleTimeout);
    driver.advance(1);
    driver.failFetch('D', REDUCE, 'A', { failures: 2 });
    expect(driver.jobStatus().wait?.message).toBe('Other replicas cannot reach A:1');
  });
});

test('a restarted primary calls a silent replica lost only after it has waited for it', () => {
  const driver = new PrimaryDriver({ A: 1 });
  driver.silent.add('A');
  driver.restart();
  expect(driver.stateOf('A')).toBe('joining');
  driver.advance(2 * TIMING.expiryTimeout);
  expect(driver.stateOf('A')).toBe('lost');
});
