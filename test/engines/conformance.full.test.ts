// Every plan gives the same files, counters and warnings in the simulator and on a live cluster as
// on the local engine.
import { test } from 'vitest';
import { ALL_PLANS, BASIC_PLANS, useConformance } from './conformance.ts';

const { compareInSimulator, compareOnLiveCluster } = useConformance(ALL_PLANS);

test.each(ALL_PLANS)('%s in the simulator', (plan) => compareInSimulator(plan, 20));

test('the other plans on a live cluster', () =>
  compareOnLiveCluster(ALL_PLANS.filter((plan) => !BASIC_PLANS.includes(plan))));
