/**
 * Runs many schedules of one job. For each schedule it derives a seed, generates knobs and faults,
 * runs the simulated cluster under the checkers, and decides a verdict.
 *
 * A schedule is one simulated run, and its knobs are the cluster settings that it overrides. All
 * schedules share the result of the oracle (a sequential run that gives the expected output) and
 * the memo (a cache of task results). The makespan is the job's duration without faults, over which
 * the faults are spread.
 */
import { Draws } from '@lisping/runtime/host/instruments';
import { DEFAULT_TIMING, type Microseconds, type Timing } from '@lisping/core/protocol';
import type { Schedule } from '../cluster/cluster.ts';
import { DEFAULT_CLUSTER_CONFIG, type ClusterConfig } from '../cluster/config.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import { NO_KNOBS, replicasWithKnobs, timingWithKnobs, type Knobs } from '../cluster/knobs.ts';
import type { Observer } from '../cluster/protocol.ts';
import type { PartContent } from '../cluster/task-result.ts';
import { scheduleSeed } from '../kernel/random.ts';
import { combinedHash } from '../kernel/trace-hash.ts';
import type { Expected } from '../oracle/expected.ts';
import { CommitCollector } from '../trace/committed-totals.ts';
import { progressObservers } from '../trace/progress.ts';
import { Timeline } from '../trace/timeline.ts';
import { tracer } from '../trace/tracer.ts';
import { JobWorkload } from '../workload/job-workload.ts';
import { Memo } from '../workload/memo.ts';
import { RecordingWorkload } from '../workload/recording.ts';
import { faultsAtRate } from './fail-rate.ts';
import { Baseline, measureMakespan } from './makespan.ts';
import { validateOptions, type SimulationOptions } from './options.ts';
import { scheduleStats, summarizeOutput, type Figures, type SimulationResult } from './result.ts';
import { runOracle } from './run-oracle.ts';
import {
  runAheadInHelper,
  runSchedules,
  type RunAhead,
  type SchedulePool,
  type Tally,
} from './run-schedules.ts';
import { ScheduleFactory, type ScheduleSpec } from './schedule-factory.ts';
import { decideVerdict, type CheckedSchedule } from './verdict.ts';

/** About one schedule in this many bypasses the memo for the first re-execution of each task. */
const VERIFY_ONE_IN = 16;
export const DEFAULT_TASK_TIMEOUT_MS = 10_000;

/**
 * Runs a job on a simulated cluster with injected faults, and checks the protocol's invariants and
 * the job's output in every schedule. Stops at the first failing schedule unless `keepGoing` is
 * set. The call is synchronous and deterministic.
 *
 * @param pool Runs schedules on other threads, for `lisping sim --workers`. It does not change the
 * result.
 * @returns The verdict and statistics. A failed job or a violated invariant is reported here.
 * @throws LispingError if an option or the fault list is invalid, or the input cannot be parsed.
 *
 * @example
 * const { verdict, failing } = simulate({
 *   ...referenceWorkload(),
 *   jobName: 'word-count',
 *   replicas: 50,
 *   slots: 2,
 *   failRate: 0.1,
 *   seed: 'a',
 *   schedules: 10,
 *   keepGoing: false,
 *   faults: null,
 *   parameters: {},
 *   memo: true,
 * });
 */
export function simulate(options: SimulationOptions, pool?: SchedulePool): SimulationResult {
  validateOptions(options);
  return new Simulation(options).run(pool);
}

/** Prepares a helper thread to run schedules for the pool of `simulate(options, pool)`. */
export function runAhead(options: SimulationOptions): RunAhead {
  return runAheadInHelper(new Simulation(options));
}

/** Runs schedules of one job and input. They share the oracle's answer and the memo. */
export class Simulation {
  readonly memo: Memo;
  readonly makespan: Microseconds;
  private readonly options: SimulationOptions;
  private readonly timing: Timing;
  private readonly cluster: ClusterConfig;
  private readonly workload: JobWorkload;
  private readonly factory: ScheduleFactory;
  private readonly expected: Expected;
  private readonly baseline: Baseline;

