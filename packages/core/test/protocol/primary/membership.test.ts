// How the primary registers replicas, reads their heartbeats and detects their failure. Each
// timeout and limit is tested on both sides.
import { describe, expect, test } from 'vitest';
import { createPrimary, epoch, type Timing } from '../../../src/protocol/index.ts';
import { attempt, EPOCH, NODES, TIMING, type MessageOf } from '../support/fixtures.ts';
import { PrimaryDriver, summary } from '../support/primary-driver.ts';

const { suspectTimeout, expiryTimeout, tickInterval, lostReplicaRetention } = TIMING;

/** A holds the output of map 0, and runs map 1. The reduce is queued. */
function withOneOutput(timing: Partial<Timing> = {}): PrimaryDriver {
  const driver = new PrimaryDriver({ A: 1 }, timing);
  driver.submit('a', 2, 1);
  driver.finish('A', 'map-0/3.0');
  return driver;
}

test('the expiry timeout must exceed the suspect timeout, and the lease with twice its drift', () => {
  const create = (timing: Partial<Timing>) => () =>
    createPrimary({ self: NODES.primary, timing: { ...TIMING, ...timing } });
  expect(create({ expiryTimeout: 3_102_480 })).toThrow('clock drift');
  expect(create({ expiryTimeout: 3_102_481 })).not.toThrow();
  expect(create({ suspectTimeout: expiryTimeout })).toThrow('suspectTimeout');
  expect(create({ retainedJobs: 0 })).toThrow('retainedJobs');
});

describe('registration', () => {
  test('completes once it is journaled, and work follows the first heartbeat', () => {
    const driver = new PrimaryDriver();
    driver.submit('a', 1, 1);
    driver.holding.add('journal-write');
    expect(driver.register('A')).toEqual(['journal replica-joined']);
    expect(driver.register('A', { snapshot: 1 })).toEqual(['received page 0']);
    expect(driver.release()).toEqual(['registered A']);
    expect(driver.last('register-response')).toMatchObject({ snapshot: 1, timing: TIMING });
    expect(driver.tick()).toEqual([]);
    expect(driver.heartbeat('A')).toEqual(['assign map-0/3.0 to A']);
  });

  test('takes the pages of the latest snapshot in order, and each of them once', () => {
    const driver = withOneOutput();
    const page = (snapshot: number, index: number): string[] => {
      const outputs = index === 1 ? [summary('map-0/3.0', 1)] : [];
      return driver.register('A', { snapshot, page: index, pages: 3, outputs });
    };
    expect(page(5, 0)).toEqual(['received page 0']);
    expect(page(5, 2)).toEqual([]);
    expect(page(4, 1)).toEqual([]);
    expect(page(5, 0)).toEqual(['received page 0']);
    expect(page(5, 1)).toEqual(['received page 1']);
    expect(driver.finish('A', 'map-1/3.0')).toEqual([]);
    expect(page(5, 2)).toEqual(['registered A']);
    expect(driver.last('register-response').page).toBe(2);
    expect(page(5, 2)).toEqual(['registered A']);
    expect(driver.primary.scoreboard()).toMatchObject([{ mapOutputs: 1 }]);
  });

  test('waits for the last page of a snapshot that began during the journal write', () => {
    const driver = new PrimaryDriver();
    driver.holding.add('journal-write');
    driver.register('A');
    driver.register('A', { pages: 2, outputs: [summary('map-0/3.0', 1)] });
    expect(driver.release()).toEqual([]);
  });

  test('waits for the second entry of a replica that was lost and returned during a write', () => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.silent.add('A');
    driver.holding.add('journal-write');
    expect(driver.advance(expiryTimeout + 1)).toEqual(['journal replica-lost']);
    expect(driver.register('A')).toEqual([]);
    expect(driver.release()).toEqual(['journal replica-joined', 'registered A']);
  });

  test('drops the outputs that a snapshot omits, and adopts its slots and endpoint', () => {
    const driver = withOneOutput();
    const running = [attempt('map-1/3.0')];
    expect(driver.join('A', { running, slots: 2, endpoint: 'moved:2' })).toEqual([
      'registered A',
      'assign map-0/3.1 to A',
    ]);
    expect(driver.primary.scoreboard()).toMatchObject([{ slots: 2, endpoint: 'moved:2' }]);
  });

  test('of a new incarnation revokes the attempts of the old one, and keeps intact outputs', () => {
    const driver = withOneOutput();
    driver.heartbeat('A', { draining: true });
    expect(driver.rejoin('A', { outputs: [summary('map-0/3.0', 1)] })).toEqual([
      'registered A',
      'assign map-1/3.1 to A',
    ]);
    expect(driver.last('assign')).toMatchObject({ incarnation: 6, heartbeatSeen: 1 });
    expect(driver.stateOf('A')).toBe('mapping');
  });
});

