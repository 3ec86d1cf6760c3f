// The interfaces of a lake table: a set of Parquet files, and metadata that lists the files of each
// version. Delta Lake and Iceberg both implement them, so the code that scans, commits, restores
// and vacuums is written once.
//
// A "location" is a local path, or a URL in HDFS or S3. An "append name" is the NAME of
// `--append NAME`. The table records it with the commit, so that a repeated run does not add its
// rows twice.
import type { ColumnRange, ColumnTexts, PartitionField, TableColumn, Warning } from '@lisping/core';
import type { ColumnStatistics } from '@lisping/core/formats/tables';
import type { PartitionValues } from '@lisping/storage/io';
import type { Table, TableKind } from './table.ts';

export type { PartitionValues };

export type LakeKind = Exclude<TableKind, 'Hive'>;

/** One version of a table. It never changes. */
export interface LakeTable extends Table {
  readonly kind: LakeKind;
  /** In the order of the metadata, which a checkpoint may change. */
  readonly files: readonly DataFile[];
  /**
   * The locations of all that is needed to read the rows: data files, files of deleted rows, and
   * manifests.
   */
  readonly locations: readonly string[];
  readonly warnings: readonly Warning[];
}

/**
 * The versions of a table. Its methods throw `LISPING_E_INPUT_MISSING` for a version that the table
 * does not have.
 */
export interface TableHistory {
  /** The name of the table in error messages. */
  readonly name: string;
  /** Returns a version, by default the current one. */
  open(version?: string): Promise<LakeTable>;
  /**
   * Returns the files that were added after `since`, up to `until`.
   *
   * @throws `LISPING_E_NOT_APPENDED`
   */
  openAppended(since: string, until?: string): Promise<LakeTable>;
  /**
   * Returns the version that was current at a time in milliseconds since 1970, or null if the table
   * has none.
   */
  versionAt(time: number): Promise<string | null>;
  /**
   * Returns the version whose `Change` had one of these run ids, or null if the metadata records
   * none.
   */
  versionOfRuns(runIds: readonly string[]): Promise<string | null>;
  /**
   * Returns whether a restore has undone the commit of a version, or 'unknown' if the metadata no
   * longer tells.
   */
  isUndone(version: string): Promise<boolean | 'unknown'>;
  /** Returns the versions that the metadata still records, newest first. */
  list(): Promise<TableVersion[]>;
}

export const COMMIT_MODES = ['append', 'overwrite', 'update', 'restore', 'compact'] as const;
export type CommitMode = (typeof COMMIT_MODES)[number];

/**
 * One entry in the history of a table. A count is null if the table's metadata does not give it.
 */
export interface TableVersion {
  /**
   * Delta Lake's number, or the id of Iceberg's snapshot. After a restore, an Iceberg table lists a
   * snapshot again.
   */
  readonly version: string;
  /** When the version became current, such as `2026-03-01T12:00:00.000Z`. */
  readonly time: string;
  /**
   * The name of the job file. Null for a restore or a compaction, and if another tool has made the
   * commit.
   */
  readonly program: string | null;
  /** Null if another tool has made the commit. */
  readonly mode: CommitMode | null;
  readonly addedFiles: number | null;
  readonly removedFiles: number | null;
  /** The rows of the added files, which include those that were only copied from a removed file. */
  readonly addedRows: number | null;
  readonly removedRows: number | null;
}

/** A Parquet file with rows of a table. */
export interface DataFile {
  readonly location: string;
  /** In bytes. */
  readonly size: number;
  /**
   * A key for comparing the files of two versions. It is equal if the file and its deleted rows are
   * the same.
   */
  readonly identity: string;
  /**
   * The values of the columns that are the same in all rows, because they are partition columns.
   */
  readonly constants: ColumnTexts;
  /** The columns from which the file's partition derives. */
  readonly partitionColumns: readonly string[];
  /**
   * The file's value for each of `TableWriter.partitions`. Null if the table was partitioned
   * otherwise at the time.
   */
  readonly partition: PartitionValues | null;
  /** True if the metadata has the empty string as a partition value. Lisping cannot write one. */
  readonly hasEmptyPartitionValue: boolean;
  /** Returns true if the file was written without rows, as the record of an empty day is. */
  isEmpty(): boolean;
  /**
   * Returns the minimum and maximum of each of these top-level columns, by name, if the metadata
   * has them.
   */
  rangesOf(columns: readonly TableColumn[]): Map<string, ColumnRange>;
  /** Returns the number of rows that are not deleted, or null if the metadata does not say. */
  countRows(): Promise<number | null>;
  /**
   * Reads the positions of the deleted rows, as the text of `DeletedRowsEncoder`. Absent if there
   * are none.
   */
  readonly readDeletedRows?: (() => Promise<string>) | undefined;
}

/**
 * The place where a table's current version is found and replaced: a log, or a name in a catalog.
 */
export interface TableStore {
  /**
   * Returns the current version, or null if there is no table. An append passes `allAppendNames`,
   * to also get the names that have expired, which can take many requests.
   */
  load(options?: { readonly allAppendNames: boolean }): Promise<WritableTable | null>;
  /** Returns a table without a commit, or the table that another writer has created meanwhile. */
  create(definition: TableDefinition): Promise<WritableTable>;
}

export interface TableDefinition {
  readonly columns: readonly TableColumn[];
  readonly partitionBy: readonly string[];
}

