// What the primary assigns, preempts and speculates on, and what it tells reduces and clients.
import { describe, expect, test } from 'vitest';
import { jobId, SHUFFLE_SHARE } from '../../../src/protocol/index.ts';
import { attempt, INCARNATION, NODES, specOf, TIMING } from '../support/fixtures.ts';
import { PrimaryDriver, summary } from '../support/primary-driver.ts';

const SECOND = 1_000_000;
const job = jobId('a');

describe('the scheduler', () => {
  test('describes the job and the split in an assignment', () => {
    const driver = new PrimaryDriver({ A: 2 });
    driver.submit('a', 2, 3);
    const split = { file: 1, start: 64, length: 64, identity: 9 };
    expect(driver.last('assign').task).toEqual({ ...specOf('a', 3), maps: 2, split });
    driver.finish('A', 'map-0/3.0');
    expect(driver.last('assign').task).toEqual({ ...specOf('a', 3), maps: 2, split: null });
  });

  test.each([
    [0, []],
    [1, ['map-0/3.0 on A']],
  ])(
    'starts no task that writes a part before the directory exists, with %i reduces',
    (reduces, early) => {
      const driver = new PrimaryDriver({ A: 2 });
      driver.holding.add('store');
      driver.submit('a', 1, reduces);
      expect(driver.running()).toEqual(early);
      driver.release();
      expect(driver.running()).toHaveLength(early.length + 1);
    },
  );

  test('gives a slot to the job that holds the fewest, and lets equal jobs take turns', () => {
    const driver = new PrimaryDriver();
    for (const name of ['a', 'b', 'c']) driver.submit(name, 9, 0);
    driver.join('A', { slots: 2 });
    expect(driver.running()).toEqual(['map-0/3.0 on A', 'b:map-0/3.0 on A']);
    expect(driver.jobStatus('c').wait?.message).toBe('Queued behind jobs a, b');
    expect(driver.finish('A', 'b:map-0/3.0')).toContain('assign c:map-0/3.0 to A');
    expect(driver.finish('A', 'c:map-0/3.0')).toContain('assign b:map-1/3.0 to A');
  });

  test.each([
    [SHUFFLE_SHARE, ['map-0/3.1 on A', 'reduce-0/3.0 on A']],
    [SHUFFLE_SHARE + 0.01, ['map-0/3.1 on A', 'reduce-1/3.0 on A']],
  ])(
    'preempts the youngest reduce that is still shuffling for a lost map: %d',
    (progress, expected) => {
      const driver = new PrimaryDriver({ A: 2 });
      driver.submit('a', 1, 2);
      driver.advance(1);
      driver.finish('A', 'map-0/3.0');
      driver.progress.set('reduce-1/3.0', progress);
      driver.heartbeat('A');
      driver.failFetch('A', 'reduce-0/3.0', 'A', { problem: 'missing' });
      expect(driver.running()).toEqual(expected);
    },
  );

  test('does not run a lost map again once every part is committed', () => {
    const driver = new PrimaryDriver({ A: 2 });
    driver.submit('a', 1, 1);
    driver.finish('A', 'map-0/3.0');
    driver.holding.add('store');
    driver.finish('A', 'reduce-0/3.0');
    expect(driver.rejoin('A')).toEqual(['registered A']);
  });
});

describe('speculation', () => {
  /** Map 0 has finished on A after `duration`, and map 1 still runs on B. */
  function straggling(duration: number): PrimaryDriver {
    const driver = new PrimaryDriver({ A: 1, B: 2 });
    driver.submit('a', 2, 0);
    driver.advance(duration);
    driver.finish('A', 'map-0/3.0');
    return driver;
  }

  test.each([
    { mean: SECOND, threshold: TIMING.speculationDelay },
    { mean: 5 * SECOND, threshold: 8.5 * SECOND },
  ])(
    'starts one more attempt, on another replica, above the threshold: %j',
    ({ mean, threshold }) => {
      const driver = straggling(mean);
      expect(driver.advance(threshold - mean)).toEqual([]);
      expect(driver.advance(1)).toEqual(['assign map-1/3.1 to A']);
      driver.join('C');
      expect(driver.advance(2 * threshold)).toEqual([]);
    },
  );

  test('does not wait for the threshold on a replica that was overtaken', () => {
    const driver = straggling(SECOND);
    driver.advance(TIMING.speculationDelay);
    driver.finish('A', 'map-1/3.1');
    driver.submit('b', 3, 0);
    driver.advance(SECOND);
    const [fast = ''] = driver.running().filter((each) => each.endsWith('on A'));
    driver.finish('A', fast.replace(' on A', ''));
    expect(driver.tick()).toEqual([expect.stringMatching(/^assign b:map-.\/3\.1 to A$/)]);
  });

  test('does not count a pause of the primary as running time', () => {
    const driver = straggling(SECOND);
    expect(driver.tick(100 * SECOND)).toEqual([]);
    expect(driver.advance(TIMING.speculationDelay - SECOND - TIMING.tickInterval)).toEqual([]);
    expect(driver.advance(1)).toEqual(['assign map-1/3.1 to A']);
  });

  test.each([
    { total: 13 * SECOND, attempts: 1 },
    { total: 15 * SECOND, attempts: 2 },
  ])('needs a new attempt to finish sooner than the straggler: %j', ({ total, attempts }) => {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.submit('a', 2, 0);
    // The threshold is 8.5 s. At 9 s, a new attempt would take 5 s, and end at 14 s.
    for (let elapsed = SECOND / 2; elapsed <= 9 * SECOND; elapsed += SECOND / 2) {
      driver.progress.set('map-1/3.0', elapsed / total);
      driver.advance(SECOND / 2);
      if (elapsed === 5 * SECOND) driver.finish('A', 'map-0/3.0');
    }
    expect(driver.running()).toHaveLength(attempts);
  });

  test.each([
    [0, 1],
    [0.5, 2],
    [1, 1],
  ])(
    'without a finished task, an attempt that stalls at %d leads to %i attempts',
    (progress, attempts) => {
      const driver = new PrimaryDriver({ A: 1, B: 1 });
      driver.submit('a', 1, 0);
      driver.progress.set('map-0/3.0', progress);
      driver.advance(1);
      expect(driver.advance(TIMING.speculationDelay)).toEqual([]);
      driver.advance(1);
      expect(driver.running()).toHaveLength(attempts);
    },
  );

  test('preempts a reduce only at twice the threshold, and never counts its wait for the maps', () => {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.submit('a', 2, 1);
    driver.advance(SECOND);
    driver.finish('A', 'map-0/3.0');
    expect(driver.advance(2 * TIMING.speculationDelay - SECOND)).toEqual([]);
    expect(driver.advance(1)).toEqual(['assign map-1/3.1 to A']);
    driver.finish('A', 'map-1/3.1');
    expect(driver.heartbeat('B')).toContain('kill map-1/3.0');
  });

  test('times a reduce from when the last map output became available', () => {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.submit('a', 1, 1);
    driver.advance(SECOND);
    driver.finish('A', 'map-0/3.0');
    expect(driver.advance(TIMING.speculationDelay)).toEqual([]);
    expect(driver.advance(1)).toEqual(['assign reduce-0/3.1 to A']);
  });

  test.each([
    { hasThird: false, expected: 'B' },
    { hasThird: true, expected: 'C' },
  ])('returns to the replica that a reduce has left only if there is no other: %j', (row) => {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.submit('a', 1, 1);
    driver.finish('A', 'map-0/3.0');
    driver.report('B', 'reduce-0/3.0', { kind: 'aborted', reason: 'lease-expired' });
    if (row.hasThird) driver.join('C');
    driver.progress.set('reduce-0/3.1', 0.1);
    driver.advance(1);
    expect(driver.advance(TIMING.speculationDelay + 1)).toEqual([
      `assign reduce-0/3.2 to ${row.expected}`,
    ]);
  });
});

