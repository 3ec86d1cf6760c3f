// Changes several directories of a table as one transaction, with an undo journal (ADR 55). The
// caller holds the table's lock. A commit takes these steps:
//
//   1. Record the intent.
//   2. Move `_SUCCESS` into the backup, and then everything that the commit removes or replaces.
//   3. Create the marker `backed-up`. From now on, all files in the changed paths are new.
//   4. Publish the staged files, and run the checks that must read them there.
//   5. Create the marker `committed`.
//   6. Delete the backup, create `_SUCCESS` and any receipt, and delete the intent.
//
// Recovery repeats step 6 if `committed` exists, and otherwise restores the backup. It needs no
// staged file, and can itself be interrupted at any point.
//
// A process may lose the lock at any step. Each change that could then do harm goes through the
// lock's editor, which in HDFS makes it fail (fence.ts).
import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { isLispingError, LispingError } from '@lisping/core';
import { contentOf, type FileSystem, type StagingArea } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { childOf } from '../location.ts';
import { toLocation } from '../native-path.ts';
import { checkFormat } from '../stored-format.ts';
import { StoredNames } from '../stored-names.ts';
import {
  COMMIT_PREFIX,
  INTENT,
  readRecord,
  RECEIPT_PREFIX,
  repairCommand,
  SUCCESS,
} from '../table/names.ts';
import { CONCURRENCY, listFiles } from '../table/tree.ts';
import { usesFences } from './fence.ts';
import type { LockOptions, TableLock } from './lock.ts';

/**
 * The format of the intent, with its markers and its backup. Raise it if an earlier release would
 * recover a commit wrongly (docs/reference/stored-formats.md).
 */
const INTENT_FORMAT = 1;

/**
 * The changes to an output directory. The paths are relative to that directory, and exclude its
 * `_SUCCESS`.
 */
export interface Changes {
  /** The files and directories to remove, including those that are replaced. */
  readonly removed: readonly string[];
  /**
   * The files and directories to publish. Once `removed` is gone, each path is unused, and its
   * parent exists.
   */
  readonly added: readonly string[];
  /** Every old file in `removed`, and every new file in `added`. */
  readonly files: readonly string[];
  /**
   * The Parquet summary files to remove, such as `_metadata`. These paths are relative to the
   * table.
   */
  readonly summaryFiles: readonly string[];
}

/** The record that a commit writes before it changes anything, and from which recovery works. */
interface Intent extends Changes {
  readonly id: string;
  /** The path of the output directory within the table. */
  readonly output: string;
  /** The run that gets a receipt, if the commit is tracked. */
  readonly runId?: string | undefined;
}

/** What recovery has done about an interrupted commit. */
export type Recovery = 'completed' | 'undone' | 'nothing';

export class Journal {
  readonly #files: FileSystem;
  readonly #table: string;
  readonly #lock: TableLock;
  readonly #repairCommand: string;
  readonly #onNotice: LockOptions['onNotice'];

  constructor(
    files: FileSystem,
    table: string,
    lock: TableLock,
    { nameNode, onNotice }: LockOptions,
  ) {
    this.#onNotice = onNotice;
    this.#files = files;
    this.#table = table;
    this.#lock = lock;
    this.#repairCommand = repairCommand(table, { nameNode });
  }

