// Describes the rows into and out of an operator, for the summary and the report of a run.
import { basename } from 'node:path';
import { formatCount, plural } from '@lisping/core';
import type { OperatorSummary } from '@lisping/driver';

/** Returns the name of an operator, after the file and the line of its call. */
export function labelOf({ name, where }: OperatorSummary): string {
  return where === undefined ? name : `${basename(where.file)}:${where.line} ${name}`;
}

export function describeRows({
  kind,
  rowsIn,
  rowsOut,
  failed,
  unmatched = [],
  droppedEarly,
}: OperatorSummary): string[] {
  if (failed !== undefined) return [`${formatCount(failed)} of ${plural(rowsIn, 'row')} failed`];
  const isUnchanged = kind === 'read' && rowsIn === rowsOut;
  const lost = unmatched.flatMap(({ dataset, rows }) =>
    rows === null || rows === 0 ? [] : [`${formatCount(rows)} of ${dataset} unmatched`],
  );
  return [
    isUnchanged ? plural(rowsIn, 'row') : `${formatCount(rowsIn)} → ${plural(rowsOut, 'row')}`,
    ...lost,
    ...(droppedEarly === undefined
      ? []
      : [
          `not counting ${formatCount(droppedEarly)} that the reader dropped`,
          '--no-optimize counts all',
        ]),
  ];
}
