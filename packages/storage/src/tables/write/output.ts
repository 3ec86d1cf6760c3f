// Opens a table as the output of a run, and checks everything that can be checked before the first
// task.
import { randomUUID } from 'node:crypto';
import { type TableTarget, usageError, type Warning } from '@lisping/core';
import {
  assertNotInTable,
  createMatcher,
  enforceStops,
  findStops,
  isSameLocation,
  isTableName,
  mayChangeSchema,
  namedPartitionsOf,
  type FileRef,
  type FileSystem,
  type NamedPartitions,
  type OutputLayout,
  type TableCommit,
} from '@lisping/storage/io';
import type { ClientSettings } from '../metadata/trust.ts';
import type { TableSource } from '../read/open.ts';
import { assertCanCommit, storeAt } from '../store.ts';
import type { DataFile, LakeTable, TableStore, WritableTable } from '../lake-table.ts';
import { findRecordedAppend, WITHOUT_ROWS } from './append-names.ts';
import { noCommit, targetOf } from './commit-loop.ts';
import type { CommitOptions, RecordedAppend } from './commit-options.ts';
import { TableCommitter } from './committer.ts';
import { assertCreatable, assertFits, definitionOf } from './fit.ts';
import { describeReplaced } from './replaced-table.ts';
import { Replacement } from './replacement.ts';

export type TableOutputOptions = CommitOptions & ClientSettings;

/** How a run will write to a lake table, once its output has been checked against the table. */
export interface TablePlan {
  /** The location of the table's directory. */
  readonly root: string;
  /** The columns and the partitioning with which tasks write the files. */
  readonly target: TableTarget;
  readonly warnings: readonly Warning[];
  /** The partitions that the flags name, if they name any. */
  readonly named: readonly NamedPartitions[];
  /** Returns true if the commit may replace the rows of this input file. */
  readonly mayReplace: (file: FileRef) => boolean;
  /** Tells the commit of an `--update` to keep these files, whose rows the run does not change. */
  readonly keep: (files: readonly DataFile[]) => void;
  /** Returns the committer of a run. A resumed run passes the `runId` of the first. */
  createCommitter(runId?: string): TableCommitter;
}

/**
 * A Delta Lake directory or a name in a catalog, to which a run makes one commit.
 *
 * @example
 * const output = await TableOutput.open(files, 'sales', {
 *   mode: { kind: 'replace-written' },
 *   environment,
 * });
 * const committer = (await output.plan(layouts, sources)).createCommitter();
 */
export class TableOutput {
  readonly #files: FileSystem;
  readonly #store: TableStore;
  readonly #name: string;
  readonly #options: CommitOptions;
  /** The table as it was before the run read any input, or null if there was none. */
  readonly #opened: WritableTable | null;

  /**
   * Reads the table's current version, if the table exists. Changes nothing.
   *
   * @throws `LISPING_E_OUTPUT_EXISTS` if the flags allow no commit, `LISPING_E_TABLE_FORMAT`,
   * `LISPING_E_USAGE`, or `LISPING_E_CONFIG` for a catalog.
   */
  static async open(
    files: FileSystem,
    location: string,
    options: TableOutputOptions,
  ): Promise<TableOutput> {
    if (mayChangeSchema(options.mode)) {
      throw usageError(
        `Cannot use --overwrite-schema with the table ${location}`,
        "Lisping does not drop or retype the columns of a Delta Lake or Iceberg table. To add columns, pass `--add-columns`. Otherwise use ALTER TABLE in the table's own tools, or write a new table.",
      );
    }
    const name = location.replace(/(?<=[^/])\/+$/, '');
    if (!isTableName(name)) await assertNotInTable(files, name);
    return await TableOutput.inStore(files, storeAt(files, name, options), name, options);
  }

