/** Simulates a workload model. Unlike run/simulate.ts, it runs no user code and has no oracle. */
import { LispingError } from '@lisping/core';
import {
  DEFAULT_TIMING,
  type JobCompleted,
  type Microseconds,
  type Timing,
} from '@lisping/core/protocol';
import type { FaultGenerator } from '../../../../src/simulator/cluster/faults/generator.ts';
import { findExcuse } from '../../../../src/simulator/checkers/fault-excuses.ts';
import { faultsAtRate } from '../../../../src/simulator/run/fail-rate.ts';
import { ScheduleTrialRun } from '../../../../src/simulator/trace/injection-points.ts';
import type { Fault } from '../../../../src/simulator/cluster/faults/fault.ts';
import { Schedule, type ScheduleOutcome } from '../../../../src/simulator/cluster/cluster.ts';
import { DEFAULT_CLUSTER_CONFIG } from '../../../../src/simulator/cluster/config.ts';
import type { Observer } from '../../../../src/simulator/cluster/protocol.ts';
import { NO_KNOBS } from '../../../../src/simulator/cluster/knobs.ts';
import { summarizeOutput, type SimulationResult } from '../../../../src/simulator/run/result.ts';
import { runSchedules } from '../../../../src/simulator/run/run-schedules.ts';
import { Memo } from '../../../../src/simulator/workload/memo.ts';
import { MAKESPAN_SEED } from '../../../../src/simulator/run/makespan.ts';
import { scheduleSeed } from '../../../../src/simulator/kernel/random.ts';
import { eventLimit } from '../../../../src/simulator/run/schedule-factory.ts';
import type { Check } from '../../../../src/simulator/checkers/index.ts';
import { Timeline } from '../../../../src/simulator/trace/timeline.ts';
import type { TimelineLine } from '../../../../src/simulator/kernel/timeline.ts';
import { combinedHash } from '../../../../src/simulator/kernel/trace-hash.ts';
import { Arena } from '../../../../src/simulator/cluster/arena.ts';
import { createModelCheckers } from './checkers/index.ts';
import { ModelWorkloadPort } from './workload-port.ts';
import { jobSlotTime, type ModelWorkload } from './model.ts';
import { summarizeModel, type ModelSummary } from './summary.ts';

/** Options for {@link simulateModel}. */
export interface ModelOptions {
  readonly workload: ModelWorkload;
  /** At least 1. */
  readonly replicas: number;
  /** The number of attempts that a replica runs concurrently. */
  readonly slots: number;
  /** The probability, from 0 to 1, that a given replica crashes once. */
  readonly failRate: number;
  readonly seed: string;
  readonly schedules: number;
  /** Runs all schedules even after one fails. */
  readonly keepGoing: boolean;
  /** A fixed fault list, a generator called for each schedule, or `null` to use `failRate`. */
  readonly faults: readonly Fault[] | FaultGenerator | null;
  readonly timing?: Partial<Timing>;
  /** The makespan without faults. Measured on demand if omitted. */
  readonly makespan?: Microseconds;
  /** Creates additional observers for each schedule. */
  readonly observe?: () => readonly Observer[];
}

/** The result of {@link simulateModel}. Its `output`, `counters` and `memo` are empty. */
export interface ModelResult extends SimulationResult {
  /** Describes the first failing schedule, or the last schedule if all passed. */
  readonly model: ModelSummary;
}

/**
 * Runs a workload model until a schedule fails or all schedules have passed.
 *
 * @throws LISPING_E_USAGE if there are no jobs or no schedules.
 * @example
 * const tasks = (count: number) => ({ count, durations: [5_000_000] });
 * const job = { id: 'one', after: 0, maps: tasks(100), reduces: tasks(4), inputBytes: 1e9,
 *   shuffleBytes: 1e8, outputBytes: 1e7 };
 * const result = simulateModel({ workload: { name: 'example', jobs: [job] }, replicas: 50, slots:
 * 2,
 *   failRate: 0.1, seed: 'a', schedules: 10, keepGoing: false, faults: null });
 */
export function simulateModel(options: ModelOptions): ModelResult {
  return new ModelSimulation(options).run();
}

interface CheckedRun {
  readonly outcome: ScheduleOutcome;
  readonly faults: readonly Fault[];
  readonly seed: string;
  readonly checks: readonly Check[];
  readonly error: LispingError | null;
  readonly verdict: SimulationResult['verdict'];
}

class ModelSimulation {
  readonly makespan: Microseconds;
  /** Stays empty, because a model runs no user code. */
  readonly memo = new Memo(false);
  private readonly options: ModelOptions;
  private readonly timing: Timing;
  private readonly arena = new Arena();
  private readonly maps: number;
  private readonly reduces: number;

  constructor(options: ModelOptions) {
    this.options = options;
    this.timing = { ...DEFAULT_TIMING, ...options.timing };
    const { jobs } = options.workload;
    if (jobs.length === 0)
      throw new LispingError('LISPING_E_USAGE', 'The workload contains no jobs');
    this.maps = jobs.reduce((sum, { maps }) => sum + maps.count, 0);
    this.reduces = jobs.reduce((sum, { reduces }) => sum + reduces.count, 0);
    this.makespan = options.makespan ?? this.measureMakespan();
  }

