// Describes the rows into and out of an operator, for the summary and the report of a run.
import { basename } from 'node:path';
import { formatCount, plural } from '@lisping/core';
import type { PassOperator } from '@lisping/runtime/driver';

type Operator = Omit<PassOperator, 'pass'>;

/** Returns the name of an operator, after the file and the line of its call. */
export function labelOf({ name, where }: Operator): string {
  return where === undefined ? name : `${basename(where.file)}:${where.line} ${name}`;
}

/** Returns the rows into and out of an operator, such as `5 → 4 rows`. */
export function describeFlow({ kind, rowsIn, rowsOut, failed, countingPass }: Operator): string {
  if (countingPass !== undefined) return `counted only in pass ${countingPass + 1}`;
  if (rowsIn === null || rowsOut === null) return 'not counted';
  if (failed !== undefined) return `${formatCount(failed)} of ${plural(rowsIn, 'row')} failed`;
  if (kind === 'read' && rowsIn === rowsOut) return plural(rowsIn, 'row');
  return `${formatCount(rowsIn)} → ${plural(rowsOut, 'row')}`;
}

/**
 * Returns the flow of an operator, followed by its unmatched rows and the rows that the counts
 * lack.
 */
export function describeRows(operator: Operator): string[] {
  const { unmatched = [], droppedEarly } = operator;
  const lost = unmatched.flatMap(({ dataset, rows }) =>
    rows === null || rows === 0 ? [] : [`${formatCount(rows)} of ${dataset} unmatched`],
  );
  return [
    describeFlow(operator),
    ...lost,
    ...(droppedEarly === undefined
      ? []
      : [
          `not counting ${formatCount(droppedEarly)} that the reader dropped`,
          '--no-optimize counts all',
        ]),
  ];
}

/**
 * Says in which passes a broadcast join has run in place of its own pass, whose index is `planned`.
 */
export function describeMove(planned: number, operators: readonly PassOperator[]): string[] {
  const numbers = operators
    .filter(({ plannedPass }) => plannedPass === planned)
    .map(({ pass }) => pass + 1);
  if (numbers.length === 0) return [];
  return [`runs in ${numbers.length === 1 ? 'pass' : 'passes'} ${numbers.join(', ')}`];
}

/**
 * Adds the number of operators to the duration of a pass, since a pass is named after only one of
 * them.
 */
export function describeSharedTime(duration: string, { length }: readonly PassOperator[]): string {
  return length > 1 ? `${duration} for ${length} operators` : duration;
}