  /** Like `open`, for the table in a store. `name` stands for it in errors. */
  static async inStore(
    files: FileSystem,
    store: TableStore,
    name: string,
    options: CommitOptions,
  ): Promise<TableOutput> {
    const opened = await store.load({ allAppendNames: options.mode.kind === 'append' });
    const output = new TableOutput({ files, store, name, options }, opened);
    if (output.#opened !== null && output.duplicate === null)
      output.#replacementFor(output.#opened);
    return output;
  }

  private constructor(
    {
      files,
      store,
      name,
      options,
    }: { files: FileSystem; store: TableStore; name: string; options: CommitOptions },
    opened: WritableTable | null,
  ) {
    this.#files = files;
    this.#store = store;
    this.#name = name;
    this.#options = options;
    this.#opened = opened;
  }

  /** True if the run will create the table. */
  get isNew(): boolean {
    return this.#opened === null;
  }

  /** Returns true if a table that the run reads is this one, in any version. */
  isSameAs(source: TableSource): boolean {
    return this.#opened !== null && sourcesOf(this.#opened, [source]).length > 0;
  }

  /** Returns true if the table's current version lists one of these files. */
  hasAnyOf(files: readonly FileRef[]): boolean {
    const isCurrent = createMatcher(this.#opened?.files.map(({ location }) => location) ?? []);
    return files.some(({ location }) => isCurrent(location));
  }

  /**
   * The result of the run if the table has already recorded its `--append NAME`, so it need not
   * start. Else null.
   */
  get duplicate(): TableCommit | null {
    return this.#skipIfRecorded('');
  }

  /** Like `duplicate`, for a member to which that append has added no rows. */
  get emptyDuplicate(): TableCommit | null {
    return this.#skipIfRecorded(WITHOUT_ROWS);
  }

  #skipIfRecorded(suffix: string): TableCommit | null {
    const { mode } = this.#options;
    const table = this.#opened;
    if (
      mode.kind !== 'append' ||
      !table
        ?.writer('add')
        .appendNames()
        .has(mode.name + suffix)
    )
      return null;
    return { ...noCommit(table), isDuplicate: true };
  }

  /** The earlier append that has taken the run's name, or null. */
  get recordedAppend(): RecordedAppend | null {
    return this.#opened && findRecordedAppend(this.#opened, this.#name, this.#options.mode);
  }

  /**
   * Checks that a new table can be created for this output. It must precede the creation, since a
   * catalog creates a table at once, and a refused run would leave it behind.
   */
  assertCreatable(layouts: readonly OutputLayout[]): void {
    if (!this.isNew) return;
    assertCreatable(definitionOf(layouts, this.#name).columns, this.#name);
    const { member = '' } = this.#options;
    namedPartitionsOf(
      this.#options.mode,
      layouts.map((layout) => ({ ...layout, directory: member })),
    );
  }

  /**
   * Checks that a program's output fits the table. A table that a catalog lacks is created here,
   * without rows. `sources` are the tables that the run reads, and `readsNewTable` says that it
   * reads this one before it exists.
   *
   * @throws `LISPING_E_OUTPUT_EXISTS`, `LISPING_E_TABLE_MISMATCH`, `LISPING_E_USAGE`,
   * `LISPING_E_TABLE_FORMAT` or `LISPING_E_STOPPED`.
   */
  async plan(
    layouts: readonly OutputLayout[],
    sources: readonly TableSource[],
    readsNewTable = false,
  ): Promise<TablePlan> {
    const name = this.#name;
    const definition = definitionOf(layouts, name);
    this.assertCreatable(layouts);
    const existing = this.#opened ?? (await this.#store.create(definition));
    const replacement = this.#replacementFor(existing);
    const own = sourcesOf(existing, sources);
    const { mode, addColumns = false } = this.#options;
    const isRewrite = own.length > 0 && mode.kind !== 'append';
    assertFits(definition, existing, existing.writer('add'), {
      name,
      isRewrite,
      replacesWritten: mode.kind === 'replace-written',
      newColumns: addColumns ? 'allowed' : 'need the flag',
    });
    const table = (addColumns ? existing.withColumnsOf(definition.columns) : null) ?? existing;
    await assertCanCommit(this.#files, table);
    // The commit repeats this check with the run's files, and reports the stops that are allowed.
    const replaced = describeReplaced({
      files: this.#files,
      name,
      replacement,
      base: existing,
      member: this.#options.member,
    });
    enforceStops(await findStops([replaced], this.#options), this.#options);
    if (mode.kind === 'append') {
      const change = { mode: mode.kind, appendName: mode.name, added: [], removed: [] };
      enforceStops(table.writer('add').findStops?.(change) ?? [], this.#options);
    }
    // The commit must not remove a file that the run has not seen. So it will compare the files
    // that it replaces with those in `bases`: the current versions that the run reads, or else the
    // table as it was opened.
    const read = own.filter(({ isCurrent }) => isCurrent).map((source) => source.table);
    const bases = read.length > 0 ? read : [this.#opened ?? { ...table, files: [] }];
    const job = {
      files: this.#files,
      store: this.#store,
      name,
      options: this.#options,
      table,
      columns: definition.columns,
      bases,
      layouts,
      replacement,
      isRewrite,
      dependsOnAllFiles: mode.kind === 'update' || readsNewTable || (read.length > 0 && !isRewrite),
    };
    const removable = new Set(
      own
        .flatMap((source) => replacement.removableFiles(source.table))
        .map(({ location }) => location),
    );
    return {
      root: table.root,
      target: {
        ...targetOf(table.writer('add')),
        ...(mode.kind === 'append' && { digestsRows: true }),
      },
      // If the table is also an input, its warnings were already reported for the input.
      warnings: own.length > 0 ? [] : table.warnings,
      named: replacement.named ? [replacement.named] : [],
      mayReplace: ({ location }) => removable.has(location),
      keep: (files) => replacement.keep(files),
      createCommitter: (runId = randomUUID()) => new TableCommitter({ ...job, runId }),
    };
  }

  /**
   * Returns the rules for which files to replace, after checking that the flags and the table allow
   * a commit.
   */
  #replacementFor(table: WritableTable): Replacement {
    const replacement = new Replacement(
      this.#name,
      this.#options.mode,
      table.writer('add').partitions,
      this.#options.member,
      table.files,
      table.columns,
    );
    replacement.assertAllowed(table);
    // Creating this writer throws if the table forbids removing files, so an overwrite fails before
    // any task runs. An update might turn out to remove none, so for an update the check waits
    // until the commit.
    const { kind } = this.#options.mode;
    if (kind !== 'append' && kind !== 'update' && table.version !== null) table.writer('remove');
    return replacement;
  }
}

/** Returns the sources that are versions of a table. */
function sourcesOf({ root }: LakeTable, sources: readonly TableSource[]): TableSource[] {
  return sources.filter(({ table }) => isSameLocation(table.root, root));
}
