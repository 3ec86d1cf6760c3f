// Handles the commits of other processes. Readers and writers both wait for a running commit. If
// the committing process has died, a writer completes or undoes the commit, and a reader refuses
// the table.
//
// A reader never repairs a table, since it may have no right to write.
import { isLispingError, LispingError } from '@lisping/core';
import type { FileSystem } from '../file-system.ts';
import { childOf } from '../location.ts';
import { UnfinishedCommitError } from '../table/checks.ts';
import {
  COMMIT_PREFIX,
  INTENT,
  LOCK,
  readRecord,
  repairCommand,
  type TableOutput,
} from '../table/names.ts';
import { Journal, type Recovery } from './journal.ts';
import { COMMIT_WAIT_MS, LockWatcher, TableLock, type LockOptions } from './lock.ts';

/** The maximum number of consecutive commits that one action waits for. */
const COMMITS_AWAITED_MAX = 100;
const NOT_WRITABLE = ['LISPING_E_FILE', 'LISPING_E_OUTPUT_WRITE', 'LISPING_E_HDFS_DENIED'];

/**
 * Runs `action`. If an unfinished commit blocks the action, calls `settle` with that commit's
 * table, and retries.
 */
export async function retryAfterCommits<T>(
  action: () => Promise<T>,
  settle: (table: string) => Promise<unknown>,
): Promise<T> {
  for (let awaited = 0; ; awaited++) {
    try {
      return await action();
    } catch (error) {
      if (!(error instanceof UnfinishedCommitError)) throw error;
      if (awaited === COMMITS_AWAITED_MAX) {
        const message = `Other runs keep committing to ${error.table}`;
        const hint = 'Try again when they have ended.';
        throw new LispingError('LISPING_E_TABLE_LOCKED', message, { hint });
      }
      await settle(error.table);
    }
  }
}

/**
 * Waits until the current commit to a table has ended. It writes nothing.
 *
 * @throws `LISPING_E_TABLE_LOCKED`, or `LISPING_E_TABLE_INCOMPLETE` if the commit's process has
 * ended.
 */
export async function waitForCommit(
  files: Pick<FileSystem, 'status' | 'read'>,
  table: string,
  options: LockOptions,
): Promise<void> {
  const readIntent = () => readRecord(files, childOf(table, INTENT));
  const awaited = await readIntent();
  if (awaited === null) return;
  const watcher = new LockWatcher(files, table, options);
  await watcher.waitWhile(COMMIT_WAIT_MS, async () => {
    // A commit holds the lock for longer than its intent exists, so the lock is read first.
    const holder = await watcher.findHolder();
    const intent = await readIntent();
    if (intent === null || intent['id'] !== awaited['id']) return null;
    if (holder === null) throw new UnfinishedCommitError(table, options);
    return holder;
  });
}

/**
 * Completes or undoes an interrupted commit, after waiting for the table's lock. Does nothing if
 * the table has neither a lock nor an intent.
 *
 * @throws `LISPING_E_TABLE_LOCKED` or `LISPING_E_TABLE_INCOMPLETE`.
 */
export async function recoverTable(
  files: FileSystem,
  target: TableOutput,
  options: LockOptions,
  waitMs: number = COMMIT_WAIT_MS,
): Promise<Recovery> {
  const { table } = target;
  if (!(await needsRecovery(files, table))) return 'nothing';
  const lock = new TableLock(files, target, options);
  try {
    return await lock.hold(waitMs, () => recoverLocked(files, table, lock, options));
  } catch (error) {
    if (!isLispingError(error) || !NOT_WRITABLE.includes(error.code)) throw error;
    throw new LispingError(error.code, `Cannot repair ${table}: ${error.message}`, {
      hint:
        error.code === 'LISPING_E_HDFS_DENIED'
          ? `A commit to the table was interrupted, and you may not change its files. No data is lost. The user who began it can repeat that run, or run:\n${repairCommand(table, options)}`
          : 'Check the disk, and try again as a user who may write to the table. No data is lost.',
      cause: error,
    });
  }
}

/**
 * Completes or undoes an interrupted commit, and deletes the leftovers of earlier commits. The
 * caller holds `lock`.
 */
export async function recoverLocked(
  files: FileSystem,
  table: string,
  lock: TableLock,
  options: LockOptions,
): Promise<Recovery> {
  const recovery = await new Journal(files, table, lock, options).recover();
  try {
    const leftovers: string[] = [];
    for (const { name } of (await files.list(table)) ?? []) {
      if (name.startsWith(COMMIT_PREFIX) || (await lock.isLeftover(name))) leftovers.push(name);
    }
    // If this process has lost the lock, the listing may have the backup of a running commit.
    if (leftovers.length > 0) await lock.assertHeld();
    await Promise.allSettled(leftovers.map((name) => files.delete(childOf(table, name))));
  } catch (error) {
    // Leftovers do no harm, and the next commit tries again.
    if (!isLispingError(error)) throw error;
  }
  return recovery;
}

export function describeRecovery(recovery: Recovery, table: string): string {
  const sentences = {
    completed: `Completed an interrupted commit to ${table}`,
    undone: `Undid an interrupted commit to ${table}, and restored its old files`,
    nothing: `${table} has no interrupted commit`,
  };
  return sentences[recovery];
}

async function needsRecovery(files: FileSystem, table: string): Promise<boolean> {
  const exists = async (name: string): Promise<boolean> =>
    (await files.status(childOf(table, name))) !== null;
  return (
    (await files.status(table))?.kind === 'directory' &&
    ((await exists(LOCK)) || (await exists(INTENT)))
  );
}
