// Commits the output of a run, on any file system and for any engine (ADR 55). A new directory
// appears with one rename. Any other commit holds the table's lock, and goes through its journal.
import { assert, LispingError, type Warning } from '@lisping/core';
import { Journal, type Recovery } from '../commit/journal.ts';
import { COMMIT_WAIT_MS, TableLock, type LockOptions } from '../commit/lock.ts';
import {
  describeRecovery,
  recoverLocked,
  recoverTable,
  retryAfterCommits,
} from '../commit/recovery.ts';
import { contentOf, type FileSystem, type OutputFile, type StagingArea } from '../file-system.ts';
import { ancestorsOf } from '../identity.ts';
import { isLoad } from '../load-rules/modes.ts';
import type { PartitionChanges } from '../load-rules/partition-changes.ts';
import type { LoadRuleOptions } from '../load-rules/stops.ts';
import { childOf } from '../location.ts';
import type { Location } from '../native-path.ts';
import { storeOf } from '../stores.ts';
import { assertNoCommit, assertNoTableFormat, unlessDenied } from '../table/checks.ts';
import {
  INTENT,
  LOCK,
  RECEIPT_PREFIX,
  SUCCESS,
  tableOf,
  type TableOutput,
} from '../table/names.ts';
import { assertStoredSpelling, findPartitionSpelling } from '../table/partition-spelling.ts';
import { keepingPermissions } from '../table/replaced-permissions.ts';
import { assertNoEarlyStop, findSummaryFiles, planChanges, summarizeCreation } from './changes.ts';
import type { CommitRequest } from './commit-request.ts';
import { Load, type JobSetup, type LoadOptions } from './load.ts';
import type { PartNaming } from './naming.ts';
import { assertWritable } from './overwrite.ts';
import { assertStagedInNamed } from './staged-rows.ts';
import { unlessReplaced } from './table-fit.ts';
import type { CommitRecord, CommitTracker } from './tracking.ts';

export type CommitterOptions = LoadOptions & LockOptions & Omit<LoadRuleOptions, 'mode'>;

/** What a run has committed to a Delta Lake or Iceberg table. */
export interface TableCommit {
  /**
   * The table's version after the run: Delta Lake's number, or the id of Iceberg's snapshot. Null
   * if it has none.
   */
  readonly version: string | null;
  /** The number of data files that the commit has added. */
  readonly addedFiles: number;
  /**
   * The number of data files that the commit has removed. They stay in storage, for older versions.
   */
  readonly removedFiles: number;
  /**
   * The number of rows in the added files. Null only after a restore, if the metadata does not say.
   */
  readonly addedRows: number | null;
  /**
   * The number of rows that the table had in the removed files. Null if its metadata does not say.
   */
  readonly removedRows: number | null;
  /**
   * True if the table already had a change with the name of `append`, so that the run has committed
   * nothing.
   */
  readonly isDuplicate: boolean;
}

/** What a run has changed in a Hive metastore. */
export interface MetastoreChanges {
  /** The number of partitions that the run has written, and added to the metastore. */
  readonly registered: number;
  /** The number of partitions that the run has written, and that the metastore already had. */
  readonly updated: number;
  /** The number of replaced partitions that have got no rows, and so were dropped. */
  readonly dropped: number;
  /**
   * True if the same command had already committed the files, so that this run has only registered
   * them.
   */
  readonly isOfEarlierRun: boolean;
}

/** What a run has committed, if its output consists of tables. */
export interface TableCommits {
  /** Present if the output is one Delta Lake or Iceberg table. */
  readonly commit?: TableCommit | undefined;
  /**
   * Present if the members of `outputs()` are Delta Lake or Iceberg tables: the commit to each, by
   * its name.
   */
  readonly commits?: Readonly<Record<string, TableCommit>> | undefined;
  /** Present if the output is a Hive table, by its name. */
  readonly metastore?: MetastoreChanges | undefined;
}

/**
 * What an engine needs in order to commit an output, be it a directory or a table. See
 * `OutputCommitter`.
 */
