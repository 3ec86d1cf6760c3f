// Completes the interrupted loads of a Hive table, whose files may be committed but not registered
// in the metastore.
import { LispingError } from '@lisping/core';
import {
  asLocation,
  repairTable,
  type CommitRecord,
  type FileSystem,
  type Metastore,
  type MetastoreChanges,
  type RepairOptions,
  type RepairResult,
} from '@lisping/storage/io';
import { openToLoad } from './open.ts';
import { completePending, deletePendingRecord, listPending } from './pending.ts';
import { registerEarlier } from './registration.ts';

/**
 * Implements `lisping repair`: repairs the directory, and registers the commits that left a record.
 *
 * @throws The errors of `openToLoad` and `repairTable`.
 */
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

/**
 * Registers the files of a tracked commit that is known to have taken effect. Doing so twice has
 * the same result.
 */
export async function registerHiveCommit(
  files: FileSystem,
  { name, registration, pendingDigest }: Extract<CommitRecord, { readonly kind: 'Hive table' }>,
): Promise<MetastoreChanges> {
  const metastore = await files.openMetastore?.();
  if (!metastore) {
    const message = `An earlier run of this command has committed files to the Hive table ${name}, but no metastore is configured now`;
    throw new LispingError('LISPING_E_CONFIG', message, {
      hint: 'Repeat the command with the environment variables of that run.',
    });
  }
  const open = await openToLoad(files, metastore, name);
  const changes = await registerEarlier(open, registration);
  if (pendingDigest !== undefined) await deletePendingRecord(open, pendingDigest);
  return { ...changes, isOfEarlierRun: true };
}
