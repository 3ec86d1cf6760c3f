// The names by which a metastore knows partitions. They are spelled like directories, wherever the
// files really are.
import { DEFAULT_PARTITION, parsePartitionName } from '@lisping/core/formats/partitions';

/**
 * Returns the values of a partition as the metastore has them: `['2026', 'a/b']` for
 * `year=2026/shop=a%2Fb`.
 */
export function parsePartitionValues(name: string): string[] {
  return name.split('/').map((level) => parsePartitionName(level)?.value ?? DEFAULT_PARTITION);
}
