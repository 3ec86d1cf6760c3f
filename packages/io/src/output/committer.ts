// Commits the output of a run, on any file system and for any engine (ADR 55). A new directory appears
// with one rename. Any other commit holds the table's lock, and goes through its journal.
import { posix } from 'node:path';
import { assert, errorCode, isLispingError, isUrl, LispingError } from '@lisping/core';
import { inputChangedError, writeError } from '../errors.ts';
import {
  contentOf,
  type FileRef,
  type FileSystem,
  type OutputFile,
  type StagingArea,
} from '../file-system.ts';
import { assertUnchanged } from '../input/unchanged.ts';
import { ancestorsOf, canonical, childOf, isS3 } from '../location.ts';
import {
  planChanges,
  summarizeCreation,
  type CommitRequest,
  type PartitionChanges,
} from './changes.ts';
import { Journal, type Changes, type Recovery } from './journal.ts';
import { TableLock, type LockOptions } from './lock.ts';
import {
  assertOutputExcludes,
  assertWritable,
  listReplaceable,
  type OverwriteMode,
} from './overwrite.ts';
import { assertNotInOwnPartition, listPartitions, type OutputLayout } from './partitions.ts';
import { assertNoCommit, assertNoTableFormat } from './table-checks.ts';
import {
  COMMIT_PREFIX,
  INTENT,
  isPartition,
  LOCK,
  nameOf,
  SUCCESS,
  tableOf,
  type TableOutput,
} from './table.ts';

/** How long to wait for the lock before any work, and after it, when a refusal wastes that work. */
const WAIT_AT_START_MS = 10_000;
const WAIT_AT_COMMIT_MS = 120_000;

export interface CommitterOptions extends LockOptions {
  readonly mode: OverwriteMode;
}

/** The directories that the walk of one input has not entered. */
export interface SkippedDirectories {
  readonly locations: readonly string[];
  /** Walks the input again, and skips nothing. */
  findAllFiles(): Promise<readonly FileRef[]>;
}

/** What a run is about to write, and what it reads. */
export interface JobSetup {
  /** [default: one output without partitions] */
  readonly layouts?: readonly OutputLayout[];
  readonly inputs?: readonly FileRef[];
  /** The directories of the input that the run does not read. Their files are protected like `inputs`. */
  readonly skipped?: readonly SkippedDirectories[] | undefined;
  /** Other locations that the commit must not delete, such as the job file. */
  readonly protect?: readonly string[];
}

type Files<Area extends StagingArea> = Omit<FileSystem, 'stage'> & {
  stage(location: string): Promise<Area>;
};

interface Job<Area> {
  readonly staging: Area;
  readonly layouts: readonly OutputLayout[];
  /** The input files that are in the output directory. */
  readonly ownInputs: readonly FileRef[];
  /** The partitions that existed when the job was set up. */
  readonly partitions: ReadonlySet<string>;
}

/**
 * Writes one output directory. Call `setupJob`, then `commitTask` any number of times, also
 * concurrently, and then `commitJob`. After any failure, call `abortJob` once no other call is running.
 *
 * Only `commitJob` changes the output. It takes effect whole or not at all, even if the process dies.
 *
 * @example
 * const committer = await OutputCommitter.open(files, 'sales', { mode: 'written' });
 * await committer.setupJob({ layouts: [{ directory: '', partitionBy: [{ name: 'day' }] }] });
 * await committer.commitTask([{ name: 'day=1/part-00000', content }]);
 * const partitions = await committer.commitJob();
 */
export class OutputCommitter<Area extends StagingArea = StagingArea> {
  readonly #files: Files<Area>;
  readonly #location: string;
  readonly #target: TableOutput;
  readonly #options: CommitterOptions;
  #job: Job<Area> | null = null;

