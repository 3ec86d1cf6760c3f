// The alternatives of a join, among which the driver chooses at run time (ADR 66). The graph of passes
// is static and holds them all. Each input of a pass says which choices it belongs to.

/** `left` is the dataset whose method was called, and `other` is its argument. */
export type JoinSide = 'left' | 'other';

/** A choice of the driver, for the join in the pass `join`: the side that tasks load, or null for neither. */
export interface JoinChoice {
  readonly join: number;
  readonly small: JoinSide | null;
}

/** What the driver needs to know about an input of a pass in order to choose. */
export interface InputAlternative {
  /** The input is read only if the driver has made all of these choices. */
  readonly choices: readonly JoinChoice[];
  /** What its map tasks do to the rows: nothing, replace each by one other, or anything. */
  readonly steps: 'none' | 'one-to-one' | 'any';
}

/** The auxiliary passes of a join. `Pass` is an index in a graph, or an outline. */
export interface AdaptiveJoin<Pass = number> {
  /** Collects one side in one part, unless it is too large. */
  readonly trial: Pass;
  /**
   * Runs in place of the join's pass after a side has fit, if the result must be stored or is an output.
   * Without it, the tasks that read the result compute it themselves.
   */
  readonly standIn: Pass | null;
  /** For an output: runs in place of `standIn` if the rows need a shuffle to fix their order or their parts. */
  readonly orderingStandIn: Pass | null;
  /**
   * Present if the rows may reach an output without another shuffle, so that the output shows the strategy. It
   * is the share of a fixed limit that the table may take. The trial then sorts its rows, and writes none if
   * all tasks together exceed the quota.
   */
  readonly fixedShare: number | undefined;
  /** A small left side replaces the shuffle. Otherwise its keys only filter the rows of the other side. */
  readonly isSymmetric: boolean;
}
