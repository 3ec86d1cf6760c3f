// The simulator must find the bug, and none in the correct protocol.
import { expect, test } from 'vitest';
import { simulateRaft } from './simulation.ts';

const SWARM = { seed: 'test', faults: 'swarm', schedules: 100 } as const;

test('finds the stale read, with a schedule that the correct protocol survives', () => {
  const { failure } = simulateRaft('stale-read', { ...SWARM, schedules: 1000 });
  const { check, seed, faults } = failure ?? expect.unreachable();
  expect(check).toBe('the store is linearizable');
  expect(simulateRaft('none', { seed, faults }).failure).toBeNull();
});

test('the correct protocol passes, and reaches its goals', () => {
  expect(simulateRaft('none', SWARM).verdict).toBe('passed');
});
