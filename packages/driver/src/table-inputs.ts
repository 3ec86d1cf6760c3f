// Finds the files of the inputs that are lake tables (Delta Lake or Iceberg). Another writer may commit at any time, so
// each path is opened only once. If two inputs both name `sales`, or the run lists its inputs again, they get the same
// version.
import type { SkipObstacle } from '@lisping/core';
import {
  unescapeName,
  type FileRef,
  type FileSystems,
  type InputFinder,
  type TableLocation,
} from '@lisping/io';
import type { LakeTable, TableKind, TableSource } from '@lisping/tables';
import { InputJudge, type InputFilter } from './skipped-partitions.ts';

/** A table that a run has read. `LOCATION@VERSION` reads the same rows again. */
export interface TableSummary {
  /** The table as the input has named it, without a version. */
  readonly location: string;
  readonly kind: TableKind;
  /** Delta Lake's version, or the id of Iceberg's snapshot. Null if the table has no commit. */
  readonly version: string | null;
  /** Present if the run has read only the rows that were appended after this version. */
  readonly since?: string;
  /** The number of data files that were read. */
  readonly files: number;
  /** The number of data files that were not read, since the filters reject all their rows. */
  readonly skippedFiles: number;
}

/** The version or the range of versions that each input path has selected. For example, `sales@3..` may give `3..7`. */
export type TableVersions = Readonly<Record<string, string>>;

/** The files that one input of a program reads of a lake table. */
export interface TableScan extends TableSource {
  readonly input: string;
  /** The path of the input, with any text after `@`. */
  readonly given: string;
  readonly location: string;
  readonly files: readonly FileRef[];
  /** The parameters that the filters have read. */
  readonly parametersRead: readonly string[];
  /** Why the filters have kept a file, if they have. */
  readonly obstacle: SkipObstacle | undefined;
}

export class TableInputs {
  readonly #files: FileSystems;
  readonly #pinned: TableVersions;
  readonly #tables = new Map<string, Promise<LakeTable>>();
  readonly #scans = new Map<string, TableScan>();

  /** `pinned` has versions to read in place of the current ones, such as those that a resumed run read at first. */
  constructor(files: FileSystems, pinned: TableVersions = {}) {
    this.#files = files;
    this.#pinned = pinned;
  }

  /**
   * Returns the files of the lake table at `given` that `filter` does not reject, or null if it is not a lake table.
   */
  async scan(
    finder: InputFinder,
    given: string,
    input: string,
    filter?: InputFilter,
  ): Promise<TableScan | null> {
    const key = JSON.stringify([given, input, filter !== undefined]);
    const known = this.#scans.get(key);
    if (known !== undefined) return known;
    const found = await finder.locateTable(given);
    if (found === null) return null;
    const { version } = found;
    const path = unescapeName(given);
    const location = version === undefined ? path : path.slice(0, -`@${version}`.length);
    const opened = this.#tables.get(given) ?? this.#open(found, this.#pinned[given]);
    this.#tables.set(given, opened);
    const table = await opened;
    const judge = filter && new InputJudge(filter);
    const { scanTable } = await import('@lisping/tables');
    const files = await scanTable(this.#files, table, judge);
    const { parametersRead = [], obstacle } = judge ?? {};
    const scan = {
      input,
      given,
      location,
      table,
      isCurrent: version === undefined,
      files,
      parametersRead,
      obstacle,
    };
    this.#scans.set(key, scan);
    return scan;
  }

  async #open(found: TableLocation, pinned: string | undefined): Promise<LakeTable> {
    const { openTable } = await import('@lisping/tables');
    const table = await openTable(this.#files, found);
    // An Iceberg snapshot that is selected by id has the schema of its time, while the current snapshot has the table's
    // latest schema. So select the pinned version by id only if it is no longer the current one.
    const isAsPinned = pinned === undefined || selectorOf(table) === pinned;
    return isAsPinned ? table : await openTable(this.#files, { ...found, version: pinned });
  }
}

export function summarizeScan({ location, table, files }: TableScan): TableSummary {
  const { kind, version, since } = table;
  return {
    location,
    kind,
    version,
    ...(since !== undefined && { since }),
    files: files.length,
    skippedFiles: table.files.length - files.length,
  };
}

/** Returns the version that each path has selected, so that a resumed run can read the same rows. */
export function versionsOf(scans: readonly TableScan[] = []): TableVersions {
  const entries = scans.flatMap(({ given, table }) => {
    const selector = selectorOf(table);
    return selector === null ? [] : [[given, selector] as const];
  });
  return Object.fromEntries(entries);
}

/** Returns the text after `@` that always selects these rows. */
function selectorOf({ since, version }: LakeTable): string | null {
  return since === undefined ? version : `${since}..${version}`;
}
