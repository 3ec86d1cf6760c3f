// Chooses how each join runs, from measured sizes (ADR 66). A side is broadcast only after it has been
// measured, so an estimate that is wrong costs only time. If a later shuffle hides the choice, the limit is
// the memory of this host. If the output shows the choice, the limit and all figures are the same on every host.
import {
  BLOCK_BYTES_DEFAULT,
  statisticsOf,
  type AdaptiveJoin,
  type InputOutline,
  type JoinSide,
  type PassOutline,
} from '@lisping/core';
import { TABLE_SHARE, type PassResult } from './engine.ts';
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

/** Returns the bytes that each task of a trial may collect, given the number of its tasks. */
export type Quota = (tasks: number) => number;

export type RunTrial = (trial: PassOutline, quota: Quota) => Promise<PassResult>;

const MIB = 1024 * 1024;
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
/** The tables of joins that are written at once may take this much memory in a task, on any host. */
const FIXED_TABLE_BYTES = 64 * MIB;
/** A side with more input gets no exact trial, since each of its many tasks might collect the whole limit. */
const EXACT_TRIAL_BYTES_MAX = 512 * MIB;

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

/** A side, and the table with its rows that tasks can load. */
interface Fit {
  readonly side: JoinSide;
  readonly table: Stored;
}

/** `too large` stands for any reason to shuffle. With `ended`, the engine has ended the run. */
type Outcome = Fit | 'too large' | 'ended';

export interface ChooserOptions {
  /** Without the optimizer, every join is a shuffle. */
  readonly isOptimized: boolean;
  readonly taskMemoryBytes?: number | undefined;
  readonly fixedTableBytes?: number | undefined;
}

export class JoinChooser {
  readonly #cursor: PassCursor;
  readonly #request: PlanRequest;
  readonly #isOptimized: boolean;
  /** For the tables of one task on this host. */
  readonly #budgetBytes: number;
  /** For the tables of one task on any host. */
  readonly #fixedBudgetBytes: number;
  /** Only an exact trial can succeed on an engine that reports no counters. */
  #hasCounters = true;
  /** The size of the latest table of each join. */
  readonly #tableBytes = new Map<number, number>();
  /** The input bytes of the sides whose trial was abandoned, which a loop would otherwise try in each round. */
  readonly #abandoned = new Map<string, number>();
  /** The joins that have a table within the fixed limit, which every host then loads. */
  readonly #fixedJoins = new Set<number>();
  /** For each join whose rows only some hosts store: the bytes of its input, which stand for those of its rows. */
  readonly #unstoredBytes = new Map<number, number>();

  constructor(cursor: PassCursor, request: PlanRequest, options: ChooserOptions) {
    const { isOptimized, taskMemoryBytes = 0, fixedTableBytes = FIXED_TABLE_BYTES } = options;
    this.#cursor = cursor;
    this.#request = request;
    this.#isOptimized = isOptimized;
    this.#budgetBytes = taskMemoryBytes * TABLE_SHARE;
    this.#fixedBudgetBytes = fixedTableBytes;
  }

  /** Decides the join of the cursor's pass, and tells the cursor. Returns null if the engine has ended the run. */
  async choose(join: AdaptiveJoin<PassOutline>, runTrial: RunTrial): Promise<JoinSummary | null> {
    const { index, name } = this.#cursor.outline;
    this.#tableBytes.delete(index); // from the previous round of a loop
    if (join.standIn === null) {
      const bytes = this.#fixedBytesOf(join, 'left') + this.#fixedBytesOf(join, 'other');
      this.#unstoredBytes.set(index, bytes);
    }
    const outcome = await this.#findSmallSide(join, runTrial);
    if (outcome === 'ended') return null;
    if (outcome === 'too large') {
      this.#cursor.choose(null);
      this.#cursor.store(join.trial.index, undefined);
      return { name, pass: index, strategy: 'shuffle' };
    }
    const { side, table } = outcome;
    this.#cursor.choose(side);
    this.#cursor.store(join.trial.index, table);
    this.#tableBytes.set(index, table.tableBytes ?? 0);
    const strategy = side === 'left' && !join.isSymmetric ? 'filter' : 'broadcast';
    const loaded = { dataset: side === 'left' ? 'first' : 'second', rows: table.records } as const;
    return { name, pass: index, strategy, loaded };
  }

