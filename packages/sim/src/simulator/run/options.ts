/** The options of `simulate()` and their validation. */
import {
  LispingError,
  requireInteger,
  type AnyJob,
  type InputBytes,
  type Split,
} from '@lisping/core';
import type { Microseconds, Timing } from '@lisping/core/protocol';
import type { Excuse } from '../checkers/fault-excuses.ts';
import type { ClusterConfig } from '../cluster/config.ts';
import { replicasWithKnobs, type KnobGenerator, type Knobs } from '../cluster/knobs.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import type { FaultGenerator } from '../cluster/faults/generator.ts';
import { parseFaults } from '../cluster/faults/parse.ts';
import type { Observer } from '../cluster/protocol.ts';
import type { TaskProgress } from '../trace/progress.ts';
import type { TraceEvent } from '../trace/tracer.ts';
import type { Figures } from './result.ts';

/**
 * Describes a simulation: the job, its input, the cluster and the faults to inject. Equal options
 * produce equal results. The callbacks from `trace` on do not influence any schedule.
 */
export interface SimulationOptions {
  /** The job, as returned by `job()`. */
  readonly job: AnyJob;
  /** The job's id in the simulated cluster. It seeds task durations, so a replay must reuse it. */
  readonly jobName: string;
  /** The input files, in memory. Ignored if the job has a `source`. */
  readonly inputs: readonly InputBytes[];
  /** The number of replicas (workers). At least 1. */
  readonly replicas: number;
  /** The number of attempts that each replica can run concurrently. At least 1. */
  readonly slots: number;
  /** The probability, from 0 to 1, that a replica crashes once. Used only if `faults` is null. */
  readonly failRate: number;
  /** The number of reduce tasks, or 0 for a map-only job. */
  readonly reduces: number;
  /** The split size in bytes. Each split becomes one map task. */
  readonly splitBytes: number;
  /** The splits that the driver has planned for `inputs`. [default: planned with `splitBytes`] */
  readonly splits?: readonly Split[] | undefined;
  /** Any string. The seed of each schedule is derived from it. */
  readonly seed: string;
  /** The number of schedules to run. A schedule is one execution of the job, with its faults. */
  readonly schedules: number;
  /** The zero-based indexes of schedules to leave out. At least one must remain. [default: none] */
  readonly skipped?: ReadonlySet<number>;
  /** Whether to run the remaining schedules after one has failed. */
  readonly keepGoing: boolean;
  /**
   * The faults to inject: one list for all schedules, a generator that is called for each schedule,
   * or null to crash replicas according to `failRate`.
   *
   * A generator may draw faults that no job can survive, such as a store that stays full, so a job
   * failure that such a fault explains still passes. With a fixed list, it fails the simulation.
   */
  readonly faults: readonly Fault[] | FaultGenerator | null;
  /** Configuration overrides: one set for all schedules, or a generator. [default: none] */
  readonly knobs?: Knobs | KnobGenerator;
  /** The values that `context.parameter()` returns. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The local paths that `context.file()` returns. [default: none] */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** Whether to memoize task results across attempts and schedules. False runs every attempt. */
  readonly memo: boolean;
  /** Overrides of the protocol's timeouts and limits. */
  readonly timing?: Partial<Timing>;
  /** Overrides of simulated latencies and durations, such as those of the network and of tasks. */
  readonly cluster?: Partial<ClusterConfig>;
  /**
   * The wall-clock time for which a task may read no record, key or value, before it fails with
   * `LISPING_E_TASK_STUCK`. `Infinity` disables the watchdog, which
   * makes small tasks several times faster. [default: 10,000]
   */
  readonly taskTimeoutMs?: number;
  /**
   * The simulated duration of the job without faults, over which generated faults are spread.
   * [default: measured by an extra, fault-free run]
   */
  readonly makespan?: Microseconds;
  /**
   * Also checks P1, the bound on the cost of a slow replica. It tests the scheduler's speed and not
   * the job, so it is only for Lisping's own tests. [default: false]
   */
  readonly checksStragglerBound?: boolean;
  /**
   * Adds `jobTimes` to the result, which may cost up to 20 more runs, without faults. [default:
   * false]
   */
  readonly timesJob?: boolean;
  /**
   * If all schedules pass, reports the one in which the job took longest to succeed, instead of the
   * last. The result's `checks` and `resolved` then describe that schedule. [default: false]
   */
  readonly reportsSlowest?: boolean;
  /**
   * Receives every event of the reported schedule. That schedule is run a second time for the
   * trace, so the others pay nothing for tracing.
   */
  readonly trace?: (event: TraceEvent) => void;
  /** Returns additional observers for the schedule with the given zero-based index. */
  readonly observe?: (schedule: number) => readonly Observer[];
  /** Called each time that a fault excuses what would otherwise be a violation. @internal */
  readonly onExcuse?: (excuse: Excuse) => void;
  /** Called if the job emits from a timer or promise after its function has returned. */
  readonly onLate?: (error: LispingError) => void;
  /** Called after each schedule. Return false to stop. */
  readonly onSchedule?: (progress: ScheduleProgress) => boolean;
  /** Called as the tasks of a schedule complete, including those of the fault-free run. */
  readonly onTasks?: (progress: TaskProgress) => void;
}

/** The state of a simulation after one of its schedules. */
export interface ScheduleProgress {
  /** The number of the schedule, from 1. */
  readonly done: number;
  /** Whether this schedule or an earlier one has failed. */
  readonly hasFailed: boolean;
  /** Whether the job has written its output in this schedule. */
  readonly hasOutput: boolean;
  /** Computes the figures of the schedules so far. */
  readonly figures: () => Figures;
}

/** Throws a `LispingError` if a number is out of range or the fault list is invalid. */
export function validateOptions(options: SimulationOptions): void {
  const { replicas, slots, reduces, splitBytes, schedules, failRate, faults } = options;
  for (const [name, value] of Object.entries({ replicas, slots, splitBytes, schedules })) {
    requireInteger(name, value, 1);
  }
  requireInteger('reduces', reduces, 0);
  if (!(failRate >= 0 && failRate <= 1)) {
    throw new LispingError('LISPING_E_USAGE', `failRate must be from 0 to 1, got ${failRate}`);
  }
  // A fault with a misspelled target would have no effect, and the simulation would pass.
  const knobs = typeof options.knobs === 'object' ? options.knobs : {};
  if (Array.isArray(faults)) parseFaults(faults, replicasWithKnobs(replicas, knobs));
}
