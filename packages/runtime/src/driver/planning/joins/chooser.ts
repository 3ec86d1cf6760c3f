// Chooses how to run each join for which the user has set no strategy (ADR 66).
//
// For example, in `sales.join(shops, ...)` with a large `sales`, the driver first runs an extra
// pass that stores the rows of `shops` and measures them. There are three outcomes:
// - Broadcast: `shops` fits in a task's memory. Each map task of `sales` joins its own rows, and
//   nothing is shuffled.
// - Filter: only a Bloom filter of the keys of `shops` fits. The map tasks of `sales` use it to
//   drop rows that have no match, and the remaining rows are shuffled.
// - Shuffle: neither fits, and all rows of both datasets are shuffled.
//
// A dataset is broadcast only after it has been measured, so a wrong estimate costs only time.
//
// Terms:
// - Side: one of the two datasets. Above, `sales` is the side `left`, and `shops` is the side
//   `other`.
// - Broadcast table: the hash table that each map task builds from one side. "Table" has no other
//   meaning here.
// - Trial: the extra pass that tries to store one side. Each map task stops at a quota. The driver
//   abandons the trial if the side exceeds the limit, and may then try the opposite side.
// - Quick trial: a trial whose tasks also stop early, if their first rows predict that the side
//   will exceed the limit. The side is then "doubtful" if those rows may not be typical, and can
//   still get a full trial.
// - Host: where the program runs, such as a laptop or Hadoop. Every host must write the same output
//   bytes.
// - Host limit: a limit on the table's size that is derived from the task memory of this host, so
//   hosts may choose differently. It applies if a later shuffle keeps the choice from affecting the
//   output.
// - Fixed limit: a limit on the table's size that is the same on every host. It applies if the
//   joined rows may reach an output without another shuffle, since the strategy then determines
//   their order and their parts.
// - Exact trial: the trial of a join with a fixed limit. Its result depends only on the rows and
//   the limit, and not on the splits or on counters: it writes the whole side if its table fits,
//   and otherwise nothing.
import { type FixedLimit, type InputOutline, type JoinSide, type PassOutline } from '@lisping/core';
import { TABLE_SHARE } from '../../engine.ts';
import { inputFilesOf } from '../../inputs/inputs.ts';
import type { PassCursor } from '../pass-cursor.ts';
import type { PlanRequest } from '../plan.ts';
import { bytesOf } from '../splits.ts';
import { canBroadcast, rankCandidates, type Candidate, type Fit } from './candidates.ts';
import { HostLimitSearch } from './host-limit-search.ts';
import { describeSide, smallerFirst, type Join, type Side } from './sides.ts';
import { RunEnded, Trials, type RunAuxiliary } from './trials.ts';

/** The strategy with which a join has run. A join in a loop has one summary for each round. */
export interface JoinSummary {
  /** The display name, such as `join sales with shops on shop`. */
  readonly name: string;
  /** The index of the join's pass. */
  readonly pass: number;
  /**
   * How the join has run. With `filter`, the keys of one dataset have filtered the other before the
   * shuffle.
   */
  readonly strategy: 'broadcast' | 'filter' | 'shuffle';
  /**
   * The dataset that Lisping has chosen to broadcast or to filter by. `first` is the one whose
   * method was called.
   */
  readonly loaded?: { readonly dataset: 'first' | 'second'; readonly rows: number };
  /** The number of keys whose rows a shuffle has spread over several tasks, if there were any. */
  readonly hotKeys?: number;
}

/**
 * The choice for a join, and the `step` of the pass that has stored the chosen side, if there is
 * one.
 */
export interface Choice {
  readonly summary: JoinSummary;
  readonly storedAt?: number;
}

const MIB = 1024 * 1024;
/**
 * The most parts that a broadcast sends to the tasks, each as a side file. A side with more parts
 * is merged first.
 */
const SIDE_FILES_MAX = 32;
/** The fixed limit. The joins of a chain such as `a.join(b).join(c)` share it equally. */
const FIXED_TABLE_BYTES = 64 * MIB;
/**
 * A side with more input than this gets no exact trial, since each of its many tasks might collect
 * the whole limit.
 */
const EXACT_TRIAL_BYTES_MAX = 512 * MIB;

export interface ChooserOptions {
  /** Without the optimizer, every join is a plain shuffle. */
  readonly isOptimized: boolean;
  /**
   * True if a pass starts so fast that a quick trial pays, even if a second trial must follow it.
   */
  readonly hasCheapPasses: boolean;
  readonly taskMemoryBytes?: number | undefined;
  /** Overrides the fixed limit. */
  readonly fixedTableBytes?: number | undefined;
  readonly run: RunAuxiliary;
}

/**
 * Chooses the strategies for the joins of one run. Earlier choices reduce the memory that is left
 * for later ones.
 */
export class JoinChooser {
  readonly #cursor: PassCursor;
  readonly #request: PlanRequest;
  readonly #options: ChooserOptions;
  readonly #trials: Trials;
  readonly #hostSearch: HostLimitSearch;
  /** The size in memory of the latest table or filter of each join, by the index of its pass. */
  readonly #builtBytes = new Map<number, number>();
  /** The joins whose table fits the fixed limit, and is therefore broadcast on every host. */
  readonly #fixedJoins = new Set<number>();
  /**
   * The input size of each join whose output is stored only if the join is shuffled.
   * `#fixedBytesOf` uses this in place of the size of that output, which does not exist on every
   * host.
   */
  readonly #unstoredBytes = new Map<number, number>();

