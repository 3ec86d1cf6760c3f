// Tests that the swarm generates valid faults, and that scenarios can aim faults at the events of a
// trial run.
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { clusterOptions } from '../../../../test/simulator/support/run-schedule.ts';
import { trialRunWith } from '../../../../test/simulator/support/trial.ts';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { FaultGeneratorOptions } from '../../cluster/faults/generator.ts';
import { parseFaults } from '../../cluster/faults/parse.ts';
import { simulate } from '../../run/simulate.ts';
import { swarmFaults } from './swarm.ts';

/** Calls `use` with the options that a real simulation passes to its fault generator. */
function withGeneratorOptions(name: string, use: (options: FaultGeneratorOptions) => void): void {
  simulate({
    ...clusterOptions(name),
    faults: (_seed, options) => {
      use(options);
      return [];
    },
  });
}

test('the generated faults are valid', () => {
  expect.hasAssertions();
  withGeneratorOptions('default', (options) => {
    for (let i = 0; i < caseCount(1000, { quick: 20 }); i++) {
      const faults = swarmFaults(`seed ${i}`, options);
      expect(() => parseFaults(faults, options.replicas)).not.toThrow();
    }
  });
});

test('a failure names its scenarios', () => {
  let drawn: string[] = [];
  const { failing } = simulate({
    ...clusterOptions('failing record'),
    faults: (seed, options) => {
      drawn = [];
      const onScenario = (name: string): void => {
        drawn.push(name);
        options.onScenario?.(name);
      };
      return swarmFaults(seed, { ...options, onScenario, without: ['cancel'] });
    },
  });
  expect(drawn).not.toEqual([]);
  expect(failing?.scenarios).toEqual(drawn);
});

test('a second fault is aimed at a journal write that the first faults cause', () => {
  const at = 76_543_210;
  const write = {
    at,
    source: 'journal',
    kind: 'attempt-failed',
    node: 'primary',
    peer: 'replica-2',
    task: 'map-1',
  } as const;
  const schedules = Array.from({ length: 300 }, (_, i) =>
    swarmFaults(`seed ${i}`, {
      replicas: 4,
      makespan: 20_000_000,
      startTrialRun: (faults) => trialRunWith(faults.length === 0 ? [] : [write]),
    }),
  );
  const aimed = schedules.filter((faults) =>
    faults.some((fault) => fault.kind === 'journal-slow' && fault.at === at - 1),
  );
  expect(aimed.length).toBeGreaterThan(5);
  for (const faults of aimed) {
    expect(faults[0]?.at).toBeLessThan(at - 1);
    expect(faults.filter((fault) => fault.at >= at)).toContainEqual(
      expect.objectContaining({ kind: 'crash', target: 'replica-2' }),
    );
  }
});

test('the injection point of a journaled failure names the replica that reported it', () => {
  expect.hasAssertions();
  const fault: Fault = {
    at: 0,
    kind: 'task',
    target: 'replica-1',
    until: 30_000_000,
    task: '*',
    effect: 'throws',
  };
  withGeneratorOptions('two replicas', ({ startTrialRun }) => {
    for (const point of startTrialRun?.([fault]).finish() ?? []) {
      if (point.kind !== 'attempt-failed') continue;
      expect(point).toMatchObject({ source: 'journal', peer: 'replica-1' });
      expect(point.task).toMatch(/^(map|reduce)-\d+$/);
    }
  });
});

test('a trial run has the events of the real run, although it skips the codec and varied reduces', () => {
  const reportTimes: number[] = [];
  let aimedAt: number[] = [];
  simulate({
    ...clusterOptions('default'),
    knobs: { roundTripsMessages: true, nondeterministicMaps: true },
    faults: (_seed, { startTrialRun }) => {
      const points = startTrialRun?.([]).finish() ?? [];
      aimedAt = points.filter(({ kind }) => kind === 'report').map(({ at }) => at);
      return [];
    },
    observe: () => [
      {
        sent(now, _from, _to, { kind }) {
          if (kind === 'report') reportTimes.push(now);
        },
      },
    ],
  });
  expect(aimedAt).not.toEqual([]);
  expect(aimedAt).toEqual(reportTimes);
});
