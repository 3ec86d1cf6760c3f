// Decides whether the first filters and joins of a task drop all rows of a file or of a row group.
//
// For example, a join whose other side has only the day 2026-03-01 drops every row of
// `day=2026-03-02/part-00000`.
import type { ColumnTest } from '@lisping/core';
import type { FilterNode } from '../logical/nodes.ts';
import { Probe, type ProbeHost } from './probe.ts';
import { narrowKnown, probeRanges, type KnownValues } from './range-probe.ts';

export type TestableFilter = FilterNode &
  Required<Pick<FilterNode, 'observedColumns' | 'compares'>>;

/** A filter, or a join with the tests of its key. */
export type DroppingStep =
  TestableFilter | { readonly kind: 'join'; readonly tests: readonly ColumnTest[] };

/** Returns true only if one of the steps drops every row that has the `given` values. */
export function dropsAllRows(
  steps: readonly DroppingStep[],
  given: KnownValues,
  host: ProbeHost,
): boolean {
  let known = given;
  for (const step of steps) {
    if (step.kind === 'join') {
      if (rejectsKey(step.tests, known)) return true;
    } else {
      if (rejectsRows(step, known, host)) return true;
      known = narrowKnown(known, (column) => !mayModify(step, column, given));
    }
  }
  return false;
}

function rejectsKey(tests: readonly ColumnTest[], { constants }: KnownValues): boolean {
  return tests.some(
    ({ column, judge }) => constants.has(column) && judge(constants.get(column)) === 'rejects',
  );
}

function rejectsRows(filter: TestableFilter, known: KnownValues, host: ProbeHost): boolean {
  const isKnown = (column: string): boolean =>
    known.constants.has(column) || known.ranges.has(column);
  return (
    filter.observedColumns.some(isKnown) &&
    probeRanges(new Probe(host), filter, known) === 'rejects'
  );
}

/**
 * Returns true if later steps may see another value, because the filter assigns it or calls a
 * method of a Date.
 */
function mayModify(
  filter: TestableFilter,
  column: string,
  { constants, ranges }: KnownValues,
): boolean {
  if (!filter.observedColumns.includes(column)) return false;
  const isMutable = typeof (constants.get(column) ?? ranges.get(column)?.min) === 'object';
  return isMutable || !filter.compares.some((each) => each.column === column);
}
