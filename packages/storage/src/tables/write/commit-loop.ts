// Adds a run's files to the metadata of a lake table, and retries if another writer commits first.
//
// There is no lock. Say a run replaces the partition `day=2026-03-01` of version 4, and another
// writer commits version 5 first. If version 5 has changed only other days, the run commits on top
// of it, as version 6. If it has changed that day or the schema, the run fails and deletes its
// files.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  errorMessage,
  formatCount,
  LispingError,
  plural,
  type TableColumn,
  type TableTarget,
  type Warning,
} from '@lisping/core';
import {
  conflictError,
  enforceStops,
  type CommitTracker,
  type FileSystem,
  type PartitionChanges,
  type TableCommit,
} from '@lisping/storage/io';
import { countRows } from '../changes.ts';
import { CommitRefusedError, corruptError } from '../errors.ts';
import type {
  CommitMode,
  DataFile,
  LakeTable,
  NewFile,
  PlannedChange,
  PreparedCommit,
  RowEffect,
  TableStore,
  TableWriter,
  WritableTable,
} from '../lake-table.ts';
import { digestRows, findRecordedAppend, nameToRecord } from './append-names.ts';
import type { CommitOptions } from './commit-options.ts';
import { hasCommitOfRuns } from './earlier-commit.ts';
import { assertStillStored } from './lost-files.ts';
import type { Replacement, ReplacementMode } from './replacement.ts';

/**
 * The limit of attempts to commit. A retry follows only another writer's commit, so few tables need
 * this many.
 */
const ATTEMPTS_MAX = 30;
const BACKOFF_STEP_MS = 50;

/** How the table's history names each mode. */
const RECORDED_MODES: Readonly<Record<ReplacementMode['kind'], CommitMode>> = {
  create: 'append',
  append: 'append',
  'replace-unpartitioned': 'overwrite',
  'replace-written': 'overwrite',
  'replace-named': 'overwrite',
  'replace-all': 'overwrite',
  update: 'update',
  compact: 'compact',
};

/** What a run has read of a table, and how it changes the table. */
export interface CommitJob {
  readonly files: FileSystem;
  readonly store: TableStore;
  readonly name: string;
  readonly options: CommitOptions<ReplacementMode>;
  readonly runId: string;
  /** The version whose schema the files are written for. */
  readonly table: WritableTable;
  /** The columns that the program writes. */
  readonly columns: readonly TableColumn[];
  /**
   * The versions on which the run's rows are based: those that it has read as current, or else the
   * one at its start. The commit fails unless the files that it replaces are the same in each of
   * these as in the latest version.
   */
  readonly bases: readonly LakeTable[];
  /** Decides which existing files the commit removes. */
  readonly replacement: Replacement;
  /** True if the run reads the table and changes rows of it. */
  readonly isRewrite: boolean;
  /**
   * True if the run reads a table that it updates, appends to or creates. Any commit of another
   * writer then conflicts with the run's. For example, that commit may add a key that the run has
   * found missing, and is about to insert.
   */
  readonly dependsOnAllFiles: boolean;
}

type CommitPlan =
  | { readonly kind: 'skip'; readonly result: TableCommit }
  | {
      readonly kind: 'commit';
      readonly table: LakeTable;
      readonly writer: TableWriter;
      readonly change: PlannedChange;
      /** The stops of `TableWriter.findStops` that the user has allowed. */
      readonly allowedStops: readonly Warning[];
    };

/** Returns the columns and the partitioning with which tasks must write the table's new files. */
export function targetOf({ storedColumns, partitions }: TableWriter): TableTarget {
  return { columns: storedColumns, partitions };
}

/** Returns the result of a run that leaves its table as it is. */
export function noCommit({ version }: LakeTable): TableCommit {
  return {
    version,
    addedFiles: 0,
    removedFiles: 0,
    addedRows: 0,
    removedRows: 0,
    isDuplicate: false,
  };
}

export class CommitLoop {
  /** The outcome of `run`. Undefined until the commit has taken effect, or has been skipped. */
  commit: TableCommit | undefined;
  warnings: readonly Warning[] = [];
  /** True while a commit may refer to the run's files, which then must not be deleted. */
  mayBeCommitted = false;
  readonly #job: CommitJob;
  readonly #writer: TableWriter;
  readonly #location: string;