describe('a replica that keeps registering', () => {
  const snapshot = { outputs: [summary('map-0/3.0', 1)], running: [attempt('map-1/3.0')] };

  /** Sends a page of A's snapshot after each quarter of the expiry timeout, and no heartbeat. */
  function registerUntilTimeout(
    driver: PrimaryDriver,
    page: (index: number) => Partial<MessageOf<'register'>> = () => ({}),
  ): void {
    for (let index = 0; index < 4; index++) {
      driver.silent.add('A');
      driver.advance(expiryTimeout / 4);
      driver.register('A', { ...snapshot, ...page(index) });
    }
    driver.silent.add('A');
  }

  test.each([
    { pages: 1, mapOutputs: 1 },
    { pages: 2, mapOutputs: 0 },
  ])('loses its attempts, and its outputs if it never sends the last page: %j', (row) => {
    const { pages, mapOutputs } = row;
    const driver = withOneOutput();
    registerUntilTimeout(driver, () => ({ pages }));
    expect(driver.running()).toEqual(['map-1/3.0 on A']);
    driver.advance(1);
    driver.register('A', { ...snapshot, pages });
    expect(driver.running()).toEqual([]);
    expect(driver.primary.scoreboard()).toMatchObject([{ mapOutputs }]);
  });

  test('gets no new mark from a new snapshot', () => {
    const driver = withOneOutput();
    const cycle = (index: number) => ({ snapshot: 9 + (index >> 1), page: index % 2, pages: 5 });
    registerUntilTimeout(driver, cycle);
    expect(driver.running()).toEqual(['map-1/3.0 on A']);
    registerUntilTimeout(driver, (index) => cycle(index + 4));
    expect(driver.running()).toEqual([]);
  });

  test('keeps its attempts while it sends further pages', () => {
    const driver = withOneOutput();
    registerUntilTimeout(driver, (page) => ({ snapshot: 9, page, pages: 5 }));
    driver.advance(1);
    driver.register('A', { ...snapshot, snapshot: 9, page: 3, pages: 5 });
    expect(driver.running()).toEqual(['map-1/3.0 on A']);
  });

  test('keeps its attempts while its membership is being journaled', () => {
    const driver = withOneOutput();
    // The journal must not list A when the next primary adopts its attempt.
    driver.silent.add('A');
    driver.advance(expiryTimeout + 1);
    driver.restart();
    driver.holding.add('journal-write');
    registerUntilTimeout(driver);
    registerUntilTimeout(driver);
    expect(driver.running()).toEqual(['map-1/3.0 on A']);
  });
});

describe('a heartbeat', () => {
  test('is ignored unless its number is new', () => {
    const driver = withOneOutput();
    expect(driver.heartbeat('A', { number: 5, outputsDigest: 0 })).toEqual(['resync A']);
    expect(driver.heartbeat('A', { number: 5, outputsDigest: 0 })).toEqual([]);
    expect(driver.heartbeat('A', { number: 4, outputsDigest: 0 })).toEqual([]);
  });

  test('may leave out of its digest an output that it lists as ended or running', () => {
    const driver = withOneOutput();
    const [first, second] = [attempt('map-0/3.0'), attempt('map-1/3.0')];
    expect(driver.heartbeat('A', { outputsDigest: 0, ended: [first] })).toEqual([]);
    expect(driver.heartbeat('A', { outputsDigest: 0, running: [first, second] })).toEqual([]);
    expect(driver.heartbeat('A', { ended: [first] })).toEqual(['resync A']);
  });

  test('shows that an assignment is lost if it is the third to omit the attempt', () => {
    const driver = withOneOutput();
    expect(driver.heartbeat('A', { running: [] })).toEqual([]);
    expect(driver.heartbeat('A', { running: [] })).toEqual([]);
    expect(driver.heartbeat('A', { running: [] })).toEqual([
      'kill map-1/3.0',
      'assign map-1/3.1 to A',
    ]);
  });

  test.each([
    { listed: 1, lastAcked: 8, expected: 'kill map-1/3.0' },
    { listed: 2, lastAcked: 8, expected: undefined },
    { listed: 2, lastAcked: 0, expected: 'kill map-1/3.0' },
  ])('with a full page of ended attempts proves nothing, while responses arrive: %j', (row) => {
    const driver = withOneOutput({ pageSize: 2 });
    const ended = ['map-7/3.0', 'map-8/3.0'].slice(0, row.listed).map(attempt);
    const outputsDigest = 1;
    const fields = { number: 9, lastAcked: row.lastAcked, running: [], ended, outputsDigest };
    expect(driver.heartbeat('A', fields)[0]).toBe(row.expected);
  });

  test.each([
    [{ number: 9, lastAcked: 6 }, 1],
    [{ number: 9, lastAcked: 5 }, 0],
    [{ draining: true }, 0],
  ])('with %j lets the replica get %i attempts', (fields, count) => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.heartbeat('A', fields);
    driver.submit('a', 1, 1);
    expect(driver.running()).toHaveLength(count);
  });

  test('gets a page of kills and ended jobs, until the replica acknowledges a response', () => {
    const driver = new PrimaryDriver({ A: 3 }, { pageSize: 2 });
    driver.submit('a', 3, 0);
    driver.cancel('a');
    const page = ['kill map-0/3.0', 'kill map-1/3.0', 'drop a on A'];
    expect(driver.heartbeat('A', { number: 2, lastAcked: 1 })).toEqual(page);
    expect(driver.heartbeat('A', { number: 3, lastAcked: 1 })).toEqual(page);
    // The end of the job makes the third kill needless.
    expect(driver.heartbeat('A', { number: 4, lastAcked: 2 })).toEqual([]);
  });
});

