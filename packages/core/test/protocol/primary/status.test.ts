// What the primary tells clients about replicas, failures, ended jobs and the reason for a wait.
import { expect, test } from 'vitest';
import { SHUFFLE_SHARE } from '../../../src/protocol/plan.ts';
import { attempt, ERROR, FAILED, NODES, TIMING } from '../support/fixtures.ts';
import { PrimaryDriver, summary } from '../support/primary-driver.ts';

test('the scoreboard shows what a replica does, and counts its attempts and outputs', () => {
  const driver = new PrimaryDriver({ A: 2, B: 1 });
  driver.submit('a', 2, 1);
  expect(driver.stateOf('A')).toBe('mapping');
  driver.finish('A', 'map-0/3.0');
  driver.now += 7;
  const { replicas, attempts } = driver.status();
  expect(replicas[0]).toMatchObject({
    state: 'shuffling',
    running: 1,
    mapOutputs: 1,
    lastHeartbeatAge: 7,
  });
  expect(attempts[0]).toMatchObject({ replica: NODES.B, runningTime: 7 });
  driver.finish('B', 'map-1/3.0');
  driver.progress.set('reduce-0/3.0', SHUFFLE_SHARE);
  driver.heartbeat('A');
  expect([driver.stateOf('A'), driver.stateOf('B')]).toEqual(['reducing', 'idle']);
  driver.heartbeat('A', { running: [], ended: [attempt('reduce-0/3.0')] });
  driver.heartbeat('B', { draining: true });
  expect([driver.stateOf('A'), driver.stateOf('B')]).toEqual(['idle', 'draining']);
  expect(driver.status().replicas[0]).toMatchObject({ running: 0 });
  driver.restart();
  expect(driver.status().replicas[0]).toMatchObject({ endpoint: 'A:1', lastHeartbeatAge: null });
});

test("the scoreboard takes a reduce's phase from its progress, not from the map outputs", () => {
  const driver = new PrimaryDriver({ A: 1, B: 1 });
  driver.submit('a', 2, 1);
  driver.finish('A', 'map-0/3.0');
  driver.finish('B', 'map-1/3.0');
  driver.progress.set('reduce-0/3.0', SHUFFLE_SHARE / 2);
  driver.heartbeat('A');
  expect(driver.stateOf('A')).toBe('shuffling');
  driver.progress.set('reduce-0/3.0', 0.5);
  driver.heartbeat('A');
  // Replica B returns without its map output.
  expect(driver.rejoin('B')).toContain('assign map-1/3.1 to B');
  expect(driver.stateOf('A')).toBe('reducing');
});

test('after a restart, a map counts as done once a replica has registered with its output', () => {
  const driver = new PrimaryDriver({ A: 1, B: 1, C: 1 });
  driver.submit('a', 3, 1);
  driver.finish('A', 'map-0/3.0');
  driver.finish('B', 'map-1/3.0');
  driver.restart();
  expect(driver.status().jobs[0]?.progress).toMatchObject({ mapsDone: 0, mapProgress: 0 });
  driver.join('A', { outputs: [summary('map-0/3.0', 1)] });
  expect(driver.status().jobs[0]?.progress).toMatchObject({ mapsDone: 1 });
});

test('the scoreboard remembers a loss after the replica has returned, unless it had drained', () => {
  const driver = new PrimaryDriver({ A: 1, B: 1, C: 1 });
  driver.heartbeat('C', { draining: true });
  driver.silent.add('B').add('C');
  driver.advance(TIMING.expiryTimeout);
  driver.advance(1);
  driver.now += 7;
  for (const name of ['B', 'C'] as const) driver.rejoin(name);
  expect(driver.status().replicas).toMatchObject([
    { state: 'idle', lastLossAge: null },
    { state: 'idle', lastLossAge: 7 },
    { state: 'idle', lastLossAge: null },
  ]);
});

test('the status lists the 20 latest failures and ended jobs, newest first', () => {
  const driver = new PrimaryDriver({ A: 1 }, { retainedJobs: 30, attemptsPerTask: 30 });
  driver.submit('a', 1, 0);
  for (let i = 0; i < 21; i++) {
    driver.report('A', `map-0/3.${i}`, FAILED);
    driver.cancel(`j${i}`);
  }
  const { jobs, failures, omitted } = driver.status();
  const newest = Array.from({ length: 20 }, (_, i) => 20 - i);
  expect(jobs.map(({ id }) => id)).toEqual(['a', ...newest.map((i) => `j${i}`)]);
  expect(failures.map((failure) => failure.attempt.number)).toEqual(newest);
  expect(omitted).toEqual({ replicas: 0, jobs: 1, attempts: 0, failures: 1 });
});

test('a job waits for a retry until the task that failed is done', () => {
  const driver = new PrimaryDriver({ A: 2 });
  driver.submit('a', 2, 0);
  driver.report('A', 'map-1/3.0', FAILED);
  const message = `Retrying map task 1 after ${ERROR.code}`;
  expect(driver.jobStatus().wait).toEqual({ kind: 'retrying', message, error: ERROR });
  driver.finish('A', 'map-1/3.1');
  expect(driver.jobStatus().wait).toBeNull();
});

test('a job waits for the store only if its own operation is retried', () => {
  const driver = new PrimaryDriver({ A: 1 });
  driver.submit('a', 2, 0);
  driver.storeResults.set('make-output', 'full');
  driver.submit('b', 1, 0);
  driver.heartbeat('A', { draining: true });
  expect([driver.jobStatus('a').wait, driver.jobStatus('b').wait?.kind]).toEqual([
    null,
    'output-store',
  ]);
});

test.each([
  [1, 'job j0'],
  [5, 'jobs j0, j1, j2, j3, j4'],
  [6, 'jobs j0, j1, j2, j3, j4 and 1 more'],
])('a job that is queued behind %i others names at most five', (count, names) => {
  const driver = new PrimaryDriver({ A: count });
  for (let i = 0; i < count; i++) driver.submit(`j${i}`, 1, 0);
  driver.submit('a', 1, 0);
  expect(driver.jobStatus().wait?.message).toBe(`Queued behind ${names}`);
});
