// Chooses between a broadcast and a shuffle for each adaptive join, from measured sizes (ADR 66). A side is broadcast
// only after it has been measured, so a wrong estimate costs only time.
//
// Terms:
// - Table: the rows of one side, which every map task of the other side loads into memory.
// - Trial: an extra pass that tries to collect one side as a table. Each map task stops at a quota. The driver abandons
//   the trial if the side exceeds the limit, and may then try the other side.
// - Host limit: a limit on the table's size that is derived from the task memory of this host, so hosts may choose
//   differently. It applies if a later shuffle keeps the choice from affecting the output.
// - Fixed limit: a limit on the table's size that is the same on every host. It applies if the joined rows may reach an
//   output without another shuffle, since the strategy then determines their order and their parts.
// - Exact trial: the trial of a join with a fixed limit. Its result depends only on the rows and the limit, and not on
//   the splits or on counters: it writes the whole table if the table fits, and otherwise nothing.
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

/** The strategy with which a join has run. A join in a loop has one summary for each round. */
export interface JoinSummary {
  /** The display name, such as `join on id`. */
  readonly name: string;
  /** The index of the join's pass. */
  readonly pass: number;
  /** How the join has run. With `filter`, the keys of the first dataset have filtered the second before the shuffle. */
  readonly strategy: 'broadcast' | 'filter' | 'shuffle';
  /** The broadcast dataset, if Lisping has chosen it. `first` is the dataset whose method was called. */
  readonly loaded?: { readonly dataset: 'first' | 'second'; readonly rows: number };
}

/** Returns the bytes that each map task of a trial may collect, given the number of map tasks. */
export type Quota = (tasks: number) => number;

export type RunTrial = (trial: PassOutline, quota: Quota) => Promise<PassResult>;

const MIB = 1024 * 1024;
/** The allowance for skew in a trial that is not exact: its tasks' quotas total at most this many times the limit. */
const QUOTA_SKEW = 4;
/** A side whose input exceeds this many times the host limit gets no trial, unless one of its steps may drop rows. */
const HOPELESS_RATIO = 8;
/** Shuffling a byte of input takes about as long as loading this many bytes of a table. */
const SHUFFLE_COST = 8;
/** Shuffling a table takes about as long as loading it in this many tasks. */
const FREE_LOADS = 4;
/**
 * A left side that can only filter the other side saves less than a broadcast, so it counts this many times its size.
 */
const FILTER_PENALTY = 4;
/**
 * A loop repeats an abandoned trial only once the side's input has shrunk to this fraction of its size at that trial.
 */
const RETRY_SHARE = 1 / 2;
/** Sizes below this are negligible: smaller sides count as equal, and a smaller table is always worth broadcasting. */
const SMALL_BYTES = MIB;
/** The most parts that tasks load directly, each as a side file. A trial first merges an output with more parts. */
const SIDE_FILES_MAX = 32;
/** The fixed limit. The joins of a chain such as `a.join(b).join(c)` share it equally. */
const FIXED_TABLE_BYTES = 64 * MIB;
/** A side with more input than this gets no exact trial, since each of its many tasks might collect the whole limit. */
const EXACT_TRIAL_BYTES_MAX = 512 * MIB;

/** What is known about one side of a join before a trial. */
interface Side {
  readonly name: JoinSide;
  readonly inputs: readonly InputOutline[];
  readonly bytes: number;
  /** The estimated number of map tasks that read the side. */
  readonly tasks: number;
  /** The output of an earlier pass, if the side consists of exactly that output. */
  readonly stored: Stored | undefined;
}

/** A side that fits the limit, and its table. */
interface Fit {
  readonly side: JoinSide;
  readonly table: Stored;
}

/**
 * The result of looking for a side to broadcast. `too large` covers every reason to shuffle instead. `ended` means that
 * the engine has ended the run during a trial.
 */
type Outcome = Fit | 'too large' | 'ended';

export interface ChooserOptions {
  /** Without the optimizer, every join is a shuffle. */
  readonly isOptimized: boolean;
  readonly taskMemoryBytes?: number | undefined;
  /** Overrides the fixed limit. */
  readonly fixedTableBytes?: number | undefined;
}

export class JoinChooser {
  readonly #cursor: PassCursor;
  readonly #request: PlanRequest;
  readonly #isOptimized: boolean;
  /** The memory for all tables of one task on this host. The host limit is at most this. */
  readonly #budgetBytes: number;
  /** The fixed limit, before it is divided among the joins of a chain. */
  readonly #fixedBudgetBytes: number;
  /** False once a trial has returned missing or partial counters. Only an exact trial can succeed after that. */
  #hasCounters = true;
  /** The size in memory of the latest table of each join, by the index of its pass. */
  readonly #tableBytes = new Map<number, number>();
  /** The input size of each side whose trial was abandoned, so that a loop does not repeat the trial in every round. */
  readonly #abandoned = new Map<string, number>();
  /** The joins whose table fits the fixed limit, and is therefore broadcast on every host. */
  readonly #fixedJoins = new Set<number>();
  /**
   * The input size of each join whose output is stored only if the join is shuffled. `#fixedBytesOf` uses this in place
   * of the size of that output, which does not exist on every host.
   */
  readonly #unstoredBytes = new Map<number, number>();

  constructor(cursor: PassCursor, request: PlanRequest, options: ChooserOptions) {
    const { isOptimized, taskMemoryBytes = 0, fixedTableBytes = FIXED_TABLE_BYTES } = options;
    this.#cursor = cursor;
    this.#request = request;
    this.#isOptimized = isOptimized;
    this.#budgetBytes = taskMemoryBytes * TABLE_SHARE;
    this.#fixedBudgetBytes = fixedTableBytes;
  }

