// How a replica starts, shuffles, uploads and reports attempts. Each limit is tested on both sides.
import { describe, expect, test } from 'vitest';
import {
  attemptElement,
  epoch,
  jobHash,
  jobId,
  SHUFFLE_SHARE,
  versionElement,
  type EffectResult,
  type FetchStatus,
  type Timing,
} from '../../../src/protocol/index.ts';
import { MAX_ASSIGNMENT_AGE } from '../../../src/protocol/replica/state.ts';
import {
  attempt,
  EPOCH,
  ERROR,
  INCARNATION,
  neighborsOf,
  NODES,
  TIMING,
} from '../support/fixtures.ts';
import { location, MAPPED, ReplicaDriver, taskOf } from '../support/replica-driver.ts';

const MAP = 'map-0/3.0';
const REDUCE = 'reduce-1/3.0';
const PART = { kind: 'part', part: { length: 6, checksum: 7 }, counters: { n: 8 } } as const;
const fetched = (...statuses: FetchStatus[]): EffectResult => ({ kind: 'fetched', statuses });
const kill = (name: string) => ({ attemptsToKill: [attempt(name)] });

/** Starts a reduce of a job with this many maps. Its lease outlasts the test. */
function reducer(maps: number, timing: Partial<Timing> = {}): ReplicaDriver {
  const driver = new ReplicaDriver({ timing: { leaseDuration: 10 ** 9, ...timing } });
  driver.assign(REDUCE, { task: taskOf(REDUCE, maps) });
  return driver;
}

describe('an assignment', () => {
  test.each<[string, (driver: ReplicaDriver) => unknown]>([
    ['is running', (driver) => driver.assign(MAP)],
    ['has finished', (driver) => [driver.runMap(MAP), driver.acknowledge(MAP)]],
    ['was killed before it arrived', (driver) => driver.respond(kill(MAP))],
  ])('is ignored if its attempt %s, unlike that of any other attempt', (_, prepare) => {
    const driver = new ReplicaDriver({ slots: 9 });
    prepare(driver);
    expect(driver.assign(MAP)).toEqual([]);
    for (const name of neighborsOf(MAP)) expect(driver.assign(name), name).toHaveLength(1);
  });

  test('is ignored if its job has ended', () => {
    const driver = new ReplicaDriver();
    driver.respond({ endedJobs: [jobId('a')] });
    expect(driver.assign(MAP)).toEqual([]);
  });

  // A restarted replica has met a superseded primary, which never knew the job.
  test('is run if only an earlier primary has said that its job has ended', () => {
    const driver = new ReplicaDriver();
    driver.respond({ endedJobs: [jobId('a')] });
    driver.send({ kind: 'epoch-notice', epoch: epoch(EPOCH + 1) });
    driver.acceptPage();
    expect(driver.assign('map-0/4.0')).toEqual(['run-map map-0/4.0']);
  });

  test.each([
    [MAP, { job: jobId('b') }],
    [MAP, { split: null }],
    ['map-2/3.0', { maps: 2 }],
    ['reduce-2/3.0', { reduces: 2 }],
    [REDUCE, { split: taskOf(MAP).split }],
  ])('of %s is ignored if its task has %j', (name, fields) => {
    expect(new ReplicaDriver().assign(name, { task: { ...taskOf(name), ...fields } })).toEqual([]);
  });

  test('is ignored if it is older than the snapshot', () => {
    const driver = new ReplicaDriver();
    driver.respond({ resync: true });
    driver.acceptPage();
    expect(driver.assign(MAP, { heartbeatSeen: 0 })).toEqual([]);
    expect(driver.assign(MAP, { heartbeatSeen: 1 })).toEqual([`run-map ${MAP}`]);
  });

  test('never starts a killed attempt, however late it arrives', () => {
    const driver = new ReplicaDriver();
    while (driver.heartbeat().number < MAX_ASSIGNMENT_AGE - 1);
    driver.respond(kill(MAP));
    const heartbeatSeen = MAX_ASSIGNMENT_AGE - 1;
    for (let age = 1; age <= MAX_ASSIGNMENT_AGE + 2; age++) {
      driver.tick();
      expect(driver.assign(MAP, { heartbeatSeen })).toEqual([]);
    }
    expect(driver.assign('map-1/3.0', { heartbeatSeen: heartbeatSeen + 2 })).toHaveLength(1);
  });

  test.each<[string, (driver: ReplicaDriver) => string[]]>([
    ['finishes', (driver) => driver.complete('run-map', MAPPED)],
    ['is killed', (driver) => driver.respond(kill(MAP))],
  ])('waits for a slot, until another attempt %s', (_, free) => {
    const driver = new ReplicaDriver({ slots: 1 });
    driver.assign(MAP);
    expect([...driver.assign('map-1/3.0'), ...driver.assign('map-2/3.0')]).toEqual([]);
    expect(free(driver).slice(1)).toEqual(['run-map map-1/3.0']);
  });
});