export interface Committer
  extends
    TableCommits,
    Pick<
      OutputCommitter,
      | 'location'
      | 'setupJob'
      | 'namingOf'
      | 'commitTask'
      | 'commitJob'
      | 'describeCommit'
      | 'abortJob'
    > {
  /**
   * The stops that the user has allowed, and what has gone wrong after the commit. Like `commit`
   * and `commits`, it is set by `commitJob`.
   */
  readonly warnings?: readonly Warning[];
  /**
   * Present if each member of `outputs()` is a table, and so has a location of its own. A host that
   * brings its own staging areas calls `setupJob` on each member instead.
   */
  readonly members?: ReadonlyMap<string, Committer>;
}

type Files<Area extends StagingArea> = Omit<FileSystem, 'stage'> & {
  stage(location: string): Promise<Area>;
};

interface Job<Area> {
  readonly staging: Area;
  readonly load: Load;
  readonly tracker: CommitTracker | undefined;
  /** The paths of the files that `commitTask` has staged. */
  readonly written: string[];
}

/**
 * Writes one output directory. Call `setupJob`, then `commitTask` any number of times, also
 * concurrently, and then `commitJob`. After any failure, call `abortJob` once no other call is
 * running.
 *
 * Only `commitJob` changes the output. The commit is atomic, even if the process dies.
 *
 * @example
 * const committer = await OutputCommitter.open(files, toLocation('sales'), {
 *   mode: { kind: 'replace-written' },
 * });
 * await committer.setupJob({
 *   layouts: [{ directory: '', partitionBy: [{ name: 'day' }] }],
 * });
 * await committer.commitTask([{ name: 'day=1/part-00000', content }]);
 * const partitions = await committer.commitJob();
 */
export class OutputCommitter<Area extends StagingArea = StagingArea> {
  /** The directory that has the run's files after the commit. */
  readonly location: string;
  /** The stops that the user has allowed. `commitJob` sets them. */
  warnings: readonly Warning[] = [];
  readonly #files: Files<Area>;
  readonly #target: TableOutput;
  readonly #options: CommitterOptions;
  #job: Job<Area> | null = null;

  /**
   * Returns a committer for `location`, after recovering any interrupted commit to the same table
   * and checking the existing output. Does not create the output or the staging area.
   *
   * @throws `LISPING_E_OUTPUT_EXISTS` if the mode does not allow the commit,
   * `LISPING_E_TABLE_FORMAT`, `LISPING_E_TABLE_LOCKED` or `LISPING_E_TABLE_INCOMPLETE`.
   */
  static async open<Area extends StagingArea>(
    files: Files<Area>,
    location: Location,
    options: CommitterOptions,
  ): Promise<OutputCommitter<Area>> {
    const stored = await findPartitionSpelling(files, location);
    const committer = new OutputCommitter(files, stored, options);
    await committer.#betweenCommits(() => committer.#prepare());
    return committer;
  }

  private constructor(files: Files<Area>, location: string, options: CommitterOptions) {
    this.#files = files;
    this.location = location;
    this.#target = tableOf(location);
    this.#options = options;
  }

