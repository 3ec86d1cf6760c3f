// Finds the files of the inputs that are tables (Delta Lake, Iceberg or Hive). Another writer may
// commit at any time, so each path is opened only once. If two inputs both name `sales`, or the run
// lists its inputs again, they get the same version.
import type { InputDirectory, InputOutline, SkipObstacle } from '@lisping/core';
import {
  unescapeName,
  type FileSystems,
  type InputFinder,
  type TableLocation,
} from '@lisping/storage/io';
import type {
  InputTable,
  ListFiles,
  Table,
  TableFiles,
  TableKind,
  TableSource,
} from '@lisping/storage/tables';
import { InputJudge, type InputFilter } from './skipped-partitions.ts';

/** A table that a run has read. `LOCATION@VERSION` reads the same rows again. */
export interface TableSummary {
  /** The table as the input has named it, without a version. */
  readonly location: string;
  readonly kind: TableKind;
  /**
   * Delta Lake's version, or the id of Iceberg's snapshot. Null if the table has no commit, and for
   * a Hive table.
   */
  readonly version: string | null;
  /** Present if the run has read only the rows that were appended after this version. */
  readonly since?: string;
  /** The number of data files that were read. */
  readonly files: number;
  /**
   * The number of data files that were not read, since the filters reject all their rows. A Hive
   * table counts skipped partitions instead.
   */
  readonly skippedFiles: number;
}

/**
 * The version or the range of versions that each input path has selected. For example, `sales@3..`
 * may give `3..7`.
 */
export type TableVersions = Readonly<Record<string, string>>;

/** The files that one input of a program reads of a table. */
export interface TableScan
  extends TableFiles, Pick<InputTable, 'table'>, Pick<TableSource, 'isCurrent'> {
  readonly input: string;
  /** The path of the input, with any text after `@`. */
  readonly given: string;
  readonly location: string;
  /** The parameters that the filters have read. */
  readonly parametersRead: readonly string[];
  /** Why the filters have kept a file, if they have. */
  readonly obstacle: SkipObstacle | undefined;
  /** True if files were skipped by computed constants, which must be the same in every task. */
  readonly needsSameConstants: boolean;
  /** All partitions of the table, if the input has filters. */
  readonly judged: readonly InputDirectory[];
}

export type LakeScan = TableScan & TableSource;

/** One input of a program. */
interface ProgramInput {
  readonly name: string;
  /** One for each place where a pass reads the input. */
  readonly readers: readonly InputOutline[];
  readonly filter: InputFilter | undefined;
}

/** What the filters of an input have selected from a table's metadata. */
interface Selection extends Omit<TableScan, keyof TableFiles> {
  readonly listFiles: ListFiles;
}

export class TableInputs {
  readonly #files: FileSystems;
  readonly #pinned: TableVersions;
  readonly #tables = new Map<string, Promise<InputTable>>();
  readonly #selections = new Map<string, Selection>();

  /**
   * `pinned` has versions to read in place of the current ones, such as those that a running job
   * has read.
   */
  constructor(files: FileSystems, pinned: TableVersions = {}) {
    this.#files = files;
    this.#pinned = pinned;
  }

  /**
   * Returns the files of the table at `given` that the input's filters do not reject, or null if it
   * is no table.
   */
  async scan(finder: InputFinder, given: string, input: ProgramInput): Promise<TableScan | null> {
    const key = JSON.stringify([given, input.name, input.filter !== undefined]);
    const selection = this.#selections.get(key) ?? (await this.#select(finder, given, input));
    if (selection === null) return null;
    this.#selections.set(key, selection);
    const { listFiles, ...scan } = selection;
    return { ...scan, ...(await listFiles(finder)) };
  }

  /**
   * Makes the next scan of each Hive table ask for its current partitions. Such a table has no
   * version to hold on to.
   */
  forgetPartitions(): void {
    for (const [key, { table }] of this.#selections) {
      if (table.kind === 'Hive') this.#selections.delete(key);
    }
  }

  async #select(
    finder: InputFinder,
    given: string,
    { name, readers, filter }: ProgramInput,
  ): Promise<Selection | null> {
    const found = await finder.locateTable(given);
    if (found === null) return null;
    const { version } = found;
    const path = unescapeName(given);
    const location = version === undefined ? path : path.slice(0, -`@${version}`.length);
    const opening = this.#tables.getOrInsertComputed(given, () =>
      this.#open(found, this.#pinned[given]),
    );
    const opened = await opening;
    const { table } = opened;
    const { assertReadsTable } = await import('@lisping/storage/tables');
    for (const reader of readers) assertReadsTable(reader, table, location);
    const judge = filter && new InputJudge(filter);
    const listFiles = await opened.select(judge);
    const { parametersRead = [], obstacle, judged = [], needsTask = false } = judge ?? {};
    const isCurrent = version === undefined;
    return {
      input: name,
      given,
      location,
      table,
      isCurrent,
      parametersRead,
      obstacle,
      judged,
      needsSameConstants: needsTask,
      listFiles,
    };
  }

  async #open(found: TableLocation, pinned: string | undefined): Promise<InputTable> {
    const { openInputTable } = await import('@lisping/storage/tables');
    const opened = await openInputTable(this.#files, found);
    // An Iceberg snapshot that is selected by id has the schema of its time, while the current
    // snapshot has the table's latest schema. So select the pinned version by id only if it is no
    // longer the current one.
    const isAsPinned = pinned === undefined || selectorOf(opened.table) === pinned;
    return isAsPinned ? opened : await openInputTable(this.#files, { ...found, version: pinned });
  }
}

export function isLakeScan(scan: TableScan): scan is LakeScan {
  return scan.table.kind !== 'Hive';
}

export function summarizeScan({ location, table, files, skippedFiles }: TableScan): TableSummary {
  const { kind, version, since } = table;
  return {
    location,
    kind,
    version,
    ...(since !== undefined && { since }),
    files: files.length,
    skippedFiles,
  };
}

/**
 * Returns the version that each path has selected, so that another client can read the same rows.
 */
export function versionsOf(scans: readonly TableScan[] = []): TableVersions {
  const entries = scans.flatMap(({ given, table }) => {
    const selector = selectorOf(table);
    return selector === null ? [] : [[given, selector] as const];
  });
  return Object.fromEntries(entries);
}

/** Returns the text after `@` that always selects these rows. */
function selectorOf({ since, version }: Table): string | null {
  return since === undefined ? version : `${since}..${version}`;
}
