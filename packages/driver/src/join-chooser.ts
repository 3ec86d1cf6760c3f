// Chooses how each join runs, from measured sizes (ADR 66). No choice changes the output, so an estimate
// that is wrong costs only time. A side is broadcast only after it has been measured.
import {
  STOPPED_TASKS,
  type AdaptiveJoin,
  type InputOutline,
  type JoinSide,
  type PassOutline,
} from '@lisping/core';
import type { PassResult } from './engine.ts';
import { storedOutput, type PassCursor, type Stored } from './pass-cursor.ts';
import { filesOf, type PlanRequest } from './plan.ts';
import { bytesOf, estimateTasks, withoutEmptyParts } from './splits.ts';

/** How one join of a run has run. A join in a loop has one for each round. */
export interface JoinSummary {
  /** Such as `join on id`. */
  readonly name: string;
  /** The index of its pass. */
  readonly pass: number;
  /** With `filter`, the keys of the first dataset have filtered the second before the shuffle. */
  readonly strategy: 'broadcast' | 'filter' | 'shuffle';
  /** The dataset that tasks have loaded, if Lisping has chosen it. `first` is the one whose method was called. */
  readonly loaded?: { readonly dataset: 'first' | 'second'; readonly rows: number };
}

/** Runs the trial of a join, whose tasks together may collect about `limitBytes`. */
export type RunTrial = (trial: PassOutline, limitBytes: number) => Promise<PassResult>;

const MIB = 1024 * 1024;
/** The tables of a task may take this share of its memory. */
const TABLE_SHARE = 1 / 2;
/** The tasks of a trial may differ in their share of the rows, but together they stop at this many times the limit. */
const QUOTA_SKEW = 4;
/** Input of this many times the limit is too large, unless a step drops rows. */
const HOPELESS_RATIO = 8;
/** Shuffling a byte of input takes about as long as loading this many bytes of a table. */
const SHUFFLE_COST = 8;
/** Shuffling a table takes about as long as loading it this many times. */
const FREE_LOADS = 4;
/** A small left side that only filters the other one saves less than a broadcast, by about this factor. */
const FILTER_PENALTY = 4;
/** A loop repeats an abandoned trial once the input has shrunk to this share. */
const RETRY_SHARE = 1 / 2;
/** Sizes below this make no difference. */
const SMALL_BYTES = MIB;
/** Each part of a table is a side file. More than these are first collected into one. */
const SIDE_FILES_MAX = 32;

/** Returns the bytes that one of the `tasks` of a trial may collect. */
export function quotaOf(limitBytes: number, tasks: number): number {
  return Math.floor(limitBytes * Math.min(1, QUOTA_SKEW / tasks));
}

/** One side of a join, as far as it is known before a trial. */
interface Side {
  readonly name: JoinSide;
  readonly inputs: readonly InputOutline[];
  readonly bytes: number;
  /** About how many map tasks read it. */
  readonly tasks: number;
  /** The output of an earlier pass, if that is exactly the rows of this side. */
  readonly stored: Stored | undefined;
}

export class JoinChooser {
  readonly #cursor: PassCursor;
  readonly #request: PlanRequest;
  /** For the tables of one task. With 0, every join is a shuffle. */
  readonly #budgetBytes: number;
  /** A trial cannot succeed on an engine that reports no counters. */
  #hasCounters = true;
  /** The size of the latest table of each join. */
  readonly #tableBytes = new Map<number, number>();
  /** The input bytes of the sides whose trial was abandoned, which a loop would otherwise try in each round. */
  readonly #abandoned = new Map<string, number>();

  /** Without `taskMemoryBytes`, it never chooses a broadcast. */
  constructor(cursor: PassCursor, request: PlanRequest, taskMemoryBytes = 0) {
    this.#cursor = cursor;
    this.#request = request;
    this.#budgetBytes = taskMemoryBytes * TABLE_SHARE;
  }

