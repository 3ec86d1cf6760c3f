// Refuses staged rows that belong to a partition which the user has not named, in a directory or a
// lake table.
import { fileAt, runRangeReader, type FileSystem, type StagingArea } from '../file-system.ts';
import { otherPartitionError, type NamedPartitions } from '../load-rules/named-partitions.ts';
import { childOf } from '../location.ts';
import { layoutOf, type OutputLayout } from './partitions.ts';

/**
 * @throws `LISPING_E_OTHER_PARTITION`, with the first such row. In S3, a staged file cannot be read
 * to show it.
 */
export async function assertStagedInNamed(
  files: FileSystem,
  staging: StagingArea,
  { named, layouts, member = '' }: StagedOutput,
): Promise<void> {
  if (named === null) return;
  const staged = await staging.list();
  const others = named.findOthers(
    staged.map((file) => ({ ...file, path: childOf(member, file.path) })),
  );
  if (others[0] === undefined) return;
  const path = others[0].path.slice(member === '' ? 0 : member.length + 1);
  const schema = layoutOf(path, layouts)?.schema;
  const location = childOf(staging.directory, path);
  const status = staging.isAtomic ? await files.status(location) : null;
  if (schema === undefined || status === null) throw otherPartitionError(others, undefined);
  const { showFirstRow } = await import('@lisping/core/formats/fit');
  const file = fileAt(location, status);
  throw otherPartitionError(others, await runRangeReader(files, file, showFirstRow(schema, file)));
}

interface StagedOutput {
  readonly named: NamedPartitions | null;
  readonly layouts: readonly OutputLayout[];
  /**
   * Present if the area holds only this member of `outputs()`. The names of its partitions start
   * with it.
   */
  readonly member?: string | undefined;
}
