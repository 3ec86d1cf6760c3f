// The simulator must find the bugs in the two flawed designs, and none in the correct one.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulateLockService, type SavedSchedule } from './simulation.ts';

const LOST = 'no acknowledged increment is lost';
const text = readFileSync(join(import.meta.dirname, 'slow-disk.json'), 'utf8');
const slowDisk = JSON.parse(text) as SavedSchedule; // validated by simulateMachines

test.each(['none', 'in memory'] as const)(
  'fencing "%s" loses an increment with at most two faults',
  (fence) => {
    const { verdict, failure } = simulateLockService(fence);
    expect(verdict).toBe('failed');
    expect(failure?.check).toBe(LOST);
    expect(failure?.faults.length).toBeLessThanOrEqual(2);
    expect(failure?.timeline.at(-1)?.text).toContain(LOST);
  },
);

test('the shrunk schedule reproduces the failure, and passes without its faults', () => {
  const { failure, report } = simulateLockService('in memory');
  expect(report).toMatch(/FAILED .*, with 1 fault.*, after \d+ events\n/);
  const { seed = '', faults = [] } = failure ?? {};
  expect(simulateLockService('in memory', { seed, faults }).failure?.faults).toEqual(faults);
  expect(simulateLockService('in memory', { seed, faults: [] }).verdict).toBe('passed');
});

test('fencing on disk passes 2,000 swarm schedules', () => {
  const { verdict, schedules, report } = simulateLockService('on disk');
  expect(verdict, report).toBe('passed');
  expect(schedules).toBe(2_000);
});

test('a slow disk breaks fencing in memory but not fencing on disk', () => {
  expect(simulateLockService('in memory', slowDisk).failure?.check).toBe(LOST);
  expect(simulateLockService('on disk', slowDisk).verdict).toBe('passed');
});

test('the README shows the current trace hash', () => {
  const page = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');
  expect(page).toContain(`trace ${simulateLockService('in memory', slowDisk).traceHash}`);
});
