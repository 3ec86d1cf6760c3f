// Lets a process find out whether the commit of a dead process has taken effect, so that
// `lisping submit` does not apply a change twice.
//
// A tracked commit stores the id of its run atomically with its data. A lake table has the id in
// its history. A directory gets an empty file with the id in its name, the receipt, which the run
// deletes as it cleans up.
//
// If a lake table's history expires before the retry, the commit is not found there.
import type { LockOptions } from '../commit/lock.ts';
import { describeRecovery, recoverTable } from '../commit/recovery.ts';
import type { FileSystem } from '../file-system.ts';
import { childOf } from '../location.ts';
import type { Registration } from '../metastore.ts';
import { RECEIPT_PREFIX, tableOf } from '../table/names.ts';

export interface CommitTracker {
  readonly runId: string;
  /**
   * The runs that have tried to commit the same change, and may yet succeed. A lake table that has
   * the commit of one of them gets no second one.
   */
  readonly earlierRunIds: readonly string[];
  /**
   * Called before the first staged file moves, and again before each attempt to commit. If it
   * throws, the output stays unchanged.
   */
  readonly beforeCommit: () => Promise<void>;
}

/** Where a commit goes, as plain data from which another process can find its outcome. */
export type CommitRecord =
  | { readonly kind: 'directory'; readonly location: string }
  | {
      readonly kind: 'Hive table';
      /** The table's directory. */
      readonly location: string;
      /** Such as `table://shop.sales`. */
      readonly name: string;
      readonly registration: Registration;
      /** Names the record of unregistered files that the commit adds, if it adds one. */
      readonly pendingDigest?: string | undefined;
    }
  | {
      readonly kind: 'lake tables';
      /** The location of each table, by its name in `outputs()`, or by '' for a single table. */
      readonly tables: Readonly<Record<string, string>>;
    };

/**
 * Returns true if the run has committed to the directory `location`. It first waits for a running
 * commit to the table, and completes or undoes an interrupted one.
 *
 * @throws The errors of `recoverTable`.
 */
export async function hasReceipt(
  files: FileSystem,
  location: string,
  runId: string,
  options: LockOptions,
): Promise<boolean> {
  const target = tableOf(location);
  const recovery = await recoverTable(files, target, options);
  if (recovery !== 'nothing') options.onNotice?.(describeRecovery(recovery, target.table));
  const found = await Promise.all(locateReceipt(location, runId).map((each) => files.status(each)));
  return found.some((status) => status !== null);
}

/** Deletes the receipt of a commit, if it has left one. */
export async function deleteReceipt(
  files: FileSystem,
  record: CommitRecord,
  runId: string,
): Promise<void> {
  if (record.kind === 'lake tables') return;
  for (const receipt of locateReceipt(record.location, runId)) await files.delete(receipt);
}

/**
 * A receipt is in the table's directory. But a new partition that is created with one rename brings
 * it along.
 */
function locateReceipt(location: string, runId: string): string[] {
  const directories = new Set([tableOf(location).table, location]);
  return [...directories].map((directory) => childOf(directory, RECEIPT_PREFIX + runId));
}