/**
 * What a commit does to rows: it only adds some, may also remove some, or only moves them to other
 * files.
 */
export type RowEffect = 'add' | 'remove' | 'move';

/** The current version of a lake table, with the operations that change the table. */
export interface WritableTable extends LakeTable {
  /**
   * Returns the writer of the next version.
   *
   * @throws `LISPING_E_TABLE_FORMAT` if the table has a feature that Lisping cannot write.
   */
  writer(effect: RowEffect): TableWriter;
  /**
   * Returns the table extended by the columns and struct fields that `written` has and the table
   * lacks, or null if it lacks none. Nothing is committed yet: the result's writer commits the new
   * schema together with the files.
   */
  withColumnsOf(written: readonly TableColumn[]): WritableTable | null;
  readonly history: TableHistory;
  /** Prepares the commit that gives the table the files and the append names of another version. */
  prepareRestore(version: string): Promise<PreparedCommit>;
  /** @throws `LISPING_E_TABLE_FORMAT` if the table's setting for its retention is invalid. */
  retention(): Retention;
}

/**
 * Decides which versions a vacuum keeps. A vacuum deletes the files that only the other versions
 * need.
 */
export interface Retention {
  /**
   * How long to keep versions if the user does not say: the table's own setting, or else 7 days.
   */
  readonly defaultMs: number;
  /** @throws `LISPING_E_TABLE_FORMAT` if Lisping may not delete files of this table. */
  assertMayDelete(): void;
  /**
   * Returns true if a version was created or current since `cutoff`, in milliseconds since 1970.
   */
  isRecent(version: string, cutoff: number): Promise<boolean>;
  /**
   * Retains the versions that were created or current since `cutoff`. Both are milliseconds
   * since 1970.
   */
  planExpiry(times: { readonly cutoff: number; readonly now: number }): Promise<Expiry>;
  /**
   * Returns metadata of the table's format that may be another owner's, or null. `found` is that in
   * its directory.
   */
  findForeignMetadata(found: readonly string[]): Promise<string | null>;
}

/** The plan of a vacuum: the versions that stay, and the files that they need. */
export interface Expiry {
  /** Newest first. */
  readonly retained: readonly RetainedVersion[];
  /** The locations of the files of the retained versions. */
  readonly needed: ReadonlySet<string>;
  /** The locations of the files of all versions. */
  readonly listed: ReadonlySet<string>;
  /**
   * Removes the other versions from the metadata, if the format has such a step. Returns the
   * locations that the table then needs, or null if another commit has come first.
   */
  commit(): Promise<ReadonlySet<string> | null>;
}

/**
 * A version of which a vacuum deletes no file. An earlier vacuum with a shorter retention may have
 * done so.
 */
export interface RetainedVersion {
  readonly version: string;
  /** Such as `current`, `within the retention`, or `tag audit`. */
  readonly reason: string;
}

/**
 * One level of a table's partitioning, such as the month of a timestamp, with the type of its
 * source column.
 */
export interface TypedPartitionField extends PartitionField {
  readonly type: string;
}

/**
 * The names of the appends that a table has received, each with the digest of its input, or null if
 * it has none.
 */
export type AppendNames = ReadonlyMap<string, string | null>;

/** Makes the commit that follows one version of a table. */
export interface TableWriter {
  /** The location of the directory below which new files belong. */
  readonly dataRoot: string;
  /** The columns that a new file may have. */
  readonly storedColumns: readonly TableColumn[];
  readonly partitions: readonly TypedPartitionField[];
  appendNames(): AppendNames;
  /** Returns the stops that the table's own settings raise against a change. */
  findStops?(change: PlannedChange): Warning[];
  /** Writes whatever a commit needs beforehand. Readers see none of it. */
  prepare(change: Change): Promise<PreparedCommit>;
}

export interface PreparedCommit {
  /**
   * Makes the commit, and returns the new version. Returns null if another commit has come first.
   *
   * @throws `CommitRefusedError` if the commit has certainly not happened. After any other error,
   * it may have happened, or may still happen.
   */
  send(): Promise<string | null>;
  /**
   * Does the optional work after a successful `send`, such as a checkpoint. A failure is only a
   * warning.
   */
  finish?(): Promise<Warning[]>;
}

/** The content of one commit. */
export interface Change {
  /** Identifies the run, so that the writer can recognize its own commit. */
  readonly runId: string;
  /** The name of the job file, which is recorded for the table's history. */
  readonly program: string | undefined;
  readonly mode: CommitMode;
  readonly removedRows: number | null;
  readonly appendName: string | undefined;
  /** For an append with a name, a short text without commas that identifies its input and rows. */
  readonly inputDigest?: string | undefined;
  readonly added: readonly NewFile[];
  /** The files to remove. They belong to the version for which the writer was created. */
  readonly removed: readonly DataFile[];
}

/** What decides the stops of a change. Before the first task, it has no files yet. */
export type PlannedChange = Pick<Change, 'mode' | 'appendName' | 'added' | 'removed'>;

/** A file that a run has written below `TableWriter.dataRoot`. */
export interface NewFile {
  readonly location: string;
  readonly size: number;
  readonly rows: number;
  /** The digest of the rows, which the files of an append have. */
  readonly rowDigest?: bigint | undefined;
  readonly partition: PartitionValues;
  readonly statistics: readonly (ColumnStatistics & { readonly column: TableColumn })[];
}
