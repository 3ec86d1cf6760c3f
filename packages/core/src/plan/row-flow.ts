// How rows pass through a dataset program, as plain data. The compiler describes each operator. The driver knows which
// inputs are the table that a run writes, and follows that table's old rows to the output (ADR 91).

/** What an operator does with the rows of one parent. */
export type RowEffect =
  /** Passes on every row as it is, like `sortBy`. */
  | 'keeps'
  /** Passes on every row as it is, together with the rows of other parents. */
  | 'unites'
  /** Passes on every row, with some of its columns, like `select`. */
  | 'narrows'
  /** Gives a new row for every row, like `map`. */
  | 'changes'
  /** Changes the rows that pass a test, and keeps the others. */
  | 'updates'
  /** Applies changes by key, which may add rows, and keeps the other rows. */
  | 'merges'
  /** Passes on some rows as they are, like `filter`. */
  | 'selects'
  /** Like `selects`, but another dataset lists the rows to drop, as in `antiJoin`. */
  | 'excludes'
  /** May both drop and change rows, like `flatMap`. */
  | 'reshapes'
  /** Only uses the rows to decide about those of another parent, as `lookup` uses its argument. */
  | 'consults'
  /** Like `consults`, for the changes of a `merge`, which may also become rows of the result. */
  | 'applies';

export interface FlowOperator {
  readonly method: string;
  /** The stack trace of the call. */
  readonly site: string;
  /** For a `read`: the name of its input. */
  readonly input?: string;
  /** For a `write`: its directory within the output. */
  readonly directory?: string;
  /** `index` is the parent's position in the `RowFlow`. */
  readonly parents: readonly { readonly index: number; readonly effect: RowEffect }[];
}

/** The operators of a program, each after its parents. A `job()` has none. */
export type RowFlow = readonly FlowOperator[];
