/**
 * The search skips faults that provably repeat an execution that it has already seen. This test
 * runs a sample of the skipped faults and checks that none produces a new execution.
 */
import { describe, expect, test, vi } from 'vitest';
import { nodeId } from '@lisping/core/protocol';
import { DURATIONS, VARIANTS } from '@lisping/test-support/variants';
import { nodeName, replicaIndex } from '../../packages/sim/src/simulator/cluster/nodes.ts';
import type { Fault } from '../../packages/sim/src/simulator/cluster/faults/fault.ts';
import type { Observer } from '../../packages/sim/src/simulator/cluster/protocol.ts';
import { allFaults, placementsAt } from './placements.ts';
import { PointCollector, type InjectionPoint } from './injection-points.ts';
import { VariantSearch, SearchStats } from './variant-search.ts';
import type { VariantRunner } from './variant-runner.ts';

type Hooks = Required<Observer>;

/** Records the inputs of every process and the operations of the store. */
class ExecutionLog implements Observer {
  readonly steps: string[] = [];

  private note(...fields: readonly unknown[]): void {
    this.steps.push(JSON.stringify(fields));
  }

  processStarted: Hooks['processStarted'] = (now, node) => this.note(now, node);
  delivered: Hooks['delivered'] = (now, node, from, message) => this.note(now, node, from, message);
  timerFired: Hooks['timerFired'] = (now, node, timer) => this.note(now, node, timer);
  completed: Hooks['completed'] = (now, node, { kind }, result) =>
    this.note(now, node, kind, result);
  storeApplied: Hooks['storeApplied'] = (now, node, { kind }, status) =>
    this.note(now, node, kind, status);
}

function execute(runner: VariantRunner, faults: readonly Fault[]): string {
  const execution = new ExecutionLog();
  runner.prepare(faults).schedule.run([execution]);
  return execution.steps.join('\n');
}

/** Returns the faults for a point, including those that the search skips. */
function unprunedFaultsAt(point: InjectionPoint): readonly Fault[] {
  const { at } = point;
  const placed = allFaults(placementsAt(point, 0));
  if (point.kind === 'packet') {
    const target = `${nodeName(nodeId(point.from))}->${nodeName(nodeId(point.to))}`;
    const one = { at, target, until: at + 1, perMille: 1000, packet: point.packet } as const;
    return [DURATIONS.short, DURATIONS.expiry].flatMap((by): Fault[] => [
      { ...one, kind: 'delay', by },
      { ...one, kind: 'duplication', by },
      ...placed,
    ]);
  }
  const target = nodeName(nodeId(point.node));
  if (point.kind === 'holds-outputs')
    return [...placed, { at, kind: 'corruption', target, partition: 0 }];
  if (point.kind !== 'event' || replicaIndex(nodeId(point.node)) < 0) return placed;
  const crash = { at, kind: 'crash', target, disk: 'wiped' } as const;
  return [
    ...placed,
    { ...crash, until: at + DURATIONS.restart },
    { ...crash, until: at + DURATIONS.expiry },
  ];
}

function unprunedFaultsAfter(runner: VariantRunner, first: Fault, end: number): readonly Fault[] {
  const run = runner.prepare([first], end);
  const collector = new PointCollector(run.schedule, first.at);
  run.queue.listener = {
    onAdd: (now, event, time) => collector.onAdd(now, event, time),
    onTake: (now, event) => now < end && collector.onTake(now, event),
  };
  run.schedule.run([]);
  run.queue.listener = null;
  return collector.points.flatMap(unprunedFaultsAt);
}

/** First faults of each sort: still active, already over, and permanent. */
const FIRST_FAULTS: readonly Fault[] = [
  { at: 1_010_000, kind: 'pause', target: 'replica-0', until: 1_710_000 },
  { at: 1_515_000, kind: 'store-slow', target: 'store', until: 1_515_001, by: 700_000 },
  { at: 30_000, kind: 'crash', target: 'primary', disk: 'unsynced-lost', until: null },
];

/** Matches the steps of an idle cluster. */
const IDLE = /^(\[\d+,\d+,(\d+|\d+,\{"kind":"(heartbeat|heartbeat-response|job-status)".*)\]\n?)*$/;

/** Whether two executions are equal, except that one continues after the job is done. */
function isEquivalent({ kind }: Fault, execution: string, other: string): boolean {
  if (other.startsWith(execution)) return true;
  if (!execution.startsWith(other)) return false;
  return kind === 'cut' || kind === 'hold' || IDLE.test(execution.slice(other.length + 1));
}

/** Runs every n-th skipped fault. */
const SAMPLE = 3;

describe('in the baseline variant', () => {
  const variant = VARIANTS.find(({ name }) => name === 'baseline')!;

  test.each(FIRST_FAULTS)(
    'skipped faults produce no new execution after $kind of $target',
    (first) => {
      const search = new VariantSearch(variant);
      const { runner: world } = search;
      const { now: end } = world.prepare([first]).schedule.run([]);
      const prepared = vi.spyOn(world, 'prepare');
      search.extend({ faults: [first], end, until: Infinity }, new SearchStats());
      const tried = new Set(prepared.mock.calls.map(([faults]) => JSON.stringify(faults)));
      prepared.mockRestore();
      const executions = Array.from(tried, (text) => {
        const faults = JSON.parse(text) as Fault[];
        return execute(world, faults);
      });
      let skipped = 0;
      for (const fault of unprunedFaultsAfter(world, first, end)) {
        if (fault.at < first.at || tried.has(JSON.stringify([first, fault]))) continue;
        if (skipped++ % SAMPLE !== 0) continue;
        const execution = execute(world, [first, fault]);
        const wasSeen = executions.some((other) => isEquivalent(fault, execution, other));
        expect(wasSeen, JSON.stringify([first, fault])).toBe(true);
      }
      expect(skipped).toBeGreaterThan(0);
    },
  );
});
