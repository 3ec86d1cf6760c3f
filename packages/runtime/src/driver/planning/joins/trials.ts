// Runs the extra passes that prepare a join, and interprets their results for `chooser.ts`.
//
// A trial is a pass that stores one side of a join, to learn whether the side fits a memory limit.
// Each map task stops at a quota, so that a trial of a huge side ends soon. For example, with a
// limit of 100 MiB and 10 tasks, each task may collect 40 MiB. The side fits if no task has
// stopped, and the total is at most 100 MiB.
//
// That result depends on how the rows are divided among the tasks. Where the choice affects the
// output, the chooser uses an exact trial instead, whose result depends only on the rows and the
// limit.
import { statisticsOf, type JoinSide, type PassOutline, type TrialQuota } from '@lisping/core';
import type { PassResult } from '../../engine.ts';
import type { PassCursor } from '../pass-cursor.ts';
import { storedOutput, type Stored } from '../stored-outputs.ts';
import { bytesOf } from '../splits.ts';
import type { Side } from './sides.ts';

/** Returns the quota of each map task of a trial, given the number of map tasks. */
export type Quota = (tasks: number) => TrialQuota;

/** Runs an auxiliary pass. `quota` is given only for a trial. */
export type RunAuxiliary = (pass: PassOutline, quota?: Quota) => Promise<PassResult>;

/**
 * The allowance for skew in a trial that is not exact: its tasks' quotas total at most this many
 * times the limit.
 */
const QUOTA_SKEW = 4;
/**
 * A task stops early if its first rows predict that the side is too large. If all tasks do, and
 * there are at least this many, the rows are taken to be spread over the whole input, and the
 * prediction is accepted.
 */
const SPREAD_TASKS_MIN = 3;

/** The limits of a trial that is not exact, in bytes of memory of a broadcast table. */
export interface TrialLimits {
  readonly bytes: number;
  /**
   * If present, each task extrapolates the size of the side once it has collected its share of this
   * many bytes, and stops early if the result exceeds `bytes`.
   */
  readonly judgedAfterBytes?: number | undefined;
}

/**
 * Why a trial was abandoned:
 * - `too large`: the side exceeds the limit, or a task has exceeded its quota.
 * - `doubtful`: some tasks predicted that the side is too large. But the rows that a filter keeps
 *   may be concentrated in the input that those tasks read, so a full trial may still succeed.
 * - `unmeasured`: the engine has reported no counters, or partial ones.
 */
export type Abandoned = 'too large' | 'doubtful' | 'unmeasured';

/**
 * Thrown when the engine ends the run during an auxiliary pass, as the simulator does after a
 * violation.
 */
export class RunEnded extends Error {}

export class Trials {
  readonly #cursor: PassCursor;
  readonly #run: RunAuxiliary;

  constructor(cursor: PassCursor, run: RunAuxiliary) {
    this.#cursor = cursor;
    this.#run = run;
  }

  /**
   * Runs a trial that is not exact: the tasks share the limit, and their counters show whether the
   * side fits.
   */
  async measure(trial: PassOutline, side: Side, limits: TrialLimits): Promise<Stored | Abandoned> {
    this.#cursor.choose(side.name);
    const { output, result } = await this.#runPass(trial, (tasks) => quotaOf(side, limits, tasks));
    // A task that has stopped has dropped rows, even if the total is within the limit.
    const { stoppedTasks = 0, earlyTasks = 0 } = statisticsOf(result.counters);
    const fits = (output.tableBytes ?? Infinity) <= limits.bytes;
    if (fits && stoppedTasks + earlyTasks === 0) return output;
    await output.discard?.();
    if (result.isPartial === true) return 'unmeasured';
    if (!fits || stoppedTasks > 0) return 'too large';
    // Some tasks have given up early. The trial is map-only, so each task has written one file.
    const isSpread = earlyTasks >= Math.max(output.files.length, SPREAD_TASKS_MIN);
    return side.mayDropRows && !isSpread ? 'doubtful' : 'too large';
  }

  /**
   * Runs an exact trial. Each map task may collect the whole limit, so the splits do not affect the
   * result. An empty output means that the side does not fit, so no counters are needed, but an
   * empty side counts as too large.
   */
  async measureExactly(
    trial: PassOutline,
    side: JoinSide,
    limitBytes: number,
  ): Promise<Stored | 'too large'> {
    this.#cursor.choose(side);
    const { output } = await this.#runPass(trial, () => ({ bytes: Math.floor(limitBytes) }));
    if (bytesOf(output.files) > 0) return output;
    await output.discard?.();
    return 'too large';
  }

  /**
   * Runs the pass that merges the stored side or builds its Bloom filter, and returns the output.
   */
  async prepare(pass: PassOutline): Promise<Stored> {
    return (await this.#runPass(pass)).output;
  }

  async #runPass(
    pass: PassOutline,
    quota?: Quota,
  ): Promise<{ output: Stored; result: PassResult }> {
    const result = await this.#run(pass, quota);
    if (result.parts === null) throw new RunEnded();
    return { output: storedOutput(this.#cursor.step - 1, result), result };
  }
}

function quotaOf(side: Side, limits: TrialLimits, tasks: number): TrialQuota {
  const share = Math.min(1, QUOTA_SKEW / tasks);
  const bytes = Math.floor(limits.bytes * share);
  if (limits.judgedAfterBytes === undefined || side.bytes === 0) return { bytes };
  const afterBytes = Math.floor(limits.judgedAfterBytes * share);
  return { bytes, rate: { afterBytes, perInputByte: limits.bytes / side.bytes } };
}