describe('a report', () => {
  test.each<[EffectResult, object]>([
    [
      { kind: 'failed', error: ERROR },
      { kind: 'failed', error: ERROR },
    ],
    [
      { kind: 'unavailable', error: ERROR },
      { kind: 'unavailable', error: ERROR },
    ],
    [
      { kind: 'process-lost', record: 0 },
      { kind: 'process-lost', record: 0 },
    ],
    [{ kind: 'disk-full' }, { kind: 'aborted', reason: 'disk-full' }],
  ])('has the result of an unsuccessful attempt: %#', (result, outcome) => {
    const driver = new ReplicaDriver();
    driver.assign(MAP);
    expect(driver.complete('run-map', result)[0]).toBe(`abandon ${MAP}`);
    expect(driver.last('report').outcome).toEqual(outcome);
  });

  test('fits into a message, whatever the error or the counters', () => {
    const driver = new ReplicaDriver();
    const long = 'x'.repeat(100_000);
    driver.assign(MAP);
    driver.complete('run-map', { kind: 'failed', error: { ...ERROR, message: long } });
    expect(JSON.stringify(driver.last('report')).length).toBeLessThan(10_000);
    driver.assign('map-1/3.0');
    expect(driver.complete('run-map', { ...MAPPED, counters: { [long]: 1 } })).toEqual([
      'discard map-1/3.0',
      'abandon map-1/3.0',
      'report map-1/3.0 failed',
    ]);
  });

  test('is not sent for a killed attempt', () => {
    const driver = new ReplicaDriver();
    driver.assign(MAP);
    driver.respond(kill(MAP));
    expect(driver.complete('run-map', MAPPED)).toEqual([]);
  });

  test('is repeated until it is acknowledged, in a window of one page', () => {
    const driver = new ReplicaDriver({ timing: { pageSize: 1 } });
    for (const task of [0, 1, 2]) driver.runMap(`map-${task}/3.0`);
    expect(driver.tick()).toEqual([`report ${MAP} mapped`]);
    expect(driver.last('heartbeat').ended).toEqual([attempt(MAP)]);
    expect(driver.acknowledge('map-2/3.0')).toEqual([]);
    expect(driver.acknowledge(MAP)).toEqual(['report map-1/3.0 mapped']);
    expect(driver.acknowledge(MAP, 'rejected')).toEqual([]);
    expect(driver.acknowledge('map-1/3.0', 'rejected')).toEqual(['discard map-1/3.0']);
    expect(driver.tick()).toEqual([]);
  });

  test.each([kill(MAP), { endedJobs: [jobId('a')] }])(
    'adds its output to the digest once accepted, until %j',
    (command) => {
      for (const isAccepted of [false, true]) {
        const driver = new ReplicaDriver();
        driver.runMap(MAP);
        if (isAccepted) driver.acknowledge(MAP);
        const element = attemptElement(attempt(MAP), jobHash(jobId('a'))) | 0;
        expect(driver.heartbeat().outputsDigest).toBe(isAccepted ? element : 0);
        expect(driver.respond(command)).toEqual([`discard ${MAP}`]);
        expect(driver.heartbeat()).toMatchObject({ outputsDigest: 0, ended: [] });
      }
    },
  );
});

