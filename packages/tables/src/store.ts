// Finds the place where a table is changed: the log of a Delta Lake directory, or a name in an Iceberg catalog.
import { LispingError } from '@lisping/core';
import { isTableName, type FileSystem } from '@lisping/io';
import type { Variables } from './catalog/authorization.ts';
import { restTable } from './catalog/catalog.ts';
import { RestClient } from './catalog/rest-client.ts';
import { deltaStore } from './delta/store.ts';
import { icebergStore } from './iceberg/store.ts';
import type { Table, TableStore } from './table.ts';

/** `environment` has the variables that name a catalog. */
export function storeAt(files: FileSystem, location: string, environment: Variables): TableStore {
  if (!isTableName(location)) return deltaStore(files, location);
  return icebergStore(files, restTable(new RestClient(environment), location));
}

/** Without an exclusive create, a commit to Delta Lake could replace another writer's. */
export async function assertCanCommit(files: FileSystem, { kind, root }: Table): Promise<void> {
  if (kind !== 'Delta Lake' || (await files.probeExclusiveCreate?.(root)) !== false) return;
  const message = `Cannot write the Delta Lake table ${root}: its server ignores the header If-None-Match`;
  throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: 'Two commits could then overwrite each other. Upgrade the server, or write an Iceberg table through a catalog.',
  });
}
