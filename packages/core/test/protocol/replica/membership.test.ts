// How a replica fences messages, registers, and keeps its lease. A message that is wrong in one
// part of its identity has no effect, and each timeout and limit is tested on both sides.
import { describe, expect, test } from 'vitest';
import {
  checksumsDigest,
  epoch,
  incarnation,
  jobId,
  type Message,
} from '../../../src/protocol/index.ts';
import { HEARTBEAT_TIMER, LEASE_TIMER } from '../../../src/protocol/replica/heartbeat.ts';
import { HEARTBEATS_REMEMBERED } from '../../../src/protocol/replica/state.ts';
import { attempt, EPOCH, ERROR, INCARNATION, neighborsOf, TIMING } from '../support/fixtures.ts';
import { location, MAPPED, ReplicaDriver } from '../support/replica-driver.ts';

const { leaseDuration, heartbeatInterval } = TIMING;
const MAP = 'map-0/3.0';
const EXPIRED = [`abandon ${MAP}`, `report ${MAP} lease-expired`];

type Envelope = Partial<Pick<Message, 'epoch' | 'incarnation'>>;

/** The replica has reported map 0, and runs reduce 1. */
function busyReplica(): ReplicaDriver {
  const driver = new ReplicaDriver();
  driver.runMap(MAP);
  driver.assign('reduce-1/3.0');
  return driver;
}

function runningMap(): ReplicaDriver {
  const driver = new ReplicaDriver();
  driver.assign(MAP);
  return driver;
}

const MESSAGES: Record<string, (driver: ReplicaDriver, envelope: Envelope) => string[]> = {
  assign: (driver, envelope) => driver.assign('map-1/3.0', envelope),
  'heartbeat-response': (driver, envelope) =>
    driver.respond({ endedJobs: [jobId('a')], ...envelope }),
  'register-response': (driver, envelope) => {
    driver.respond({ resync: true });
    return driver.acceptPage(envelope);
  },
  'report-ack': (driver, envelope) =>
    driver.send({ kind: 'report-ack', attempt: attempt(MAP), verdict: 'rejected', ...envelope }),
  'location-response': (driver, envelope) => {
    const locations = {
      job: jobId('a'),
      partition: 1,
      from: 0,
      entries: [location(0, 'B')],
      more: false,
    };
    return driver.send({ kind: 'location-response', locations, ...envelope });
  },
};

test.each(Object.entries(MESSAGES))(
  'a %s needs the current epoch and incarnation',
  (kind, send) => {
    expect(send(busyReplica(), {})).not.toEqual([]);
    expect(send(busyReplica(), { incarnation: incarnation(INCARNATION - 1) })).toEqual([]);
    expect(send(busyReplica(), { incarnation: incarnation(INCARNATION + 1) })).toEqual([]);
    expect(send(busyReplica(), { epoch: epoch(EPOCH - 1) })).toEqual(
      kind === 'assign' ? ['epoch-notice'] : [],
    );
  },
);

test('a kill or an acknowledgment affects no attempt but the one that it names', () => {
  const driver = busyReplica();
  for (const name of neighborsOf(MAP)) expect(driver.acknowledge(name, 'rejected')).toEqual([]);
  const attemptsToKill = [MAP, 'reduce-1/3.0'].flatMap(neighborsOf).map(attempt);
  expect(driver.respond({ attemptsToKill, endedJobs: [jobId('b')] })).toEqual([]);
  expect(driver.heartbeat()).toMatchObject({
    running: [attempt('reduce-1/3.0')],
    ended: [attempt(MAP)],
  });
});

