// Finds the table that a `lisping table` command names.
import { LispingError, shellQuote } from '@lisping/core';
import {
  locateTable,
  type FileSystem,
  type Location,
  type TableLocation,
} from '@lisping/storage/io';
import { lookUpTable } from '../hive/table.ts';
import type { ClientSettings } from '../metadata/trust.ts';
import { openHistory } from '../read/open.ts';
import { storeAt } from '../store.ts';
import type { TableStore, TableVersion, WritableTable } from '../lake-table.ts';

/** A table to restore, compact or vacuum. */
export interface KeptTable {
  /** As the user has named it. */
  readonly name: string;
  readonly files: FileSystem;
  readonly store: TableStore;
}

export async function listVersions(files: FileSystem, name: Location): Promise<TableVersion[]> {
  const history = await openHistory(files, await findTable(files, name));
  return await history.list();
}

/** @throws `LISPING_E_TABLE_FORMAT` for an Iceberg table that is named by its path. */
export async function openToChange(
  files: FileSystem,
  name: Location,
  settings: ClientSettings,
): Promise<KeptTable> {
  const { kind, location } = await findTable(files, name);
  if (kind !== 'iceberg-metadata')
    return { name, files, store: storeAt(files, location, settings) };
  throw new LispingError(
    'LISPING_E_TABLE_FORMAT',
    `Cannot change the Iceberg table ${name} without its catalog`,
    {
      hint: 'Name it as table://NAMESPACE.NAME, and set LISPING_CATALOG to the URL of its REST catalog.',
    },
  );
}

export async function loadCurrent({ name, store }: KeptTable): Promise<WritableTable> {
  const table = await store.load();
  if (table === null) throw noTableError(name);
  return table;
}

async function findTable(files: FileSystem, name: string): Promise<TableLocation> {
  const found = await locateTable(files, name);
  if (found === null) throw noTableError(name);
  if (found.version === undefined) return await resolveInMetastore(files, found);
  const table = name.slice(0, name.lastIndexOf('@'));
  throw new LispingError('LISPING_E_USAGE', `${name} is a version, and not a whole table`, {
    hint: `Name the table as ${shellQuote(table)}.`,
  });
}

/**
 * A Hive metastore only names the metadata of an Iceberg table. Its own tables have no versions.
 */
async function resolveInMetastore(files: FileSystem, found: TableLocation): Promise<TableLocation> {
  const { kind, location } = found;
  const metastore = kind === 'catalog' ? await files.openMetastore?.() : null;
  if (!metastore) return found;
  const table = await lookUpTable(metastore, location, 'read');
  if (table === null) throw noTableError(location);
  if (table.kind === 'Iceberg')
    return { kind: 'iceberg-metadata', location: table.metadataLocation };
  throw new LispingError(
    'LISPING_E_TABLE_FORMAT',
    `${location} is a Hive table, which has no versions`,
    {
      hint: '`lisping table` is for Delta Lake and Iceberg. To rewrite the files of a Hive table, read and write it in a program, and pass `--update`.',
    },
  );
}

function noTableError(name: string): LispingError {
  return new LispingError(
    'LISPING_E_INPUT_MISSING',
    `There is no Delta Lake or Iceberg table ${name}`,
    {
      hint: 'Pass the directory of a Delta Lake table, or table://NAMESPACE.NAME for an Iceberg table: only its catalog knows its current version.',
    },
  );
}
