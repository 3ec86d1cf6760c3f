// Chooses the files that a compaction merges. A file is small if it has less than half the target
// size. The small files of a partition are divided evenly into groups of at least that size, and
// each group becomes one new file.
//
// For example, with a target of 128 MiB, 300 files of 1 MiB give two groups of 150. Filling each
// group to 128 MiB would leave a third file of 44 MiB, which is small again.
import type { DataFile } from '../lake-table.ts';

type SizedFile = Pick<DataFile, 'size' | 'partition'>;

export function isSmall({ size }: SizedFile, targetBytes: number): boolean {
  return size < targetBytes / 2;
}

/**
 * Returns the groups of each partition that has several of `smallFiles`. The files keep their
 * order, so that rows which were loaded together stay together, and the statistics of the new files
 * can still rule them out.
 */
export function groupByPartition<F extends SizedFile>(
  smallFiles: readonly F[],
  targetBytes: number,
): F[][][] {
  const partitions = Map.groupBy(smallFiles, (file) => JSON.stringify(file.partition));
  return [...partitions.values()]
    .filter((files) => files.length > 1)
    .map((files) => divideEvenly(files, targetBytes));
}

export function sumSizes(files: readonly SizedFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}

/**
 * Lays the files end to end, cuts that length into equal shares, and puts each file in the share in
 * which it starts.
 */
function divideEvenly<F extends SizedFile>(files: readonly F[], targetBytes: number): F[][] {
  const total = sumSizes(files);
  const count = Math.max(1, Math.floor(total / targetBytes));
  let group: F[] = [];
  const groups = [group];
  let start = 0;
  for (const file of files) {
    if (groups.length < count && start >= (total * groups.length) / count) {
      group = [];
      groups.push(group);
    }
    group.push(file);
    start += file.size;
  }
  return groups;
}
