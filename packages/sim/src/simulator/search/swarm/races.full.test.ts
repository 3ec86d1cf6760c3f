// Races between task reports must be common in the swarm, and not merely possible.
import { Marks, noMarks, type MarkCounts } from '@lisping/test-support/marks';
import { expect, test } from 'vitest';
import { clusterOptions } from '../../../../test/simulator/support/run-schedule.ts';
import { simulate } from '../../run/simulate.ts';
import { swarmKnobs } from './swarm-knobs.ts';
import { swarmFaults } from './swarm.ts';

/** The rarest race has a rate of about 4.5%, which a few hundred schedules can miss by chance. */
const SCHEDULES = 1500;

const RACES = [
  'two attempts of a task finished together',
  'revoked or losing attempt reported success late',
  'revoked or losing attempt reported failure late',
] as const;

test('each race occurs in at least 3% of the schedules on 4 replicas', () => {
  const schedules: MarkCounts[] = [];
  const { verdict } = simulate({
    ...clusterOptions('default'),
    schedules: SCHEDULES,
    faults: swarmFaults,
    knobs: swarmKnobs,
    observe: () => {
      const counts = noMarks();
      schedules.push(counts);
      return [new Marks(counts)];
    },
  });
  expect(verdict).toBe('passed');
  for (const race of RACES) {
    const hits = schedules.filter((counts) => counts[race] > 0).length;
    expect.soft(hits / SCHEDULES, race).toBeGreaterThanOrEqual(0.03);
  }
});
