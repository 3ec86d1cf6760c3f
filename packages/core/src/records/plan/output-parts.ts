// What a dataset program tells the driver about the parts of an output.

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
