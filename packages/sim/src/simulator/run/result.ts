/** The result of `simulate()`, and the accumulator that sums its statistics over schedules. */
import { createHash } from 'node:crypto';
import type { LispingError } from '@lisping/core';
import type { JobCompleted, Microseconds } from '@lisping/core/protocol';
import type { Check } from '../checkers/index.ts';
import type { ScheduleOutcome } from '../cluster/cluster.ts';
import type { Knobs } from '../cluster/knobs.ts';
import type { PartContent } from '../cluster/task-result.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import { combinedHash } from '../kernel/trace-hash.ts';
import type { TimelineLine } from '../kernel/timeline.ts';
import type { CommittedTotals } from '../trace/committed-totals.ts';
import type { FailureGroup } from './failure-groups.ts';

/** Counts for one kind of task, summed over all schedules. */
export interface TaskTotals {
  /** The number of tasks in the job, times the number of schedules. */
  readonly total: number;
  /** Attempts that started on a replica, including retries and speculative attempts. */
  readonly attempts: number;
  /** Attempts that were running when their replica crashed, plus map outputs on wiped disks. */
  readonly lost: number;
}

/** The statistics of a simulation, summed over the schedules that ran. */
interface Totals {
  /** The number of schedules that ran, which is less than requested after an early stop. */
  readonly schedules: number;
  /** The number of simulated events. */
  readonly events: number;
  /**
   * The virtual time of all schedules together, which go on after the job until their faults have
   * ended.
   */
  readonly simulatedMicroseconds: number;
  /** The number of injected faults, by kind. */
  readonly faults: Readonly<Record<string, number>>;
  /** Faults that had no effect, such as a crash of a node that was already down. */
  readonly ineffectiveFaults: number;
  /** Running attempts that a crash, a task fault or a full disk has ended. */
  readonly endedAttempts: number;
  /** Permanently crashed nodes that were restarted because the job could not end without them. */
  readonly forcedRestarts: number;
  /** The number of tasks and attempts, and how many of them were lost. */
  readonly tasks: { readonly map: TaskTotals; readonly reduce: TaskTotals };
  /** Schedules in which a `cancel` fault canceled the job. */
  readonly cancelled: number;
  /** Schedules in which the job failed. If the verdict is `passed`, faults or knobs caused it. */
  readonly failedJobs: number;
  /** A hash of every event, as 16 hexadecimal digits. Equal options produce equal hashes. */
  readonly traceHash: string;
}

/**
 * When the client has learned of the job's success. A schedule goes on after that, until its faults
 * have ended.
 */
interface JobTimes {
  /** By the index of each schedule in which the job has succeeded. */
  readonly bySchedule: ReadonlyMap<number, Microseconds>;
  /**
   * The mean time of the first 20 schedules, when they run without their faults. Null if each
   * schedule draws its own knobs, since their times are then not comparable.
   */
  readonly faultFree: Microseconds | null;
  /**
   * Runs one schedule with its knobs and without its faults, and returns undefined unless the job
   * succeeds.
   */
  readonly timeWithoutFaults: (schedule: number) => Microseconds | undefined;
}

/** The statistics of the schedules that have run. */
export interface Figures extends Totals {
  /**
   * Present with the option `timesJob`, if no schedule has failed, and the job has succeeded both
   * in a schedule and without faults.
   */
  readonly jobTimes?: JobTimes | undefined;
}

/** The verdict and statistics of a simulation. */
export interface SimulationResult extends Figures {
  /**
   * `failed`: an invariant was violated, or the job failed for a reason that no fault explains.
   * `no-convergence`: the job missed its deadline, or the schedule reached its event limit first.
   */
  readonly verdict: 'passed' | 'failed' | 'no-convergence';
  /**
   * The simulated duration of the job without faults. Pass it as an option to skip measuring it.
   */
  readonly makespan: Microseconds;
  /** The checks of the first failing schedule, or of the last schedule if all passed. */
  readonly checks: readonly Check[];
  /** The output of the last schedule in which the job succeeded. Empty if it never did. */
  readonly output: {
    readonly records: number;
    /** The SHA-256 of the concatenated parts, in hexadecimal. */
    readonly sha256: string;
    /** The part files, in partition order. `records` is the number that the task emitted. */
    readonly parts: readonly Pick<PartContent, 'bytes' | 'records'>[];
  };
  /** The job's final counters in the schedule that produced `output`. */
  readonly counters: Readonly<Record<string, number>>;
  /** The first failing schedule, which `shrink()` accepts. Absent if the verdict is `passed`. */
  readonly failing?: {
    /** Its zero-based index. */
    readonly schedule: number;
    /** The seed of this schedule. */
    readonly seed: string;
    readonly faults: readonly Fault[];
    /** The cluster settings that differ from the defaults. */
    readonly knobs: Knobs;
    /** The names of the swarm scenarios that generated its faults, if any. */
    readonly scenarios: readonly string[];
    /** The events that led to the failure, in a few readable lines. */
    readonly timeline: readonly TimelineLine[];
  };
  /** The schedules that have failed, by check. Without `keepGoing`, that is at most one. */
  readonly failureGroups: readonly FailureGroup[];
  /** Why the job failed or did not converge. An exception from user code is its `cause`. */
  readonly error?: LispingError;
  /** How many attempts were answered from the memo, and how many ran user code. */
  readonly memo: { readonly hits: number; readonly misses: number };
  /**
   * Everything needed to replay the reported schedule. That is the first failing one. If all
   * passed, it is the last one, or the slowest with the option `reportsSlowest`.
   */
  readonly resolved: {
    /** The zero-based index of the schedule. */
    readonly schedule: number;
    readonly seed: string;
    readonly faults: readonly Fault[];
    readonly knobs: Knobs;
    /** The hash of this schedule alone. */
    readonly traceHash: string;
    /** When the client learned how the job had ended. Undefined if it never did. */
    readonly completedAt?: Microseconds | undefined;
    /**
     * The key events, without the gap that `failing.timeline` may have. Empty if the schedule
     * passed and the `trace` option was not given.
     */
    readonly timeline: readonly TimelineLine[];
    /** Present if the `trace` option was given. */
    readonly committed?: CommittedTotals;
  };
}