describe('the shuffle', () => {
  test('ignores the pages of another job or partition', () => {
    const driver = reducer(1);
    expect(driver.locate(0, [location(0, 'B')], { job: jobId('b') })).toEqual([]);
    expect(driver.locate(0, [location(0, 'B')], { partition: 0 })).toEqual([]);
    expect(driver.locate(0, [location(0, 'A')])).toEqual(['fetch from A [0]']);
    expect(driver.effects.at(-1)).toMatchObject({ partition: 1, endpoint: 'A:1' });
  });

  test('reads the log without gaps to its end, and fetches from the latest locations', () => {
    const driver = reducer(3);
    const first = [location(0, 'B'), location(1, 'B')];
    expect(driver.locate(1, [location(1, 'B')])).toEqual([]);
    expect(driver.locate(0, first, { more: true })).toEqual(['request locations from 2']);
    expect(driver.locate(0, first, { more: true })).toEqual([]);
    expect(driver.locate(0, first.slice(0, 1))).toEqual([]);
    const rest = [location(1, 'B'), location(0, 'C'), location(2, null), location(3, 'D')];
    expect(driver.locate(1, rest)).toEqual(['fetch from B [1]', 'fetch from C [0]']);
    expect(driver.heartbeat().cursors).toEqual([{ job: 'a', partition: 1, cursor: 5 }]);
  });

  test('limits the requests in flight, those to one source, and their size', () => {
    const driver = reducer(5, { pageSize: 2 });
    const sources = ['B', 'B', 'B', 'C', 'D'] as const;
    const log = sources.map((source, map) => location(map, source));
    expect(driver.locate(0, log)).toEqual(['fetch from B [0 1]', 'fetch from C [3]']);
    expect(driver.complete('fetch from C', fetched('ok'))).toEqual(['fetch from D [4]']);
    expect(driver.complete('fetch from D', fetched('ok'))).toEqual([]);
    expect(driver.complete('fetch from B', fetched('ok', 'ok'))).toEqual(['fetch from B [2]']);
    expect(driver.complete('fetch from B', fetched('ok'))).toEqual([`run-reduce ${REDUCE}`]);
    expect(driver.effects.at(-1)).toMatchObject({ sources: log });
  });

  test('does not request a segment that has arrived from its earlier location', () => {
    const driver = reducer(2, { fetchesInFlight: 1 });
    driver.locate(0, [location(0, 'B')]);
    driver.locate(1, [location(0, 'C'), location(1, 'C')]);
    expect(driver.complete('fetch from B', fetched('ok'))).toEqual(['fetch from C [1]']);
  });

  test('backs off from a source that has lost segments only after trying them all', () => {
    const driver = reducer(3, { pageSize: 1, fetchesInFlight: 1 });
    driver.locate(0, [location(0, 'B'), location(1, 'B'), location(2, 'C')]);
    expect(driver.complete('fetch from B', fetched('missing'))).toContain('fetch from C [2]');
    expect(driver.complete('fetch from C', fetched('ok'))).toEqual(['fetch from B [1]']);
    expect(driver.complete('fetch from B', fetched('missing'))).not.toContain('fetch from B [0]');
    expect(driver.tick(2 * TIMING.fetchBackoff)).toContain('fetch from B [0]');
  });

  test('doubles its backoff up to the maximum, and starts over after a success', () => {
    const driver = reducer(2);
    driver.locate(0, [location(0, 'B')]);
    const { fetchBackoff, maxFetchBackoff } = TIMING;
    for (const [index, backoff] of [fetchBackoff, 2 * fetchBackoff, maxFetchBackoff].entries()) {
      expect(driver.complete('fetch', { kind: 'unreachable' })).toEqual([
        `unreachable ${index + 1}`,
      ]);
      expect(driver.tick(backoff - 1)).toEqual([]);
      expect(driver.tick(1)).toEqual(['fetch from B [0]']);
    }
    driver.complete('fetch', fetched('ok'));
    driver.locate(1, [{ ...location(1, 'B'), endpoint: 'moved:2' }]);
    expect(driver.effects.at(-1)).toMatchObject({ endpoint: 'moved:2' });
    expect(driver.complete('fetch', { kind: 'unreachable' })).toEqual(['unreachable 1']);
  });

  test.each(['missing', 'corrupt'] as const)(
    'reports and fetches again only the %s segments',
    (problem) => {
      const driver = reducer(2);
      driver.locate(0, [location(0, 'B'), location(1, 'B')]);
      expect(driver.complete('fetch', fetched('ok', problem))).toEqual([`${problem} 1`]);
      expect(driver.last('fetch-failure')).toMatchObject({
        attempt: attempt(REDUCE),
        source: NODES.B,
        sourceIncarnation: INCARNATION,
        outputs: [location(1, 'B').attempt],
      });
      expect(driver.tick(TIMING.fetchBackoff)).toEqual(['fetch from B [1]']);
    },
  );

  test.each(['before', 'after'])(
    'drops a segment whose new version is announced %s it arrives',
    (when) => {
      const driver = reducer(2);
      driver.locate(0, [location(0, 'B')]);
      if (when === 'after') driver.complete('fetch from B', fetched('ok'));
      expect(driver.locate(1, [location(0, 'C', 2)])).toEqual(['fetch from C [0]']);
      if (when === 'before') driver.complete('fetch from B', fetched('ok'));
      driver.locate(2, [location(1, 'D')]);
      expect(driver.complete('fetch from D', fetched('ok'))).toEqual([]);
      driver.complete('fetch from C', fetched('ok'));
      driver.complete('run-reduce', PART);
      driver.complete('upload', { kind: 'store', status: 'ok' });
      const consumed = (versionElement(0, 2) + versionElement(1, 1)) | 0;
      expect(driver.last('report').outcome).toEqual({ ...PART, kind: 'stored', consumed });
    },
  );

  test('does not end while the log has unread entries', () => {
    const driver = reducer(1);
    driver.locate(0, [location(0, 'B')]);
    driver.locate(2, []);
    expect(driver.complete('fetch', fetched('ok'))).toEqual([]);
    expect(driver.locate(1, [location(0, null), location(0, 'C')])).toEqual([
      `run-reduce ${REDUCE}`,
    ]);
  });

  test('remembers the unread entries of a page that has overtaken an earlier one', () => {
    const driver = reducer(1);
    driver.locate(0, [location(0, 'B')]);
    driver.locate(2, [location(0, 'C')]);
    driver.complete('fetch', fetched('ok'));
    expect(driver.locate(1, [location(0, null)])).toEqual([]);
    expect(driver.locate(2, [location(0, 'C')])).toEqual([`run-reduce ${REDUCE}`]);
  });

  test("aborts a running reduce for a new version, also in a new primary's log", () => {
    const driver = reducer(1);
    driver.locate(0, [location(0, 'B')]);
    driver.complete('fetch', fetched('ok'));
    expect(driver.locate(1, [location(0, 'C')])).toEqual([]);
    driver.send({ kind: 'epoch-notice', epoch: epoch(EPOCH + 1) });
    driver.acceptPage();
    expect(driver.last('heartbeat').cursors).toMatchObject([{ cursor: 0 }]);
    expect(driver.locate(0, [location(0, 'C', 2)])).toContain(`report ${REDUCE} stale-input`);
  });
});

