// Looks for a side of a join that fits this host's memory, as a broadcast table or else as a Bloom
// filter. Quick trials come first, and then full trials of the doubtful sides. `chooser.ts` defines
// the terms.
import type { PassCursor } from '../pass-cursor.ts';
import type { Stored } from '../stored-outputs.ts';
import { canBroadcast, ROW_BYTES_MIN, type Candidate, type Fit } from './candidates.ts';
import { SMALL_BYTES, type Join, type Side } from './sides.ts';
import type { Trials, Abandoned, TrialLimits } from './trials.ts';

/**
 * A side whose input exceeds this many times the host limit gets no trial, unless one of its steps
 * may drop rows.
 */
const HOPELESS_RATIO = 8;
/**
 * The share of the limit that a quick trial collects before its tasks predict the size of the whole
 * side.
 */
const QUICK_SHARE = 1 / 64;
/**
 * A loop repeats an abandoned trial only once the side's input has shrunk to this fraction of its
 * size then.
 */
const RETRY_SHARE = 1 / 2;

/** Serves all joins of one run, and remembers which trials have failed. */
export class HostLimitSearch {
  readonly #cursor: PassCursor;
  readonly #trials: Trials;
  readonly #hasCheapPasses: boolean;
  /**
   * False once a trial has returned missing or partial counters. Only an exact trial can succeed
   * after that.
   */
  #hasCounters = true;
  /**
   * The input size of each side that was too large, so that a loop does not repeat the trial in
   * every round.
   */
  readonly #abandoned = new Map<string, number>();

  constructor(cursor: PassCursor, trials: Trials, hasCheapPasses: boolean) {
    this.#cursor = cursor;
    this.#trials = trials;
    this.#hasCheapPasses = hasCheapPasses;
  }

  /** Looks for a side whose table fits the host limit, or else for one whose filter does. */
  async findTableOrFilter(join: Join, candidates: readonly Candidate[]): Promise<Fit | null> {
    const doubtful: Candidate[] = [];
    // Where passes are costly, a trial starts a task for each split of a huge side, however soon
    // each gives up.
    const isTooCostly = ({ bytes, stored, tableLimit }: Candidate): boolean =>
      !this.#hasCheapPasses &&
      stored?.tableBytes === undefined &&
      bytes > HOPELESS_RATIO * tableLimit &&
      candidates.some((other) => other.bytes < bytes);
    for (const side of candidates.filter((each) => this.#mayFitTable(each) && !isTooCostly(each))) {
      const outcome = await this.#tryQuickly(join, side);
      if (isStored(outcome)) return { side: side.name, rows: outcome, fits: 'table' };
      if (outcome === 'doubtful') doubtful.push(side);
    }
    const fit = await this.#fitAfterQuickTrials(join, candidates, doubtful);
    if (fit?.fits !== 'table')
      for (const side of doubtful) this.#abandoned.set(this.#keyOf(side, 'table'), side.bytes);
    return fit;
  }

  /** Looks for a side that supplies a filter, even if its table would fit too. */
  async findFilter(join: Join, candidates: readonly Candidate[]): Promise<Fit | null> {
    const source = this.#filterSourceAmong(candidates);
    if (source === undefined) return null;
    const stored = await this.#storeForFilter(join, source);
    return stored && { ...stored, fits: 'filter' };
  }

  /**
   * Gives each `doubtful` side a full trial, and stores one side for a filter in case no table
   * fits.
   */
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
      // Once one side supplies a filter, a trial of the opposite side pays only if that side can be
      // broadcast.
      const mayGain = filter === null || canBroadcast(join, side.name);
      if (!mayGain || !doubtful.includes(side)) continue;
      const outcome = await this.#measure(join, side, 'table', { bytes: side.tableLimit });
      if (isStored(outcome)) return { side: side.name, rows: outcome, fits: 'table' };
    }
    return filter;
  }

  /**
   * Returns the stored rows of a side if an earlier pass or a quick trial shows that its broadcast
   * table fits.
   */
  async #tryQuickly(join: Join, side: Candidate): Promise<Stored | Abandoned> {
    if (side.stored?.tableBytes !== undefined) return side.stored;
    if (!this.#hasCheapPasses) return 'doubtful';
    const bytes = side.tableLimit;
    // Stopping early saves little on a small side, so collect at least `SMALL_BYTES`, or half the
    // limit if that is less.
    const judgedAfterBytes = Math.max(bytes * QUICK_SHARE, Math.min(bytes / 2, SMALL_BYTES));
    return await this.#measure(join, side, 'table', { bytes, judgedAfterBytes });
  }

  /**
   * Stores the rows of a side, unless they are too many even for a filter. The shuffle then reads
   * those rows.
   */
  async #storeForFilter(join: Join, side: Candidate): Promise<Fit | null> {
    const { name, stored, tableLimit, filterLimit } = side;
    const judgedAfterBytes = this.#hasCheapPasses ? tableLimit : undefined;
    const rows =
      stored ??
      (await this.#measure(join, side, 'filter', { bytes: filterLimit, judgedAfterBytes }));
    if (!isStored(rows)) return null;
    // Register the rows, so that the cursor deletes them if the other side is broadcast after all.
    this.#cursor.outputs.set(join.trial.index, rows);
    const fitsTable = (rows.tableBytes ?? Infinity) <= tableLimit;
    return { side: name, rows, fits: fitsTable ? 'table' : 'filter' };
  }

  /** Runs a trial of a side, and remembers a failure so that the trial is not repeated. */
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
   * Returns false if a side's table is known or expected to exceed the host limit, or if nothing
   * can measure it.
   */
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
      // `records` is also 0 if the engine has reported no counters, so 0 does not prove that the
      // side is small.
      return stored.records > 0 && stored.records * ROW_BYTES_MIN <= filterLimit;
    });
  }

  /**
   * Returns true if an earlier trial found the side too large, and its input has not shrunk enough
   * to try again.
   */
  #wasTooLarge(side: Side, goal: Fit['fits']): boolean {
    const bytesThen = this.#abandoned.get(this.#keyOf(side, goal));
    return bytesThen !== undefined && side.bytes > bytesThen * RETRY_SHARE;
  }

  #keyOf({ name }: Side, goal: Fit['fits']): string {
    return `${this.#cursor.outline.index} ${name} ${goal}`;
  }
}

function isStored(outcome: Stored | Abandoned): outcome is Stored {
  return typeof outcome === 'object';
}
