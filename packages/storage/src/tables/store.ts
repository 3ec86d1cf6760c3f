// Finds the place where a table is changed: the log of a Delta Lake directory, or a name in an
// Iceberg catalog.
import { LispingError } from '@lisping/core';
import { isTableName, type FileSystem } from '@lisping/storage/io';
import { restTable } from './catalog/catalog.ts';
import { RestClient } from './catalog/rest-client.ts';
import { deltaStore } from './delta/store.ts';
import { icebergStore } from './iceberg/store.ts';
import type { LakeTable, TableStore } from './lake-table.ts';
import type { ClientSettings } from './metadata/trust.ts';

/**
 * Returns an Iceberg store for `table://NAMESPACE.NAME`, and a Delta Lake store for any other
 * location.
 */
export function storeAt(files: FileSystem, location: string, settings: ClientSettings): TableStore {
  if (!isTableName(location)) return deltaStore(files, location);
  return icebergStore(files, restTable(new RestClient(settings.environment), location, settings));
}

/**
 * Throws if the file system cannot hold a Delta Lake table safely. A commit creates the next file
 * of the log, and must fail if that file exists. An S3 server that ignores this condition would let
 * one commit overwrite another.
 */
export async function assertCanCommit(files: FileSystem, { kind, root }: LakeTable): Promise<void> {
  if (kind !== 'Delta Lake' || (await files.probeExclusiveCreate?.(root)) !== false) return;
  const message = `Cannot write the Delta Lake table ${root}: its server ignores the header If-None-Match`;
  throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: 'Two commits could then overwrite each other. Upgrade the server, or write an Iceberg table through a catalog.',
  });
}
