// Counts what differs between two versions of a table.
import { requestAll, type TableCommit } from '@lisping/storage/io';
import type { DataFile, LakeTable } from './lake-table.ts';

type ChangeCounts = Omit<TableCommit, 'version' | 'isDuplicate'>;

/**
 * Counts the files, and their rows, that `after` has gained and lost in comparison with `before`.
 */
export async function countChangesBetween(
  before: LakeTable,
  after: LakeTable,
): Promise<ChangeCounts> {
  const added = filesOnlyIn(after, before);
  const removed = filesOnlyIn(before, after);
  return {
    addedFiles: added.length,
    removedFiles: removed.length,
    addedRows: await countRows(added),
    removedRows: await countRows(removed),
  };
}

function filesOnlyIn(table: LakeTable, other: LakeTable): DataFile[] {
  const identities = new Set(other.files.map(({ identity }) => identity));
  return table.files.filter(({ identity }) => !identities.has(identity));
}

/**
 * Counts the rows of `files` that are not deleted. Returns null if the metadata lacks the count of
 * any file.
 */
export async function countRows(files: readonly DataFile[]): Promise<number | null> {
  return sumIfKnown(await requestAll(files, (file) => file.countRows()));
}

export function sumIfKnown(counts: readonly (number | null)[]): number | null {
  if (!counts.every((count) => count !== null)) return null;
  return counts.reduce((sum, count) => sum + count, 0);
}
