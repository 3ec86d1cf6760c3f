// Under a permanent partition, the deadline is measured from the last progress of the shuffle.
import { expect, test } from 'vitest';
import { clusterOptions } from '../../test/support/run-schedule.ts';
import { simulate } from '../run/simulate.ts';

test('a slow job that makes progress may outlast the time that it was allowed', () => {
  let firstDeadline = Number.POSITIVE_INFINITY;
  // One slot runs the reduces in turn, and each upload takes 100 s.
  const { verdict, simulatedMicroseconds } = simulate({
    ...clusterOptions('default'),
    reduces: 20,
    splitBytes: 10_000,
    knobs: { permanentPartition: 2, maxReplicas: 1, slots: 1, extraTransferTime: 100_000_000 },
    observe: () => [{ healed: (now, bound) => void (firstDeadline = now + bound) }],
  });
  expect(verdict).toBe('passed');
  expect(simulatedMicroseconds).toBeGreaterThan(firstDeadline);
});
