// Finds out whether a filter rejects all rows of a partition, a table's file, a row group or a
// stripe.
//
// The filter is called with every case that it can tell apart. Take
// `({ id, shop }) => id === 5 && shop === 'a'`, and ids from 10 to 20. `id` has one case, a
// symbolic value that stands for the whole range, since 5 lies outside. `shop` has two: 'a', and a
// symbolic value for all other shops. Both calls return false, so no row can pass.
//
// A wrong decision to skip would lose rows silently. So a column is used only if the analysis of
// the filter's source has found that its cases are complete. A test such as `set.has(row.id)`
// therefore skips nothing.
import type { ColumnRange, ComparedColumn, Constant } from '@lisping/core';
import type { LeadingFilter } from '../logical/nodes.ts';
import { Choices } from './choices.ts';
import type { Outcome, Probe, ProbedFilter } from './probe.ts';

/** What is known about all of some rows, by column. */
export interface KnownValues {
  readonly constants: ReadonlyMap<string, unknown>;
  readonly ranges: ReadonlyMap<string, ColumnRange<unknown>>;
}

/** Returns what is known about some of the columns. */
export function narrowKnown(
  { constants, ranges }: KnownValues,
  isKept: (column: string) => boolean,
): KnownValues {
  return {
    constants: new Map([...constants].filter(([column]) => isKept(column))),
    ranges: new Map([...ranges].filter(([column]) => isKept(column))),
  };
}

/** Returns the names of the columns whose ranges `probeRanges` can use. */
export function listRangedColumns(compares: readonly ComparedColumn[]): string[] {
  return [...new Set(compares.filter((each) => !each.isInArithmetic).map(({ column }) => column))];
}

/**
 * Returns `rejects` if a filter rejects every row that has the `known` values, and otherwise the
 * first other outcome. The filter must use its row only to read columns.
 */
export function probeRanges(
  probe: Probe,
  filter: ProbedFilter & Pick<LeadingFilter, 'compares'>,
  known: KnownValues,
): Outcome {
  const choices = new Choices();
  const cases = new Map<string, unknown[]>();
  for (const compared of filter.compares.filter(({ captured }) => captured.length === 0))
    cases.set(compared.column, listCases(compared, known, probe, choices));
  for (const [column, value] of known.constants) cases.set(column, [value]);
  // A case is chosen when the filter first reads the column, so a column that it does not reach
  // costs no calls.
  const chosen = new Map<string, unknown>();
  const row = probe.rowWith({
    has: (column) => cases.has(column),
    get(column) {
      if (!chosen.has(column)) chosen.set(column, choices.pick(cases.get(column) ?? []));
      return chosen.get(column);
    },
  });
  do {
    chosen.clear();
    const outcome = probe.call(filter, row);
    if (outcome !== 'rejects') return outcome;
    // A filter that rejects without reading a column decides by something else, which may change.
    if (chosen.size === 0 || choices.areTooMany) return 'unknown';
  } while (choices.advance());
  return 'rejects';
}

/** Returns concrete and symbolic values that together behave like every value of a column. */
function listCases(
  { column, constants, isInArithmetic }: ComparedColumn,
  { ranges }: KnownValues,
  probe: Probe,
  choices: Choices,
): unknown[] {
  const values = constants.flatMap(listEqualValues);
  const range = ranges.get(column);
  if (range === undefined || isInArithmetic) return [...values, probe.symbolicValue(column)];
  const nulls = range.mayBeNull ? [null] : [];
  if (range.min === range.max) return [...nulls, range.min];
  const inRange = values.filter((value) => isWithin(value, range));
  return [...nulls, ...inRange, probe.valueWithin(column, range, choices)];
}

function listEqualValues(constant: Constant): unknown[] {
  switch (constant.type) {
    case 'nullish':
      return [null, undefined];
    case 'string':
      return [constant.text];
    case 'number':
      return constant.text === '0' ? [0, -0] : [Number(constant.text)];
    case 'bigint':
      return [BigInt(constant.text)];
    case 'boolean':
      return [constant.text === 'true'];
  }
}

function isWithin(value: unknown, { min, max }: ColumnRange<unknown>): boolean {
  if (!isOrdered(value) || !isOrdered(min) || !isOrdered(max)) return false;
  return typeof value === typeof min && value >= min && value <= max;
}

function isOrdered(value: unknown): value is string | number | bigint {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint';
}