  /**
   * Applies `changes` to their `output`, and runs recovery at once if a step fails.
   * `verify` is called when the new files are in place. If `verify` throws, the commit is undone.
   *
   * @throws The error of the file system if the commit was undone, or `LISPING_E_TABLE_INCOMPLETE`
   * if the recovery has failed too.
   */
  async commit(
    changes: Omit<Intent, 'id'>,
    staging: StagingArea,
    verify?: () => Promise<void>,
  ): Promise<void> {
    const lock = this.#lock;
    const intent = { id: randomBytes(6).toString('hex'), ...changes };
    let isCommitted = false;
    try {
      const record = JSON.stringify({ format: INTENT_FORMAT, ...intent });
      await lock.editor.create(childOf(this.#table, INTENT), record);
      await this.#backUp(intent);
      await lock.assertHeld();
      await inParallel(CONCURRENCY, intent.added, (path) =>
        lock.editor.publish(staging, path, this.#inOutput(intent, path)),
      );
      await verify?.();
      await lock.assertHeld();
      await this.#mark(intent, 'committed');
      isCommitted = true;
      // A process that has taken over since the last check may have undone the commit before the
      // marker existed.
      await lock.assertHeld();
      await this.#complete(intent);
    } catch (error) {
      // A request to publish that has timed out must not take effect after the undo.
      await staging.discard();
      const recovery = await lock
        .assertHeld()
        .then(() => this.recover())
        .catch((cause: unknown) => {
          throw this.#incompleteError(error, cause);
        });
      if (!isCommitted && recovery !== 'completed') throw error;
    }
  }

  /** Completes or undoes an interrupted commit, if there is one. */
  async recover(): Promise<Recovery> {
    const intent = await this.#readIntent();
    if (intent === null) return 'nothing';
    // If this process has lost the lock, the intent is that of a running commit.
    await this.#lock.assertHeld();
    if (await this.#isMarked(intent, 'committed')) {
      await this.#complete(intent);
      return 'completed';
    }
    await this.#undo(intent);
    return 'undone';
  }

  /** Moves `_SUCCESS` and the removed paths into the backup (steps 2 and 3). */
  async #backUp(intent: Intent): Promise<void> {
    // This marker creates the backup directory. Recovery removes the directory, so that a delayed
    // move fails.
    await this.#files.create(this.#inCommit(intent, 'backup/started'), contentOf(''));
    // If a process has taken over before the marker existed, it has deleted the intent, and nothing
    // would restore the backup.
    await this.#lock.assertHeld();
    await this.#moveIfExists(this.#inOutput(intent, SUCCESS), this.#backupOf(intent, 'success'));
    await inParallel(CONCURRENCY, this.#removedBy(intent), ([index, location]) =>
      this.#files.move(location, this.#backupOf(intent, index)),
    );
    await this.#mark(intent, 'backed-up');
  }

  /** Finishes a commit that has the marker `committed` (step 6). */
  async #complete(intent: Intent): Promise<void> {
    const backup = this.#inCommit(intent, 'backup');
    const failure = await this.#tryDelete(backup);
    if (failure !== null)
      this.#onNotice?.(
        `The output is committed, but its old files remain in ${backup}. Delete that directory. ${failure.message}`,
      );
    await this.#createIfMissing(this.#inOutput(intent, SUCCESS));
    if (intent.runId !== undefined)
      await this.#createIfMissing(childOf(this.#table, RECEIPT_PREFIX + intent.runId));
    await this.#end(intent);
  }