  constructor(cursor: PassCursor, request: PlanRequest, options: ChooserOptions) {
    this.#cursor = cursor;
    this.#request = request;
    this.#options = options;
    this.#trials = new Trials(cursor, options.run);
    this.#hostSearch = new HostLimitSearch(cursor, this.#trials, options.hasCheapPasses);
  }

  /**
   * Chooses the strategy for the join of the current pass, stores the side or the Bloom filter that
   * its tasks need, and records both in the cursor. Returns null if the engine has ended the run.
   */
  async choose(join: Join): Promise<Choice | null> {
    const { index } = this.#cursor.outline;
    // Forget the previous round of a loop.
    this.#builtBytes.delete(index);
    this.#cursor.outputs.set(join.trial.index, undefined);
    this.#cursor.outputs.set(join.filter.index, undefined);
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

  /**
   * Returns true if the map tasks of a pass get the same rows, in the same order, on every host.
   */
  hasFixedOrder({ inputs }: PassOutline): boolean {
    const isFixed = (input: InputOutline): boolean =>
      input.origin?.pass === undefined &&
      (input.alternative?.choices ?? []).every(({ join }) => this.#fixedJoins.has(join));
    return inputs.filter((input) => this.#cursor.isActive(input)).every(isFixed);
  }

  /** Returns the most memory that a map task of a pass needs for the chosen tables and filters. */
  tableBytesOf({ inputs }: PassOutline): number {
    return this.#bytesBuiltBy(inputs.filter((input) => this.#cursor.isActive(input)));
  }

  /**
   * Records the strategy that follows from `fit`, and runs the passes that merge the side or build
   * its filter.
   */
  async #apply(join: Join, fit: Fit | null): Promise<Choice> {
    const cursor = this.#cursor;
    const { index, name } = cursor.outline;
    if (fit === null) {
      cursor.choose('nothing');
      cursor.outputs.set(join.trial.index, undefined);
      return { summary: { name, pass: index, strategy: 'shuffle' } };
    }
    const { side, rows } = fit;
    const isBroadcast = fit.fits === 'table' && canBroadcast(join, side);
    cursor.outputs.set(join.trial.index, rows);
    // A side without input files has no part, and would get no task. The merge gives it an empty
    // part.
    const needsMerge =
      rows.files.length === 0 || (isBroadcast && rows.files.length > SIDE_FILES_MAX);
    if (needsMerge) cursor.outputs.set(join.trial.index, await this.#trials.prepare(join.merge));
    if (isBroadcast) {
      cursor.choose(side);
      this.#builtBytes.set(index, rows.tableBytes ?? 0);
    } else {
      cursor.choose(`${side}-keys`);
      const filter = await this.#trials.prepare(join.filter);
      cursor.outputs.set(join.filter.index, filter);
      this.#builtBytes.set(index, bytesOf(filter.files));
    }
    const loaded = { dataset: side === 'left' ? 'first' : 'second', rows: rows.records } as const;
    const strategy = isBroadcast ? 'broadcast' : 'filter';
    return { summary: { name, pass: index, strategy, loaded }, storedAt: rows.step };
  }

  /**
   * Returns a stored side to broadcast or to filter by, or null if the join must be a plain
   * shuffle.
   */
  async #findFit(join: Join): Promise<Fit | null> {
    if (!this.#options.isOptimized) return null;
    const candidates = this.#candidatesOf(join);
    if (join.fixed === null) return await this.#hostSearch.findTableOrFilter(join, candidates);
    const fit = await this.#fitFixedLimit(join, join.fixed, candidates);
    if (fit !== null) return fit;
    // No side can be broadcast, so try a Bloom filter. It drops only rows without a match, so the
    // output is the same whether or not a host uses one. A broadcast could change the output, so
    // use a filter even if the table fits here.
    return await this.#hostSearch.findFilter(join, candidates);
  }

  /**
   * Looks for a side that fits the fixed limit, with exact trials. Every host tries the same sides,
   * with the same results. If neither side fits, it may try the smaller one again with the host
   * limit.
   */
  async #fitFixedLimit(
    join: Join,
    { share, exactTrial }: FixedLimit<PassOutline>,
    candidates: readonly Candidate[],
  ): Promise<Fit | null> {
    const { index, destination } = this.#cursor.outline;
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

    // Neither side fits the fixed limit. Unless this join writes the output, its rows now pass
    // through a later shuffle on every host. The strategy then cannot affect the output, so the
    // host limit applies.
    const smaller = candidates.find(({ name }) => name === sides[0]);
    if (destination.kind === 'output' || smaller === undefined || smaller.tableLimit <= limitBytes)
      return null;
    return await tryExactly(smaller.name, smaller.tableLimit);
  }

  /**
   * Returns the input size of a side, computed so that it is the same on every host: earlier joins
   * count as shuffles, whatever their actual strategy.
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
    const roomBytes = (this.#options.taskMemoryBytes ?? 0) * TABLE_SHARE;
    return rankCandidates(join, sides, ({ inputs }) => roomBytes - this.#bytesBuiltBy(inputs));
  }

  /**
   * Returns the most memory that the tables and filters chosen so far take in a map task of any of
   * these inputs.
   */
  #bytesBuiltBy(inputs: readonly InputOutline[]): number {
    const builtBy = ({ alternative }: InputOutline): number =>
      (alternative?.choices ?? [])
        .filter(({ loaded }) => loaded !== 'nothing')
        .reduce((sum, { join }) => sum + (this.#builtBytes.get(join) ?? 0), 0);
    return Math.max(0, ...inputs.map(builtBy));
  }
}
