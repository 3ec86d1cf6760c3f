// Opens the table that an input names.
import { LispingError } from '@lisping/core';
import type { TableLocation } from '@lisping/io';
import { readSnapshot } from '../delta/log.ts';
import { deltaTable } from '../delta/table.ts';
import { readMetadata } from '../iceberg/metadata.ts';
import { icebergTable } from '../iceberg/table.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import type { Table } from '../table.ts';

/** A version of a table that a run reads. */
export interface TableSource {
  readonly table: Table;
  /** False if the user has asked for a particular version. The run may then mean to restore that. */
  readonly isCurrent: boolean;
}

/** @throws `LISPING_E_INPUT_MISSING`, `LISPING_E_TABLE_FORMAT`, or `LISPING_E_CONFIG` for a catalog. */
export async function openTable(
  files: ReadableFiles,
  { kind, location, version }: TableLocation,
): Promise<Table> {
  if (kind === 'delta') {
    const snapshot = await readSnapshot(files, location, version);
    if (snapshot !== null) return deltaTable(files, snapshot);
    throw new LispingError(
      'LISPING_E_INPUT_MISSING',
      `The Delta Lake table ${location} has no commit`,
      {
        hint: 'Its directory _delta_log has no file with a version. Check the path, or wait for its first writer.',
      },
    );
  }
  if (kind === 'iceberg-metadata') {
    const [, root] =
      /^(?:(.*)\/)?metadata\/[^/]+$/s.exec(location)?.map((part) => part ?? '.') ?? [];
    return await icebergTable(files, await readMetadata(files, location), { version, root });
  }
  const status = await files.status(location);
  if (status === null) {
    throw new LispingError('LISPING_E_INPUT_MISSING', `The catalog has no table ${location}`, {
      hint: 'Check the namespace and the name, and that LISPING_CATALOG and LISPING_CATALOG_WAREHOUSE select the right catalog.',
    });
  }
  // Each status is a request to the catalog, so the metadata is read with the one that is known.
  const metadata = await readMetadata(
    { status: async () => status, read: (file, range) => files.read(file, range) },
    location,
  );
  return await icebergTable(files, metadata, { version });
}
