// The names of `--append NAME`. A lake table records each, so that a repeated append is skipped.
import { hash } from 'node:crypto';
import { compareStrings } from '@lisping/core';
import { addDigests } from '@lisping/core/formats/tables';
import type { NewFile, WritableTable } from '../lake-table.ts';
import type { CommitOptions, RecordedAppend } from './commit-options.ts';
import type { ReplacementMode } from './replacement.ts';

/**
 * Follows the name of an append in a member that got no rows. The name itself stays free, but a
 * retry whose input is gone can tell that the member has committed.
 */
export const WITHOUT_ROWS = ' (no rows)';

/** In characters of base64url. */
const ROWS_DIGEST_LENGTH = 11;

/** Returns the append that has taken the run's name in a table, if it has recorded a digest. */
export function findRecordedAppend(
  table: WritableTable,
  tableName: string,
  mode: ReplacementMode,
): RecordedAppend | null {
  if (mode.kind !== 'append') return null;
  const digest = table.writer('add').appendNames().get(mode.name) ?? null;
  return digest === null ? null : { name: mode.name, table: tableName, root: table.root, digest };
}

/**
 * Returns a digest of the rows of an append, or undefined if it has none. It depends neither on
 * their order, nor on how they are divided into files. It covers the partitions, since a file of
 * Delta Lake lacks their columns.
 */
export function digestRows(added: readonly NewFile[]): string | undefined {
  const sums = new Map<string, bigint>();
  for (const { partition, rows, rowDigest = 0n } of added) {
    const key = JSON.stringify(partition);
    if (rows > 0) sums.set(key, addDigests(sums.get(key) ?? 0n, rowDigest));
  }
  if (sums.size === 0) return undefined;
  const lines = [...sums].map(([key, sum]) => `${key}${sum}`).sort(compareStrings);
  return hash('sha256', lines.join('\n'), 'base64url').slice(0, ROWS_DIGEST_LENGTH);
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
