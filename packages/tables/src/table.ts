// The interfaces that Delta Lake and Iceberg both implement. Everything outside `delta` and `iceberg` uses only these.
import type { ColumnRange, ColumnTexts, PartitionField, TableColumn, Warning } from '@lisping/core';
import type { ColumnStatistics } from '@lisping/formats/tables';
import type { PartitionValues } from '@lisping/io';

export type { PartitionValues };

export type TableKind = 'Delta Lake' | 'Iceberg';

/** One version of a table. It never changes. */
export interface Table {
  readonly kind: TableKind;
  /** The location of the table's directory, without a final `/`. */
  readonly root: string;
  /** Delta Lake's version or Iceberg's snapshot id. Null if nothing has been committed. */
  readonly version: string | null;
  readonly columns: readonly TableColumn[];
  /** In no particular order. */
  readonly files: readonly DataFile[];
  readonly warnings: readonly Warning[];
}

/** A Parquet file with rows of a table. */
export interface DataFile {
  readonly location: string;
  /** In bytes. */
  readonly size: number;
  /** Identifies the file together with its deleted rows, in every version of the table that has both unchanged. */
  readonly identity: string;
  /** The values of the columns that are the same in all rows, because they are partition columns. */
  readonly constants: ColumnTexts;
  /** The file's value for each of `TableWriter.partitions`. Null if the table was partitioned otherwise at the time. */
  readonly partition: PartitionValues | null;
  /** Returns the ranges that the metadata has for some top-level columns, by name. */
  rangesOf(columns: readonly TableColumn[]): Map<string, ColumnRange>;
  /** Returns the number of rows that are not deleted, or null if the metadata does not say. */
  countRows(): Promise<number | null>;
  /** Reads the positions of the deleted rows, as the text of `DeletedRowsEncoder`. Absent if there are none. */
  readonly readDeletedRows?: (() => Promise<string>) | undefined;
}

/** The place where a table's current version is found and replaced: a log, or a name in a catalog. */
export interface TableStore {
  /** Returns the current version, or null if there is no table. */
  load(): Promise<WritableTable | null>;
  /** Returns a table without a commit, or the table that another writer has created meanwhile. */
  create(definition: TableDefinition): Promise<WritableTable>;
}

export interface TableDefinition {
  readonly columns: readonly TableColumn[];
  readonly partitionBy: readonly string[];
}

export interface WritableTable extends Table {
  /**
   * Returns the writer of the next version. `removesFiles` says whether the commit may remove any.
   *
   * @throws `LISPING_E_TABLE_FORMAT` if the table has a feature that Lisping cannot write.
   */
  writer(options: { readonly removesFiles: boolean }): TableWriter;
}

/** A level of partitions, with the type of its column. */
export interface TypedPartitionField extends PartitionField {
  readonly type: string;
}

/** Makes the commit that follows one version of a table. */
export interface TableWriter {
  /** The location of the directory below which new files belong. */
  readonly dataRoot: string;
  /** The columns that a new file may have. */
  readonly storedColumns: readonly TableColumn[];
  readonly partitions: readonly TypedPartitionField[];
  /** Returns true if the table has a change with this `appendName`. */
  hasAppend(name: string): boolean;
  /** Writes whatever a commit needs beforehand. Readers see none of it. */
  prepare(change: Change): Promise<PreparedCommit>;
}

export interface PreparedCommit {
  /**
   * Makes the commit, and returns the new version. Returns null if another commit has come first.
   *
   * @throws `CommitRefusedError` if the commit has certainly not happened. After any other error, it may have happened,
   * or may still happen.
   */
  send(): Promise<string | null>;
}

export interface Change {
  /** Identifies the run, so that the writer can recognize its own commit. */
  readonly runId: string;
  readonly appendName: string | undefined;
  readonly added: readonly NewFile[];
  /** Files of the writer's version. */
  readonly removed: readonly DataFile[];
}

/** A file that a run has written below `TableWriter.dataRoot`. */
export interface NewFile {
  readonly location: string;
  readonly size: number;
  readonly rows: number;
  readonly partition: PartitionValues;
  readonly statistics: readonly (ColumnStatistics & { readonly column: TableColumn })[];
}