  run(): ModelResult {
    const { options } = this;
    const { totals, reported, memo, failureGroups } = runSchedules(this, options, undefined);
    const failing = reported.verdict === 'passed' ? null : reported;
    const { replicas, slots, workload } = options;
    const { clientStart } = DEFAULT_CLUSTER_CONFIG;
    const timeline = failing === null ? [] : this.replayForTimeline(reported);
    const scenarios: string[] = [];
    if (failing !== null) this.generateFaults(failing.seed, (name) => scenarios.push(name));
    return {
      verdict: reported.verdict,
      ...totals.totals(this.maps, this.reduces),
      makespan: this.makespan,
      checks: reported.checks,
      failureGroups,
      ...(failing === null
        ? {}
        : { failing: { ...failingSchedule(failing), scenarios, timeline } }),
      ...(reported.error === null ? {} : { error: reported.error }),
      output: summarizeOutput([]),
      counters: {},
      memo,
      model: summarizeModel(workload, reported.outcome, replicas * slots, clientStart),
      resolved: {
        schedule: reported.schedule,
        seed: reported.seed,
        faults: reported.faults,
        knobs: NO_KNOBS,
        traceHash: combinedHash([reported.outcome.hash]),
        timeline,
      },
    };
  }

  runSchedule(number: number): CheckedRun & { readonly completion: JobCompleted | null } {
    const { options } = this;
    const seed = scheduleSeed(options.seed, number);
    const faults = this.generateFaults(seed);
    const schedule = this.schedule(seed, faults);
    const { observers, checkers } = this.createCheckers(schedule);
    const extra = options.observe?.() ?? [];
    const outcome = schedule.run([...observers, ...extra]);
    const checks: Check[] = checkers.map((checker) => ({
      name: checker.name,
      title: checker.title,
      ...checker.verdict(),
    }));
    const [first] = outcome.completions.values();
    const run = addVerdict({ outcome, faults, seed, checks }, typeof options.faults === 'function');
    return { completion: first?.result ?? null, ...run };
  }

  private createCheckers(schedule: Schedule) {
    const { replicas, slots, workload } = this.options;
    return createModelCheckers({
      workload,
      replicas,
      slots,
      timing: this.timing,
      stop: () => schedule.stop(),
    });
  }

  /** Reruns a schedule to record its timeline, which the first run skips for speed. */
  private replayForTimeline({
    seed,
    faults,
    checks,
    outcome,
  }: CheckedRun): readonly TimelineLine[] {
    const jobs = this.options.workload.jobs.length;
    const timeline = new Timeline(jobs);
    if (outcome.events >= MAX_TIMELINE_EVENTS) return timeline.lines(checks);
    const schedule = this.schedule(seed, faults);
    const { observers } = this.createCheckers(schedule);
    schedule.run([...observers, timeline]);
    return timeline.lines(checks);
  }

  private generateFaults(
    seed: string,
    onScenario: (name: string) => void = () => {},
  ): readonly Fault[] {
    const { faults, failRate, replicas } = this.options;
    if (faults === null) return faultsAtRate(seed, failRate, replicas, this.makespan);
    if (typeof faults !== 'function') return faults;
    const { maps, reduces, makespan, timing } = this;
    return faults(seed, {
      replicas,
      makespan,
      maps,
      reduces,
      timing,
      startTrialRun: (baseFaults, healNotBefore) =>
        new ScheduleTrialRun(this.schedule(seed, baseFaults, healNotBefore)),
      onScenario,
    });
  }

  private schedule(seed: string, faults: readonly Fault[], healNotBefore = 0): Schedule {
    const { timing, arena } = this;
    const { replicas, slots, workload } = this.options;
    const { jobs } = workload;
    // Estimate the duration as the last submission plus the time to run all jobs sequentially.
    const last = jobs.reduce((max, { after }) => Math.max(max, after), 0);
    const work = jobs
      .map(jobSlotTime)
      .reduce((sum, load) => sum + load.sum / (replicas * slots) + load.longest, 0);
    const duration = last + work;
    return new Schedule({
      work: new ModelWorkloadPort(workload),
      replicas,
      slots,
      timing,
      config: DEFAULT_CLUSTER_CONFIG,
      seed,
      faults,
      arena,
      healNotBefore,
      eventLimit: eventLimit(
        this.maps + this.reduces,
        replicas,
        duration / timing.heartbeatInterval,
      ),
    });
  }

  /** Measures the fault-free makespan if fault generation needs it. The run is not counted. */
  private measureMakespan(): Microseconds {
    const { faults, failRate } = this.options;
    const isNeeded = typeof faults === 'function' || (faults === null && failRate > 0);
    return isNeeded ? this.schedule(MAKESPAN_SEED, []).run([]).completedAt : 0;
  }
}

/** Longer runs get no event timeline, because it would be too long to read. */
const MAX_TIMELINE_EVENTS = 2_000_000;

function failingSchedule({ schedule, seed, faults }: CheckedRun & { readonly schedule: number }) {
  return { schedule, seed, faults, knobs: NO_KNOBS };
}

function addVerdict(
  run: Pick<CheckedRun, 'outcome' | 'faults' | 'seed' | 'checks'>,
  areFaultsGenerated: boolean,
): CheckedRun {
  const { outcome, checks } = run;
  if (outcome.end === 'stuck') {
    const error = new LispingError('LISPING_E_NO_CONVERGENCE', outcome.diagnosis);
    return { ...run, error, verdict: 'no-convergence' };
  }
  for (const { result } of outcome.completions.values()) {
    if (result.status !== 'failed' || result.error === null) continue;
    if (areFaultsGenerated && findExcuse(result.error, outcome.applied) !== null) continue;
    const { code, message } = result.error;
    const error = new LispingError(code, `${result.job}: ${message}`, {
      hint: result.error.hint,
    });
    return { ...run, error, verdict: 'failed' };
  }
  const hasViolation = checks.some((check) => !check.ok);
  return { ...run, error: null, verdict: hasViolation ? 'failed' : 'passed' };
}