  /**
   * Chooses the strategy for the join of the current pass, and records it in the cursor. Returns null if the engine has
   * ended the run.
   */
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

  /** Returns true if the map tasks of a pass get the same rows, in the same order, on every host. */
  hasFixedOrder({ inputs }: PassOutline): boolean {
    const isFixed = (input: InputOutline): boolean =>
      input.origin?.pass === undefined &&
      (input.alternative?.choices ?? []).every(({ join }) => this.#fixedJoins.has(join)) &&
      !this.#needsScanToSplit(input);
    return inputs.filter((input) => this.#cursor.isActive(input)).every(isFixed);
  }

  /**
   * Returns true if the input has a large CSV file that can be split only by scanning it, because its fields may
   * contain line breaks. Only some hosts scan, and on the others one task reads the whole file.
   */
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

  /** Looks for a side that fits the host limit. */
  async #fitHostLimit(join: AdaptiveJoin<PassOutline>, runTrial: RunTrial): Promise<Outcome> {
    const sides = { left: this.#describe(join, 'left'), other: this.#describe(join, 'other') };
    for (const name of smallerFirst(join, (each) => sides[each].bytes)) {
      const side = sides[name];
      const limitBytes = this.#hostLimitFor(sides[oppositeOf(name)]);
      if (this.#shouldSkipTrial(side, limitBytes)) continue;
      if (isLoadable(side.stored)) return { side: name, table: side.stored };
      const outcome = await this.#runTrial(side, join.trial, limitBytes, runTrial);
      if (outcome !== 'too large') return outcome;
    }
    return 'too large';
  }

  /**
   * Looks for a side that fits the fixed limit, with exact trials. Every host tries the same sides, with the same
   * results. If neither side fits, it may try the smaller one again with the host limit.
   */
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
      const outcome = await this.#runExactTrial(side, join.trial, limitBytes, runTrial);
      if (outcome === 'too large') continue;
      this.#fixedJoins.add(index);
      return outcome;
    }

    // Neither side fits the fixed limit. Unless this join writes the output, its rows now pass through a later shuffle
    // on every host. The strategy then cannot affect the output, so the host limit applies.
    const [smaller] = candidates;
    if (directory !== null || smaller === undefined) return 'too large';
    const hostLimitBytes = this.#hostLimitFor(this.#describe(join, oppositeOf(smaller)));
    if (hostLimitBytes <= limitBytes) return 'too large';
    return await this.#runExactTrial(smaller, join.trial, hostLimitBytes, runTrial);
  }

  /**
   * Returns the input size of a side, computed so that it is the same on every host: earlier joins count as shuffles,
   * whatever their actual strategy.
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

  /**
   * Returns the host limit, given the side that would be streamed past the table: the size of the largest table that
   * fits in the memory of that side's tasks, and is faster to broadcast than to shuffle.
   */
  #hostLimitFor({ inputs, bytes, tasks }: Side): number {
    const free = this.#budgetBytes - this.#loadedBytes(inputs);
    // Every task loads the whole table, so with many small tasks a shuffle is faster.
    const worthwhile =
      tasks <= FREE_LOADS ? Infinity : (SHUFFLE_COST * bytes) / (tasks - FREE_LOADS);
    return Math.min(free, Math.max(worthwhile, SMALL_BYTES));
  }

  /** Returns the most memory that the tables chosen so far take in a map task of any of these inputs. */
  #loadedBytes(inputs: readonly InputOutline[]): number {
    const loadedBy = ({ alternative }: InputOutline): number =>
      (alternative?.choices ?? [])
        .filter(({ small }) => small !== null)
        .reduce((sum, { join }) => sum + (this.#tableBytes.get(join) ?? 0), 0);
    return Math.max(0, ...inputs.map(loadedBy));
  }

  /** Returns true if a side is known or expected to exceed the host limit, or if no trial can measure it. */
  #shouldSkipTrial({ name, inputs, bytes, stored }: Side, limitBytes: number): boolean {
    if (limitBytes <= 0 || !this.#hasCounters) return true;
    if (stored?.tableBytes !== undefined) return stored.tableBytes > limitBytes;
    if (bytes > (this.#abandoned.get(this.#keyOf(name)) ?? Infinity) * RETRY_SHARE) return true;
    const keepsRows = inputs.every(({ alternative }) => alternative?.steps !== 'any');
    return keepsRows && bytes > HOPELESS_RATIO * limitBytes;
  }

  /** Runs a trial that is not exact: the tasks share the host limit, and their counters show whether the side fits. */
  async #runTrial(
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
    // A task that has stopped at its quota has dropped rows, even if the total is within the limit.
    const isComplete = statisticsOf(result.counters).stoppedTasks === undefined;
    if (isComplete && table.tableBytes !== undefined && table.tableBytes <= limitBytes)
      return { side: side.name, table };
    if (result.isPartial === true) this.#hasCounters = false;
    this.#abandoned.set(this.#keyOf(side.name), side.bytes);
    await result.discard?.();
    return 'too large';
  }

  /**
   * Runs an exact trial. Each map task may collect the whole limit, so the splits do not affect the result. An empty
   * output means that the side does not fit, so no counters are needed, but an empty side counts as too large.
   */
  async #runExactTrial(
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

/** Returns true if tasks can load the output of an earlier pass directly as a table, so that no trial is needed. */
function isLoadable(stored: Stored | undefined): stored is Stored {
  return (
    stored?.tableBytes !== undefined &&
    stored.files.length > 0 &&
    stored.files.length <= SIDE_FILES_MAX
  );
}