  /**
   * @param sibling A simulation of the same job and input on a different cluster. Its memo and its
   * oracle's answer are reused.
   */
  constructor(options: SimulationOptions, sibling: Simulation | null = null) {
    this.options = options;
    const { job, jobName, inputs, reduces, splitBytes, parameters } = options;
    this.timing = { ...DEFAULT_TIMING, ...options.timing };
    this.cluster = { ...DEFAULT_CLUSTER_CONFIG, ...options.cluster };
    const taskTimeoutMs = options.taskTimeoutMs ?? DEFAULT_TASK_TIMEOUT_MS;
    this.workload =
      sibling?.workload ??
      new JobWorkload({
        job,
        inputs,
        reduces,
        splitBytes,
        splits: options.splits,
        parameters,
        files: options.files,
        taskTimeoutMs,
        onLate: options.onLate,
      });
    this.memo = sibling?.memo ?? new Memo(options.memo);
    this.factory = new ScheduleFactory({
      jobName,
      reduces,
      splitBytes,
      replicas: options.replicas,
      slots: options.slots,
      timing: this.timing,
      cluster: this.cluster,
      workload: this.workload,
      memo: this.memo,
      expected: () => this.expected,
      checksStragglerBound: options.checksStragglerBound,
    });
    this.makespan = options.makespan ?? this.runWithoutFaults();
    this.expected =
      sibling?.expected ??
      runOracle(options, {
        workload: this.workload,
        taskTimeoutMs,
        runWithoutFaults: options.makespan === undefined ? null : () => this.runWithoutFaults(),
      });
    this.baseline = new Baseline(this.factory, options, (seed) => this.knobsFor(seed));
  }

  run(pool?: SchedulePool): SimulationResult {
    const { options } = this;
    const onSchedule = (done: number, hasOutput: boolean, tally: Tally): boolean => {
      const figures = (): Figures => this.figures(tally, done);
      return options.onSchedule?.({ done, hasFailed: tally.hasFailed, hasOutput, figures }) ?? true;
    };
    const { reported, succeeded, memo, failureGroups, ...tally } = runSchedules(
      this,
      { ...options, onSchedule },
      pool,
    );
    const failing = reported.verdict === 'passed' ? null : reported;
    const isTraced = options.trace !== undefined;
    const commits = new CommitCollector(this.factory.spec.job);
    const timeline =
      failing === null && !isTraced ? null : this.replayForTimeline(reported, [commits]);
    return {
      verdict: reported.verdict,
      ...this.figures(tally, options.schedules),
      makespan: this.makespan,
      checks: reported.checks,
      output: summarizeOutput(succeeded?.parts ?? []),
      counters: succeeded?.completion?.counters ?? {},
      ...(failing === null
        ? {}
        : {
            failing: {
              schedule: failing.schedule,
              seed: failing.seed,
              faults: failing.faults,
              knobs: failing.knobs,
              scenarios: this.scenariosFor(failing),
              timeline: timeline?.lines(failing.checks) ?? [],
            },
          }),
      failureGroups,
      ...(reported.error === null ? {} : { error: reported.error }),
      memo,
      resolved: {
        schedule: reported.schedule,
        seed: reported.seed,
        faults: reported.faults,
        knobs: reported.knobs,
        traceHash: combinedHash([reported.outcome.hash]),
        completedAt: scheduleStats(reported.outcome, reported.completion).completedAt,
        timeline: timeline?.lines(reported.checks, 'whole') ?? [],
        ...(isTraced && { committed: commits.totals(this.maps, options.reduces) }),
      },
    };
  }

  private figures({ totals, successTimes, hasFailed }: Tally, done: number): Figures {
    const { reduces, timesJob } = this.options;
    return {
      ...totals.totals(this.maps, reduces),
      ...(timesJob === true && !hasFailed && { jobTimes: this.baseline.addTo(successTimes, done) }),
    };
  }

  runSchedule(number: number): CheckedSchedule {
    const { options } = this;
    const seed = scheduleSeed(options.seed, number);
    const knobs = this.knobsFor(seed);
    const faults = this.faultsFor(seed, knobs);
    const verifyReruns = number === 0 || new Draws(seed, 'suspicion').below(VERIFY_ONE_IN, 0) === 0;
    const observers = [...(options.observe?.(number) ?? []), ...this.progress(number, knobs)];
    return this.runAndCheck({ seed, faults, knobs }, verifyReruns, observers);
  }

  private progress(schedule: number | null, { secondJob }: Knobs): Observer[] {
    const { onTasks, reduces } = this.options;
    const jobs = secondJob === undefined ? 1 : 2;
    return progressObservers(onTasks, schedule, jobs * (this.maps + reduces));
  }

