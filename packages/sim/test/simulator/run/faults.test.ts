// Whole simulations of a word count under faults.
import type { Microseconds, NodeId, StoreOperation } from '@lisping/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { PRIMARY, SUCCESSOR } from '../../../src/simulator/cluster/nodes.ts';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import { referenceWorkload } from '../../../src/simulator/workload/reference/workload.ts';

const { inputs, ...workload } = referenceWorkload();

interface Shape {
  readonly replicas: number;
  readonly maps: number;
  readonly reduces: number;
}

function options({ replicas, maps, reduces }: Shape, seed: string): SimulationOptions {
  return {
    ...workload,
    inputs: inputs.map(({ path, bytes }) => ({ path, bytes: bytes.subarray(0, maps * 1000) })),
    reduces,
    jobName: 'word-count',
    replicas,
    slots: 2,
    failRate: 0,
    seed,
    schedules: 1,
    keepGoing: false,
    faults: [],
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
  };
}

test('random faults never change the output', async () => {
  const shapes = fc.record({
    replicas: fc.integer({ min: 1, max: 8 }),
    maps: fc.integer({ min: 0, max: 12 }),
    reduces: fc.integer({ min: 0, max: 5 }),
  });
  await fc.assert(
    fc.property(shapes, fc.string(), (shape, seed) => {
      const baseline = simulate(options(shape, seed));
      expect(baseline.verdict).toBe('passed');
      const { makespan } = baseline;
      const faulty = simulate({
        ...options(shape, seed),
        schedules: 8,
        makespan,
        faults: swarmFaults,
      });
      expect([faulty.verdict, faulty.checks.filter(({ ok }) => !ok)]).toEqual(['passed', []]);
      if (faulty.output.parts.length > 0) expect(faulty.output.sha256).toBe(baseline.output.sha256);
    }),
    { numRuns: caseCount(20, { quick: 1 }) },
  );
});

test('a fault long after the job has finished is skipped', () => {
  const result = simulate({
    ...options({ replicas: 3, maps: 4, reduces: 2 }, 'late'),
    faults: [
      { at: 2_000_000, kind: 'pause', target: 'replica-1', until: 100_000_000_000 },
      { at: 100_000_000_000, kind: 'crash', target: 'primary', disk: 'kept', until: null },
    ],
  });
  expect(result).toMatchObject({ verdict: 'passed', faults: { pause: 1 }, ineffectiveFaults: 1 });
});

/** Records the first primary's store operations after its successor has opened an epoch. */
class SupersededPrimary implements Observer {
  readonly operations: { at: Microseconds; kind: string }[] = [];
  steppedDown = false;
  private isSuperseded = false;

  journalCreated(_now: Microseconds, node: NodeId): void {
    if (node === SUCCESSOR) this.isSuperseded = true;
  }
  storeApplied(at: Microseconds, node: NodeId, { kind }: StoreOperation): void {
    if (node === PRIMARY && this.isSuperseded) this.operations.push({ at, kind });
  }
  processStopped(_now: Microseconds, node: NodeId, reason: string): void {
    if (node === PRIMARY && reason === 'exited') this.steppedDown = true;
  }
}

test('a primary that is superseded while paused steps down without using the store', () => {
  const step = Math.ceil(21_000_000 / caseCount(15, { quick: 2 })) + 77_001;
  for (let at = 1_000_000; at < 22_000_000; at += step) {
    const resumesAt = at + 6_000_000;
    const primary = new SupersededPrimary();
    const { verdict } = simulate({
      ...options({ replicas: 10, maps: 50, reduces: 16 }, 'two held primaries'),
      faults: [
        { at, kind: 'pause', target: 'primary', until: resumesAt },
        { at: at + 2_000_000, kind: 'successor', target: 'successor' },
      ],
      makespan: 30_000_000,
      observe: () => [primary],
    });
    // Requests that it sent before the pause may still be applied while it is paused.
    const afterPause = primary.operations.filter((operation) => operation.at >= resumesAt);
    expect([at, verdict, primary.steppedDown, afterPause]).toEqual([at, 'passed', true, []]);
  }
});
