// Records a commit that the metastore does not know yet, for a run that cannot simply be done
// twice. Such a run either needs an empty table, or reads the rows that it replaces.
//
// For example, an `--update` that doubles all prices commits `_lisping-unregistered-DIGEST`
// together with its files, and deletes that record once they are registered. If it dies in between,
// the same command has the same digest. It finds the record, and only registers the files.
import { LispingError, shellQuote } from '@lisping/core';
import {
  childOf,
  contentOf,
  readRecord,
  UNREGISTERED_PREFIX,
  type MetastoreChanges,
  type OutputFile,
  type PartitionDirectory,
  type Registration,
} from '@lisping/storage/io';
import type { OpenTable } from './open.ts';
import { registerEarlier } from './registration.ts';

const PARTITION_PATH = /^[^/=]+=[^/]*(\/[^/=]+=[^/]*)*$/;

export function createPendingRecord(digest: string, registration: Registration): OutputFile {
  return { name: UNREGISTERED_PREFIX + digest, content: contentOf(JSON.stringify(registration)) };
}

export async function deletePendingRecord(open: OpenTable, digest: string): Promise<void> {
  await open.files.delete(locate(open, digest));
}

/** Returns the digests of the runs whose commits are not registered. */
export async function listPending({ files, table }: OpenTable): Promise<string[]> {
  return ((await files.list(table.root)) ?? []).flatMap(({ name }) => digestOfRecord(name) ?? []);
}

/** Takes a path within the table, and returns undefined unless it is that of a pending record. */
function digestOfRecord(path: string): string | undefined {
  return path.startsWith(UNREGISTERED_PREFIX) ? path.slice(UNREGISTERED_PREFIX.length) : undefined;
}

/** Registers the commits of earlier runs, and deletes their records. */
export async function completePending(
  open: OpenTable,
  digests: readonly string[],
): Promise<MetastoreChanges> {
  const total = { registered: 0, updated: 0, dropped: 0, isOfEarlierRun: true };
  for (const digest of digests) {
    const registration = await readRegistration(open, digest);
    if (registration === null) continue;
    const changes = await registerEarlier(open, registration);
    await deletePendingRecord(open, digest);
    total.registered += changes.registered;
    total.updated += changes.updated;
    total.dropped += changes.dropped;
  }
  return total;
}

/**
 * The error for a run that depends on the table's rows, while the metastore does not show all of
 * them.
 */
export function pendingError({ table: { location } }: OpenTable): LispingError {
  const message = `An earlier run has committed files to ${location}, but has not registered them in the metastore`;
  return new LispingError('LISPING_E_TABLE_INCOMPLETE', message, {
    hint: `This command registers them. That completes the earlier run, so do not repeat that run afterward:\nlisping repair ${shellQuote(location)}`,
  });
}

/** Returns null if another process has completed the registration. */
async function readRegistration(open: OpenTable, digest: string): Promise<Registration | null> {
  const location = locate(open, digest);
  const record = await readRecord(open.files, location);
  if (record === null) return null;
  const { written, emptied } = record;
  if (isPartitionList(written) && isPartitionList(emptied)) return { written, emptied };
  throw new LispingError('LISPING_E_TABLE_INCOMPLETE', `The record ${location} is corrupt`, {
    hint: 'Register the new partitions with `ALTER TABLE … ADD PARTITION`, and delete that file.',
  });
}

function isPartitionList(value: unknown): value is PartitionDirectory[] {
  const isPath = (path: unknown): boolean => typeof path === 'string' && PARTITION_PATH.test(path);
  return (
    Array.isArray(value) &&
    value.every(
      (each: Partial<PartitionDirectory> | null) => isPath(each?.name) && isPath(each?.directory),
    )
  );
}

function locate({ table }: OpenTable, digest: string): string {
  return childOf(table.root, UNREGISTERED_PREFIX + digest);
}
