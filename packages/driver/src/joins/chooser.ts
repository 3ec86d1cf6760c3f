// Chooses the strategy of each adaptive join from measured sizes: a broadcast, a shuffle with a runtime filter, or a plain
// shuffle (ADRs 66 and 83). A side is loaded only after it has been measured, so a wrong estimate costs only time.
//
// Terms:
// - Table: the rows of one side, which every map task of the other side loads into memory.
// - Filter: a Bloom filter of the keys of one side, with which the map tasks of the other side drop rows.
// - Trial: an extra pass that tries to store one side. Each map task stops at a quota. The driver abandons the trial if
//   the side exceeds the limit, and may then try the other side.
// - Quick trial: a trial whose tasks also give up early, if the side would exceed the limit at their rate.
// - Host limit: a limit on the table's size that is derived from the task memory of this host, so hosts may choose
//   differently. It applies if a later shuffle keeps the choice from affecting the output.
// - Fixed limit: a limit on the table's size that is the same on every host. It applies if the joined rows may reach an
//   output without another shuffle, since the strategy then determines their order and their parts.
// - Exact trial: the trial of a join with a fixed limit. Its result depends only on the rows and the limit, and not on
//   the splits or on counters: it writes the whole table if the table fits, and otherwise nothing.
import {
  BLOCK_BYTES_DEFAULT,
  oppositeOf,
  type FixedLimit,
  type InputOutline,
  type JoinSide,
  type PassOutline,
} from '@lisping/core';
import { TABLE_SHARE } from '../engine.ts';
import { inputFilesOf } from '../inputs.ts';
import type { PassCursor, Stored } from '../pass-cursor.ts';
import { filesOf, type PlanRequest } from '../plan.ts';
import { bytesOf } from '../splits.ts';
import { describeSide, SMALL_BYTES, smallerFirst, type Join, type Side } from './sides.ts';
import { RunEnded, Trials, type Abandoned, type RunAuxiliary, type TrialLimits } from './trials.ts';

/** The strategy with which a join has run. A join in a loop has one summary for each round. */
export interface JoinSummary {
  /** The display name, such as `join sales with shops on shop`. */
  readonly name: string;
  /** The index of the join's pass. */
  readonly pass: number;
  /** How the join has run. With `filter`, the keys of one dataset have filtered the other before the shuffle. */
  readonly strategy: 'broadcast' | 'filter' | 'shuffle';
  /** The dataset that Lisping has chosen to broadcast or to filter by. `first` is the one whose method was called. */
  readonly loaded?: { readonly dataset: 'first' | 'second'; readonly rows: number };
}

/** The choice for a join, and the `step` of the pass that has stored the chosen side, if there is one. */
export interface Choice {
  readonly summary: JoinSummary;
  readonly storedAt?: number;
}

const MIB = 1024 * 1024;
/** A side whose input exceeds this many times the host limit gets no trial, unless one of its steps may drop rows. */
const HOPELESS_RATIO = 8;
/** A task of a quick trial judges its rate once it has collected this share of the limit. */
const QUICK_SHARE = 1 / 64;
/** Shuffling a byte of input takes about as long as loading this many bytes of a table. */
const SHUFFLE_COST = 8;
/** Shuffling a table takes about as long as loading it in this many tasks. */
const FREE_LOADS = 4;
/** A row takes about this much in a table at least, and about 4 bytes in a filter. */
const ROW_BYTES_MIN = 128;
/** So a side can give a filter if its table would take this many times the host limit. */
const FILTER_RATIO = ROW_BYTES_MIN / 4;
/** A filter has at most 16 MiB, which would pass too many keys for a side with a larger table than this. */
const FILTER_LIMIT_MAX = 4096 * MIB;
/** A side that keeps all its rows is stored for a filter only if the opposite side has this many times its input. */
const FILTERED_RATIO_MIN = 2;
/** A loop repeats an abandoned trial only once the side's input has shrunk to this fraction of its size then. */
const RETRY_SHARE = 1 / 2;
/** The most parts that tasks load directly, each as a side file. A side with more parts is merged first. */
const SIDE_FILES_MAX = 32;
/** The fixed limit. The joins of a chain such as `a.join(b).join(c)` share it equally. */
const FIXED_TABLE_BYTES = 64 * MIB;
/** A side with more input than this gets no exact trial, since each of its many tasks might collect the whole limit. */
const EXACT_TRIAL_BYTES_MAX = 512 * MIB;