  /** Rolls back a commit: deletes the published files, and restores the backup. */
  async #undo(intent: Intent): Promise<void> {
    await this.#assertNoOtherFiles(intent);
    if (await this.#isMarked(intent, 'backed-up')) {
      await inParallel(CONCURRENCY, intent.added, (path) =>
        this.#lock.editor.delete(this.#inOutput(intent, path)),
      );
      // The old files are restored next. Without the marker, a second recovery does not delete them
      // as new files.
      await this.#lock.editor.delete(this.#inCommit(intent, 'backed-up'));
    }
    const backup = await this.#closeBackup(intent);
    await inParallel(CONCURRENCY, this.#removedBy(intent), ([index, location]) =>
      this.#moveIfExists(childOf(backup, String(index)), location),
    );
    await this.#moveIfExists(childOf(backup, 'success'), this.#inOutput(intent, SUCCESS));
    await this.#end(intent);
  }

  /**
   * Returns the directory from which an undo restores the old files. Where the commit's process may
   * still be running, the backup is first renamed. Otherwise a delayed move could add a file after
   * the restore, which would be deleted.
   */
  async #closeBackup(intent: Intent): Promise<string> {
    const backup = this.#inCommit(intent, 'backup');
    if (!usesFences(this.#table)) return backup;
    const closed = this.#inCommit(intent, 'backup-closed');
    if ((await this.#files.status(closed)) === null) await this.#moveIfExists(backup, closed);
    return closed;
  }

  /**
   * Deletes the intent, and then the commit's directory with its markers. The order matters, since
   * recovery would undo an intent that has no markers.
   */
  async #end(intent: Intent): Promise<void> {
    await this.#lock.editor.delete(childOf(this.#table, INTENT));
    await this.#tryDelete(this.#inCommit(intent, ''));
  }

  /**
   * Deletes `location`, and returns the error instead of throwing it. Obsolete files that cannot be
   * deleted, for example because another user owns them, must not block the table.
   */
  async #tryDelete(location: string): Promise<LispingError | null> {
    try {
      await this.#files.delete(location);
      return null;
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return error;
    }
  }

  /**
   * Throws if a changed directory has a file that the intent does not list, which the undo could
   * delete. Other programs ignore the lock, and may have written to the table since the crash.
   */
  async #assertNoOtherFiles(intent: Intent): Promise<void> {
    const known = new Set(intent.files);
    const paths = new Set([...intent.removed, ...intent.added]);
    // If the commit replaces `c=US` by `c=us` on a disk that ignores case, both paths open the one
    // that exists.
    const names = new StoredNames();
    const isOtherSpelling = (path: string): boolean => {
      const stored = posix.join(posix.dirname(path), names.find(this.#inOutput(intent, path)));
      return stored !== path && paths.has(stored);
    };
    const directories = [...paths].filter((path) => !known.has(path) && !isOtherSpelling(path));
    const found = await listFiles(this.#files, this.#inOutput(intent, ''), directories);
    const other = found.find(({ path }) => !known.has(path));
    if (other === undefined) return;
    const message = `Cannot undo the interrupted commit to ${this.#table}: another program has since written ${this.#inOutput(intent, other.path)}`;
    throw new LispingError('LISPING_E_TABLE_INCOMPLETE', message, {
      hint: `Move that program's files out of the table. Then restore the old files:\n${this.#repairCommand}`,
    });
  }

  async #readIntent(): Promise<Intent | null> {
    const location = childOf(this.#table, INTENT);
    const record = await readRecord(this.#files, location);
    if (record === null) return null;
    const { id, output, runId, removed, added, files, summaryFiles } = record;
    if (
      checkFormat(location, record, INTENT_FORMAT) &&
      isRelative(id) &&
      (output === '' || isRelative(output)) &&
      (runId === undefined || isRelative(runId)) &&
      arePaths(removed) &&
      arePaths(added) &&
      arePaths(files) &&
      arePaths(summaryFiles)
    )
      return { id, output, runId, removed, added, files, summaryFiles };
    throw new LispingError('LISPING_E_TABLE_INCOMPLETE', `${location} is corrupt`, {
      hint: `Check the table by hand, and then delete that file. The files that the commit has replaced are in ${childOf(this.#table, COMMIT_PREFIX)}*/backup.`,
    });
  }

  /**
   * Returns the error to report when a commit has failed with `error`, and its recovery with
   * `cause`.
   */
  #incompleteError(error: unknown, cause: unknown): unknown {
    if (!isLispingError(error) || !isLispingError(cause)) return error;
    if (cause.code === 'LISPING_E_OUTPUT_TAKEN') return cause;
    const message = `The commit to ${this.#table} was interrupted: ${error.message}`;
    return new LispingError('LISPING_E_TABLE_INCOMPLETE', message, {
      hint: `No data is lost. Fix the cause, and run the job again. To only make the table readable, run:\n${this.#repairCommand}`,
      cause,
    });
  }

  async #mark(intent: Intent, marker: Marker): Promise<void> {
    await this.#lock.editor.create(this.#inCommit(intent, marker), '');
  }

  async #createIfMissing(location: string): Promise<void> {
    if ((await this.#files.status(location)) === null) await this.#lock.editor.create(location, '');
  }

  async #isMarked(intent: Intent, marker: Marker): Promise<boolean> {
    return (await this.#files.status(this.#inCommit(intent, marker))) !== null;
  }

  async #moveIfExists(source: string, target: string): Promise<void> {
    if ((await this.#files.status(source)) !== null) await this.#files.move(source, target);
  }

  /** Returns the locations that go into the backup, each with its index. */
  #removedBy(intent: Intent): [index: number, location: string][] {
    const inOutput = intent.removed.map((path) => this.#inOutput(intent, path));
    const inTable = intent.summaryFiles.map((path) => childOf(this.#table, path));
    return [...[...inOutput, ...inTable].entries()];
  }

  #inOutput({ output }: Intent, path: string): string {
    return childOf(this.#table, childOf(output, path));
  }

  #inCommit({ id }: Intent, path: string): string {
    return childOf(this.#table, childOf(COMMIT_PREFIX + id, path));
  }

  /**
   * Returns the backup location of a removed path. The name is an index, so no reader mistakes it
   * for a partition.
   */
  #backupOf(intent: Intent, index: number | 'success'): string {
    return this.#inCommit(intent, `backup/${index}`);
  }
}

type Marker = 'backed-up' | 'committed';

/**
 * Returns true if `path` is a relative path with no empty, `.` or `..` component. Recovery deletes
 * the paths in the intent, so none may lead out of the table.
 */
function isRelative(path: unknown): path is string {
  return (
    typeof path === 'string' &&
    toLocation(path)
      .split('/')
      .every((name) => !/^\.{0,2}$/.test(name))
  );
}

function arePaths(paths: unknown): paths is string[] {
  return Array.isArray(paths) && paths.every(isRelative);
}
