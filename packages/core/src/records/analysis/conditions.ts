// What the analysis of source finds out about a filter or a map, so that input can be skipped.
// Apart from `run`, all of it is JSON, in which form tasks get it.

/**
 * The decision of a filter, as a tree of tests. `(row) => row.id > 5 && isValid(row)` is: if the
 * test `id > 5` passes, then the test `isValid(row)`, and otherwise false.
 */
export type Condition =
  | { readonly kind: 'constant'; readonly isTrue: boolean }
  | {
      readonly kind: 'if';
      readonly test: Condition;
      readonly whenTrue: Condition;
      readonly whenFalse: Condition;
    }
  | ConditionTest
  /** Code that may change something, or read something that changes. It must get its rows. */
  | { readonly kind: 'effect' };

/** An expression without effects, whose result depends only on the row. */
export interface ConditionTest {
  readonly kind: 'test';
  /** Present if the expression compares one column with constants. */
  readonly comparison?: ColumnComparison | undefined;
  /** Evaluates the expression alone, with the user's own code. Only the client has it. */
  readonly run?: ((row: object) => unknown) | undefined;
}

export interface ColumnComparison {
  readonly column: string;
  /** Present if only the start of the text is compared, as in `row.at.slice(0, 7)`. */
  readonly prefixLength?: number | undefined;
  /** `in` stands for `===`, and for the search of a list. `truthy` has no constants. */
  readonly operator: 'in' | '<' | '<=' | '>' | '>=' | 'startsWith' | 'truthy';
  /** The type of all constants. A Date is its number of milliseconds. */
  readonly type: 'string' | 'number' | 'bigint';
  /**
   * The constants other than null, as text. No string has U+FFFD, which also stands for the
   * invalid bytes of a file, or half a surrogate pair, which has no place in the order of UTF-8.
   */
  readonly constants: readonly string[];
  /** The result for a null. Absent if a null may give an error or a warning. */
  readonly ifNull?: boolean | undefined;
}

export interface FilterAnalysis {
  readonly condition: Condition;
  /** True if some part of `condition` is an `effect`. */
  readonly hasEffect: boolean;
  /** True if the filter is seen to assign a property, which may be a column of its row. */
  readonly assignsProperty: boolean;
  /** True if the filter returns no truthy value but `true`, as a `deleteWhere` must. */
  readonly isBoolean: boolean;
  /**
   * The computed constants on which `condition` depends. A task may compute other values than the
   * client, and so must compare them. Null if a task cannot read one of them.
   */
  readonly captured: readonly CapturedConstant[] | null;
}

export interface CapturedConstant {
  /** As the program spells it, such as `request.id`. */
  readonly name: string;
  /** Leads from the filter to the value. See `ProgramHost.digestCaptured`. */
  readonly path: readonly string[];
  readonly digest: string | undefined;
}

/**
 * The columns that a step passes on unchanged. For `(row) => ({ ...row, key: row.id, net: 0 })`,
 * `named` is `[['key', 'id'], ['net', null]]`, and `hasOthers` is true.
 */
export interface PassedColumns {
  /** Columns of the result, each with the column that it copies, or with null. */
  readonly named: readonly (readonly [string, string | null])[];
  /** True if all other columns are passed on under their own names. */
  readonly hasOthers: boolean;
}