describe('registration', () => {
  test('follows a newer epoch to its address, with the attempts and outputs', () => {
    const driver = busyReplica();
    driver.locate(0, [location(0, 'B')]);
    driver.assign('map-1/3.0');
    driver.complete('run-map', { kind: 'failed', error: ERROR });
    driver.send(
      { kind: 'epoch-notice', epoch: epoch(EPOCH + 1), incarnation: incarnation(0) },
      'successor',
    );
    expect(driver.last('register')).toMatchObject({
      to: 'successor',
      endpoint: 'A:1',
      slots: 2,
      heartbeat: 1,
      running: [attempt('reduce-1/3.0'), attempt('map-1/3.0')],
      outputs: [{ attempt: attempt(MAP), checksums: checksumsDigest(MAPPED.checksums) }],
    });
    expect(driver.acceptPage()).toEqual([`report ${MAP} mapped`, 'report map-1/3.0 failed']);
    expect(driver.last('heartbeat').cursors).toEqual([{ job: 'a', partition: 1, cursor: 0 }]);
  });

  test('sends each output on one page, and the next page only when the current one is accepted', () => {
    const driver = new ReplicaDriver({ timing: { pageSize: 2 } });
    for (const task of [0, 1, 2]) driver.runMap(`map-${task}/3.0`);
    const tasks = (): number[] => driver.last('register').outputs.map((each) => each.attempt.task);
    expect(driver.respond({ resync: true })).toEqual(['register page 0 of 2']);
    expect(tasks()).toEqual([0, 1]);
    expect(driver.acceptPage({ page: 1 })).toEqual([]);
    expect(driver.acceptPage({ snapshot: driver.last('register').snapshot - 1 })).toEqual([]);
    expect(driver.acceptPage()).toEqual(['register page 1 of 2']);
    expect(tasks()).toEqual([2]);
    expect(driver.acceptPage({ registered: false })).toEqual([]);
    expect(driver.tick()).toEqual(['register page 1 of 2']);
    const attemptsToKill = [attempt(MAP)];
    expect(driver.acceptPage({ attemptsToKill })).toEqual([
      `discard ${MAP}`,
      'report map-1/3.0 mapped',
      'report map-2/3.0 mapped',
    ]);
  });

  test('lists a bounded number of ended attempts', () => {
    const driver = new ReplicaDriver({ slots: 2, timing: { pageSize: 3 } });
    for (let number = 0; number < 7; number++) {
      driver.assign(`map-0/3.${number}`);
      if (number < 6) driver.complete('run-map', { kind: 'disk-full' });
    }
    driver.respond({ resync: true });
    expect(driver.last('register').running.map(({ number }) => number)).toEqual([6, 0, 1, 2, 3, 4]);
  });

  test('holds back reports, and ignores assignments and responses to heartbeats', () => {
    const driver = runningMap();
    driver.send({ kind: 'epoch-notice', epoch: epoch(EPOCH + 1) });
    expect(driver.assign('map-1/4.0')).toEqual([]);
    expect(driver.respond({ attemptsToKill: [attempt(MAP)] })).toEqual([]);
    expect(driver.complete('run-map', MAPPED)).toEqual([]);
  });

  test('reports the outputs on the disk, except those whose counters are too large', () => {
    const large = {
      ...MAPPED,
      attempt: attempt('map-1/3.0'),
      counters: { ['x'.repeat(100_000)]: 1 },
    };
    const driver = new ReplicaDriver({ outputs: [{ ...MAPPED, attempt: attempt(MAP) }, large] });
    expect(driver.effects[0]).toEqual({ kind: 'discard', attempt: large.attempt });
    expect(driver.tick()).toEqual([`report ${MAP} mapped`]);
    expect(driver.last('report').outcome).toEqual(MAPPED);
    expect(driver.assign(MAP)).toEqual([]);
  });

  test("adopts the primary's heartbeat interval", () => {
    const timer = new ReplicaDriver().effects.findLast(({ kind }) => kind === 'set-timer');
    expect(timer).toEqual({ kind: 'set-timer', timer: HEARTBEAT_TIMER, after: heartbeatInterval });
  });

  test('moves to the next address after three unanswered heartbeats, with a new snapshot', () => {
    const driver = new ReplicaDriver();
    const receivers = (kind: 'heartbeat' | 'register'): string[] =>
      Array.from({ length: 4 }, () => {
        driver.tick();
        return driver.last(kind).to;
      });
    driver.tick();
    driver.respond();
    expect(receivers('heartbeat')).toEqual(['primary', 'primary', 'primary', 'successor']);
    driver.respond({ resync: true });
    const { snapshot } = driver.last('register');
    expect(receivers('register')).toEqual(['successor', 'successor', 'successor', 'primary']);
    expect(driver.last('register').snapshot).toBe(snapshot + 1);
  });
});

