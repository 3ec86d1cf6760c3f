// The strategies of an adaptive join, among which the driver chooses at run time (ADR 66). The graph of passes is
// static and contains all strategies. Each input of a pass lists the choices under which it is read.

/** `left` is the dataset whose method was called, and `other` is its argument. */
export type JoinSide = 'left' | 'other';

/** The driver's choice for the join in pass `join`. `small` is the side to broadcast, or null for a shuffle. */
export interface JoinChoice {
  readonly join: number;
  readonly small: JoinSide | null;
}

/** What the driver needs to know about an input of a pass in order to choose a join strategy. */
export interface InputAlternative {
  /** The input is read only if the driver has made all of these choices. */
  readonly choices: readonly JoinChoice[];
  /** The effect of the input's map-side steps. With `one-to-one` each row yields one row, and with `any` any number. */
  readonly steps: 'none' | 'one-to-one' | 'any';
}

/** The auxiliary passes of a join. `Pass` is an index in a graph, or an outline. */
export interface AdaptiveJoin<Pass = number> {
  /** The pass that collects one side of the join into a single part, unless that side is too large. */
  readonly trial: Pass;
  /**
   * The map-only pass that replaces the join's pass after a broadcast, if the joined rows must be stored or are an
   * output. If null, the tasks that consume the joined rows perform the join themselves.
   */
  readonly standIn: Pass | null;
  /**
   * For an output: replaces `standIn` if the rows need a shuffle to get a deterministic order, or the right number of
   * parts.
   */
  readonly orderingStandIn: Pass | null;
  /**
   * The fraction of the fixed limit that the join's broadcast table may use (see `driver/src/join-chooser.ts`). Present
   * if the joined rows may reach an output without another shuffle, so that the strategy affects the output. The trial
   * is then exact: it sorts its rows, and writes none if their total size exceeds the quota.
   */
  readonly fixedShare: number | undefined;
  /**
   * True if either side can be broadcast, as in an inner join. Otherwise the keys of a small left side only filter the
   * rows of the other side before the shuffle.
   */
  readonly isSymmetric: boolean;
}
