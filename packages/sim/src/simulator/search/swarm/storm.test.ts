// Tests which schedules of the swarm are storms, and what a storm consists of.
import { expect, test } from 'vitest';
import { trialRunWith } from '../../../../test/simulator/support/trial.ts';
import type { InjectionPoint } from '../../cluster/faults/injection-point.ts';
import { swarmKnobs } from './swarm-knobs.ts';
import { swarmFaults } from './swarm.ts';

const makespan = 20_000_000;
/** The end of a run that slow transfers have made ten times as long. */
const lastEvent: InjectionPoint = {
  at: 10 * makespan,
  source: 'journal',
  kind: 'job-outcome',
  node: 'primary',
  peer: null,
  task: null,
};

const storms = Array.from({ length: 300 }, (_, i) => `seed ${i}`).flatMap((seed) => {
  const scenarios: string[] = [];
  const faults = swarmFaults(seed, {
    replicas: 4,
    makespan,
    without: ['crash'],
    startTrialRun: () => trialRunWith([lastEvent]),
    onScenario: (name) => scenarios.push(name),
  });
  const knobs = swarmKnobs(seed, { makespan, reduces: 2 });
  return scenarios.includes('storm') ? [{ faults, knobs }] : [];
});
const allFaults = storms.flatMap(({ faults }) => faults);

test('about a fifth of the schedules are storms, with many faults and slow transfers', () => {
  expect(storms.length / 300).toBeCloseTo(0.2, 1);
  expect(allFaults.length / storms.length).toBeGreaterThan(15);
  for (const { knobs } of storms) expect(knobs.extraTransferTime).toBeGreaterThanOrEqual(1_000_000);
});

test('a storm spreads its faults over the slowed run', () => {
  const late = allFaults.filter(({ at }) => at > lastEvent.at / 2);
  expect(late.length).toBeGreaterThan(allFaults.length / 3);
});

test.each(['crash', 'output-deleted'])(
  'a storm leaves out %s, which is excluded or ends the job',
  (kind) => {
    expect(allFaults.map((fault) => fault.kind)).not.toContain(kind);
  },
);

test('a storm cancels a job only as it ends', () => {
  const times = allFaults.filter(({ kind }) => kind === 'cancel').map(({ at }) => at);
  expect(new Set(times)).toEqual(new Set([lastEvent.at]));
});
