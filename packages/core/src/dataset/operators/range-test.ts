// Decides whether the first filters and joins of a task drop all rows of a file or of a row group.
//
// For example, a join whose other side has only the day 2026-03-01 drops every row of
// `day=2026-03-02/part-00000`.
import type { ColumnTest } from '@lisping/core';
import type { FilterNode } from '../logical/nodes.ts';
import { Probe, type ProbeHost } from './probe.ts';
import { rejectsKnown, renameKnown, type KnownValues } from './range-probe.ts';

/** Returns the column of the file that a step sees as `column`, or null if there is none. */
export type SourceOf = (column: string) => string | null;

export type TestableFilter = FilterNode & Required<Pick<FilterNode, 'observedColumns'>>;

/** A filter, or a join with the tests of its key, by the columns of the file. */
export type DroppingStep =
  | { readonly filter: TestableFilter; readonly sourceOf: SourceOf }
  | { readonly tests: readonly ColumnTest[] };

/** Returns true only if one of the steps drops every row that has the `given` values. */
export function dropsAllRows(
  steps: readonly DroppingStep[],
  given: KnownValues,
  host: ProbeHost,
): boolean {
  /** The columns to which a filter may have assigned, or whose Date it may have changed. */
  const modified = new Set<string | null>();
  const { constants } = given;
  const rejectsKey = ({ column, judge }: ColumnTest): boolean =>
    constants.has(column) && !modified.has(column) && judge(constants.get(column)) === 'rejects';
  for (const step of steps) {
    if ('tests' in step) {
      if (step.tests.some(rejectsKey)) return true;
      continue;
    }
    const { filter, sourceOf } = step;
    const columns = filter.observedColumns.filter((column) => !modified.has(sourceOf(column)));
    if (rejectsRows(filter, renameKnown(given, columns, sourceOf), host)) return true;
    if (filter.analysis?.hasEffect !== false)
      for (const column of columns) modified.add(sourceOf(column));
  }
  return false;
}

function rejectsRows(filter: TestableFilter, known: KnownValues, host: ProbeHost): boolean {
  const { analysis, isDelete } = filter;
  if (analysis !== undefined && rejectsKnown(analysis, isDelete, known)) return true;
  // A range of a single value lets the filter itself decide, as the value of a partition does.
  const constants = new Map(known.constants);
  for (const [column, { min, max, mayBeNull, isString }] of known.ranges)
    if (min === max && !mayBeNull && !isString) constants.set(column, min);
  if (constants.size === 0) return false;
  const probe = new Probe(host);
  return probe.call(filter, probe.rowWith(constants)) === 'rejects' && probe.hasReadColumn;
}
