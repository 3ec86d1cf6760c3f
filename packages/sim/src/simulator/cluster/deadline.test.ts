// A run must end within a limit on time and one on events. Progress restarts both.
import {
  createPrimary,
  DEFAULT_TIMING,
  epoch,
  jobId,
  type AttemptId,
  type JournalEntry,
  type NodeId,
} from '@lisping/core/protocol';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { clusterOptions, referenceOptions } from '../../../test/simulator/support/run-schedule.ts';
import { expectFailure, INPUT_MISSING } from '../oracle/expected.ts';
import type { SimulationOptions } from '../run/options.ts';
import { ScheduleFactory } from '../run/schedule-factory.ts';
import { simulate } from '../run/simulate.ts';
import { JobWorkload } from '../workload/job-workload.ts';
import { Memo } from '../workload/memo.ts';
import { DEFAULT_CLUSTER_CONFIG } from './config.ts';
import { ReplacedOutputs } from './deadline.ts';
import type { Fault } from './faults/fault.ts';
import { timingWithKnobs } from './knobs.ts';
import { PrimaryHost } from './primary/host.ts';
import type { Observer } from './protocol.ts';

function outlastsFirstDeadline(options: Partial<SimulationOptions>): boolean {
  let firstDeadline = Number.POSITIVE_INFINITY;
  const { verdict, simulatedMicroseconds } = simulate({
    ...clusterOptions('default'),
    ...options,
    observe: () => [{ healed: (now, bound) => void (firstDeadline = now + bound) }],
  });
  expect(verdict).toBe('passed');
  return simulatedMicroseconds > firstDeadline;
}

/** One slot runs the reduces in turn, and each upload takes 100 s. */
const SLOW_PARTITIONED = {
  reduces: 20,
  splitBytes: 10_000,
  knobs: { permanentPartition: 2, maxReplicas: 1, slots: 1, extraTransferTime: 100_000_000 },
} as const;

test('a slow job that makes progress may outlast the time that it was allowed', () => {
  expect(outlastsFirstDeadline(SLOW_PARTITIONED)).toBe(true);
});

test('a shuffle needs no extra time for damaged map outputs whose reruns have other bytes', () => {
  const needsExtraTime = outlastsFirstDeadline({
    splitBytes: 60,
    replicas: 8,
    reduces: 1,
    faults: Array.from({ length: 6 }, (_, index) => ({
      at: 15_000_000,
      kind: 'corruption',
      target: `replica-${index}`,
      partition: 0,
    })),
    knobs: {
      page: 1,
      fetchesInFlight: 1,
      extraTransferTime: 25_000_000,
      nondeterministicMaps: true,
    },
  });
  expect(needsExtraTime).toBe(false);
});

test('the deadline covers dropped outputs whose replica has not yet been told to delete them', () => {
  // The primary drops the outputs of replica-1, but a response deletes only one of them at a time.
  const { verdict, tasks } = simulate({
    ...referenceOptions(),
    replicas: 3,
    knobs: { lease: 10_000_000, page: 1 },
    faults: [
      { at: 0, kind: 'cut', target: 'replica-1<->replica-0,replica-2', until: 222_000_000 },
      { at: 222_000_000, kind: 'pause', target: 'replica-1', until: 226_000_000 },
    ],
  });
  expect(tasks.map.attempts).toBeGreaterThan(tasks.map.total + 50);
  expect(verdict).toBe('passed');
});

