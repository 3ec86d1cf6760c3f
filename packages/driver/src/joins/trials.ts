// Runs the auxiliary passes of a join, and interprets their results. `chooser.ts` defines the terms.
import { statisticsOf, type JoinSide, type PassOutline, type TrialQuota } from '@lisping/core';
import type { PassResult } from '../engine.ts';
import { storedOutput, type PassCursor, type Stored } from '../pass-cursor.ts';
import { bytesOf } from '../splits.ts';
import type { Side } from './sides.ts';

/** Returns the quota of each map task of a trial, given the number of map tasks. */
export type Quota = (tasks: number) => TrialQuota;

/** Runs an auxiliary pass. `quota` is given only for a trial. */
export type RunAuxiliary = (pass: PassOutline, quota?: Quota) => Promise<PassResult>;

/** The allowance for skew in a trial that is not exact: its tasks' quotas total at most this many times the limit. */
const QUOTA_SKEW = 4;
/** If at least this many tasks of a trial have all given up early, the side's rows are spread over its input. */
const SPREAD_TASKS_MIN = 3;

/** The limits of a trial that is not exact, in bytes of table memory. */
export interface TrialLimits {
  readonly bytes: number;
  /** If present, a task that has collected this much gives up if the side would exceed `bytes` at the task's rate. */
  readonly judgedAfterBytes?: number | undefined;
}

/**
 * Why a trial was abandoned. With `doubtful`, some tasks gave up early, but the rows that they collected may lie close
 * together in the input. With `unmeasured`, the engine has reported no counters.
 */
export type Abandoned = 'too large' | 'doubtful' | 'unmeasured';

/** Thrown when the engine ends the run during an auxiliary pass, as the simulator does after a violation. */
export class RunEnded extends Error {}

export class Trials {
  readonly #cursor: PassCursor;
  readonly #run: RunAuxiliary;

  constructor(cursor: PassCursor, run: RunAuxiliary) {
    this.#cursor = cursor;
    this.#run = run;
  }

  /** Runs a trial that is not exact: the tasks share the limit, and their counters show whether the side fits. */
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
   * Runs an exact trial. Each map task may collect the whole limit, so the splits do not affect the result. An empty
   * output means that the side does not fit, so no counters are needed, but an empty side counts as too large.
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

  /** Runs a pass that reads the stored side, and returns its output. */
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
