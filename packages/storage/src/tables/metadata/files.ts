// Reads the files that a table's metadata names.
import { isUrl, type ByteRange, type InputFormat } from '@lisping/core';
import { visitRecords } from '@lisping/core/formats/first-records';
import { readStatistics, type FileStatistics } from '@lisping/core/formats/tables';
import {
  fileAt,
  isHdfs,
  isViewFs,
  NATIVE_STYLE,
  readAll,
  runRangeReader,
  splitOrigin,
  storeOf,
  toLocation,
  type FileRef,
  type FileSystem,
  type PathStyle,
} from '@lisping/storage/io';
import { missingFileError, unsupportedError } from '../errors.ts';
import type { MetadataBudget } from './budget.ts';

export type ReadableFiles = Pick<FileSystem, 'status' | 'list' | 'read' | 'openMetastore'>;

const CHUNK_BYTES = 256 * 1024;
const SCHEME = /^([a-z][a-z\d+.-]+):(?=\/)/i;
const DRIVE = /^[a-z]:[\\/]/i;

/** Returns true for a URL, and for a path that starts at a root. */
export function isAbsolute(path: string): boolean {
  return path.startsWith('/') || DRIVE.test(path) || SCHEME.test(path);
}

/**
 * Returns true for a path, or a URL that `resolveUrl` converts to a path on this machine if it is
 * given no table.
 */
export function isLocalUrl(url: string): boolean {
  return (SCHEME.exec(url)?.[1]?.toLowerCase() ?? 'file') === 'file';
}

/**
 * Converts a URL in a table's metadata to a location. `table` is the location of the table, if it
 * is known. A path without a scheme is in the table's file system.
 *
 * @throws `LISPING_E_TABLE_FORMAT` for an unknown file system, or if a remote table names a file of
 * this machine.
 */
export function resolveUrl(url: string, table = '', style: PathStyle = NATIVE_STYLE): string {
  const [origin] = splitOrigin(table);
  const path = url.replace(/(?<=[^/])\/+$/, '');
  const scheme = SCHEME.exec(path)?.[1]?.toLowerCase();
  if (origin === '' && scheme === undefined) return toLocation(path, style);
  // Without a slash between them, a relative path would extend the name of the host or the bucket.
  if (scheme === undefined) return path.startsWith('/') ? origin + path : `${origin}/${path}`;
  const location = toLocation(path, style);
  if (scheme === 'file' && origin === '' && !isUrl(location)) return location;
  // Only a URL of HDFS may lack the host, as `hdfs:/a` does.
  if (isHdfs(location) || (isUrl(path) && storeOf(location) !== undefined)) return location;
  if (isViewFs(url)) {
    const hint =
      'If the table is a plain directory, as a Hive table is, name the directory behind the mount point, as hdfs://NAMESERVICE/PATH. Otherwise copy the table to such a location, for example with Spark.';
    throw unsupportedError(table || url, 'read', `a location in viewfs, ${url}`, hint);
  }
  throw unsupportedError(table || url, 'read', `a file in another file system, ${url}`);
}

/**
 * @throws `LISPING_E_INPUT_MISSING`, as `createError` words it, if the file is missing or empty.
 */
export async function findFile(
  files: Pick<FileSystem, 'status'>,
  location: string,
  createError: typeof missingFileError = missingFileError,
): Promise<FileRef> {
  const status = await files.status(location);
  if (status?.kind !== 'file') throw createError(location, 'missing');
  if (status.size === 0) throw createError(location, 'empty');
  return fileAt(location, status);
}

/** Reads the row count and the statistics in the footer of a Parquet file. */
export async function readFooter(files: ReadableFiles, location: string): Promise<FileStatistics> {
  const file = await findFile(files, location);
  return await runRangeReader(files, file, readStatistics(file.size));
}

export async function readBytes(
  files: Omit<ReadableFiles, 'list'>,
  location: string,
  range?: ByteRange,
): Promise<Buffer> {
  const { buffer, byteOffset, length } = await readAll(
    files,
    await findFile(files, location),
    range,
  );
  return Buffer.from(buffer, byteOffset, length);
}

/**
 * Reads all records of a file into memory.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if they exceed the budget.
 */
export async function readRecords<R>(
  files: ReadableFiles,
  location: string,
  format: InputFormat<R>,
  budget: MetadataBudget,
): Promise<R[]> {
  const records: R[] = [];
  await forEachRecord(files, location, format, (record) => {
    budget.charge(record, location);
    records.push(record);
  });
  return records;
}

export async function forEachRecord<R>(
  files: ReadableFiles,
  location: string,
  format: InputFormat<R>,
  visit: (record: R) => void,
): Promise<void> {
  const file = await findFile(files, location);
  const onRecord = (record: R): boolean => {
    visit(record);
    return true;
  };
  await runRangeReader(
    files,
    file,
    visitRecords(format, file, { chunkBytes: CHUNK_BYTES, warn() {}, onRecord }),
  );
}

/**
 * Returns the locations of Iceberg's metadata files in a directory, which is usually a table's
 * `metadata`.
 */
export async function listIcebergMetadata(
  files: Pick<FileSystem, 'list'>,
  directory: string,
): Promise<string[]> {
  const entries = (await files.list(directory)) ?? [];
  return entries
    .filter(({ name }) => /^[^.].*\.metadata\.json(\.gz)?$/.test(name))
    .map(({ name }) => `${directory}/${name}`);
}
