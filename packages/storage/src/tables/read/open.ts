// Opens the table that an input names.
import { LispingError } from '@lisping/core';
import { parseTime } from '@lisping/core/formats/tables';
import type { TableLocation } from '@lisping/storage/io';
import { DeltaHistory } from '../delta/history.ts';
import { missingVersionError } from '../errors.ts';
import { IcebergHistory } from '../iceberg/history.ts';
import { readMetadata } from '../iceberg/metadata.ts';
import { SnapshotReader } from '../iceberg/table.ts';
import { resolveUrl, type ReadableFiles } from '../metadata/files.ts';
import type { LakeTable, TableHistory } from '../lake-table.ts';

/** A version of a table that a run reads. */
export interface TableSource {
  readonly table: LakeTable;
  /**
   * False if the input names a version, as in `sales@3`. A run that writes such rows back to the
   * table may mean to undo later commits, so those commits do not count as conflicts.
   */
  readonly isCurrent: boolean;
}

/**
 * Opens `TABLE`, `TABLE@A`, `TABLE@A..B` or `TABLE@A..`, where A and B are versions or times. A
 * range has only the rows that were appended after A, up to B or the current version.
 *
 * @throws `LISPING_E_INPUT_MISSING`, `LISPING_E_NOT_APPENDED`, `LISPING_E_TABLE_FORMAT`, or
 * `LISPING_E_CONFIG` for a catalog.
 */
export async function openTable(files: ReadableFiles, location: TableLocation): Promise<LakeTable> {
  const history = await openHistory(files, location);
  const { version } = location;
  if (version === undefined) return await history.open();
  const [, since, until] = /^(.+?)\.\.(.+)?$/s.exec(version) ?? [];
  if (since === undefined) return await history.open(await resolveVersion(history, version));
  return await history.openAppended(
    await resolveVersion(history, since),
    until === undefined ? undefined : await resolveVersion(history, until),
  );
}

/**
 * Resolves the text after `@`. A time gives the version that was current then. Other text is
 * returned unchanged.
 */
export async function resolveVersion(history: TableHistory, text: string): Promise<string> {
  // Only text with a time of day counts as a time, since a date such as 2026-03-01 may be the name
  // of a tag.
  const time = text.includes(':') ? parseTime(text) : undefined;
  if (time === undefined) return text;
  if (!time.hasZone) {
    throw new LispingError('LISPING_E_USAGE', `The time in ${history.name}@${text} needs a zone`, {
      hint: `Write ${text}Z for UTC, or add an offset such as +01:00.`,
    });
  }
  const version = await history.versionAt(time.milliseconds);
  if (version !== null) return version;
  const choices =
    'The table did not exist then, or that version has expired. `lisping table history TABLE` lists the times of its versions.';
  throw missingVersionError(history.name, `at ${text}`, choices);
}

/**
 * Opens the history of a Delta Lake directory, of an Iceberg metadata file, or of a table in a
 * catalog.
 */
export async function openHistory(
  files: ReadableFiles,
  { kind, location }: TableLocation,
): Promise<TableHistory> {
  if (kind === 'delta') return new DeltaHistory(files, location);
  if (kind === 'iceberg-metadata') {
    const [, root] =
      /^(?:(.*)\/)?metadata\/[^/]+$/s.exec(location)?.map((part) => part ?? '.') ?? [];
    const metadata = await readMetadata(files, location);
    // A metadata file in HDFS or S3 must not place its table on this machine.
    const options = { root: root ?? resolveUrl(metadata.location, location) };
    return new IcebergHistory(new SnapshotReader(files, metadata, options));
  }
  const status = await files.status(location);
  if (status === null) {
    throw new LispingError('LISPING_E_INPUT_MISSING', `The catalog has no table ${location}`, {
      hint: 'Check the namespace and the name, and that LISPING_CATALOG and LISPING_CATALOG_WAREHOUSE select the right catalog.',
    });
  }
  // `files` presents a table in a catalog as a file with its metadata, and each `status` is a
  // request to the catalog. Reusing the status from above saves a second request.
  const metadata = await readMetadata(
    { status: async () => status, read: (file, range) => files.read(file, range) },
    location,
  );
  return new IcebergHistory(new SnapshotReader(files, metadata));
}
