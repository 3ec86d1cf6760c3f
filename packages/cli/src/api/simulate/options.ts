// The options and the result of `simulate()`.
import type { ErrorReport } from '@lisping/core';
import type { PassSummary, SettingOptions } from '@lisping/runtime/driver';
import type { Fault, Knobs } from '@lisping/sim';
import type { SimHeader, SimReply } from '@lisping/sim/engine';
import type { TestOptions } from '../test-options.ts';

/** The job that `lisping sim` runs without a job file. It has a default input. */
export interface BuiltInJob {
  /** The name of the job. */
  readonly builtIn: 'word-count';
}

/** The options of `simulate()`. They have the defaults of `lisping sim`. */
export interface SimulateOptions extends SettingOptions, TestOptions<SimulateProgress> {
  /** The number of replicas (worker nodes). [default: 50] */
  readonly replicas?: number | undefined;
  /** The probability, from 0 to 1, that a replica crashes during the job. [default: 0] */
  readonly failRate?: number | undefined;
  /**
   * The one-way latency of every link, such as `'50ms'` or `'0.2s'`, up to 498 ms. With a range
   * such as `'20ms..80ms'`, each message draws its own. It cannot be used with the swarm, which
   * draws a latency for each schedule. [default: `'0.3ms..1.5ms'`]
   */
  readonly latency?: string | undefined;
  /** Instead of `failRate`: a list, or `swarm` for a random mix of faults in each schedule. */
  readonly faults?: 'swarm' | readonly Fault[] | undefined;
  /**
   * Passes if the job fails because of a listed fault that no job survives, such as a store that
   * stays full. Set it for generated lists. [default: false]
   */
  readonly allowFatalFaults?: boolean | undefined;
  /** The cluster settings that go with a list of `faults`, as in a result's `failing.knobs`. */
  readonly knobs?: Knobs | undefined;
  /** The number of schedules. Each runs the whole program with different faults. [default: 1] */
  readonly schedules?: number | undefined;
  /**
   * Runs only the job with this index in a pipeline, with `input` as its input, and tests no
   * properties. [default: all]
   */
  readonly pass?: number | undefined;
  /**
   * The maximum number of threads for a job file. [default: the available cores, if memory allows]
   */
  readonly workers?: number | undefined;
  /** Stops at a mistake that the compiler finds in a TypeScript job file. [default: true] */
  readonly types?: boolean | undefined;
  /** Continues after a schedule fails, and counts the failures in `failures`. [default: false] */
  readonly keepGoing?: boolean | undefined;
  /** Minimizes a failure. [default: true] */
  readonly shrink?: boolean | undefined;
  /** Caches task results, instead of running the job's code for every attempt. [default: true] */
  readonly memo?: boolean | undefined;
  /** Runs the schedule twice, and reports the first event that differs. [default: false] */
  readonly checkDeterminism?: boolean | undefined;
  /**
   * The milliseconds for which a task may read no record, key or value, before it fails with
   * `LISPING_E_TASK_STUCK`. [default: 10,000]
   */
  readonly taskTimeoutMs?: number | undefined;
}

/** The progress of `simulate()`. */
export interface SimulateProgress {
  /** `shrinking` follows a failure. */
  readonly phase: 'schedules' | 'shrinking';
  /**
   * From 0 to 1. It starts at 0 for each pass, since all schedules run one pass before the next.
   */
  readonly fraction: number;
}

/** The result of `simulate()`, which is what `lisping sim --json` prints. */
export interface SimulateResult extends Pick<
  SimReply,
  | 'verdict'
  | 'schedules'
  | 'jobTime'
  | 'events'
  | 'simulatedMicroseconds'
  | 'faults'
  | 'ineffectiveFaults'
  | 'endedAttempts'
  | 'forcedRestarts'
  | 'tasks'
  | 'cancelled'
  | 'failedJobs'
  | 'traceHash'
  | 'checks'
  | 'properties'
  | 'inputShare'
  | 'checked'
  | 'warnings'
  | 'output'
  | 'memo'
  | 'counters'
  | 'operators'
  | 'failures'
> {
  /** The passes that ran. Their counters are those of the last schedule that succeeded. */
  readonly passes: readonly PassSummary[];
  /** The job's name. For a pipeline, the names joined by ` + `. */
  readonly job: string;
  /** Pass it as `seed` to repeat the simulation. */
  readonly seed: string;
  /** The number of replicas. */
  readonly replicas: number;
  /** The range that the option `latency` has set, or null without that option. */
  readonly latency: SimHeader['latency'];
  /** The real time that the simulation took. */
  readonly wallMilliseconds: number;
  /**
   * The id for `lisping replay ID PROGRAM`. For a job object, pass the job's file and `--anyway`.
   */
  readonly replay: string;
  /** The first schedule that failed. */
  readonly failing?: FailingSchedule | undefined;
  /** Where two executions of a nondeterministic job diverge. */
  readonly divergence?: SimReply['divergence'];
  /** The smallest schedule and input that fail in the same way. */
  readonly shrunk?: NonNullable<SimReply['shrunk']> | undefined;
  /** Why the verdict is not `passed`. */
  readonly error?: ErrorReport | undefined;
}

/** A schedule that failed, before it was minimized. */
export interface FailingSchedule extends Omit<
  NonNullable<SimReply['failing']>,
  'schedule' | 'faults'
> {
  /** Counted from 1. */
  readonly number: number;
  /** The number of faults in `schedule`. */
  readonly faults: number;
  /** Pass it as `faults`, together with `knobs` and `seed`, to reproduce the failure. */
  readonly schedule: readonly Fault[];
  /** The id for `lisping replay ID PROGRAM`. */
  readonly replay: string;
}