describe('the lease', () => {
  function expectExpiry(driver: ReplicaDriver, after: number): void {
    expect(driver.tick(after - 1, LEASE_TIMER)).toEqual([]);
    expect(driver.tick(1, LEASE_TIMER)[0]).toBe(`abandon ${MAP}`);
  }

  test('runs from when the acknowledged heartbeat was sent', () => {
    const driver = runningMap();
    driver.tick(1_000);
    driver.tick(200);
    driver.now += 30;
    driver.respond({ number: 2 });
    expectExpiry(driver, leaseDuration - 230);
  });

  test('runs from when the last page of the snapshot was first sent', () => {
    const driver = runningMap();
    driver.now += 1_000;
    driver.respond({ resync: true });
    driver.tick(200);
    driver.acceptPage();
    expectExpiry(driver, leaseDuration - 200);
  });

  test('is not renewed by a request to resync, and expires during the registration', () => {
    const driver = runningMap();
    driver.tick(1_000);
    driver.respond({ resync: true });
    expect(driver.tick(leaseDuration - 1_000)).toContain(`abandon ${MAP}`);
  });

  test('has its own timer if it ends before the next heartbeat', () => {
    const driver = runningMap();
    driver.tick(leaseDuration - 5);
    expect(driver.effects).toContainEqual({ kind: 'set-timer', timer: LEASE_TIMER, after: 5 });
    expect(driver.tick(5)).toEqual(EXPIRED);
  });

  test('must be valid for an attempt to start', () => {
    const driver = new ReplicaDriver();
    driver.tick(leaseDuration);
    expect(driver.assign(MAP)).toEqual([]);
    expect(driver.respond()).toEqual([`run-map ${MAP}`]);
  });

  test('is renewed only by a new response to a heartbeat whose time is still known', () => {
    const driver = runningMap();
    for (let i = 0; i < HEARTBEATS_REMEMBERED; i++) driver.tick();
    const attemptsToKill = [attempt(MAP)];
    expect(driver.respond({ number: 1, attemptsToKill })).toEqual([]);
    expect(driver.respond({ number: HEARTBEATS_REMEMBERED + 2, attemptsToKill })).toEqual([]);
    driver.respond({ number: 2 });
    expect(driver.respond({ number: 2, attemptsToKill })).toEqual([]);
    expect(driver.heartbeat().lastAcked).toBe(2);
  });
});

test('a replica is drained when the primary has acknowledged that, and every report', () => {
  const isDrained = (steps: readonly ('respond' | 'finish' | 'acknowledge')[]): boolean => {
    const driver = runningMap();
    driver.respond();
    driver.call(() => driver.replica.drain(driver.now));
    expect(driver.last('heartbeat').draining).toBe(true);
    if (steps.includes('respond')) driver.respond();
    if (steps.includes('finish')) driver.complete('run-map', MAPPED);
    if (steps.includes('acknowledge')) driver.acknowledge(MAP);
    return driver.replica.isDrained;
  };
  expect(isDrained(['respond'])).toBe(false);
  expect(isDrained(['respond', 'finish'])).toBe(false);
  expect(isDrained(['finish', 'acknowledge'])).toBe(false);
  expect(isDrained(['respond', 'finish', 'acknowledge'])).toBe(true);
});
