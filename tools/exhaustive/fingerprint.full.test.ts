// The search prunes by fingerprint, so two runs with the same fingerprint must continue
// identically.
import { describe, expect, test } from 'vitest';
import { VARIANTS } from '@lisping/test-support/variants';
import { combineChecks } from '../../packages/sim/src/simulator/checkers/index.ts';
import { Fingerprint } from './fingerprint.ts';
import { allFaults, placementsAt } from './placements.ts';
import { PointCollector } from './injection-points.ts';
import { VariantRunner } from './variant-runner.ts';
import type { Fault } from '../../packages/sim/src/simulator/cluster/faults/fault.ts';

const UNTIL = 10_000_000;
const INTERVAL = 5_000;
/** Tests every n-th placement, to keep the test fast. */
const SAMPLE = 4;

interface Execution {
  /** The fingerprint at each sampling boundary. */
  readonly states: Map<number, number>;
  /** The events that were handled. */
  readonly events: { readonly at: number; readonly description: string }[];
}

function execute(runner: VariantRunner, faults: readonly Fault[]): Execution {
  const fingerprint = new Fingerprint();
  // Checker state only distinguishes more states. The execution must not depend on it.
  const run = { ...runner.prepare(faults, 2 * UNTIL), checks: combineChecks([], []) };
  const { queue } = run;
  const states = new Map<number, number>();
  const events: Execution['events'] = [];
  let boundary = Math.floor((faults[0]?.at ?? 0) / INTERVAL);
  queue.listener = {
    onAdd: () => undefined,
    onTake: (now, event) => {
      if (now >= UNTIL) return false;
      const next = Math.floor(now / INTERVAL);
      if (next > boundary) {
        boundary = next;
        states.set(boundary, fingerprint.compute(run, queue, { time: now, event }, boundary));
      }
      const { type, node, message, operation, timer } = event;
      const details = [message?.kind, operation?.request.kind, type === 2 ? timer : ''];
      events.push({ at: now, description: `${now} ${type} ${node} ${details.join(' ')}` });
      return true;
    },
  };
  run.schedule.run(run.checks.observers);
  queue.listener = null;
  return { states, events };
}

function placements(runner: VariantRunner): Fault[] {
  const run = runner.prepare([], UNTIL);
  const collector = new PointCollector(run.schedule, 0);
  run.queue.listener = {
    onAdd: (now, event, time) => collector.onAdd(now, event, time),
    onTake: (now, event) => now < UNTIL / 2 && collector.onTake(now, event),
  };
  run.schedule.run(run.checks.observers);
  run.queue.listener = null;
  return [...allFaults(collector.points.flatMap((point) => placementsAt(point, 0)))];
}

/** Variants that cover map output versions, paging and expired leases between them. */
const COMPARED = VARIANTS.filter(({ name }) =>
  ['nondeterministic', 'one-replica', 'paged'].includes(name),
);

describe('Fingerprint', () => {
  test('skips only fields that exist in the state of a run', () => {
    const run = new VariantRunner(VARIANTS[0]!).prepare([]);
    const fingerprint = new Fingerprint();
    run.queue.listener = {
      onAdd: () => undefined,
      onTake: (now, event) => {
        fingerprint.compute(run, run.queue, { time: now, event }, 0);
        return true;
      },
    };
    run.schedule.run(run.checks.observers);
    expect(fingerprint.unusedSkipRules()).toEqual([]);
  });

  test.each(COMPARED)('equal states continue identically: $name', (variant) => {
    const runner = new VariantRunner(variant);
    const suffixByState = new Map<number, string>();
    let repeats = 0;
    const lists = placements(runner).filter((_, i) => i % SAMPLE === 0);
    for (const faults of [[], ...lists.map((fault) => [fault])]) {
      const { states, events } = execute(runner, faults);
      for (const [boundary, state] of states) {
        const rest = events.filter(({ at }) => at >= boundary * INTERVAL);
        const description = rest.map((event) => event.description).join('\n');
        const before = suffixByState.get(state);
        if (before === undefined) suffixByState.set(state, description);
        else {
          repeats++;
          expect(description).toBe(before);
        }
      }
    }
    // Guard against a vacuous pass: states must recur often.
    expect(repeats).toBeGreaterThan(50);
    expect(suffixByState.size).toBeGreaterThan(1000);
  });
});
