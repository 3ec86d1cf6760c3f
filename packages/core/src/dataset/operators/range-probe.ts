// Finds out whether a filter rejects all rows of a partition, a table's file, a row group or a
// stripe, from the condition that the analysis has found in its source.
//
// Each test of the condition passes for all these rows, for none, or is undecided. Take
// `(row) => row.price > 5 && row.id === 7`, and ids from 10 to 20. The first test is undecided. But
// the second fails for every row, so both ways lead to false, and the order does not matter.
import {
  isDate,
  type ColumnComparison,
  type ColumnRange,
  type Condition,
  type ConditionTest,
  type FilterAnalysis,
} from '@lisping/core';
import { compareInRange } from './range-comparison.ts';

/** What is known about all of some rows, by column. */
export interface KnownValues {
  readonly constants: ReadonlyMap<string, unknown>;
  readonly ranges: ReadonlyMap<string, ColumnRange<unknown>>;
}

/** The result of a condition for all of some rows, or undefined if it may differ between them. */
type Truth = boolean | undefined | 'effect';

/** Each nullable column is judged as null and as not null, which doubles the work. */
const NULLABLE_COLUMNS_MAX = 4;

/** Returns what is known about the `columns` that copy the columns which `sourceOf` gives. */
export function renameKnown(
  { constants, ranges }: KnownValues,
  columns: readonly string[],
  sourceOf: (column: string) => string | null,
): KnownValues {
  const rename = <T>(known: ReadonlyMap<string, T>): Map<string, T> => {
    const renamed = new Map<string, T>();
    for (const column of columns) {
      const source = sourceOf(column);
      // The cast is safe, since the map has the key.
      if (source !== null && known.has(source)) renamed.set(column, known.get(source) as T);
    }
    return renamed;
  };
  return { constants: rename(constants), ranges: rename(ranges) };
}

/** Returns the columns whose ranges can decide a test of the condition. */
export function listComparedColumns(condition: Condition): string[] {
  if (condition.kind === 'if')
    return [condition.test, condition.whenTrue, condition.whenFalse].flatMap(listComparedColumns);
  return condition.kind === 'test' && condition.comparison ? [condition.comparison.column] : [];
}

/**
 * Returns true only if a filter drops every row that has the `known` values. `runTest` may decide
 * the tests that are no comparisons.
 */
export function rejectsKnown(
  { condition, isBoolean }: FilterAnalysis,
  isDelete: boolean,
  known: KnownValues,
  runTest?: (test: ConditionTest) => boolean | undefined,
): boolean {
  if (isDelete && !isBoolean) return false;
  const dropsAll = (values: KnownValues, nullable: readonly string[]): boolean => {
    const truth = evaluate(condition, (test) => decide(test, values) ?? runTest?.(test));
    if (typeof truth === 'boolean') return truth === isDelete;
    const [column, ...others] = nullable;
    if (column === undefined) return false;
    // In `row.n !== null && row.n < 3`, each test alone is undecided because of the nulls.
    return divideAtNull(values, column).every((each) => dropsAll(each, others));
  };
  const nullable = [...known.ranges].filter(([, { mayBeNull }]) => mayBeNull);
  const divided = nullable.slice(0, NULLABLE_COLUMNS_MAX).map(([column]) => column);
  // `row.id > 5 && isEnabled` may drop every row whatever its values. If that skipped all
  // partitions, the run would stop as if one were missing.
  const dropsAnyRow = (): boolean => evaluate(condition, () => undefined) === isDelete;
  return dropsAll(known, divided) && !dropsAnyRow();
}

function evaluate(condition: Condition, test: (test: ConditionTest) => Truth): Truth {
  switch (condition.kind) {
    case 'constant':
      return condition.isTrue;
    case 'effect':
      return 'effect';
    case 'test':
      return test(condition);
    case 'if': {
      const truth = evaluate(condition.test, test);
      if (truth === 'effect') return truth;
      if (truth !== undefined)
        return evaluate(truth ? condition.whenTrue : condition.whenFalse, test);
      const [a, b] = [condition.whenTrue, condition.whenFalse].map((each) => evaluate(each, test));
      if (a === 'effect' || b === 'effect') return 'effect';
      return a === b ? a : undefined;
    }
  }
}

function decide({ comparison }: ConditionTest, known: KnownValues): boolean | undefined {
  if (comparison === undefined) return undefined;
  if (known.constants.get(comparison.column) === null) return comparison.ifNull;
  const range = findRange(comparison, known);
  const truth = range && compareInRange(comparison, range);
  return range?.mayBeNull === true && truth !== comparison.ifNull ? undefined : truth;
}

/** A constant counts as a range of one value. */
function findRange(
  { column }: ColumnComparison,
  { constants, ranges }: KnownValues,
): ColumnRange<unknown> | undefined {
  if (!constants.has(column)) return ranges.get(column);
  const value = constants.get(column);
  const isOrdered = typeof value === 'object' ? isDate(value) : value !== undefined;
  return isOrdered ? { min: value, max: value, mayBeNull: false } : undefined;
}

/** Returns what is known about the rows that have a value in `column`, and about the others. */
function divideAtNull({ constants, ranges }: KnownValues, column: string): KnownValues[] {
  const range = ranges.get(column)!;
  return [
    { constants, ranges: new Map(ranges).set(column, { ...range, mayBeNull: false }) },
    { constants: new Map(constants).set(column, null), ranges },
  ];
}