describe('the location log', () => {
  /** A runs three maps, and B runs two reduces. */
  function mapping(): PrimaryDriver {
    const driver = new PrimaryDriver({ A: 3 }, { pageSize: 2 });
    driver.submit('a', 3, 2);
    driver.join('B', { slots: 2 });
    return driver;
  }
  const request = (cursor: number, partition = 1) =>
    ({ kind: 'location-request', job, partition, cursor }) as const;

  test("is read in pages, which describe the reader's partition", () => {
    const driver = mapping();
    for (const map of [2, 0, 1]) driver.finish('A', `map-${map}/3.0`);
    expect(driver.send('B', request(0))).toEqual(['tell B [2@A 0@A] and more']);
    const source = { source: NODES.A, sourceIncarnation: INCARNATION, endpoint: 'A:1' };
    const segment = {
      map: 2,
      version: 1,
      attempt: attempt('map-2/3.0'),
      checksum: 1_201,
      length: 201,
    };
    expect(driver.last('location-response').locations.entries[0]).toEqual({
      ...source,
      ...segment,
    });
    expect(driver.send('B', request(1))).toEqual(['tell B [0@A 1@A]']);
    expect(driver.last('location-response').locations).toMatchObject({
      job,
      partition: 1,
      from: 1,
    });
    expect(driver.send('B', request(0, 2))).toEqual([]);
  });

  test('answers a heartbeat that is behind, and is pushed when the last map finishes', () => {
    const driver = mapping();
    const at = (cursor: number) => ({ cursors: [{ job, partition: 1, cursor }] });
    expect(driver.heartbeat('B', at(0))).toEqual([]);
    expect(driver.finish('A', 'map-0/3.0').at(-1)).toBe('accepted map-0/3.0');
    expect(driver.heartbeat('B', at(0))).toEqual(['tell B [0@A]']);
    driver.finish('A', 'map-1/3.0');
    expect(driver.finish('A', 'map-2/3.0').at(-1)).toBe('tell B [1@A 2@A]');
  });

  test('names another copy if the announced one is lost, and a loss if there is none', () => {
    const driver = mapping();
    driver.finish('A', 'map-0/3.0');
    driver.register('C', { outputs: [summary('map-0/2.0', 2)] });
    driver.register('D', { outputs: [summary('map-0/2.1', 2)] });
    driver.register('D');
    expect(driver.send('B', request(1))).toEqual(['tell B []']);
    driver.rejoin('A');
    driver.register('C');
    expect(driver.send('B', request(1))).toEqual(['tell B [0@C 0@nowhere]']);
  });
});

test('the progress of a job counts committed tasks, and the best attempt of each other task', () => {
  const driver = new PrimaryDriver({ A: 9 });
  driver.submit('a', 4, 2);
  driver.finish('A', 'map-0/3.0');
  driver.restart();
  const progress = { 'map-0/3.1': 0.5, 'map-1/3.0': 0.25, 'map-1/3.1': 0.5, 'reduce-1/3.0': 0.25 };
  for (const [name, value] of Object.entries(progress)) driver.progress.set(name, value);
  driver.join('A', { running: Object.keys(progress).map(attempt) });
  expect(driver.jobStatus().progress).toEqual({
    maps: 4,
    mapsDone: 1,
    reduces: 2,
    reducesDone: 0,
    mapProgress: 1.5 / 4,
    reduceProgress: 0.25 / 2,
  });
});
