// Turns a Hive table into the list of files that a run reads.
//
// The metastore, and not the table's directory, says which partitions exist and where they are. For
// example, with a filter on `dt === '2026-03-01'`, one call gives the names of all partitions, the
// filter keeps one name, a second call gives its location and format, and only that directory is
// listed.
import {
  compareStrings,
  createWarning,
  plural,
  type ColumnTexts,
  type TableFile,
  type Warning,
} from '@lisping/core';
import { DEFAULT_PARTITION } from '@lisping/core/formats/partitions';
import { createLengthEnforcer } from '@lisping/core/formats/tables';
import {
  requestAll,
  type FileRef,
  type InputFinder,
  type MetastorePartition,
  type MetastoreReader,
} from '@lisping/storage/io';
import { resolveUrl } from '../metadata/files.ts';
import { warnOfOutsideFiles } from '../metadata/trust.ts';
import { describePartition, rootPathOf, type FileFilter, type TableFiles } from '../table.ts';
import { parsePartitionValues } from './partition-names.ts';
import { identifyFormat, parseTextLayout } from './storage.ts';
import { createRefuse, type HiveTable } from './table.ts';

/** The directory of one partition, or of a table without partitions. */
export interface HiveDirectory {
  readonly location: string;
  /** What all its files share. */
  readonly metadata: TableFile;
}

/** The directories of a table that the filters leave to read. */
export interface HiveSelection extends Pick<TableFiles, 'partitions'> {
  readonly directories: readonly HiveDirectory[];
}

/** @throws `LISPING_E_TABLE_FORMAT` if a partition that the filter keeps cannot be read. */
export async function selectDirectories(
  metastore: MetastoreReader,
  table: HiveTable,
  filter?: FileFilter,
): Promise<HiveSelection> {
  if (table.partitionColumns.length === 0) {
    const metadata = describeFiles(table, { ...table.definition, values: [] });
    return { directories: [{ location: table.root, metadata }] };
  }
  const names = await listPartitionNames(metastore, table);
  const isRejected = await filter?.rejects(
    names.map((name) => describePartition(table, toConstants(table, parsePartitionValues(name)))),
  );
  const kept = names.filter((_, at) => isRejected?.[at] !== true);
  const skipped = names.filter((_, at) => isRejected?.[at] === true);
  const directories = await fetchDirectories(metastore, table, kept);
  return {
    directories,
    partitions: {
      read: directories.length,
      skipped: skipped.map((name) => `${table.root}/${name}`),
    },
  };
}

export async function listPartitionNames(
  metastore: MetastoreReader,
  { name }: HiveTable,
): Promise<string[]> {
  return (await metastore.listPartitionNames(name)).sort(compareStrings);
}

/**
 * Returns the partitions sorted by their values, since the order of the metastore's database must
 * not decide an output.
 */
export async function fetchDirectories(
  metastore: MetastoreReader,
  table: HiveTable,
  names: readonly string[],
): Promise<HiveDirectory[]> {
  const partitions = await metastore.getPartitions(table.name, names);
  partitions.sort((a, b) => compareStrings(a.values.join('\0'), b.values.join('\0')));
  return partitions.map((partition) => ({
    metadata: describeFiles(table, partition),
    location: resolveUrl(partition.storage.location, table.root),
  }));
}

function toConstants({ partitionColumns }: HiveTable, values: readonly string[]): ColumnTexts {
  const entries = partitionColumns.map(({ name, type }, at) => {
    const value = values[at] ?? DEFAULT_PARTITION;
    // Hive makes no partition for an empty string, but puts such rows in that of null.
    if (value === DEFAULT_PARTITION || value === '') return [name, null] as const;
    return [name, createLengthEnforcer(type)?.(value) ?? value] as const;
  });
  return Object.fromEntries(entries);
}

function describeFiles(table: HiveTable, partition: MetastorePartition): TableFile {
  const { definition, location, columns, partitionColumns } = table;
  const { storage, values } = partition;
  const name = partitionColumns.map((column, at) => `${column.name}=${values[at]}`).join('/');
  const refuse = createRefuse(name === '' ? location : `${location} (partition ${name})`, 'read');
  if (storage.location === '') refuse('no location');
  // As in Hive, a partition inherits the properties that it does not set.
  const properties = {
    ...definition.storage.serdeProperties,
    ...definition.properties,
    ...storage.serdeProperties,
    ...partition.properties,
  };
  const format = identifyFormat(storage, properties, refuse);
  const metadata = { root: rootPathOf(table), columns, constants: toConstants(table, values) };
  if (format !== 'text' && format !== 'SequenceFile') return metadata;
  return { ...metadata, textLayout: parseTextLayout(properties, refuse) };
}

/**
 * Lists the selected directories, with their subdirectories, and without hidden and empty files.
 */
export async function listDirectories(
  finder: InputFinder,
  table: HiveTable,
  { directories, partitions }: HiveSelection,
): Promise<TableFiles> {
  const listings = await requestAll(directories, ({ location }) => finder.findBelow(location));
  const files = directories.flatMap(({ metadata }, at): FileRef[] =>
    (listings[at] ?? [])
      .filter(({ size }) => size > 0)
      .map((file) => ({ ...file, base: { table: metadata } })),
  );
  const missing = directories.filter((_, at) => listings[at] === null);
  const warnings = [
    ...warnOfMissing(table, missing),
    ...warnOfOutsideFiles(
      table.root,
      files.map(({ location }) => location),
    ),
  ];
  const hasEmptyFiles = listings.some((listing) => listing?.some(({ size }) => size === 0));
  return { files, skippedFiles: 0, hasEmptyFiles, ...(partitions && { partitions }), warnings };
}

function warnOfMissing(table: HiveTable, missing: readonly HiveDirectory[]): Warning[] {
  const [first] = missing;
  if (first === undefined) return [];
  const others =
    missing.length === 1 ? '' : `. The same goes for ${plural(missing.length - 1, 'other')}`;
  const message = `The directory ${first.location} of ${table.location} does not exist, so it has no rows${others}`;
  // A new table need not have a directory yet, but a load has registered each partition.
  const isPartition = table.partitionColumns.length > 0;
  const kind = isPartition ? 'LISPING_W_MISSING_DIRECTORY' : 'LISPING_W_MISSING_DIRECTORY.table';
  return [createWarning(kind, message)];
}