  /**
   * Checks that the run's output fits the table, and creates the staging area, which exists until
   * the job has ended. The caller may pass its own staging area as `area`.
   *
   * @throws The errors of `Load.plan`, or `LISPING_E_STOPPED`.
   */
  async setupJob(setup: JobSetup = {}, area?: Area): Promise<Area> {
    const load = await this.#betweenCommits(() => this.#planLoad(setup));
    const staging = area ?? (await this.#files.stage(this.location));
    this.#job = { staging, load, tracker: setup.tracker, written: [] };
    return staging;
  }

  /** Returns how the files of the output in `directory` must be named. Call it after `setupJob`. */
  namingOf(directory: string): PartNaming {
    return this.#currentJob().load.namingOf(directory);
  }

  /** Stages the files of a task's successful attempt. */
  async commitTask(files: readonly OutputFile[]): Promise<void> {
    for (const file of files) {
      const { staging, written } = this.#currentJob();
      await staging.add(file);
      written.push(file.name);
    }
  }

  /**
   * Publishes the staged files and `_SUCCESS`, and returns how the partitions have changed. Returns
   * null if the output has no partitions and the mode is not a form of `--overwrite-partitions`.
   *
   * @throws The errors of `open` and `setupJob`, since another process may have changed the output
   * meanwhile, `LISPING_E_OTHER_PARTITION`, `LISPING_E_SHRINK`, or `LISPING_E_OUTPUT_TAKEN` if the
   * run would undo another commit.
   */
  async commitJob(): Promise<PartitionChanges | null> {
    const job = this.#currentJob();
    const { staging, load } = job;
    const options = this.#options;
    const summary = await this.#betweenCommits(async () => {
      const staged = await staging.list();
      await this.#assertStillStaged(job, staged);
      await assertStagedInNamed(this.#files, staging, load);
      await load.checkRewritten(staged);
      if (staging.isAtomic) await load.checkWritten(staged, staging.directory);
      const request = { location: this.location, options, load, staged, staging };
      // A new table needs no lock, because only one rename can create it. A new partition needs the
      // lock, because other runs may be changing its table.
      if (this.#target.output === '' && (await this.#tryCreate(job, request)))
        return summarizeCreation(request);
      const lock = new TableLock(this.#files, this.#target, this.#options);
      return await lock.hold(COMMIT_WAIT_MS, () => this.#commitLocked(job, request, lock));
    });
    await this.abortJob();
    const hasPartitions = load.layouts.some(({ partitionBy }) => partitionBy.length > 0);
    return hasPartitions || isLoad(options.mode) ? summary : null;
  }

  /** Says where the commit goes. Call it from `CommitTracker.beforeCommit`. */
  describeCommit(): CommitRecord {
    return { kind: 'directory', location: this.location };
  }

  /** Removes the staging area. It never throws, and may be called at any point. */
  async abortJob(): Promise<void> {
    await this.#job?.staging.discard();
    this.#job = null;
  }

  /**
   * Recovers an interrupted commit to the table, and runs the checks that do not depend on the
   * program.
   */
  async #prepare(): Promise<void> {
    const files = this.#files;
    const location = this.location;
    if (storeOf(location)?.canRename === false && ancestorsOf(location).length === 1) {
      throw new LispingError('LISPING_E_USAGE', `The output ${location} is a whole bucket`, {
        hint: `Name a directory in it, such as ${childOf(location, 'out')}.`,
      });
    }
    await this.#recover(this.#target);
    assertStoredSpelling(location);
    await Promise.all([
      ...ancestorsOf(location).map(({ directory }) =>
        assertNoTableFormat(files, directory, 'write'),
      ),
      this.#assertNoOuterCommit(),
      ...ancestorsOf(location)
        .slice(1)
        .map(({ directory }) => this.#assertNoObject(directory)),
    ]);
    await assertWritable(files, location, this.#options);
  }

  /**
   * An object store accepts the key `a/b` beside the object `a`, but some then no longer list that
   * object.
   */
  async #assertNoObject(ancestor: string): Promise<void> {
    if (storeOf(ancestor)?.canRename !== false) return;
    const status = await unlessDenied(this.#files.status(ancestor));
    if (status !== null && status.size > 0)
      throw new LispingError('LISPING_E_FILE', `Cannot write below the file ${ancestor}`);
  }

  /**
   * Throws if a staged file has been deleted during the run. HDFS creates a deleted staging area
   * again for the next file, so the commit would otherwise publish only the later files.
   */
  async #assertStillStaged(
    { staging, written }: Job<Area>,
    staged: CommitRequest['staged'],
  ): Promise<void> {
    const listed = new Set(staged.map(({ path }) => path));
    for (const path of written.filter((each) => !listed.has(each))) {
      // A listing omits internal files, and may spell a name differently.
      const location = childOf(staging.directory, path);
      if (staging.isAtomic && (await this.#files.status(location)) !== null) continue;
      const message = `Cannot commit to ${this.location}: another process has deleted the staged file ${path}`;
      const hint =
        'The output is unchanged. Run the command again, and do not delete its hidden directory while it runs.';
      throw new LispingError('LISPING_E_OUTPUT_TAKEN', message, { hint });
    }
  }

  async #planLoad(setup: JobSetup): Promise<Load> {
    const load = await Load.plan(this.#files, this.location, this.#options, setup);
    // A concurrent commit may have moved to its backup the file or partition from which the load
    // takes its naming. In that case, this check throws, and the caller plans again.
    if (isLoad(this.#options.mode))
      await assertNoCommit(this.#files, this.#target.table, [this.#target.output], INTENT);
    const nothingStaged = { staged: [], staging: { directory: '', isAtomic: false } };
    const request = { location: this.location, options: this.#options, load, ...nothingStaged };
    // If another commit replaces a file meanwhile, the check before this run's commit decides.
    await unlessReplaced(assertNoEarlyStop(this.#files, request));
    return load;
  }

  /**
   * Commits while holding the table's lock: with one rename for a new partition, and otherwise
   * through the journal.
   */
  async #commitLocked(
    job: Job<Area>,
    request: CommitRequest,
    lock: TableLock,
  ): Promise<PartitionChanges> {
    const { staging, load, tracker } = job;
    const { table, output } = this.#target;
    this.#report(await recoverLocked(this.#files, table, lock, this.#options), table);
    await this.#assertNoOuterCommit();
    assertStoredSpelling(this.location);
    if (output !== '' && (await this.#tryCreate(job, request))) return summarizeCreation(request);
    const { changes, replaced, summary, warnings } = await planChanges(this.#files, request);
    this.warnings = warnings;
    await load.checkCommit(request.staged, replaced);
    // In S3, the new files cannot be read before they are published.
    const verify = staging.isAtomic
      ? undefined
      : () => load.checkWritten(request.staged, this.location);
    await tracker?.beforeCommit();
    const journal = new Journal(this.#files, table, lock, this.#options);
    await keepingPermissions(this.#files, { output: this.location, staging, changes }, () =>
      journal.commit({ ...changes, output, runId: tracker?.runId }, staging, verify),
    );
    return summary;
  }

  /**
   * Creates the output with one rename. Returns false if the output exists, or the staging area has
   * no atomic rename.
   */
  async #tryCreate(
    { staging, load, tracker }: Job<Area>,
    { staged }: CommitRequest,
  ): Promise<boolean> {
    const exists = async (location: string): Promise<boolean> =>
      (await this.#files.status(location)) !== null;
    if (!staging.isAtomic || (await exists(this.location))) return false;
    await this.#assertNoOuterCommit();
    await load.checkCommit(staged, []);
    for (const path of await findSummaryFiles(this.#files, this.location, [], ['']))
      await this.#files.delete(childOf(this.#target.table, path));
    await staging.add({ name: SUCCESS, content: contentOf('') });
    const receipt = tracker && RECEIPT_PREFIX + tracker.runId;
    if (receipt !== undefined) await staging.add({ name: receipt, content: contentOf('') });
    await tracker?.beforeCommit();
    const changes = { removed: [], files: staged.map(({ path }) => path) };
    const publish = (): Promise<void> => staging.publish('');
    try {
      // A new table has no files that could limit the permissions.
      if (this.#target.output === '') await publish();
      else
        await keepingPermissions(this.#files, { output: this.location, staging, changes }, publish);
      return true;
    } catch (error) {
      const isStaged = await exists(staging.directory);
      // Another process has created the table, if only to hold its lock for a moment.
      if (isStaged && this.#target.output === '') return false;
      if (!(await exists(this.location))) throw error;
      if (isStaged) return false;
      // The staged files are gone. Either the rename has taken effect and only its response was
      // lost, or a client that has taken over the run has deleted them.
      if (receipt !== undefined && !(await exists(childOf(this.location, receipt)))) throw error;
      return true;
    }
  }

  /**
   * Throws `UnfinishedCommitError` if a commit in an ancestor directory affects this table. The
   * output may be a member of another run's `outputs()`, and that run keeps its lock and intent in
   * the ancestor.
   */
  async #assertNoOuterCommit(): Promise<void> {
    const outer = ancestorsOf(this.#target.table).slice(1);
    await Promise.all(
      outer.flatMap(({ directory, path }) =>
        [LOCK, INTENT].map((marker) => assertNoCommit(this.#files, directory, [path], marker)),
      ),
    );
  }

  /**
   * Runs `action`. If another run's commit blocks the action, waits for or recovers that commit,
   * and retries.
   */
  #betweenCommits<T>(action: () => Promise<T>): Promise<T> {
    return retryAfterCommits(action, (table) => this.#recover({ table, output: '' }));
  }

  async #recover(target: TableOutput): Promise<void> {
    this.#report(await recoverTable(this.#files, target, this.#options), target.table);
  }

  #report(recovery: Recovery, table: string): void {
    if (recovery !== 'nothing') this.#options.onNotice?.(describeRecovery(recovery, table));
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
