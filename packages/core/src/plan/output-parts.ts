// What the driver and a dataset program tell each other about the parts of an output (ADR 71).

/** The auxiliary passes that can run in place of one that writes an output. `Pass` is as in `AdaptiveJoin`. */
export interface FinalShuffle<Pass = number> {
  /** Does the work of the pass, and stores the rows. Null if `write` can do that work in its map tasks. */
  readonly store: Pass | null;
  /** Shuffles the rows into any number of parts. */
  readonly write: Pass;
}

/** A sort wants about `keys` keys for its sample, and expects them among the share `rate` of its distinct rows. */
export interface SampleSize {
  readonly keys: number;
  readonly rate: number;
  /** The number of characters that it keeps of each key. */
  readonly keyLength: number;
}