  /**
   * @param writer The writer of `job.table`, for whose schema the files are written.
   * @param location The directory of the run's files.
   */
  constructor(job: CommitJob, writer: TableWriter, location: string) {
    this.#job = job;
    this.#writer = writer;
    this.#location = location;
  }

  /** Runs the checks of a commit against the current version. The table stays unchanged. */
  async check(added: readonly NewFile[], tracker: CommitTracker | undefined): Promise<void> {
    await this.#planCommit(added, tracker);
  }

  /**
   * Commits the files, and returns the partitions that have changed.
   *
   * @throws `LISPING_E_OUTPUT_TAKEN` if another commit has changed what the run replaces, or
   * `LISPING_E_OUTPUT_WRITE` if the outcome is unknown.
   */
  async run(
    added: readonly NewFile[],
    tracker: CommitTracker | undefined,
  ): Promise<PartitionChanges | null> {
    const { backOff = (attempts) => sleep(Math.random() * BACKOFF_STEP_MS * attempts) } =
      this.#job.options;
    for (let attempts = 1; attempts <= ATTEMPTS_MAX; attempts++) {
      const result = await this.#tryCommit(added, tracker);
      if (result !== 'lost-race') return result;
      await backOff(attempts);
    }
    throw conflictError(
      `Other commits have changed the table ${this.#job.name} during each of ${ATTEMPTS_MAX} attempts`,
    );
  }