describe('an upload', () => {
  function uploading(): ReplicaDriver {
    const driver = reducer(0);
    driver.complete('run-reduce', PART);
    return driver;
  }

  test.each([
    ['ok', 'stored'],
    ['full', 'store-full'],
    ['no-parent', 'output-deleted'],
    ['no-source', 'upload-failed'],
    ['taken', 'upload-failed'],
  ] as const)('with the result %s is reported as %s', (status, outcome) => {
    expect(uploading().complete('upload', { kind: 'store', status })).toEqual([
      `abandon ${REDUCE}`,
      `report ${REDUCE} ${outcome}`,
    ]);
  });

  test('with an unknown result is retried after the delay, up to the limit', () => {
    const driver = uploading();
    const unknown = { kind: 'store', status: 'unknown' } as const;
    for (let tries = 1; tries < TIMING.maxUploadTries; tries++) {
      expect(driver.complete('upload', unknown)).toEqual([]);
      expect(driver.tick(TIMING.storeRetryDelay - 1)).toEqual([]);
      expect(driver.tick(1)).toEqual(['upload']);
      expect(driver.tick(1)).toEqual([]);
    }
    expect(driver.complete('upload', unknown)).toContain(`report ${REDUCE} upload-failed`);
  });
});

test("a heartbeat has each attempt's progress, which only rises", () => {
  const driver = reducer(2);
  const progressAfter = (name: string, fraction: number): readonly number[] => {
    driver.replica.reportProgress(driver.now, attempt(name), fraction);
    return driver.heartbeat().progress;
  };
  driver.assign(MAP);
  driver.locate(0, [location(0, 'B'), location(1, 'C')]);
  driver.complete('fetch from B', fetched('ok'));
  expect(progressAfter(MAP, 0.5)).toEqual([SHUFFLE_SHARE / 2, 0.5]);
  expect(progressAfter(MAP, 0.25)[1]).toBe(0.5);
  for (const name of neighborsOf(MAP)) expect(progressAfter(name, 1)[1]).toBe(0.5);
  expect(progressAfter(MAP, 2)[1]).toBe(1);
  driver.complete('fetch from C', fetched('ok'));
  expect(progressAfter(REDUCE, 0.5)[0]).toBeCloseTo(2 / 3);
  driver.complete('run-reduce', PART);
  expect(driver.heartbeat().progress[0]).toBe(1);
});
