// Computes the sizes up to which each side of a join is worth broadcasting, or filtering by.
// `chooser.ts` defines the terms.
import { oppositeOf, type JoinSide } from '@lisping/core';
import type { Stored } from '../stored-outputs.ts';
import { SMALL_BYTES, smallerFirst, type Join, type Side } from './sides.ts';

/**
 * Shuffling a byte of input takes about as long as building this many bytes of a broadcast table.
 */
const SHUFFLE_COST = 8;
/** Shuffling a side takes about as long as building its broadcast table in this many tasks. */
const FREE_BUILDS = 4;
/**
 * About the least memory that a row takes in a broadcast table. In a Bloom filter, a row takes
 * about 4 bytes.
 */
export const ROW_BYTES_MIN = 128;
/**
 * A Bloom filter is about 32 times smaller than a broadcast table, so a side of up to 32 times the
 * host limit can still supply one.
 */
const FILTER_RATIO = ROW_BYTES_MIN / 4;
/**
 * The largest side that may supply a Bloom filter, measured as a broadcast table. A filter has at
 * most 16 MiB, so with more keys it would have too many false positives.
 */
const FILTER_LIMIT_MAX = 4 * 1024 ** 3;
/**
 * Storing a side for a Bloom filter costs a pass, which pays only if there is enough to filter.
 * Unless the side's own steps may drop rows, the opposite side's input must be at least this many
 * times as large.
 */
const FILTERED_RATIO_MIN = 2;

/**
 * A side that may be broadcast or supply a Bloom filter. Both limits apply to its size as a
 * broadcast table.
 */
export interface Candidate extends Side {
  /** The host limit, up to which the side may be broadcast. */
  readonly tableLimit: number;
  /**
   * The size up to which the side may supply a filter, or 0 if a filter is impossible or not worth
   * its cost.
   */
  readonly filterLimit: number;
}

/**
 * A stored side, and whether a task has room for its broadcast table or only for its Bloom filter.
 * If the table fits but the kind of join does not allow broadcasting this side, the side supplies a
 * filter.
 */
export interface Fit {
  readonly side: JoinSide;
  readonly rows: Stored;
  readonly fits: 'table' | 'filter';
}

/**
 * Adds the limits to both sides, and puts the smaller first. `freeBytesOf` gives the room for a
 * table in a side's tasks.
 */
export function rankCandidates(
  join: Join,
  sides: Readonly<Record<JoinSide, Side>>,
  freeBytesOf: (streamed: Side) => number,
): Candidate[] {
  return smallerFirst(join, (name) => sides[name].bytes).map((name) => {
    const side = sides[name];
    const opposite = sides[oppositeOf(name)];
    const tableLimit = hostLimitFor(opposite, freeBytesOf(opposite));
    const isWorthStoring =
      opposite.bytes >= side.bytes * (side.mayDropRows ? 1 : FILTERED_RATIO_MIN);
    const canFilter = isWorthStoring && join.filteringSides.includes(name);
    const filterLimit = canFilter ? Math.min(tableLimit * FILTER_RATIO, FILTER_LIMIT_MAX) : 0;
    return { ...side, tableLimit, filterLimit };
  });
}

/**
 * Returns the host limit, given the side that would be streamed past the table: the size of the
 * largest table that fits in the memory of that side's tasks, and is faster to broadcast than to
 * shuffle.
 */
function hostLimitFor({ bytes, tasks }: Side, freeBytes: number): number {
  // Every task builds the whole table, so a broadcast of a table of size T costs `tasks * T`. A
  // shuffle of both sides costs `SHUFFLE_COST * bytes + FREE_BUILDS * T`. `worthwhile` is the T at
  // which the two costs are equal.
  const worthwhile =
    tasks <= FREE_BUILDS ? Infinity : (SHUFFLE_COST * bytes) / (tasks - FREE_BUILDS);
  return Math.min(freeBytes, Math.max(worthwhile, SMALL_BYTES));
}

/**
 * Returns true if the kind of join allows broadcasting `side`. A left join, for example, must emit
 * the left rows that have no match, and a task that sees only a part of the other side cannot tell
 * which those are.
 */
export function canBroadcast({ isSymmetric }: Join, side: JoinSide): boolean {
  return side === 'other' || isSymmetric;
}
