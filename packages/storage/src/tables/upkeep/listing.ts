// Lists the files in a lake table's directory, from which a vacuum chooses those to delete. It
// skips symbolic links, nested tables and Delta Lake's log. An "orphan" is a data file that no
// version lists, such as one of a failed run.
import { posix } from 'node:path';
import {
  isSymbolicLink,
  isWorkspace,
  requestAll,
  type DirectoryEntry,
  type FileSystem,
} from '@lisping/storage/io';
import type { LakeTable } from '../lake-table.ts';
import { listIcebergMetadata } from '../metadata/files.ts';
import { ownsDirectory } from '../metadata/trust.ts';
import { isRunDirectory } from '../run-directory.ts';

/** The names of data files, and of Delta Lake's deletion vectors. */
const TABLE_FILE = /^[^._].*\.parquet$|^deletion_vector_.*\.bin$/s;

/** The paths within a directory that make it a table, by format. Iceberg has no such fixed name. */
const MARKERS = [
  { format: 'Delta Lake', path: '_delta_log' },
  { format: 'Hudi', path: '.hoodie' },
  { format: 'Paimon', path: 'schema/schema-0' },
  { format: 'Paimon', path: 'snapshot/LATEST' },
  { format: 'Spark stream', path: '_spark_metadata' },
] as const;

/**
 * The names that Iceberg's writers give to metadata files. A table may keep those in any directory.
 */
const ICEBERG_METADATA = /^(v\d+|\d+-[\da-f-]{36})(\.gz)?\.metadata\.json(\.gz)?$/;

/** A file or a directory with the metadata of a table. */
interface FoundMetadata {
  readonly format: (typeof MARKERS)[number]['format'] | 'Iceberg';
  readonly location: string;
}

interface StoredEntry {
  readonly location: string;
  /**
   * In milliseconds since 1970. An entry of unknown age has Infinity, and so never counts as old.
   */
  readonly modifiedMs: number;
}

export interface StoredFile extends StoredEntry {
  readonly size: number;
  /**
   * True if the file is named and placed like data or a deletion vector. No other file is ever
   * taken for an orphan.
   */
  readonly mayBeOrphan: boolean;
}

export interface TableListing {
  readonly files: StoredFile[];
  /**
   * The directories of single runs. No other writer uses them, so they can be deleted once they are
   * empty.
   */
  readonly runDirectories: StoredEntry[];
  /**
   * The metadata of all tables that have this directory as their root, including the table's own.
   */
  readonly metadata: FoundMetadata[];
  /** The subdirectories that were skipped because they are tables. */
  readonly nestedTables: string[];
}

interface Directory {
  readonly location: string;
  /** False in and below a directory that belongs to another tool. */
  readonly mayHoldData: boolean;
  /** True if no data file in it can be another owner's. */
  readonly isOwned: boolean;
}

export async function listTable(
  files: FileSystem,
  table: Pick<LakeTable, 'root' | 'kind'>,
): Promise<TableListing> {
  const { root } = table;
  const listing: TableListing = { files: [], runDirectories: [], metadata: [], nestedTables: [] };
  /** Adds the entries of a directory to the listing, and returns its subdirectories. */
  const visit = async (directory: Directory): Promise<Directory[]> => {
    const entries = (await files.list(directory.location)) ?? [];
    const metadata = await findMetadata(files, directory.location, entries);
    if (directory.location !== root && metadata.length > 0) {
      listing.nestedTables.push(directory.location);
      return [];
    }
    for (const found of metadata) listing.metadata.push(found);
    const inner: Directory[] = [];
    for (const { name, status: listed } of entries) {
      const location = `${directory.location}/${name}`;
      if (name === '_delta_log' || isSymbolicLink(location)) continue;
      const {
        kind,
        size = 0,
        modifiedMs = Infinity,
      } = listed ?? (await files.status(location)) ?? {};
      if (kind === 'file') {
        const mayBeOrphan = directory.mayHoldData && directory.isOwned && TABLE_FILE.test(name);
        listing.files.push({ location, size, modifiedMs, mayBeOrphan });
        if (ICEBERG_METADATA.test(name) && directory.location !== `${root}/metadata`)
          listing.metadata.push({ format: 'Iceberg', location });
      } else if (kind === 'directory') {
        inner.push({
          location,
          mayHoldData: directory.mayHoldData && mayHoldData(name),
          isOwned: directory.isOwned || isRunDirectory(name) || isWorkspace(name),
        });
        if (directory.mayHoldData && isRunDirectory(name))
          listing.runDirectories.push({ location, modifiedMs });
      }
    }
    return inner;
  };
  let level: Directory[] = [{ location: root, mayHoldData: true, isOwned: ownsDirectory(table) }];
  while (level.length > 0) level = (await requestAll(level, visit)).flat();
  return listing;
}

/**
 * Returns true if a subdirectory may hold the table's data files. Most hidden directories do not:
 * they belong to other tools, and hold such things as the state of a stream.
 */
function mayHoldData(name: string): boolean {
  if (name === '_change_data' || isWorkspace(name)) return true;
  return name !== 'metadata' && !/^[._]/.test(name);
}

/** Returns the metadata that makes a directory the root of a table. */
async function findMetadata(
  files: FileSystem,
  directory: string,
  entries: readonly DirectoryEntry[],
): Promise<FoundMetadata[]> {
  const hasEntry = (wanted: string): boolean => entries.some(({ name }) => name === wanted);
  const iceberg = hasEntry('metadata')
    ? await listIcebergMetadata(files, `${directory}/metadata`)
    : [];
  const found = iceberg.map((location): FoundMetadata => ({ format: 'Iceberg', location }));
  for (const { format, path } of MARKERS) {
    const location = `${directory}/${path}`;
    if (
      hasEntry(path) ||
      (hasEntry(posix.dirname(path)) && (await files.status(location)) !== null)
    )
      found.push({ format, location });
  }
  return found;
}

/**
 * Deletes a directory if it holds no file, and otherwise its subdirectories that hold none. Returns
 * true if it is gone.
 */
export async function pruneDirectory(files: FileSystem, directory: string): Promise<boolean> {
  const entries = await files.list(directory);
  if (entries === null) return true;
  let isEmpty = true;
  for (const { name, status } of entries) {
    const location = `${directory}/${name}`;
    const isDirectory =
      !isSymbolicLink(location) && (status ?? (await files.status(location)))?.kind === 'directory';
    if (!isDirectory || !(await pruneDirectory(files, location))) isEmpty = false;
  }
  if (isEmpty) await files.delete(directory);
  return isEmpty;
}
