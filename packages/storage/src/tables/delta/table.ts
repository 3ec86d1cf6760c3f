// Presents a snapshot of a Delta Lake table as a `LakeTable`.
import { createWarning, formatCount, type TableColumn, type Warning } from '@lisping/core';
import { corruptError, unsupportedError } from '../errors.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import { warnOfOutsideFiles } from '../metadata/trust.ts';
import { canonicalText } from '../metadata/values.ts';
import type { DataFile, LakeTable } from '../lake-table.ts';
import type { AddAction, FileAction } from './actions.ts';
import { locateVector, readDeletedRows } from './deleted-rows.ts';
import { logDirectoryOf, NO_VERSION, resolvePath, vectorIdOf, type Snapshot } from './log.ts';
import { parseSchema } from './schema.ts';
import { parseRanges, parseRowCount } from './statistics.ts';

const READER_VERSION_MAX = 3;
/**
 * The reader features that Lisping accepts. It cannot read a `variant` column, but can read the
 * columns beside it.
 */
const READER_FEATURES = [
  'columnMapping',
  'deletionVectors',
  'timestampNtz',
  'typeWidening',
  'v2Checkpoint',
  'vacuumProtocolCheck',
  'variantShredding',
  'variantType',
];
const COMMITS_WITHOUT_CHECKPOINT_MAX = 1000;

/**
 * @throws `LISPING_E_TABLE_FORMAT` if the table is corrupt, or has a feature that Lisping cannot
 * read.
 */
export function deltaTable(files: ReadableFiles, snapshot: Snapshot): LakeTable {
  assertReadable(snapshot);
  const { root, version } = snapshot;
  const { columns, partitionColumns } = parseSchema(snapshot);
  const readers = partitionColumns.map((column) => createPartitionReader(root, column));
  const partitionNames = partitionColumns.map(({ name }) => name);
  const dataFiles = snapshot.files.map((add): DataFile => {
    const { stats, deletionVector } = add;
    const partition = readers.map((read) => read(add));
    return {
      location: resolvePath(root, add.path),
      size: add.size,
      identity: identityOf(add),
      constants: Object.fromEntries(
        partitionColumns.map(({ name }, at) => [name, partition[at] ?? null]),
      ),
      partitionColumns: partitionNames,
      partition,
      hasEmptyPartitionValue: [...add.partitionValues.values()].includes(''),
      isEmpty: () => parseRowCount(stats ?? '{}') === 0,
      rangesOf: (wanted) => parseRanges(stats ?? '{}', wanted),
      async countRows() {
        const stored = parseRowCount(stats ?? '{}');
        return stored === null ? null : stored - (deletionVector?.cardinality ?? 0);
      },
      readDeletedRows: deletionVector
        ? () => readDeletedRows(files, root, deletionVector)
        : undefined,
    };
  });
  if (new Set(dataFiles.map(({ location }) => location)).size < dataFiles.length)
    throw corruptError(logDirectoryOf(root), 'it lists a file twice');
  const locations = snapshot.files.flatMap((add) => locationsOf(root, add));
  return {
    kind: 'Delta Lake',
    root,
    version: version === NO_VERSION ? null : String(version),
    columns,
    files: dataFiles,
    locations,
    warnings: [
      ...warnOfOutsideFiles(root, [...locations, ...snapshot.sidecars]),
      ...checkpointWarnings(snapshot),
    ],
  };
}

/** Returns the locations of a data file, and of its deletion vector if that has a file. */
export function locationsOf(root: string, { path, deletionVector }: FileAction): string[] {
  const vector = deletionVector && locateVector(root, deletionVector);
  return vector ? [resolvePath(root, path), vector] : [resolvePath(root, path)];
}

/** Returns the `DataFile.identity` of a file. */
export function identityOf(action: FileAction): string {
  return `${action.path}\0${vectorIdOf(action)}`;
}

function assertReadable({ root, protocol, metadata }: Snapshot): void {
  const { minReaderVersion: version, readerFeatures: features } = protocol;
  if (version > READER_VERSION_MAX)
    throw unsupportedError(root, 'read', `reader version ${version}`);
  const unknown = features?.find(
    (name) => !READER_FEATURES.includes(name.replace(/-preview$/, '')),
  );
  if (unknown !== undefined) throw unsupportedError(root, 'read', `the feature ${unknown}`);
  const { provider } = metadata.format;
  if (provider.toLowerCase() !== 'parquet')
    throw unsupportedError(root, 'read', `${provider} files`);
}

/** Returns a function that gives the text of a file's value in a partition column. */
function createPartitionReader(
  root: string,
  column: TableColumn,
): (add: AddAction) => string | null {
  const { name, type, storedNames: [stored = name] = [] } = column;
  const known = new Map<string, string>();
  const convert = (text: string): string => {
    const converted =
      type === 'bytes' ? Buffer.from(text).toString('base64') : canonicalText(type, text);
    // A value that Lisping's types cannot hold, such as NaN, keeps its text. Only a program that
    // reads it then fails.
    return converted ?? text;
  };
  return ({ path, partitionValues }) => {
    const text = partitionValues.get(stored);
    const isAbsent = text === undefined && !column.isNullable;
    if (isAbsent)
      throw corruptError(
        logDirectoryOf(root),
        `${path} has no value for the partition column "${name}"`,
      );
    // An empty text also stands for null.
    return text ? known.getOrInsertComputed(text, convert) : null;
  };
}

function checkpointWarnings({ root, version, checkpointVersion }: Snapshot): Warning[] {
  const commitsRead = version - checkpointVersion;
  if (commitsRead <= COMMITS_WITHOUT_CHECKPOINT_MAX) return [];
  const message = `The table ${root} has ${formatCount(commitsRead)} commits since its last checkpoint, which every run must read`;
  return [createWarning('LISPING_W_NO_CHECKPOINT', message)];
}