  /** Returns whether the map tasks of a pass divide and order their rows alike on every host. */
  hasFixedOrder({ inputs }: PassOutline): boolean {
    const isFixed = (input: InputOutline): boolean =>
      input.origin?.pass === undefined &&
      (input.alternative?.choices ?? []).every(({ join }) => this.#fixedJoins.has(join)) &&
      !this.#needsScanToSplit(input);
    return inputs.filter((input) => this.#cursor.isActive(input)).every(isFixed);
  }

  /** Only some hosts can split a large CSV file whose fields may hold line breaks. Otherwise one task would read it all. */
  #needsScanToSplit(input: InputOutline): boolean {
    if (input.splitting !== 'scan') return false;
    const splitBytes = this.#request.settings.splitBytes ?? BLOCK_BYTES_DEFAULT;
    const files = filesOf(input, this.#cursor, this.#request.inputs);
    return files.some(({ size }) => size > splitBytes);
  }

  /** Returns the most memory that a map task of a pass needs for the chosen tables. */
  tableBytesOf({ inputs }: PassOutline): number {
    return this.#loadedBytes(inputs.filter((input) => this.#cursor.isActive(input)));
  }

  async #findSmallSide(join: AdaptiveJoin<PassOutline>, runTrial: RunTrial): Promise<Outcome> {
    if (!this.#isOptimized) return 'too large';
    if (join.fixedShare === undefined) return await this.#fitHostLimit(join, runTrial);
    return await this.#fitFixedLimit(join, join.fixedShare * this.#fixedBudgetBytes, runTrial);
  }

  /** Looks for a side that fits the memory of this host. */
  async #fitHostLimit(join: AdaptiveJoin<PassOutline>, runTrial: RunTrial): Promise<Outcome> {
    const sides = { left: this.#describe(join, 'left'), other: this.#describe(join, 'other') };
    for (const name of smallerFirst(join, (each) => sides[each].bytes)) {
      const side = sides[name];
      const limitBytes = this.#limitFor(sides[oppositeOf(name)]);
      if (this.#isHopeless(side, limitBytes)) continue;
      if (isLoadable(side.stored)) return { side: name, table: side.stored };
      const outcome = await this.#try(side, join.trial, limitBytes, runTrial);
      if (outcome !== 'too large') return outcome;
    }
    return 'too large';
  }

  /** Looks for a side that fits a fixed limit. Every host tries the same sides, with the same results. */
  async #fitFixedLimit(
    join: AdaptiveJoin<PassOutline>,
    limitBytes: number,
    runTrial: RunTrial,
  ): Promise<Outcome> {
    const { index, directory } = this.#cursor.outline;
    const bytesOfSide = (side: JoinSide): number => this.#fixedBytesOf(join, side);
    const candidates = smallerFirst(join, bytesOfSide).filter(
      (side) => bytesOfSide(side) <= EXACT_TRIAL_BYTES_MAX,
    );
    for (const side of candidates) {
      const outcome = await this.#tryExactly(side, join.trial, limitBytes, runTrial);
      if (outcome === 'too large') continue;
      this.#fixedJoins.add(index);
      return outcome;
    }

    // Unless this join writes the output, its rows now pass through a later shuffle on every host. That
    // hides its strategy, so this host may use all its memory.
    const [smaller] = candidates;
    if (directory !== null || smaller === undefined) return 'too large';
    const hostLimitBytes = this.#limitFor(this.#describe(join, oppositeOf(smaller)));
    if (hostLimitBytes <= limitBytes) return 'too large';
    return await this.#tryExactly(smaller, join.trial, hostLimitBytes, runTrial);
  }

  /**
   * Returns the bytes from which a side is computed, which are the same on every host. Earlier joins count as
   * shuffles, whichever strategy they have had.
   */
  #fixedBytesOf({ trial }: AdaptiveJoin<PassOutline>, side: JoinSide): number {
    const { index } = this.#cursor.outline;
    const isRead = ({ alternative }: InputOutline): boolean =>
      (alternative?.choices ?? []).every(
        ({ join, small }) => small === (join === index ? side : null),
      );
    const bytesOfInput = ({ origin }: InputOutline): number => {
      if (origin === null) return 0;
      if (origin.input !== undefined)
        return bytesOf(this.#request.inputs.files.get(origin.input) ?? []);
      return (
        this.#unstoredBytes.get(origin.pass) ?? bytesOf(this.#cursor.outputOf(origin)?.files ?? [])
      );
    };
    return trial.inputs.filter(isRead).reduce((sum, input) => sum + bytesOfInput(input), 0);
  }

  /** Describes a side by the inputs that its trial would read. */
  #describe({ trial }: AdaptiveJoin<PassOutline>, name: JoinSide): Side {
    const cursor = this.#cursor;
    const inputs = trial.inputs.filter((input) => cursor.isActive(input, name));
    const files = inputs.flatMap((each, input) =>
      filesOf(each, cursor, this.#request.inputs).map((file) => ({ ...file, input })),
    );
    const tasks = estimateTasks(
      withoutEmptyParts(files, inputs),
      this.#request.settings.splitBytes,
    );
    const [{ origin, alternative } = {}, another] = inputs;
    const isCopy = another === undefined && alternative?.steps === 'none';
    const stored = isCopy && origin?.pass !== undefined ? cursor.outputOf(origin) : undefined;
    return { name, inputs, bytes: bytesOf(files), tasks, stored };
  }

  /** Returns the size of the largest table that the tasks of a side can hold, and gain by. */
  #limitFor({ inputs, bytes, tasks }: Side): number {
    const free = this.#budgetBytes - this.#loadedBytes(inputs);
    // Every task loads the whole table, which does not pay if there are many small tasks.
    const worthwhile =
      tasks <= FREE_LOADS ? Infinity : (SHUFFLE_COST * bytes) / (tasks - FREE_LOADS);
    return Math.min(free, Math.max(worthwhile, SMALL_BYTES));
  }

  /** Returns the most memory that the tables of decided joins take in a task of these inputs. */
  #loadedBytes(inputs: readonly InputOutline[]): number {
    const loadedBy = ({ alternative }: InputOutline): number =>
      (alternative?.choices ?? [])
        .filter(({ small }) => small !== null)
        .reduce((sum, { join }) => sum + (this.#tableBytes.get(join) ?? 0), 0);
    return Math.max(0, ...inputs.map(loadedBy));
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
  ): Promise<Outcome> {
    const { step } = this.#cursor;
    this.#cursor.choose(side.name);
    const result = await runTrial(trial, (tasks) =>
      Math.floor(limitBytes * Math.min(1, QUOTA_SKEW / tasks)),
    );
    if (result.parts === null) return 'ended';
    const table = storedOutput(step, result);
    // A task that has stopped has dropped rows, even if the total is within the limit.
    const isComplete = statisticsOf(result.counters).stoppedTasks === undefined;
    if (isComplete && table.tableBytes !== undefined && table.tableBytes <= limitBytes)
      return { side: side.name, table };
    if (result.isPartial === true) this.#hasCounters = false;
    this.#abandoned.set(this.#keyOf(side.name), side.bytes);
    await result.discard?.();
    return 'too large';
  }

  /**
   * Runs an exact trial. Each task may collect the whole limit, so the splits do not affect the result, and the
   * size of the output shows the result without counters. A side without rows thus counts as too large.
   */
  async #tryExactly(
    side: JoinSide,
    trial: PassOutline,
    limitBytes: number,
    runTrial: RunTrial,
  ): Promise<Outcome> {
    const { step } = this.#cursor;
    this.#cursor.choose(side);
    const result = await runTrial(trial, () => Math.floor(limitBytes));
    if (result.parts === null) return 'ended';
    const table = storedOutput(step, result);
    if (bytesOf(table.files) > 0) return { side, table };
    await result.discard?.();
    return 'too large';
  }

  #keyOf(side: JoinSide): string {
    return `${this.#cursor.outline.index} ${side}`;
  }
}

/** Returns the sides in the order in which to try them. */
function smallerFirst(
  { isSymmetric }: AdaptiveJoin<PassOutline>,
  bytesOfSide: (side: JoinSide) => number,
): JoinSide[] {
  const left = Math.max(bytesOfSide('left'), SMALL_BYTES) * (isSymmetric ? 1 : FILTER_PENALTY);
  const other = Math.max(bytesOfSide('other'), SMALL_BYTES);
  return left < other ? ['left', 'other'] : ['other', 'left'];
}

function oppositeOf(side: JoinSide): JoinSide {
  return side === 'left' ? 'other' : 'left';
}

/** Whether tasks can load an output as it is, which saves a trial. */
function isLoadable(stored: Stored | undefined): stored is Stored {
  return (
    stored?.tableBytes !== undefined &&
    stored.files.length > 0 &&
    stored.files.length <= SIDE_FILES_MAX
  );
}