/** A side that may be loaded, with the host limits for its table and for a table from which a filter can be built. */
interface Candidate extends Side {
  readonly tableLimit: number;
  /** 0 if a filter is impossible, or not worth storing the side. */
  readonly filterLimit: number;
}

/** A stored side, and what of it fits in a task. A side whose table fits but cannot be broadcast gives a filter. */
interface Fit {
  readonly side: JoinSide;
  readonly rows: Stored;
  readonly fits: 'table' | 'filter';
}

export interface ChooserOptions {
  /** Without the optimizer, every join is a plain shuffle. */
  readonly isOptimized: boolean;
  /** True if a pass starts so fast that a quick trial pays, even if a second trial must follow it. */
  readonly hasCheapPasses: boolean;
  readonly taskMemoryBytes?: number | undefined;
  /** Overrides the fixed limit. */
  readonly fixedTableBytes?: number | undefined;
  readonly run: RunAuxiliary;
}

export class JoinChooser {
  readonly #cursor: PassCursor;
  readonly #request: PlanRequest;
  readonly #options: ChooserOptions;
  readonly #trials: Trials;
  /** False once a trial has returned missing or partial counters. Only an exact trial can succeed after that. */
  #hasCounters = true;
  /** The size in memory of the latest table or filter of each join, by the index of its pass. */
  readonly #loadedBytes = new Map<number, number>();
  /** The input size of each side that was too large, so that a loop does not repeat the trial in every round. */
  readonly #abandoned = new Map<string, number>();
  /** The joins whose table fits the fixed limit, and is therefore broadcast on every host. */
  readonly #fixedJoins = new Set<number>();
  /**
   * The input size of each join whose output is stored only if the join is shuffled. `#fixedBytesOf` uses this in place
   * of the size of that output, which does not exist on every host.
   */
  readonly #unstoredBytes = new Map<number, number>();

  constructor(cursor: PassCursor, request: PlanRequest, options: ChooserOptions) {
    this.#cursor = cursor;
    this.#request = request;
    this.#options = options;
    this.#trials = new Trials(cursor, options.run);
  }

  /**
   * Chooses the strategy for the join of the current pass, prepares what its tasks load, and records both in the cursor.
   * Returns null if the engine has ended the run.
   */
  async choose(join: Join): Promise<Choice | null> {
    const { index } = this.#cursor.outline;
    // Forget the previous round of a loop.
    this.#loadedBytes.delete(index);
    this.#cursor.store(join.trial.index, undefined);
    this.#cursor.store(join.filter.index, undefined);
    if (join.standIn === null) {
      const bytes = this.#fixedBytesOf(join, 'left') + this.#fixedBytesOf(join, 'other');
      this.#unstoredBytes.set(index, bytes);
    }
    try {
      return await this.#apply(join, await this.#findFit(join));
    } catch (error) {
      if (error instanceof RunEnded) return null;
      throw error;
    }
  }

