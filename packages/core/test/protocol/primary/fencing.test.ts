// A message that is wrong in one part of its identity has no effect on the primary: its epoch, its
// incarnation, its sender, or one field of an attempt that it names.
import { describe, expect, test } from 'vitest';
import {
  epoch,
  incarnation,
  jobId,
  type Message,
  type Outcome,
} from '../../../src/protocol/index.ts';
import {
  attempt,
  EPOCH,
  ERROR,
  FAILED,
  INCARNATION,
  neighborsOf,
  NODES,
} from '../support/fixtures.ts';
import { mapped, PrimaryDriver, stored } from '../support/primary-driver.ts';

type Envelope = Partial<Pick<Message, 'epoch' | 'incarnation'>>;

/** A holds map 0 and runs reduce 0, B runs map 1, and C holds map 2 and runs reduce 1. */
function busyPrimary(): PrimaryDriver {
  const driver = new PrimaryDriver({ A: 2, B: 1, C: 1 });
  driver.submit('a', 3, 2);
  driver.finish('C', 'map-2/3.0');
  driver.finish('A', 'map-0/3.0');
  driver.submit('b', 2, 2);
  driver.now += 1_000;
  return driver;
}

/** Returns what a message could change: attempts, map outputs, liveness and the journal. */
function workOf(driver: PrimaryDriver): unknown {
  const { replicas, attempts } = driver.status();
  const scoreboard = replicas.map((each) => [each.running, each.mapOutputs, each.lastHeartbeatAge]);
  return { scoreboard, attempts, journal: driver.journal.history() };
}

function expectNoEffect(send: (driver: PrimaryDriver) => string[], response: string[]): void {
  const driver = busyPrimary();
  const before = workOf(driver);
  expect(send(driver)).toEqual(response);
  expect(workOf(driver)).toEqual(before);
}

const MESSAGES: Record<string, (driver: PrimaryDriver, envelope: Envelope) => string[]> = {
  register: (driver, envelope) => driver.register('C', envelope),
  heartbeat: (driver, envelope) => driver.heartbeat('C', { outputsDigest: 1, ...envelope }),
  report: (driver, envelope) =>
    driver.send('C', {
      kind: 'report',
      attempt: attempt('reduce-1/3.0'),
      outcome: FAILED,
      ...envelope,
    }),
  'fetch-failure': (driver, envelope) =>
    driver.failFetch('C', 'reduce-1/3.0', 'A', { problem: 'missing', ...envelope }),
  'location-request': (driver, envelope) =>
    driver.send('C', {
      kind: 'location-request',
      job: jobId('a'),
      partition: 1,
      cursor: 0,
      ...envelope,
    }),
};

describe.each(Object.entries(MESSAGES))('a %s', (kind, send) => {
  test('with the current epoch and incarnation is handled', () => {
    expect(send(busyPrimary(), {})).not.toEqual([]);
  });

  test.each([{ epoch: epoch(EPOCH - 1) }, { incarnation: incarnation(INCARNATION - 1) }])(
    'with the older %j only gets the current epoch',
    (envelope) => expectNoEffect((driver) => send(driver, envelope), ['epoch-notice to C']),
  );

  test('with a newer epoch makes the primary step down only if the journal has that epoch', () => {
    const newer = { epoch: epoch(EPOCH + 1) };
    expectNoEffect((driver) => send(driver, newer), []);
    const driver = busyPrimary();
    driver.journal.create(newer.epoch);
    expect(send(driver, newer)).toEqual(['step down: superseded']);
  });

  // Only a registration introduces an incarnation.
  if (kind === 'register') return;
  test('with an incarnation that has not registered is not handled', () => {
    const newer = { incarnation: incarnation(INCARNATION + 1) };
    expectNoEffect((driver) => send(driver, newer), kind === 'heartbeat' ? ['resync C'] : []);
  });
});

const OUTCOMES: readonly Outcome[] = [
  mapped(1, 2),
  stored(1, [1, 1, 1]),
  FAILED,
  { kind: 'unavailable', error: ERROR },
  { kind: 'process-lost', record: 0 },
  { kind: 'aborted', reason: 'output-deleted' },
];

test.each(OUTCOMES)('the outcome $kind of another attempt or replica is rejected', (outcome) => {
  for (const name of neighborsOf('map-1/3.0')) {
    expectNoEffect((driver) => driver.report('B', name, outcome), [`rejected ${name}`]);
  }
  expectNoEffect((driver) => driver.report('A', 'map-1/3.0', outcome), ['rejected map-1/3.0']);
});

test('only the committed attempt is accepted again, and only from the replica that holds it', () => {
  expectNoEffect((driver) => driver.finish('C', 'map-2/3.0'), ['accepted map-2/3.0']);
  expectNoEffect((driver) => driver.finish('B', 'map-2/3.0'), ['rejected map-2/3.0']);
  for (const name of neighborsOf('map-2/3.0')) {
    expectNoEffect((driver) => driver.report('C', name, mapped(2, 2)), [`rejected ${name}`]);
  }
  const driver = new PrimaryDriver({ A: 1, B: 1 });
  driver.submit('a', 2, 0);
  driver.finish('A', 'map-0/3.0');
  expect(driver.finish('A', 'map-0/3.0')).toEqual(['accepted map-0/3.0']);
  for (const name of neighborsOf('map-0/3.0')) {
    expect(driver.report('A', name, stored(0))).toEqual([`rejected ${name}`]);
  }
});

test('a fetch failure drops no output if its attempt, its source or its output is another', () => {
  const missing = { problem: 'missing', outputs: [attempt('map-0/3.0')] } as const;
  const variations = [
    ...neighborsOf('reduce-1/3.0').map((name) => ({ attempt: attempt(name) })),
    ...neighborsOf('map-0/3.0').map((name) => ({ outputs: [attempt(name)] })),
    { source: NODES.B },
    { source: NODES.D },
    { sourceIncarnation: incarnation(INCARNATION - 1) },
  ];
  for (const variation of variations) {
    const fields = { ...missing, ...variation };
    expectNoEffect((driver) => driver.failFetch('C', 'reduce-1/3.0', 'A', fields), []);
  }
  expectNoEffect((driver) => driver.failFetch('B', 'reduce-1/3.0', 'A', missing), []);
});

test('a heartbeat ends no attempt but the one that it names', () => {
  const driver = busyPrimary();
  driver.heartbeat('B', { ended: neighborsOf('map-1/3.0').map(attempt) });
  expect(driver.running()).toContain('map-1/3.0 on B');
  driver.heartbeat('B', { running: [], ended: [attempt('map-1/3.0')] });
  expect(driver.running()).not.toContain('map-1/3.0 on B');
  expect(driver.primary.isLive(attempt('map-1/3.0'))).toBe(true);
  expect(driver.primary.isLive(attempt('map-1/3.1'))).toBe(false);
});

test("a client's request is valid with an older epoch", () => {
  const request = { kind: 'get-job-status', job: jobId('a'), since: 0, epoch: epoch(0) } as const;
  expectNoEffect((driver) => driver.send('client', request), ['a is running']);
});