/** Summarizes the given parts, which must be in partition order. */
export function summarizeOutput(parts: readonly PartContent[]): SimulationResult['output'] {
  const sha256 = createHash('sha256');
  for (const { bytes } of parts) sha256.update(bytes);
  return {
    records: parts.reduce((sum, part) => sum + part.records, 0),
    sha256: sha256.digest('hex'),
    parts: parts.map(({ bytes, records }) => ({ bytes, records })),
  };
}

/** The statistics of one schedule, as plain data. */
export interface ScheduleStats extends Pick<
  ScheduleOutcome,
  'events' | 'now' | 'hash' | 'applied' | 'ineffectiveFaults' | 'forcedRestarts' | 'stats'
> {
  /** The final status of the first job. */
  readonly status: JobCompleted['status'] | undefined;
  /** When the client has learned that status. */
  readonly completedAt: Microseconds | undefined;
}

export function scheduleStats(
  outcome: ScheduleOutcome,
  completion: JobCompleted | null,
): ScheduleStats {
  const { events, now, hash, applied, ineffectiveFaults, forcedRestarts, stats } = outcome;
  const status = completion?.status;
  const completedAt = completion === null ? undefined : outcome.completions.get(completion.job)?.at;
  return {
    events,
    now,
    hash,
    applied,
    ineffectiveFaults,
    forcedRestarts,
    stats,
    status,
    completedAt,
  };
}

/** Accumulates the statistics of schedules. */
export class ScheduleTotals {
  private schedules = 0;
  private events = 0;
  private simulated = 0;
  private readonly faults = new Map<string, number>();
  private readonly hashes: string[] = [];
  private mapAttempts = 0;
  private mapsLost = 0;
  private reduceAttempts = 0;
  private reducesLost = 0;
  private cancelled = 0;
  private failedJobs = 0;
  private ineffectiveFaults = 0;
  private endedAttempts = 0;
  private forcedRestarts = 0;

  add(outcome: ScheduleStats): void {
    this.schedules++;
    this.events += outcome.events;
    this.simulated += outcome.now;
    this.hashes.push(outcome.hash);
    if (outcome.status === 'cancelled') this.cancelled++;
    if (outcome.status === 'failed') this.failedJobs++;
    for (const [kind, count] of outcome.applied) {
      this.faults.set(kind, (this.faults.get(kind) ?? 0) + count);
    }
    this.ineffectiveFaults += outcome.ineffectiveFaults;
    this.forcedRestarts += outcome.forcedRestarts;
    const { stats } = outcome;
    this.endedAttempts += stats.endedAttempts;
    this.mapAttempts += stats.mapAttempts;
    this.mapsLost += stats.mapsLost;
    this.reduceAttempts += stats.reduceAttempts;
    this.reducesLost += stats.reducesLost;
  }

  /** Returns the sums. `maps` and `reduces` are the task counts of a single schedule. */
  totals(maps: number, reduces: number): Totals {
    const { schedules } = this;
    return {
      schedules,
      events: this.events,
      simulatedMicroseconds: this.simulated,
      faults: Object.fromEntries(this.faults),
      ineffectiveFaults: this.ineffectiveFaults,
      endedAttempts: this.endedAttempts,
      forcedRestarts: this.forcedRestarts,
      tasks: {
        map: { total: maps * schedules, attempts: this.mapAttempts, lost: this.mapsLost },
        reduce: {
          total: reduces * schedules,
          attempts: this.reduceAttempts,
          lost: this.reducesLost,
        },
      },
      cancelled: this.cancelled,
      failedJobs: this.failedJobs,
      traceHash: combinedHash(this.hashes),
    };
  }
}