  /** Returns true if the map tasks of a pass get the same rows, in the same order, on every host. */
  hasFixedOrder({ inputs }: PassOutline): boolean {
    const isFixed = (input: InputOutline): boolean =>
      input.origin?.pass === undefined &&
      (input.alternative?.choices ?? []).every(({ join }) => this.#fixedJoins.has(join)) &&
      !this.#hasHostDependentSplits(input);
    return inputs.filter((input) => this.#cursor.isActive(input)).every(isFixed);
  }

  /**
   * Returns true if the input has a large CSV file whose fields may contain line breaks. Hosts divide such a file at
   * different places, so it can be read by several tasks only before a shuffle.
   */
  #hasHostDependentSplits(input: InputOutline): boolean {
    if (input.splitting !== 'scan') return false;
    const splitBytes = this.#request.settings.splitBytes ?? BLOCK_BYTES_DEFAULT;
    const files = filesOf(input, this.#cursor, this.#request);
    return files.some(({ size }) => size > splitBytes);
  }

  /** Returns the most memory that a map task of a pass needs for the chosen tables and filters. */
  tableBytesOf({ inputs }: PassOutline): number {
    return this.#bytesLoadedBy(inputs.filter((input) => this.#cursor.isActive(input)));
  }

  async #apply(join: Join, fit: Fit | null): Promise<Choice> {
    const cursor = this.#cursor;
    const { index, name } = cursor.outline;
    if (fit === null) {
      cursor.choose('nothing');
      cursor.store(join.trial.index, undefined);
      return { summary: { name, pass: index, strategy: 'shuffle' } };
    }
    const { side, rows } = fit;
    const isBroadcast = fit.fits === 'table' && canBroadcast(join, side);
    cursor.store(join.trial.index, rows);
    // A side without input files has no part, and would get no task. The merge gives it an empty part.
    const needsMerge =
      rows.files.length === 0 || (isBroadcast && rows.files.length > SIDE_FILES_MAX);
    if (needsMerge) cursor.store(join.trial.index, await this.#trials.prepare(join.merge));
    if (isBroadcast) {
      cursor.choose(side);
      this.#loadedBytes.set(index, rows.tableBytes ?? 0);
    } else {
      cursor.choose(`${side}-keys`);
      const filter = await this.#trials.prepare(join.filter);
      cursor.store(join.filter.index, filter);
      this.#loadedBytes.set(index, bytesOf(filter.files));
    }
    const loaded = { dataset: side === 'left' ? 'first' : 'second', rows: rows.records } as const;
    const strategy = isBroadcast ? 'broadcast' : 'filter';
    return { summary: { name, pass: index, strategy, loaded }, storedAt: rows.step };
  }

  async #findFit(join: Join): Promise<Fit | null> {
    if (!this.#options.isOptimized) return null;
    const candidates = this.#candidatesOf(join);
    if (join.fixed === null) return await this.#fitHostLimit(join, candidates);
    const fit = await this.#fitFixedLimit(join, join.fixed, candidates);
    const source = this.#filterSourceAmong(candidates);
    if (fit !== null || source === undefined) return fit;
    // A filter does not affect the output, so hosts may differ in it. A broadcast by the host limit would.
    const stored = await this.#storeForFilter(join, source);
    return stored && { ...stored, fits: 'filter' };
  }

  /** Looks for a side whose table fits the host limit, or else for one whose filter does. */
  async #fitHostLimit(join: Join, candidates: readonly Candidate[]): Promise<Fit | null> {
    const doubtful: Candidate[] = [];
    for (const side of candidates.filter((each) => this.#mayFitTable(each))) {
      const outcome = await this.#tryQuickly(join, side);
      if (isStored(outcome)) return { side: side.name, rows: outcome, fits: 'table' };
      if (outcome === 'doubtful') doubtful.push(side);
    }
    const fit = await this.#fitAfterQuickTrials(join, candidates, doubtful);
    if (fit?.fits !== 'table')
      for (const side of doubtful) this.#abandoned.set(this.#keyOf(side, 'table'), side.bytes);
    return fit;
  }

  /** Gives each `doubtful` side a full trial, and stores one side for a filter in case no table fits. */
  async #fitAfterQuickTrials(
    join: Join,
    candidates: readonly Candidate[],
    doubtful: readonly Candidate[],
  ): Promise<Fit | null> {
    const source = this.#filterSourceAmong(candidates);
    let filter: Fit | null = null;
    for (const side of candidates) {
      if (side === source) {
        // This trial stores the whole side, so it also shows whether its table fits.
        filter = await this.#storeForFilter(join, side);
        if (filter?.fits === 'table') return filter;
        continue;
      }
      // A side that cannot be broadcast would only give another filter.
      const mayGain = filter === null || canBroadcast(join, side.name);
      if (!mayGain || !doubtful.includes(side)) continue;
      const outcome = await this.#measure(join, side, 'table', { bytes: side.tableLimit });
      if (isStored(outcome)) return { side: side.name, rows: outcome, fits: 'table' };
    }
    return filter;
  }

  /** Returns the rows of a side if it takes little work to see that its table fits. */
  async #tryQuickly(join: Join, side: Candidate): Promise<Stored | Abandoned> {
    if (side.stored?.tableBytes !== undefined) return side.stored;
    if (!this.#options.hasCheapPasses) return 'doubtful';
    const bytes = side.tableLimit;
    // Giving up cannot save much on a side that is collected in a moment.
    const judgedAfterBytes = Math.max(bytes * QUICK_SHARE, Math.min(bytes / 2, SMALL_BYTES));
    return await this.#measure(join, side, 'table', { bytes, judgedAfterBytes });
  }

  /** Stores the rows of a side, unless they are too many even for a filter. The shuffle then reads those rows. */
  async #storeForFilter(join: Join, side: Candidate): Promise<Fit | null> {
    const { name, stored, tableLimit, filterLimit } = side;
    const judgedAfterBytes = this.#options.hasCheapPasses ? tableLimit : undefined;
    const rows =
      stored ??
      (await this.#measure(join, side, 'filter', { bytes: filterLimit, judgedAfterBytes }));
    if (!isStored(rows)) return null;
    // Register the rows, so that the cursor deletes them if the other side is broadcast after all.
    this.#cursor.store(join.trial.index, rows);
    const fitsTable = (rows.tableBytes ?? Infinity) <= tableLimit;
    return { side: name, rows, fits: fitsTable ? 'table' : 'filter' };
  }

  async #measure(
    join: Join,
    side: Side,
    goal: Fit['fits'],
    limits: TrialLimits,
  ): Promise<Stored | Abandoned> {
    if (!this.#hasCounters) return 'unmeasured';
    const outcome = await this.#trials.measure(join.trial, side, limits);
    if (outcome === 'unmeasured') this.#hasCounters = false;
    if (outcome === 'too large') this.#abandoned.set(this.#keyOf(side, goal), side.bytes);
    return outcome;
  }

  /**
   * Looks for a side that fits the fixed limit, with exact trials. Every host tries the same sides, with the same
   * results. If neither side fits, it may try the smaller one again with the host limit.
   */
  async #fitFixedLimit(
    join: Join,
    { share, exactTrial }: FixedLimit<PassOutline>,
    candidates: readonly Candidate[],
  ): Promise<Fit | null> {
    const { index, directory } = this.#cursor.outline;
    const limitBytes = share * (this.#options.fixedTableBytes ?? FIXED_TABLE_BYTES);
    const tryExactly = async (side: JoinSide, bytes: number): Promise<Fit | null> => {
      const rows = await this.#trials.measureExactly(exactTrial, side, bytes);
      return rows === 'too large' ? null : { side, rows, fits: 'table' };
    };
    const bytesOfSide = (side: JoinSide): number => this.#fixedBytesOf(join, side);
    const sides = smallerFirst(join, bytesOfSide).filter(
      (side) => bytesOfSide(side) <= EXACT_TRIAL_BYTES_MAX,
    );
    for (const side of sides) {
      const fit = await tryExactly(side, limitBytes);
      if (fit === null) continue;
      this.#fixedJoins.add(index);
      return fit;
    }

    // Neither side fits the fixed limit. Unless this join writes the output, its rows now pass through a later shuffle
    // on every host. The strategy then cannot affect the output, so the host limit applies.
    const smaller = candidates.find(({ name }) => name === sides[0]);
    if (directory !== null || smaller === undefined || smaller.tableLimit <= limitBytes)
      return null;
    return await tryExactly(smaller.name, smaller.tableLimit);
  }

  /**
   * Returns the input size of a side, computed so that it is the same on every host: earlier joins count as shuffles,
   * whatever their actual strategy.
   */
  #fixedBytesOf({ trial }: Join, side: JoinSide): number {
    const { index } = this.#cursor.outline;
    const isRead = ({ alternative }: InputOutline): boolean =>
      (alternative?.choices ?? []).every(
        ({ join, loaded }) => loaded === (join === index ? side : 'nothing'),
      );
    const bytesOfInput = ({ origin }: InputOutline): number => {
      if (origin === null) return 0;
      if (origin.input !== undefined) return bytesOf(inputFilesOf(origin, this.#request));
      return (
        this.#unstoredBytes.get(origin.pass) ?? bytesOf(this.#cursor.outputOf(origin)?.files ?? [])
      );
    };
    return trial.inputs.filter(isRead).reduce((sum, input) => sum + bytesOfInput(input), 0);
  }

  /** Returns both sides with their host limits, in the order in which to try them. */
  #candidatesOf(join: Join): Candidate[] {
    const describe = (name: JoinSide): Side =>
      describeSide(join, name, this.#cursor, this.#request);
    const sides = { left: describe('left'), other: describe('other') };
    return smallerFirst(join, (name) => sides[name].bytes).map((name) => {
      const side = sides[name];
      const opposite = sides[oppositeOf(name)];
      const tableLimit = this.#hostLimitFor(opposite);
      const isWorthStoring =
        opposite.bytes >= side.bytes * (side.mayDropRows ? 1 : FILTERED_RATIO_MIN);
      const canFilter = isWorthStoring && join.filteringSides.includes(name);
      const filterLimit = canFilter ? Math.min(tableLimit * FILTER_RATIO, FILTER_LIMIT_MAX) : 0;
      return { ...side, tableLimit, filterLimit };
    });
  }

  /**
   * Returns the host limit, given the side that would be streamed past the table: the size of the largest table that
   * fits in the memory of that side's tasks, and is faster to broadcast than to shuffle.
   */
  #hostLimitFor({ inputs, bytes, tasks }: Side): number {
    const free = (this.#options.taskMemoryBytes ?? 0) * TABLE_SHARE - this.#bytesLoadedBy(inputs);
    // Every task loads the whole table, so with many small tasks a shuffle is faster.
    const worthwhile =
      tasks <= FREE_LOADS ? Infinity : (SHUFFLE_COST * bytes) / (tasks - FREE_LOADS);
    return Math.min(free, Math.max(worthwhile, SMALL_BYTES));
  }

  /** Returns the most memory that the tables and filters chosen so far take in a map task of any of these inputs. */
  #bytesLoadedBy(inputs: readonly InputOutline[]): number {
    const loadedBy = ({ alternative }: InputOutline): number =>
      (alternative?.choices ?? [])
        .filter(({ loaded }) => loaded !== 'nothing')
        .reduce((sum, { join }) => sum + (this.#loadedBytes.get(join) ?? 0), 0);
    return Math.max(0, ...inputs.map(loadedBy));
  }

  /** Returns false if a side's table is known or expected to exceed the host limit, or if nothing can measure it. */
  #mayFitTable(side: Candidate): boolean {
    const { bytes, stored, mayDropRows, tableLimit } = side;
    if (tableLimit <= 0 || !this.#hasCounters) return false;
    if (stored?.tableBytes !== undefined) return stored.tableBytes <= tableLimit;
    return (
      !this.#wasTooLarge(side, 'table') && (mayDropRows || bytes <= HOPELESS_RATIO * tableLimit)
    );
  }

  /** Returns the first side whose keys may fit a filter, if there is one. */
  #filterSourceAmong(candidates: readonly Candidate[]): Candidate | undefined {
    return candidates.find((side) => {
      const { bytes, stored, mayDropRows, filterLimit } = side;
      if (filterLimit <= 0 || !this.#hasCounters) return false;
      if (stored === undefined)
        return !this.#wasTooLarge(side, 'filter') && (mayDropRows || bytes <= filterLimit);
      // Without counters, the stored rows have not been counted.
      return stored.records > 0 && stored.records * ROW_BYTES_MIN <= filterLimit;
    });
  }

  #wasTooLarge(side: Side, goal: Fit['fits']): boolean {
    const bytesThen = this.#abandoned.get(this.#keyOf(side, goal));
    return bytesThen !== undefined && side.bytes > bytesThen * RETRY_SHARE;
  }

  #keyOf({ name }: Side, goal: Fit['fits']): string {
    return `${this.#cursor.outline.index} ${name} ${goal}`;
  }
}

function canBroadcast({ isSymmetric }: Join, side: JoinSide): boolean {
  return side === 'other' || isSymmetric;
}

function isStored(outcome: Stored | Abandoned): outcome is Stored {
  return typeof outcome === 'object';
}
