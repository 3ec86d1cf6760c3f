// Implements `lisping repair` for a Hive table: repairs its directory, and registers the commits that left a record.
import {
  asLocation,
  repairTable,
  type FileSystem,
  type Metastore,
  type RepairOptions,
  type RepairResult,
} from '@lisping/io';
import { openToLoad } from './open.ts';
import { completePending, listPending } from './pending.ts';

/** @throws The errors of `openToLoad` and `repairTable`. */
export async function repairHiveTable(
  files: FileSystem,
  metastore: Metastore,
  location: string,
  options: RepairOptions,
): Promise<RepairResult> {
  const open = await openToLoad(files, metastore, location);
  const result = await repairTable(files, asLocation(open.table.root), options);
  const pending = await listPending(open);
  await completePending(open, pending);
  return pending.length === 0 ? result : { ...result, recovery: 'completed' };
}
