// The strategies of an adaptive join, among which the driver chooses at run time (ADR 66). The
// graph of passes is static and contains all strategies. Each input of a pass lists the choices
// under which it is read.
//
// For example, in `sales.join(shops, ...)`, a trial pass tries to store `shops` within a size
// limit. If the rows fit, each map task of `sales` builds a hash table of them (a broadcast table),
// and the join needs no shuffle. Otherwise both sides are shuffled, possibly after a Bloom filter
// of one side's keys has dropped rows of the other.

/** `left` is the dataset whose method was called, and `other` is its argument. */
export type JoinSide = 'left' | 'other';

export function oppositeOf(side: JoinSide): JoinSide {
  return side === 'left' ? 'other' : 'left';
}

/**
 * What the map tasks of a join build in memory: a broadcast table of the rows of one side, a filter
 * of one side's keys before a shuffle, or nothing for a plain shuffle.
 */
export type JoinBuild = JoinSide | `${JoinSide}-keys` | 'nothing';

/** The driver's choice for the join in pass `join`. */
interface JoinChoice {
  readonly join: number;
  readonly loaded: JoinBuild;
}

/** What the driver needs to know about an input of a pass in order to choose a join strategy. */
export interface InputAlternative {
  /** The input is read only if the driver has made all of these choices. */
  readonly choices: readonly JoinChoice[];
  /**
   * The effect of the input's map-side steps. With `one-to-one` each row yields one row, and with
   * `any` any number.
   */
  readonly steps: 'none' | 'one-to-one' | 'any';
}

/** The auxiliary passes of a join. `Pass` is an index in a graph, or an outline. */
export interface AdaptiveJoin<Pass = number> {
  /**
   * The map-only pass that stores one side of the join, unless that side is too large. Other passes
   * find the rows of the chosen side under its index, whichever pass has stored them.
   */
  readonly trial: Pass;
  /**
   * The pass that merges the stored side into one part, if it has too many parts for a broadcast.
   */
  readonly merge: Pass;
  /** The pass that builds a Bloom filter from the keys of the stored side. */
  readonly filter: Pass;
  /**
   * Present if the joined rows may reach an output without another shuffle, so that a broadcast
   * affects the output.
   */
  readonly fixed: FixedLimit<Pass> | null;
  /**
   * The map-only pass that replaces the join's pass after a broadcast, if the joined rows must be
   * stored or are an output. If null, the tasks that consume the joined rows perform the join
   * themselves.
   */
  readonly standIn: Pass | null;
  /**
   * For an output: replaces `standIn` if the rows need a shuffle to get a deterministic order, or
   * the right number of parts.
   */
  readonly orderingStandIn: Pass | null;
  /** True if either side can be broadcast, as in an inner join. Otherwise only `other` can. */
  readonly isSymmetric: boolean;
  /**
   * The sides whose keys may filter the opposite side, because the join drops the unmatched rows of
   * that side.
   */
  readonly filteringSides: readonly JoinSide[];
}

/**
 * The size limit for a broadcast that affects the output. The output must be the same on every
 * host, so this limit cannot depend on the host's memory. See
 * `runtime/src/driver/planning/joins/chooser.ts`.
 */
export interface FixedLimit<Pass = number> {
  /** The fraction of the fixed limit that the join's broadcast table may use. */
  readonly share: number;
  /**
   * The pass that sorts the rows of one side into one part, and writes none if their total size
   * exceeds the quota.
   */
  readonly exactTrial: Pass;
}
