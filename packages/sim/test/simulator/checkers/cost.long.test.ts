// Holds the scheduler to the cost budgets in testdata/simulator/cost-budgets.json. After a
// deliberate change of policy, record them again and explain the difference in the commit message:
//
//   REWRITE=1 LISPING_TIERS=long npx vitest run packages/sim/test/simulator/checkers/cost.long.test.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { clusterOptions } from '../support/run-schedule.ts';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { CostObserver, noCost } from '../support/cost.ts';

const BUDGETS = new URL('../../../testdata/simulator/cost-budgets.json', import.meta.url);
const SCHEDULES = 12;

/** A total may differ from its budget by 10%, or by one unit per schedule if that is more. */
function tolerance(budget: number): number {
  return Math.max(0.1 * budget, SCHEDULES);
}

const small = clusterOptions('default');
const crowded = clusterOptions('more reduces than slots');
const untilTheEnd = { at: 2_000_000, until: 120_000_000 };

function crash(target: string, at: number, disk: 'kept' | 'wiped'): Fault {
  return { kind: 'crash', target, at, until: at + 1_000_000, disk };
}

const WORKLOADS: Record<string, SimulationOptions> = {
  'no faults': small,
  'two jobs': { ...small, knobs: { secondJob: 3_000_000 } },
  'random crashes': { ...small, faults: null, failRate: 0.5 },
  'primary restart': { ...small, faults: [crash('primary', 14_000_000, 'kept')] },
  'replica restart': { ...small, faults: [crash('replica-0', 12_000_000, 'kept')] },
  'lost disk while reduces hold every slot': {
    ...crowded,
    faults: [crash('replica-0', 30_000_000, 'wiped')],
  },
  straggler: {
    ...small,
    faults: [{ kind: 'slow', target: 'replica-0', factor: 10, ...untilTheEnd }],
  },
  'partition between two replicas': {
    ...small,
    faults: [{ kind: 'cut', target: 'replica-0<->replica-1', ...untilTheEnd }],
  },
  "a reducer's disk is full": {
    ...small,
    faults: [{ kind: 'disk-full', target: 'replica-0', ...untilTheEnd, at: 12_000_000 }],
  },
  'reader-side corruption': {
    ...small,
    faults: [{ kind: 'corrupt-reads', target: 'replica-0', ...untilTheEnd }],
  },
};

type Totals = Record<string, number>;

function measure(options: SimulationOptions): Totals {
  const total = noCost();
  const observe = () => [new CostObserver(total)];
  const { verdict } = simulate({ ...options, seed: 'cost', schedules: SCHEDULES, observe });
  expect(verdict).toBe('passed');
  const rounded = Object.entries({ ...total }).map(
    ([name, value]) => [name, Math.round(value)] as const,
  );
  return Object.fromEntries(rounded);
}

// An improvement fails too, so that the budgets stay tight.
test('scheduling costs match the recorded budgets', () => {
  const measured = Object.entries(WORKLOADS).map(
    ([name, options]) => [name, measure(options)] as const,
  );
  if (process.env['REWRITE'] === '1') {
    writeFileSync(BUDGETS, `${JSON.stringify(Object.fromEntries(measured), null, 2)}\n`);
  }
  const budgets = JSON.parse(readFileSync(BUDGETS, 'utf8')) as Record<string, Totals | undefined>;
  const deviations = measured.flatMap(([workload, totals]) =>
    Object.entries(totals).flatMap(([metric, total]) => {
      const budget = budgets[workload]?.[metric];
      if (budget !== undefined && Math.abs(total - budget) <= tolerance(budget)) return [];
      return [`${workload}: ${metric} is ${total}, and its budget is ${budget ?? 'missing'}`];
    }),
  );
  expect(deviations, 'If the change is intended, rerun with REWRITE=1').toEqual([]);
});