  /**
   * Recovers from an interrupted commit to the same table, and checks the output. It creates nothing.
   *
   * @throws `LISPING_E_OUTPUT_EXISTS` if the mode does not allow the commit, `LISPING_E_TABLE_FORMAT`,
   * `LISPING_E_TABLE_LOCKED` or `LISPING_E_TABLE_INCOMPLETE`.
   */
  static async open<Area extends StagingArea>(
    files: Files<Area>,
    location: string,
    options: CommitterOptions,
  ): Promise<OutputCommitter<Area>> {
    const committer = new OutputCommitter(files, location, options);
    await asOutputErrors(location, () => committer.#prepare());
    return committer;
  }

  private constructor(files: Files<Area>, location: string, options: CommitterOptions) {
    this.#files = files;
    this.#location = location;
    this.#target = tableOf(location);
    this.#options = options;
  }

  /**
   * Creates the staging area, which exists until the job has ended. A caller may bring its own as `area`.
   *
   * @throws `LISPING_E_OUTPUT_EXISTS` if the table has other partition columns, or `LISPING_E_FILE` if
   * the commit would delete an input.
   */
  async setupJob(setup: JobSetup = {}, area?: Area): Promise<Area> {
    const { layouts = [{ directory: '', partitionBy: [] }], protect = [] } = setup;
    const inputs = await this.#inputsAtRisk(setup);
    const [files, location, { mode }] = [this.#files, this.#location, this.#options];
    for (const directory of replacedWhole(mode, layouts))
      assertOutputExcludes(childOf(location, directory), [
        ...protect,
        ...inputs.map((file) => file.location),
      ]);
    assertNotInOwnPartition(this.#target, layouts);
    const partitions =
      mode === 'written' ? await asOutputErrors(location, () => this.#checkTable(layouts)) : [];
    const ownInputs = mode === 'written' ? filesWithin(location, inputs) : [];
    const staging = area ?? (await files.stage(location));
    this.#job = { staging, layouts, ownInputs, partitions: new Set(partitions) };
    return this.#job.staging;
  }

  /** Adds the files of a task's successful attempt. */
  async commitTask(files: readonly OutputFile[]): Promise<void> {
    for (const file of files) await this.#currentJob().staging.add(file);
  }

  /**
   * Publishes the staged files, and `_SUCCESS`. Returns null unless the output has partitions, or the
   * mode is one that replaces them.
   *
   * @throws The errors of `open`, since another process may have changed the output meanwhile.
   */
  async commitJob(): Promise<PartitionChanges | null> {
    const job = this.#currentJob();
    const summary = await asOutputErrors(this.#location, async () => {
      const request = {
        location: this.#location,
        mode: this.#options.mode,
        layouts: job.layouts,
        staged: await job.staging.list(),
      };
      // A rename is exclusive by itself. A new partition needs the lock, because its table may change.
      if (this.#target.output === '' && (await this.#tryCreate(job)))
        return summarizeCreation(request);
      const lock = new TableLock(this.#files, this.#target, this.#options);
      return await lock.hold(WAIT_AT_COMMIT_MS, () => this.#commitLocked(job, request, lock));
    });
    await this.abortJob();
    const hasPartitions = job.layouts.some(({ partitionBy }) => partitionBy.length > 0);
    return hasPartitions || ['written', 'all'].includes(this.#options.mode) ? summary : null;
  }

  /** Removes the staging area. It never throws, and may be called at any point. */
  async abortJob(): Promise<void> {
    await this.#job?.staging.discard();
    this.#job = null;
  }

  async #prepare(): Promise<void> {
    const [files, location, { table }] = [this.#files, this.#location, this.#target];
    if (isS3(location) && ancestorsOf(location).length === 1) {
      throw new LispingError('LISPING_E_USAGE', `The output ${location} is a whole bucket`, {
        hint: `Name a directory in it, such as ${childOf(location, 'out')}.`,
      });
    }
    if (await needsRecovery(files, table))
      this.#report(await recoverTable(files, this.#target, this.#options));
    await Promise.all([
      ...ancestorsOf(location).map(({ directory }) =>
        assertNoTableFormat(files, directory, 'write'),
      ),
      this.#assertNoOuterCommit(),
    ]);
    await assertWritable(files, location, this.#options.mode);
  }

  /** Returns the input files, with those in skipped directories if the commit could replace one. */
  async #inputsAtRisk({ inputs = [], skipped = [] }: JobSetup): Promise<readonly FileRef[]> {
    const location = this.#location;
    if (['unsupported', 'nothing'].includes(this.#options.mode)) return inputs;
    const atRisk = skipped.filter(({ locations }) =>
      locations.some((directory) => mayShareFiles(directory, location)),
    );
    const exists = async (): Promise<boolean> => (await this.#files.status(location)) !== null;
    if (atRisk.length === 0 || !(await asOutputErrors(location, exists))) return inputs;
    const found = await Promise.all(atRisk.map((each) => each.findAllFiles()));
    return [...found.flat(), ...inputs];
  }

  /** Checks that the table fits the program, and returns its partitions. */
  async #checkTable(layouts: readonly OutputLayout[]): Promise<string[]> {
    const partitions = await listPartitions(this.#files, this.#location, layouts);
    for (const directory of replacedWhole('written', layouts))
      await listReplaceable(this.#files, this.#location, directory, 'refuse');
    return partitions;
  }

  /** A run that merges new rows into the table must not replace what another has committed meanwhile. */
  async #assertNoLostUpdate(
    { ownInputs, partitions }: Job<Area>,
    { removed }: Changes,
  ): Promise<void> {
    if (ownInputs.length === 0) return;
    await assertUnchanged(this.#files, ownInputs);
    const unseen = removed.find((path) => isPartition(nameOf(path)) && !partitions.has(path));
    if (unseen !== undefined) throw inputChangedError({ path: childOf(this.#location, unseen) });
  }

  async #commitLocked(
    job: Job<Area>,
    request: CommitRequest,
    lock: TableLock,
  ): Promise<PartitionChanges> {
    const [files, { table, output }] = [this.#files, this.#target];
    const journal = new Journal(files, table, this.#options);
    this.#report(await journal.recover());
    await removeLeftovers(files, table);
    await this.#assertNoOuterCommit();
    if (output !== '' && (await this.#tryCreate(job))) return summarizeCreation(request);
    const { changes, summary } = await planChanges(files, request);
    await this.#assertNoLostUpdate(job, changes);
    await journal.commit(output, changes, job.staging, lock);
    const written = new Set(request.staged.map(({ path }) => posix.dirname(path)));
    await job.staging.sweep?.(
      (path) => request.mode !== 'written' || written.has(posix.dirname(path)),
    );
    return summary;
  }

  /** Creates the output with one rename. Returns false if it exists, or if there is no such rename. */
  async #tryCreate({ staging }: Job<Area>): Promise<boolean> {
    const exists = async (location: string): Promise<boolean> =>
      (await this.#files.status(location)) !== null;
    if (!staging.isAtomic || (await exists(this.#location))) return false;
    await this.#assertNoOuterCommit();
    await staging.add({ name: SUCCESS, content: contentOf('') });
    try {
      await staging.publish('');
      return true;
    } catch (error) {
      const isStaged = await exists(staging.directory);
      // Another process has created the table, if only to hold its lock for a moment.
      if (isStaged && this.#target.output === '') return false;
      if (!(await exists(this.#location))) throw error;
      return !isStaged; // if the rename has taken effect, only its response was lost
    }
  }

  /** The output may be a member of the `outputs()` of another run, whose table is further up. */
  async #assertNoOuterCommit(): Promise<void> {
    const outer = ancestorsOf(this.#target.table).slice(1);
    await Promise.all(
      outer.flatMap(({ directory, path }) =>
        [LOCK, INTENT].map((marker) => assertNoCommit(this.#files, directory, [path], marker)),
      ),
    );
  }

  #report(recovery: Recovery): void {
    if (recovery !== 'nothing')
      this.#options.onNotice?.(describeRecovery(recovery, this.#target.table));
  }

  #currentJob(): Job<Area> {
    assert(this.#job !== null, 'the job is set up');
    return this.#job;
  }
}

/** Runs `action` between `setupJob` and `commitJob`, and aborts the job if anything fails. */
export async function committing<T>(
  committer: OutputCommitter,
  action: () => Promise<T>,
): Promise<T> {
  try {
    await committer.setupJob();
    const result = await action();
    await committer.commitJob();
    return result;
  } catch (error) {
    await committer.abortJob();
    throw error;
  }
}

/**
 * Completes or undoes an interrupted commit to the table that `location` belongs to, and unlocks it.
 *
 * @throws `LISPING_E_INPUT_MISSING`, `LISPING_E_TABLE_LOCKED` or `LISPING_E_TABLE_INCOMPLETE`.
 */
export async function repairTable(
  files: FileSystem,
  location: string,
  options: LockOptions = {},
): Promise<{ table: string; recovery: Recovery }> {
  const target = tableOf(location);
  const { table } = target;
  if ((await files.status(table))?.kind !== 'directory') {
    const hint = 'Pass the output directory of the run that was interrupted.';
    throw new LispingError('LISPING_E_INPUT_MISSING', `Table not found: ${table}`, { hint });
  }
  return await asOutputErrors(table, async () => {
    if (!(await needsRecovery(files, table))) return { table, recovery: 'nothing' };
    return { table, recovery: await recoverTable(files, target, options) };
  });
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

async function recoverTable(
  files: FileSystem,
  target: TableOutput,
  options: LockOptions,
): Promise<Recovery> {
  const recover = async (): Promise<Recovery> => {
    const recovery = await new Journal(files, target.table, options).recover();
    await removeLeftovers(files, target.table);
    return recovery;
  };
  try {
    return await new TableLock(files, target, options).hold(WAIT_AT_START_MS, recover);
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_OUTPUT_WRITE') throw error;
    throw new LispingError(error.code, `Cannot repair ${target.table}: ${error.message}`, {
      hint: 'Check the disk, and try again as a user who may write to the table. No data is lost.',
      cause: error,
    });
  }
}

/** Deletes the markers and guards of commits that have ended. The caller holds the lock, and has recovered. */
async function removeLeftovers(files: FileSystem, table: string): Promise<void> {
  try {
    for (const { name } of (await files.list(table)) ?? []) {
      if (name.startsWith(COMMIT_PREFIX) || name.startsWith(`${LOCK}-`))
        await files.delete(childOf(table, name));
    }
  } catch (error) {
    if (!isLispingError(error)) throw error; // they do no harm, and the next commit tries again
  }
}

/** Returns the directories whose files a commit replaces, whichever rows the run writes. */
function replacedWhole(mode: OverwriteMode, layouts: readonly OutputLayout[]): string[] {
  if (mode === 'files' || mode === 'all') return [''];
  if (mode !== 'written') return [];
  return layouts
    .filter(({ partitionBy }) => partitionBy.length === 0)
    .map((each) => each.directory);
}

/** On the local disk, any directory may hold a symbolic link into another. */
function mayShareFiles(a: string, b: string): boolean {
  if (!isUrl(a) && !isUrl(b)) return true;
  return canonical(a).startsWith(canonical(b)) || canonical(b).startsWith(canonical(a));
}

function filesWithin(directory: string, files: readonly FileRef[]): FileRef[] {
  const prefix = canonical(directory);
  return files.filter(({ location }) => canonical(location).startsWith(prefix));
}

/** The local disk reports any failure to look at a path as one of an input. */
async function asOutputErrors<T>(location: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    const isOfInput = isLispingError(error) && errorCode(error) === 'LISPING_E_INPUT_READ';
    throw isOfInput && error.cause !== undefined ? writeError(location, error.cause) : error;
  }
}