  /** Runs and checks one schedule the way a replay would: as the first of its simulation. */
  runTrial(spec: ScheduleSpec, observers: readonly Observer[] = []): CheckedSchedule {
    return this.runAndCheck(spec, true, observers);
  }

  /** The number of map tasks. */
  get maps(): number {
    return this.factory.maps;
  }

  /** Clears the memo, so that the next trial behaves as in a new simulation. */
  clearMemo(): void {
    this.memo.clear();
  }

  private runAndCheck(
    spec: ScheduleSpec,
    verifyReruns: boolean,
    observers: readonly Observer[],
  ): CheckedSchedule {
    const { factory } = this;
    const work = new RecordingWorkload(
      factory.work(spec, verifyReruns ? 'verify-reruns' : 'memoized'),
      null,
    );
    const schedule = factory.schedule(spec, { work });
    const checks = factory.checks(schedule, spec, this.options.onExcuse);
    const outcome = schedule.run([...checks.observers, ...observers]);
    const completion = outcome.completions.get(factory.spec.job)?.result ?? null;
    const { seed, faults, knobs } = spec;
    const finished = {
      seed,
      faults,
      knobs,
      work,
      outcome,
      completion,
      parts: completion?.status === 'succeeded' ? this.partsOf(schedule) : [],
      checks: checks.verdicts(),
    };
    return decideVerdict(finished, {
      jobs: factory.jobsFor(knobs).map((submitted) => submitted.spec.job),
      hasGeneratedFaults: typeof this.options.faults === 'function',
      failsInOracle: this.expected.kind === 'error',
      memo: this.memo,
    });
  }

  /**
   * Runs a schedule again to record its timeline and trace, which are too costly to always keep.
   */
  replayForTimeline(checked: CheckedSchedule, others: readonly Observer[] = []): Timeline {
    const { factory } = this;
    const work = new RecordingWorkload(factory.work(checked, 'memoized'), checked.work);
    const timeline = new Timeline(work.jobs.length);
    const schedule = factory.schedule(checked, { work });
    const { observers } = factory.checks(schedule, checked);
    const { trace } = this.options;
    const tracers = trace === undefined ? [] : [tracer(trace, work.jobs.length)];
    schedule.run([...observers, timeline, ...tracers, ...others]);
    return timeline;
  }

  private knobsFor(seed: string): Knobs {
    const { knobs = NO_KNOBS, reduces } = this.options;
    return typeof knobs === 'function' ? knobs(seed, { makespan: this.makespan, reduces }) : knobs;
  }

  /**
   * Generates the faults again to learn their scenarios, so passing schedules need not keep them.
   */
  private scenariosFor({ seed, knobs }: ScheduleSpec): string[] {
    const names: string[] = [];
    this.faultsFor(seed, knobs, (name) => names.push(name));
    return names;
  }

  private faultsFor(
    seed: string,
    knobs: Knobs,
    onScenario: (name: string) => void = () => {},
  ): readonly Fault[] {
    const { faults, failRate } = this.options;
    const replicas = replicasWithKnobs(this.options.replicas, knobs);
    if (faults === null) return faultsAtRate(seed, failRate, replicas, this.makespan);
    if (typeof faults !== 'function') return faults;
    return faults(seed, {
      replicas,
      makespan: this.makespan + (knobs.secondJob ?? 0),
      maps: this.maps,
      reduces: this.options.reduces,
      timing: timingWithKnobs(this.timing, knobs),
      jobs: this.factory.jobsFor(knobs).length,
      startTrialRun: (trialFaults, healNotBefore) =>
        this.factory.trial({ seed, faults: trialFaults, knobs }, healNotBefore),
      onScenario,
    });
  }

  /**
   * Measures the job's duration without faults. A replay is given the makespan and skips this run,
   * so the run must leave nothing behind in the totals. The memo keeps its results only if each
   * task has its own instance of the job, since they then do not depend on the order of the tasks.
   */
  private runWithoutFaults(): Microseconds {
    const makespan = measureMakespan(this.factory, this.cluster, this.progress(null, NO_KNOBS));
    if (this.options.job.instantiate === undefined) this.memo.clear();
    return makespan;
  }

  private partsOf(schedule: Schedule): PartContent[] {
    const found = schedule.store
      .outputs()
      .find(({ output }) => output === this.factory.spec.output);
    return [...(found?.parts ?? [])].sort(([a], [b]) => a - b).map(([, part]) => part.content);
  }
}