  /** Reads the current version, and checks that the run may commit on top of it. */
  async #planCommit(
    added: readonly NewFile[],
    tracker: CommitTracker | undefined,
  ): Promise<CommitPlan> {
    const { replacement, options, columns } = this.#job;
    const current = await this.#loadCurrent();
    const extended = options.addColumns === true ? current.withColumnsOf(columns) : null;
    const table = extended ?? current;
    const removed = replacement.removedFiles(table, added);
    const writer = table.writer(effectOf(options.mode, removed));
    const isDuplicate =
      options.committedMembers?.some((name) => name === options.member) === true ||
      (options.mode.kind === 'append' && writer.appendNames().has(options.mode.name)) ||
      (await hasCommitOfRuns(current, tracker?.earlierRunIds ?? []));
    const earlier = findRecordedAppend(current, this.#job.name, options.mode);
    if (earlier !== null)
      this.warnings = (await options.appendInput?.checkSkipped(earlier, digestRows(added))) ?? [];
    if (isDuplicate) return { kind: 'skip', result: { ...noCommit(table), isDuplicate } };
    this.#assertNoConflict(table, writer, added);
    const isIdle =
      added.length === 0 && removed.length === 0 && extended === null && table.version !== null;
    if (options.mode.kind === 'update' && isIdle) return { kind: 'skip', result: noCommit(table) };
    const appendName = nameToRecord(options, sumRows(added));
    const change = { mode: RECORDED_MODES[options.mode.kind], appendName, added, removed };
    const allowedStops = enforceStops(writer.findStops?.(change) ?? [], options);
    return { kind: 'commit', table, writer, change, allowedStops };
  }

  async #tryCommit(
    added: readonly NewFile[],
    tracker: CommitTracker | undefined,
  ): Promise<PartitionChanges | null | 'lost-race'> {
    const { runId, replacement, options } = this.#job;
    const { mode, program, signal } = options;
    const plan = await this.#planCommit(added, tracker);
    if (plan.kind === 'skip') {
      this.commit = plan.result;
      return null;
    }
    const { table, writer, change, allowedStops } = plan;
    const { appendName, removed } = change;
    const addedRows = sumRows(added);
    const removedRows = await countRows(removed);
    if (mode.kind === 'compact') assertSameRowCount(table, addedRows, removedRows);
    const prepared = await writer.prepare({
      ...change,
      runId,
      program,
      removedRows,
      inputDigest:
        appendName === undefined
          ? undefined
          : await options.appendInput?.digest(table.root, digestRows(added)),
    });
    await assertStillStored(this.#job.files, added, this.#job.name);
    await tracker?.beforeCommit();
    signal?.throwIfAborted();
    const version = await this.#send(prepared, tracker);
    if (version === null) return 'lost-race';
    this.commit = {
      version,
      addedFiles: added.length,
      removedFiles: removed.length,
      addedRows,
      removedRows,
      isDuplicate: false,
    };
    this.warnings = [...allowedStops, ...((await prepared.finish?.()) ?? [])];
    return replacement.summarize(table, added, removed);
  }

  /**
   * Checks the current version, `table`, against the versions that the run has seen.
   *
   * @throws `LISPING_E_OUTPUT_TAKEN` if the schema, the partitioning, or files on which the run
   * depends have changed.
   */
  #assertNoConflict(table: LakeTable, writer: TableWriter, added: readonly NewFile[]): void {
    const { replacement } = this.#job;
    if (
      table.root !== this.#job.table.root ||
      !isDeepStrictEqual(targetOf(writer), targetOf(this.#writer))
    )
      throw conflictError(
        `Another commit has changed the schema or the partitioning of the table ${this.#job.name}`,
      );
    replacement.assertAllowed(table);
    const removed = replacement.removedFiles(table, added);
    if (!this.#job.bases.every((base) => areSame(replacement.removedFiles(base, added), removed)))
      throw conflictError(
        `Another commit has changed files that this run replaces in the table ${this.#job.name}`,
      );
    if (
      this.#job.dependsOnAllFiles &&
      !this.#job.bases.every(({ files }) => areSame(files, table.files))
    )
      throw conflictError(
        `Another commit has changed the table ${this.#job.name}, which this run has read`,
      );
  }

  async #loadCurrent(): Promise<WritableTable> {
    const { store, table, name, options } = this.#job;
    const current = await store.load({ allAppendNames: options.mode.kind === 'append' });
    if (current !== null) return current;
    // A Delta Lake table is created by its first commit.
    if (table.kind === 'Delta Lake' && table.version === null) return table;
    throw conflictError(`Another client has dropped the table ${name}`);
  }

  async #send(
    prepared: PreparedCommit,
    tracker: CommitTracker | undefined,
  ): Promise<string | null> {
    this.mayBeCommitted = true;
    try {
      const version = await prepared.send();
      this.mayBeCommitted = version !== null;
      return version;
    } catch (error) {
      if (!(error instanceof CommitRefusedError)) throw this.#unknownOutcomeError(error, tracker);
      this.mayBeCommitted = false;
      throw error;
    }
  }

  #unknownOutcomeError(cause: unknown, tracker: CommitTracker | undefined): LispingError {
    const { name, isRewrite } = this.#job;
    const message = `The outcome of the commit to the table ${name} is unknown: ${errorMessage(cause)}`;
    const remedy =
      isRewrite && tracker === undefined
        ? 'The run has read this table, so a second run would apply its change twice if the commit has taken effect. Unless that is harmless, as for an upsert, look at `lisping table history TABLE` first.'
        : 'Run the same command again. That is safe whether or not the commit has taken effect.';
    return new LispingError('LISPING_E_OUTPUT_WRITE', message, {
      hint: `${remedy} The files in ${this.#location} were kept.`,
      cause,
    });
  }
}

function sumRows(files: readonly NewFile[]): number {
  return files.reduce((sum, { rows }) => sum + rows, 0);
}

/** Returns what a commit that removes these files does to the existing rows. */
export function effectOf(mode: ReplacementMode, removed: readonly DataFile[]): RowEffect {
  if (mode.kind === 'compact') return 'move';
  return removed.length > 0 ? 'remove' : 'add';
}

function areSame(a: readonly DataFile[], b: readonly DataFile[]): boolean {
  const identities = new Set(a.map(({ identity }) => identity));
  return a.length === b.length && b.every(({ identity }) => identities.has(identity));
}

/** Readers of changes skip a compaction, so none of them would notice if it lost a row. */
function assertSameRowCount({ root }: LakeTable, copied: number, listed: number | null): void {
  if (listed === null || listed === copied) return;
  throw corruptError(
    root,
    `it lists ${plural(listed, 'row')} in the small files, but they have ${formatCount(copied)}`,
  );
}
