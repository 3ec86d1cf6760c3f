// Describes a directory to the rules of a load, which are the same for every kind of table.
import { posix } from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  fileAt,
  runRangeReader,
  type FileRef,
  type FileSystem,
  type ListedFile,
  type StagedFile,
} from '../file-system.ts';
import { requestAll } from '../in-parallel.ts';
import {
  formatPartition,
  NamedPartitions,
  withoutLastNulls,
  type PartitionValues,
} from '../load-rules/named-partitions.ts';
import type { MeasuredFile, ReplacedTable } from '../load-rules/shrink.ts';
import type { MemberPartitions } from '../load-rules/stale-partitions.ts';
import { holdsRows } from '../load-rules/stops.ts';
import { childOf, isWithin } from '../location.ts';
import { isHidden, isPartition, tableOf } from '../table/names.ts';
import { holdsData, listFiles, type StoredFile } from '../table/tree.ts';
import type { CommitRequest } from './commit-request.ts';
import {
  layoutOf,
  parsePartitions,
  partitioningOf,
  partitionKey,
  partitionOfFile,
  type OutputLayout,
} from './partitions.ts';

/** The size of a gzip file without content, as a task without rows leaves under `--compress`. */
export const EMPTY_GZIP_BYTES = 20;

/** Returns each member of `outputs()`, or else the whole output. The commit removes `oldFiles`. */
export function describeTables(
  files: FileSystem,
  { location, options, load, staged, staging }: CommitRequest,
  oldFiles: readonly StoredFile[],
): ReplacedTable[] {
  const { layouts } = load;
  const { tableName } = options;
  const findStaged = async (path: string): Promise<FileRef | null> => {
    const file = childOf(staging.directory, path);
    const status = staging.isAtomic ? await files.status(file) : null;
    return status && fileAt(file, status);
  };
  // With `all`, the program may drop the partitions of a table, or one of its members.
  const oldData = oldFiles.filter(holdsData);
  const partitioned = new Set([
    ...layouts.filter((each) => each.partitionBy.length > 0).map((each) => each.directory),
    ...oldData.flatMap(({ path }) => findPartitionedTable(path) ?? []),
  ]);
  const dropped = oldData
    .filter(({ path }) => !layoutOf(path, layouts) && findPartitionedTable(path) === null)
    .map(({ path }) => path.split('/').slice(0, -1).join('/'));
  const directories = [...partitioned, ...layouts.map((each) => each.directory), ...dropped];
  return [...new Set(directories)].map((directory) => {
    const layout = layouts.find((each) => each.directory === directory);
    const isParquet = layout?.schema?.format === 'parquet';
    const isWithoutRows = createEmptinessTest(layout?.header);
    const list = async (
      all: readonly (StagedFile & Partial<StoredFile>)[],
    ): Promise<MeasuredFile[]> =>
      all
        .filter((file) => holdsData(file) && isWithin(file.path, directory))
        .map(({ path, size, records, ref }) => {
          const partition = partitionOfFile(path) ?? directory;
          return {
            key: partitionKey(partition, layouts),
            directory: posix.relative(directory, partition),
            size,
            rows: isWithoutRows({ path, size }) ? 0 : records,
            readRows: async () =>
              isParquet ? await readRows(files, ref ?? (await findStaged(path))) : null,
          };
        });
    const isPartitionItself = directory === '' && tableOf(location).output !== '';
    return {
      name: tableName ?? childOf(location, directory),
      member: directory === '' ? undefined : layout?.directory,
      mayBeReport: tableName === undefined && !isPartitionItself,
      hasPartitions: partitioned.has(directory),
      listRemoved: () => list(oldFiles),
      listAdded: () => list(staged),
    };
  });
}

/**
 * Returns the partitions of a directory whose files have no rows, or null if there are none.
 * `emptyBytes` is the size of a binary file without rows.
 */
export async function findEmptyPartitions(
  files: FileSystem,
  location: string,
  [layout]: readonly OutputLayout[],
  emptyBytes: number | undefined,
): Promise<NamedPartitions | null> {
  if (layout === undefined || layout.partitionBy.length === 0) return null;
  const partitioning = partitioningOf(layout);
  const isWithoutRows = createEmptinessTest(layout.header);
  const stored = (await listFiles(files, location)).filter(
    ({ path }) => !path.split('/').some(isHidden),
  );
  const byPartition = [...Map.groupBy(stored, ({ path }) => partitionOfFile(path) ?? '')];
  const areEmpty = await requestAll(byPartition, async ([path, found]) => {
    if (parsePartitions([path], partitioning)[0]?.length !== layout.partitionBy.length)
      return false;
    const counted = found.filter(holdsData).map((file) => ({
      size: file.size,
      rows: isWithoutRows(file) || file.size === emptyBytes ? 0 : null,
      readRows: async () =>
        layout.schema?.format === 'parquet' ? await readRows(files, file.ref ?? null) : null,
    }));
    return !(await holdsRows(counted));
  });
  const valuesOf = (isEmpty: boolean): PartitionValues[] =>
    parsePartitions(
      byPartition.filter((_, at) => areEmpty[at] === isEmpty).map(([path]) => path),
      partitioning,
    );
  // The empty `day=2/shop=null` stands for all of `day=2`, so it ends once that day has rows.
  const filled = valuesOf(false);
  const names = valuesOf(true)
    .map(withoutLastNulls)
    .filter((name) => !filled.some((values) => name.every((value, at) => value === values[at])));
  if (names.length === 0) return null;
  const paths = names.map((name) => formatPartition(name, partitioning));
  return new NamedPartitions(paths, [partitioning], () => names);
}

/** Returns a test for the text files that have no content, or only the header of an empty day. */
function createEmptinessTest(header = ''): (file: ListedFile) => boolean {
  const gzipBytes = header === '' ? EMPTY_GZIP_BYTES : gzipSync(header).length;
  return ({ path, size }) =>
    path.endsWith('.gz')
      ? size <= EMPTY_GZIP_BYTES || size === gzipBytes
      : size === Buffer.byteLength(header);
}

async function readRows(files: FileSystem, file: FileRef | null): Promise<number | null> {
  const { countParquetRows } = await import('@lisping/core/formats/fit');
  return file && (await runRangeReader(files, file, countParquetRows(file)));
}

/**
 * Returns the directory above the partitions of a file, such as `sales` for
 * `sales/day=1/part-00000`, or null.
 */
function findPartitionedTable(path: string): string | null {
  const directories = path.split('/').slice(0, -1);
  const depth = directories.findIndex(isPartition);
  return depth === -1 ? null : directories.slice(0, depth).join('/');
}

/** Describes the members that have partitions. `existing` are the paths of their old partitions. */
export function describeMembers(
  { load: { layouts }, staged }: CommitRequest,
  existing: readonly string[],
): MemberPartitions[] {
  const written = listFilledPartitions(staged);
  return layouts
    .filter(({ partitionBy }) => partitionBy.length > 0)
    .map((layout) => {
      const partitioning = partitioningOf(layout);
      return {
        ...partitioning,
        inputs: layout.inputs ?? [],
        existing: parsePartitions(existing, partitioning),
        written: parsePartitions(written, partitioning),
      };
    });
}

/** Returns the paths of the partitions in which one of these files has data. */
function listFilledPartitions(files: readonly ListedFile[]): string[] {
  return [...new Set(files.filter(holdsData).flatMap(({ path }) => partitionOfFile(path) ?? []))];
}