  /** Decides the join of the cursor's pass, and tells the cursor. Returns null if the engine has ended the run. */
  async choose(join: AdaptiveJoin<PassOutline>, runTrial: RunTrial): Promise<JoinSummary | null> {
    const { index, name } = this.#cursor.outline;
    const [left, other] = [this.#describe(join, 'left'), this.#describe(join, 'other')];
    const attempts = [
      { side: other, streamed: left },
      { side: left, streamed: other },
    ];
    const leftWeight = join.isSymmetric ? 1 : FILTER_PENALTY;
    if (Math.max(left.bytes, SMALL_BYTES) * leftWeight < Math.max(other.bytes, SMALL_BYTES))
      attempts.reverse();

    for (const { side, streamed } of attempts) {
      const limitBytes = this.#limitFor(streamed);
      if (this.#isHopeless(side, limitBytes)) continue;
      this.#cursor.choose(side.name);
      const table = isLoadable(side.stored)
        ? side.stored
        : await this.#try(side, join.trial, limitBytes, runTrial);
      if (table === 'ended') return null;
      if (table === 'abandoned') continue;
      this.#cursor.store(join.trial.index, table);
      this.#tableBytes.set(index, table.tableBytes ?? 0);
      const strategy = side === left && !join.isSymmetric ? 'filter' : 'broadcast';
      const loaded = { dataset: side === left ? 'first' : 'second', rows: table.records } as const;
      return { name, pass: index, strategy, loaded };
    }
    this.#cursor.choose(null);
    this.#cursor.store(join.trial.index, undefined);
    return { name, pass: index, strategy: 'shuffle' };
  }

  /** Chooses the side for the moment, since that is how the cursor tells its inputs. */
  #describe({ trial }: AdaptiveJoin<PassOutline>, name: JoinSide): Side {
    const cursor = this.#cursor;
    cursor.choose(name);
    const inputs = trial.inputs.filter((input) => cursor.isActive(input));
    const files = inputs.flatMap((each, input) =>
      filesOf(each, cursor, this.#request.inputs).map((file) => ({ ...file, input })),
    );
    const tasks = estimateTasks(withoutEmptyParts(files, inputs), this.#request.splitBytes);
    const [{ origin, alternative } = {}, another] = inputs;
    const isCopy = another === undefined && alternative?.steps === 'none';
    const stored = isCopy && origin?.pass !== undefined ? cursor.outputOf(origin) : undefined;
    return { name, inputs, bytes: bytesOf(files), tasks, stored };
  }

  /** Returns the size of the largest table that the tasks of a side can hold, and gain by. */
  #limitFor({ inputs, bytes, tasks }: Side): number {
    const loadedBy = ({ alternative }: InputOutline): number =>
      (alternative?.choices ?? [])
        .filter(({ join, small }) => small !== null && join !== this.#cursor.outline.index)
        .reduce((sum, { join }) => sum + (this.#tableBytes.get(join) ?? 0), 0);
    const free = this.#budgetBytes - Math.max(0, ...inputs.map(loadedBy));
    // Every task loads the whole table, which does not pay if there are many small tasks.
    const worthwhile =
      tasks <= FREE_LOADS ? Infinity : (SHUFFLE_COST * bytes) / (tasks - FREE_LOADS);
    return Math.min(free, Math.max(worthwhile, SMALL_BYTES));
  }

  #isHopeless({ name, inputs, bytes, stored }: Side, limitBytes: number): boolean {
    if (limitBytes <= 0 || !this.#hasCounters) return true;
    if (stored?.tableBytes !== undefined) return stored.tableBytes > limitBytes;
    if (bytes > (this.#abandoned.get(this.#keyOf(name)) ?? Infinity) * RETRY_SHARE) return true;
    const keepsRows = inputs.every(({ alternative }) => alternative?.steps !== 'any');
    return keepsRows && bytes > HOPELESS_RATIO * limitBytes;
  }

  async #try(
    side: Side,
    trial: PassOutline,
    limitBytes: number,
    runTrial: RunTrial,
  ): Promise<Stored | 'abandoned' | 'ended'> {
    const { step } = this.#cursor;
    const result = await runTrial(trial, limitBytes);
    if (result.parts === null) return 'ended';
    const table = storedOutput(trial, step, result);
    // A task that has stopped has dropped rows, even if the total is within the limit.
    const isComplete = !(STOPPED_TASKS in result.counters);
    if (isComplete && table.tableBytes !== undefined && table.tableBytes <= limitBytes)
      return table;
    if (result.isPartial === true) this.#hasCounters = false;
    this.#abandoned.set(this.#keyOf(side.name), side.bytes);
    await result.discard?.();
    return 'abandoned';
  }

  #keyOf(side: JoinSide): string {
    return `${this.#cursor.outline.index} ${side}`;
  }
}

/** Whether tasks can load an output as it is, which saves a trial. */
function isLoadable(stored: Stored | undefined): stored is Stored {
  return (
    stored?.tableBytes !== undefined &&
    stored.files.length > 0 &&
    stored.files.length <= SIDE_FILES_MAX
  );
}
