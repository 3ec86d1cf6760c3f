// What the driver and a dataset program tell each other about the parts of an output.

/**
 * The auxiliary passes that replace an output pass if the output needs one more shuffle to get the
 * right number of parts. `Pass` is the index of a pass, or its outline.
 */
export interface FinalShuffle<Pass = number> {
  /**
   * Does the work of the replaced pass, and stores the rows. Null if the map tasks of `write` do
   * that work.
   */
  readonly store: Pass | null;
  /** Shuffles the rows into any number of parts. */
  readonly write: Pass;
}

/** The size of the key sample from which a total sort chooses its partition boundaries. */
export interface SampleSize {
  /** The target number of sampled keys. */
  readonly keys: number;
  /** The fraction of the distinct rows to sample, which is expected to yield `keys` keys. */
  readonly rate: number;
  /** Sampled keys are truncated to this many characters. */
  readonly keyLength: number;
}