describe('a silent replica', () => {
  test('is suspect after the suspect timeout, and lost after the expiry timeout', () => {
    const driver = new PrimaryDriver({ A: 1, B: 1, C: 1 });
    driver.silent.add('B');
    driver.advance(suspectTimeout);
    expect(driver.stateOf('B')).toBe('idle');
    driver.advance(1);
    expect(driver.stateOf('B')).toBe('suspect');
    expect(driver.advance(expiryTimeout - suspectTimeout - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['journal replica-lost']);
    expect(driver.primary.scoreboard().map(({ state }) => state)).toEqual(['idle', 'lost', 'idle']);
    expect(driver.status().replicas.at(-1)).toMatchObject({
      id: NODES.B,
      lastHeartbeatAge: expiryTimeout + 1,
    });
  });

  test('keeps its work while it is suspect, and gets more after its next heartbeat', () => {
    const driver = withOneOutput();
    driver.silent.add('A');
    driver.advance(suspectTimeout + 1);
    expect(driver.finish('A', 'map-1/3.0')).toEqual([
      'journal map-committed map-1/3.0',
      'accepted map-1/3.0',
    ]);
    expect(driver.heartbeat('A')).toEqual(['assign reduce-0/3.0 to A']);
  });

  test('loses its attempts and outputs, and must send a new snapshot', () => {
    const driver = withOneOutput();
    driver.silent.add('A');
    driver.advance(expiryTimeout + 1);
    expect(driver.finish('A', 'map-1/3.0')).toEqual([]);
    expect(driver.heartbeat('A')).toEqual(['resync A']);
    expect(driver.register('A', { snapshot: 1 })).toEqual([]);
    driver.join('B', { slots: 2 });
    expect(driver.running()).toEqual(['map-1/3.1 on B', 'map-0/3.1 on B']);
  });

  test('leaves the scoreboard at once if it was draining', () => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.heartbeat('A', { draining: true });
    driver.silent.add('A');
    driver.advance(expiryTimeout + 1);
    expect(driver.primary.scoreboard()).toEqual([]);
    driver.restart();
    expect(driver.primary.scoreboard()).toEqual([]);
  });

  test('is forgotten once it has been silent for a whole retention period', () => {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.advance(1);
    driver.silent.add('A');
    driver.advance(lostReplicaRetention - 1);
    driver.advance(lostReplicaRetention - 1);
    expect(driver.stateOf('A')).toBe('lost');
    driver.advance(1);
    expect(driver.primary.scoreboard()).toMatchObject([{ id: NODES.B }]);
  });
});

test('a replica that follows a newer epoch is reported for one expiry timeout', () => {
  const driver = new PrimaryDriver({ A: 1 });
  driver.submit('a', 1, 1);
  driver.silent.add('A');
  driver.advance(expiryTimeout + 1);
  driver.heartbeat('A', { epoch: epoch(EPOCH + 1) });
  driver.advance(expiryTimeout);
  expect([driver.stateOf('A'), driver.jobStatus().wait?.kind]).toEqual([
    'newer-epoch',
    'newer-epoch',
  ]);
  driver.advance(1);
  expect([driver.stateOf('A'), driver.jobStatus().wait?.kind]).toEqual(['lost', 'no-replicas']);
});

test.each([
  { gap: 2 * tickInterval, lostAfter: expiryTimeout - 2 * tickInterval + 1 },
  { gap: 2 * tickInterval + 1, lostAfter: expiryTimeout },
])(
  'only a gap of more than two ticks is a pause, after which replicas get more time: %j',
  (row) => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.silent.add('A');
    driver.tick(row.gap);
    expect(driver.advance(row.lostAfter - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['journal replica-lost']);
  },
);
