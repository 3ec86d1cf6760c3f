// Counts the partitions that a commit adds, replaces and removes, for the summary of its run.
import { compareStrings } from '@lisping/core';

/** How a run has changed the partitions of its output. */
export interface PartitionChanges {
  /** The number of partitions that are new. */
  readonly added: number;
  /** The number of partitions whose old rows the run has replaced. */
  readonly replaced: number;
  /** The number of partitions that the run has deleted without writing new rows to them. */
  readonly removed: number;
  /** The number of partitions that are unchanged. */
  readonly kept: number;
  /**
   * The replaced partitions, and the replaced unpartitioned members of `outputs()`, sorted by path.
   */
  readonly replacedDirectories: readonly ReplacedDirectory[];
}

/** A directory whose files a run has replaced. */
export interface ReplacedDirectory {
  /** The path within the output, such as `day=2026-03-02`. */
  readonly directory: string;
  /** The total size of the directory's old files. */
  readonly bytesBefore: number;
  /** The total size of the directory's new files. */
  readonly bytesAfter: number;
}

/** A file that a commit adds to a partition, or removes from one. */
export interface PartitionFile {
  /** Equal for all files of one partition, however their paths spell it. */
  readonly key: string;
  readonly directory: string;
  readonly size: number;
}

/**
 * `kept` is the number of untouched partitions, and `members` are the replaced members of
 * `outputs()` that have none.
 */
export function countChanges(
  removed: readonly PartitionFile[],
  added: readonly PartitionFile[],
  kept: number,
  members: readonly ReplacedDirectory[] = [],
): PartitionChanges {
  const before = sumByPartition(removed);
  const after = sumByPartition(added);
  const replaced = [...after.values()].flatMap(({ key, directory, size }) => {
    const old = before.get(key);
    return old === undefined ? [] : { directory, bytesBefore: old.size, bytesAfter: size };
  });
  return {
    added: after.size - replaced.length,
    replaced: replaced.length,
    removed: before.size - replaced.length,
    kept,
    replacedDirectories: [...replaced, ...members].sort((a, b) =>
      compareStrings(a.directory, b.directory),
    ),
  };
}

/** Returns the total size of each partition, by its key. */
function sumByPartition(files: readonly PartitionFile[]): Map<string, PartitionFile> {
  const totals = new Map<string, PartitionFile>();
  for (const file of files)
    totals.set(file.key, { ...file, size: file.size + (totals.get(file.key)?.size ?? 0) });
  return totals;
}
