// The questions that a program asks about the source of the user's functions, and their answers.
// The analyzer itself is in `@lisping/runtime/bundle`.
import type { SourceRef } from '../errors/lisping-error.ts';
import type { FilterAnalysis, PassedColumns } from './conditions.ts';
import type { Projection } from './projection.ts';

/**
 * A comparison of a part of a row with a constant string, as in `row.at >= '2026-03-01'`, with
 * another part, with a new object, or with the number 0.
 */
export interface Comparison {
  /** The names and indexes that lead from the row to the part. */
  readonly path: readonly string[];
  /**
   * The operator, as if the part stood on its left. `!==` and the loose operators count as `===`.
   */
  readonly operator: '===' | '<' | '<=' | '>' | '>=' | 'startsWith';
  readonly other: ComparedText | ComparedPart | ComparedNewObject | ComparedNumber;
  /** True for `===` and `!==`, which convert neither operand. */
  readonly isStrict: boolean;
  /** The codes of the warnings that a comment allows on its line. */
  readonly allowed: readonly string[];
}

interface ComparedPart {
  readonly kind: 'part';
  readonly path: readonly string[];
  /** The function may also compare the values of these two parts, as with `a.compare(b)`. */
  readonly hasValueTest: boolean;
}

/** An object that the function has just made, as with `new Date(0)` or `row.net.plus(row.tax)`. */
interface ComparedNewObject {
  readonly kind: 'new-object';
  /** Present if it is made with `new Date()`. */
  readonly isDate?: true;
}

/**
 * A number beside `===` or `!==`. A test for 0 that only finds the sum of no values is left out.
 */
interface ComparedNumber {
  readonly kind: 'number';
  readonly value: number;
}

interface ComparedText {
  readonly kind: 'text';
  /** The text, or an example of it if the text is the result of `call`. */
  readonly text: string;
  /** The name of a function whose results all have one spelling, such as `timestamp`. */
  readonly call: string | undefined;
}

/**
 * The property of a function that holds an example of its results, if they all have the same type
 * and spelling.
 */
export const EXAMPLE_RESULT: unique symbol = Symbol.for('lisping.exampleResult');

/**
 * Answers questions about the user's functions from their source. Where it is unsure, it assumes
 * the worst.
 */
export interface FunctionAnalyzer {
  /**
   * Returns what `f` can observe of its row, if its caller observes `result` of its result. The row
   * is the argument at the index `rowAt`, which is 1 for the `add` of a fold. [default: 0]
   */
  projectionOf(f: object, result: Projection, rowAt?: number): Projection;
  /** Returns false only if `f` can never use its second argument. */
  mayUseContext(f: object): boolean;
  /**
   * Returns true if the text of `f` assigns to a variable of an outer scope, or to a property of
   * one.
   */
  assignsOutside(f: object): boolean;
  /**
   * Returns the condition of the filter `f`, if that is known. `parameter` is the host's function,
   * whose results count as constants.
   */
  analyzeFilter(f: object, parameter: ReadParameter | undefined): FilterAnalysis | undefined;
  /**
   * Returns the columns that the map `f` passes on unchanged. The result is undefined if `f` may
   * change anything but its row, apart from what it does with its context.
   */
  analyzeMap(f: object, parameter: ReadParameter | undefined): PassedColumns | undefined;
}

type ReadParameter = (name: string, fallback?: string) => string;

/**
 * How a function uses its row. Each path has the names and indexes that lead from the row to a
 * part.
 */
export interface RowReads {
  /** The parts that the function reads by name. */
  readonly paths: readonly (readonly string[])[];
  /**
   * The parts to which the function may add a property, or whose properties it may test before it
   * reads them.
   */
  readonly uncertain: readonly (readonly string[])[];
  /**
   * The parts for which the function has a fallback, as in `row.weight ?? 1` or `row.tag?.name`.
   */
  readonly withFallback: readonly (readonly string[])[];
}

/**
 * The columns of the objects that a function returns, in order. Each entry is the name of a column,
 * or the part of the first argument whose columns the function copies, as with `{ ...row }`.
 */
export type ResultColumns = readonly (string | readonly string[])[];

/** Where a value in the result of a function comes from. */
export type ValueOrigin =
  /** The value is a copy of this part of the function's first argument. */
  | { readonly kind: 'part'; readonly path: readonly string[] }
  /** The value is the result of a function such as `day()`, whose results are like `example`. */
  | { readonly kind: 'call'; readonly example: unknown }
  | { readonly kind: 'unknown' };

/** An analyzer that has the source of the functions, and not only recorded answers. */
export interface SourceAnalyzer extends FunctionAnalyzer {
  /** Returns what the text of `f` reads of its argument at index `at`. */
  readsIn(f: object, at: number): RowReads;
  /**
   * Returns the columns that `f` certainly discards from its argument at index `at`, as
   * `({ a, ...rest }) => rest` discards `a`.
   */
  discardedColumnsOf(f: object, at: number): string[];
  /**
   * Returns every origin that the value at `path` in the result of `f` can have. A null has none.
   */
  originsOf(f: object, path: readonly string[]): ValueOrigin[];
  /**
   * Returns the comparisons that `f` certainly makes of the `wanted` parts of its argument at
   * `at`. The result of `parameter`, the host's function, counts as a constant.
   */
  comparisonsIn(
    f: object,
    at: RowPosition,
    isWanted: (path: readonly string[]) => boolean,
    parameter?: ReadParameter,
  ): Comparison[];
  /** Returns every column that the result of `f` can have, or undefined if that is not certain. */
  resultColumnsOf(f: object): ResultColumns | undefined;
  /**
   * Returns true if the source certainly makes no use of the result of the method call at `call`.
   */
  isResultDropped(call: SourceRef): boolean;
  /**
   * Returns true if `f` or one of its helpers tests data, such as its argument at `at`, against a
   * Decimal with `===` or `!==`.
   */
  testsDecimalIdentity(f: object, at: RowPosition): boolean;
  /**
   * Returns false only if `f` and its helpers use nothing but their arguments and constants, so
   * that it does not matter when `f` is called.
   */
  mayShareState(f: object): boolean;
}

/**
 * The index of the argument that is a function's row. With `pair`, the first two arguments are
 * rows, and a path starts with '0' or '1', as in the pairs of a join.
 */
export type RowPosition = number | 'pair';