describe('a primary that drops each intact output of a nondeterministic map once', () => {
  /** Plants the bug: 15 s into each reduce attempt, the primary takes one output for missing. */
  function simulateWithBug(faults: readonly Fault[]) {
    const outputs = new Map<number, { attempt: AttemptId; node: NodeId }>();
    let reduce: { attempt: AttemptId; node: NodeId; at: number } | null = null;
    let dropped = 0;
    // A speculative attempt would leave a second copy of an output.
    const knobs = { noSpeculation: true } as const;
    const observer: Observer = {
      executed(_now, node, { kind, attempt }) {
        if (kind === 'map') outputs.set(attempt.task, { attempt, node });
      },
      sent(at, _from, node, message) {
        if (message.kind === 'assign' && message.attempt.kind === 'reduce')
          reduce = { attempt: message.attempt, node, at };
      },
    };
    const boot = vi.spyOn(PrimaryHost.prototype, 'boot').mockImplementation(({ node }) => {
      const primary = createPrimary({ self: node, timing: timingWithKnobs(DEFAULT_TIMING, knobs) });
      const receive = primary.receive.bind(primary);
      primary.receive = (now, from, message) => {
        receive(now, from, message);
        const output = outputs.get(dropped);
        if (message.kind !== 'heartbeat' || output === undefined) return;
        if (reduce?.node !== from || now < reduce.at + 15_000_000) return;
        receive(now, from, {
          ...message,
          kind: 'fetch-failure',
          attempt: reduce.attempt,
          source: output.node,
          sourceIncarnation: message.incarnation,
          problem: 'missing',
          failures: 1,
          outputs: [output.attempt],
        });
        reduce = null;
        dropped++;
      };
      return primary;
    });
    onTestFinished(() => boot.mockRestore());
    return simulate({
      ...clusterOptions('nondeterministic map'),
      reduces: 1,
      cluster: { reduce: { ...DEFAULT_CLUSTER_CONFIG.reduce, base: 30_000_000 } },
      faults,
      knobs,
      observe: () => [observer],
    });
  }

  const pause = (target: string): Fault => ({ at: 20e6, kind: 'pause', target, until: 20e6 + 1 });

  test.each([
    ['without faults', [], 'no-convergence'],
    ['with a fault that cannot cost an output', [pause('client')], 'no-convergence'],
    ['with a fault that can cost every output', [pause('primary')], 'passed'],
  ])('%s', (_name, faults, verdict) => {
    expect(simulateWithBug(faults).verdict).toBe(verdict);
  });
});

test('only the first replacement of a map output is progress', () => {
  const committed = (task: number, version: number): JournalEntry => ({
    kind: 'map-committed',
    attempt: { job: jobId('job'), kind: 'map', task, epoch: epoch(1), number: version },
    version,
    checksums: [],
    lengths: [],
    counters: {},
  });
  const replaced = new ReplacedOutputs(() => true);
  const entries = [committed(0, 1), committed(0, 2), committed(0, 3), committed(1, 2)];
  expect(entries.map((entry) => replaced.record(entry))).toEqual([false, true, false, true]);
});

describe('the limit on events', () => {
  function scheduleWithin(eventLimit: number) {
    const options = { ...clusterOptions('default'), ...SLOW_PARTITIONED };
    const factory = new ScheduleFactory({
      ...options,
      timing: DEFAULT_TIMING,
      cluster: DEFAULT_CLUSTER_CONFIG,
      workload: new JobWorkload({ ...options, taskTimeoutMs: Infinity }),
      memo: new Memo(true),
      // These tests do not look at the checks of the output.
      expected: () => expectFailure(INPUT_MISSING),
    });
    const spec = { seed: 'events', faults: [], knobs: options.knobs };
    const schedule = factory.schedule(spec, { eventLimit });
    return { schedule, checks: factory.checks(schedule, spec) };
  }

  test('starts again with each step of progress', () => {
    const { end, events } = scheduleWithin(3000).schedule.run([]);
    expect(end).toBe('converged');
    expect(events).toBeGreaterThan(2 * 3000);
  });

  test('is named as the limit that was reached, with the work that really remains', () => {
    const { schedule, checks } = scheduleWithin(100);
    const { end, diagnosis } = schedule.run(checks.observers);
    expect(end).toBe('stuck');
    expect(diagnosis).toMatch(/limit of [\d,]+ events.* Remaining maps: 0,/);
    expect(checks.verdicts()).toContainEqual(
      expect.objectContaining({
        name: 'finished-in-time',
        detail: expect.stringMatching(/event limit at .* before its deadline/) as unknown,
      }),
    );
  });
});
