// Several jobs share a cluster. A model gives their sizes and durations, so no user code runs.
import { describe, expect, test } from 'vitest';
import { buildMutant, mutantNamed } from '@lisping/test-support/mutation';
import { FAULT_KINDS, type Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import type { FaultGenerator } from '../../../src/simulator/cluster/faults/generator.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import type { ModelJob, ModelWorkload } from '../support/model/model.ts';
import { simulateModel, type ModelOptions } from '../support/model/simulate-model.ts';

const REPLICAS = 12;

function modelJob(number: number, maps: number, reduces: number): ModelJob {
  const durations = Array.from({ length: maps }, (_, i) => 2_000_000 + ((i * 7919) % 3_000_000));
  return {
    id: `job-${number}`,
    after: number * 4_000_000,
    maps: { count: maps, durations },
    reduces: { count: reduces, durations: [1_500_000] },
    inputBytes: maps * 1_000_000,
    shuffleBytes: maps * 100_000,
    outputBytes: 1_000_000,
  };
}

const workload: ModelWorkload = {
  name: 'six jobs',
  jobs: [40, 3, 25, 1, 60, 12].map((maps, number) => modelJob(number, maps, number % 3)),
};

function run(overrides: Partial<ModelOptions> = {}): ReturnType<typeof simulateModel> {
  return simulateModel({
    workload,
    replicas: REPLICAS,
    slots: 2,
    failRate: 0,
    seed: 'model',
    schedules: 1,
    keepGoing: false,
    faults: null,
    ...overrides,
  });
}

describe('a model of six jobs', () => {
  test('is deterministic for a given seed', () => {
    const [first, second] = [run(), run()];
    expect(second.traceHash).toBe(first.traceHash);
    expect(second.model).toEqual(first.model);
    expect(run({ seed: 'other' }).traceHash).not.toBe(first.traceHash);
  });

  test('reports job counts, latency percentiles and slot utilization', () => {
    const { verdict, checks, tasks, model } = run();
    expect(verdict).toBe('passed');
    expect(checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(model.jobs).toEqual({ total: 6, succeeded: 6, failed: 0, cancelled: 0 });
    expect(model.tasks).toEqual({ maps: 141, reduces: 6 });
    expect(tasks.map.total).toBe(141);
    const { p50, p90, p99, max } = model.latency;
    expect([p50, p90, p99, max].sort((a, b) => a - b)).toEqual([p50, p90, p99, max]);
    expect(p50).toBeGreaterThan(2_000_000);
    // Every task ran at least once, which bounds the busy time from below.
    const used = workload.jobs.reduce(
      (sum, { maps, reduces }) =>
        sum + maps.durations.reduce((a, b) => a + b, 0) + reduces.count * 1_500_000,
      0,
    );
    const busy = model.slotUtilization * model.makespan * REPLICAS * 2;
    expect(busy).toBeGreaterThanOrEqual(used * 0.999);
    expect(model.slotUtilization).toBeLessThanOrEqual(1);
  });

  test('finishes every job despite replica crashes', () => {
    const result = run({ failRate: 0.5, schedules: 15, keepGoing: true });
    expect(result.error?.message ?? result.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(result.verdict).toBe('passed');
    expect(result.faults['crash']).toBeGreaterThan(15);
    expect(result.model.jobs.succeeded).toBe(6);
  });

  test('finishes every job under swarm faults, including faults of the primary', () => {
    const faults: FaultGenerator = (seed, options) =>
      swarmFaults(seed, {
        ...options,
        without: ['cancel', 'task', 'store-full', 'output-deleted'],
      });
    const result = run({ faults, schedules: 40, keepGoing: true });
    const failureTimeline = result.failing?.timeline.map(({ text }) => text) ?? [];
    expect(failureTimeline).toEqual([]);
    expect(result.verdict).toBe('passed');
    expect(result.model.jobs.succeeded).toBe(6);
  });

  test('passes when a generated fault makes a job fail', () => {
    const without = FAULT_KINDS.filter((kind) => kind !== 'store-full' && kind !== 'task');
    const faults: FaultGenerator = (seed, options) => swarmFaults(seed, { ...options, without });
    const result = run({ faults, schedules: 40, keepGoing: true });
    expect(result.error?.message).toBeUndefined();
    expect(result.verdict).toBe('passed');
    expect(result.failedJobs).toBeGreaterThan(0);
  });

  test('cancels running jobs without leaking resources', () => {
    const faults: readonly Fault[] = [{ at: 9_000_000, kind: 'cancel', target: 'client' }];
    const { verdict, model, checks } = run({ faults });
    expect(checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(verdict).toBe('passed');
    expect(model.jobs.cancelled).toBeGreaterThan(0);
    expect(model.jobs.cancelled + model.jobs.succeeded).toBe(6);
  });
});

test('a stalled run names the job, the waiting reduce and the missing map output', async () => {
  const mutant = await buildMutant<{ simulateModel: typeof simulateModel }>(
    mutantNamed('lost-output-not-recomputed'),
    './sim/test/simulator/support/model/simulate-model.ts',
  );
  const job: ModelJob = {
    id: 'nightly',
    after: 0,
    maps: { count: 2, durations: [1_000_000, 10_000_000] },
    reduces: { count: 1, durations: [1_000_000] },
    inputBytes: 0,
    shuffleBytes: 0,
    outputBytes: 0,
  };
  const { verdict, checks } = mutant.simulateModel({
    workload: { name: 'stuck', jobs: [job] },
    replicas: 1,
    slots: 1,
    failRate: 0,
    seed: 'stuck',
    schedules: 1,
    keepGoing: false,
    // The output of the first map is lost while the second map occupies the only slot.
    faults: [
      { at: 5_000_000, kind: 'crash', target: 'replica-0', disk: 'wiped', until: 6_000_000 },
    ],
  });
  expect(verdict).toBe('no-convergence');
  expect(checks.find(({ name }) => name === 'finished-in-time')?.detail).toMatch(
    /in job nightly, reduce-0\S* on replica-0 waits for map 0 \(not stored or running anywhere\)/,
  );
});
