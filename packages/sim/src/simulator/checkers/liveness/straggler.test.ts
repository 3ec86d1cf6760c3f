// Tests when the bound P1 is enforced. The mutant `no-speculation` shows that it can fail.
import { expect, test } from 'vitest';
import { withStragglersFromStart } from '@lisping/test-support/clusters';
import { clusterOptions } from '../../../../test/simulator/support/run-schedule.ts';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { SimulationOptions } from '../../run/options.ts';
import { simulate } from '../../run/simulate.ts';
import type { Check } from '../index.ts';

function slowFrom(at: number): Fault[] {
  return [{ at, kind: 'slow', target: 'replica-0', until: 200_000_000, factor: 10 }];
}

function findBoundCheck(options: SimulationOptions): Check | undefined {
  return simulate(options).checks.find(({ name }) => name === 'one-slow-node-costs-little');
}

test('the bound is neither checked nor listed by default', () => {
  const { checksStragglerBound: _, ...options } = clusterOptions('default');
  expect(findBoundCheck({ ...options, faults: slowFrom(0) })).toBeUndefined();
});

test.each([
  ['slow from the start', { faults: slowFrom(0) }, true],
  ['slow from the middle of the job', { faults: slowFrom(7_000_000) }, false],
  ['moved to the start', { faults: withStragglersFromStart(() => slowFrom(7_000_000)) }, true],
  ['slow transfers', { faults: slowFrom(0), knobs: { extraTransferTime: 6_000_000 } }, false],
])('the bound applies only where it holds: %s', (_, overrides, isCompared) => {
  const check = findBoundCheck({ ...clusterOptions('default'), ...overrides });
  expect(check?.ok).toBe(true);
  expect(check?.detail?.includes('with a slow node') ?? false).toBe(isCompared);
});
