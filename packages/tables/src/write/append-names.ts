// The names of `--append NAME`. A lake table records each, so that a repeated append is skipped.
import type { Warning } from '@lisping/core';
import type { WritableTable } from '../lake-table.ts';
import type { CommitOptions } from './commit-options.ts';
import type { ReplacementMode } from './replacement.ts';

/**
 * Follows the name of an append in a member that got no rows. The name itself stays free, but a
 * retry whose input is gone can tell that the member has committed.
 */
export const WITHOUT_ROWS = ' (no rows)';

/**
 * Returns the warnings of a run whose `--append NAME` a table has already recorded. Otherwise there
 * are none.
 */
export async function checkSkippedAppend(
  table: WritableTable,
  name: string,
  { mode, appendInput }: CommitOptions<ReplacementMode>,
): Promise<Warning[]> {
  if (mode.kind !== 'append' || appendInput === undefined) return [];
  const recorded = table.writer('add').appendNames().get(mode.name);
  if (recorded === undefined) return [];
  return await appendInput.checkSkipped({ name, root: table.root }, mode.name, recorded);
}

/**
 * Returns the name that a commit records, if any. An append without rows does not take its name. It
 * may have run before its input arrived, and the later run, which has the rows, would then be
 * skipped as a duplicate.
 */
export function nameToRecord(
  { mode, member }: CommitOptions<ReplacementMode>,
  addedRows: number,
): string | undefined {
  if (mode.kind !== 'append') return undefined;
  if (addedRows > 0) return mode.name;
  return member === undefined ? undefined : mode.name + WITHOUT_ROWS;
}
