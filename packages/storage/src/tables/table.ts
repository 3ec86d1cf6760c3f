// What a run needs to know about any table that it reads: a lake table (lake-table.ts) or a Hive
// table (hive/table.ts).
import type { ColumnTexts, InputDirectory, TableColumn, Warning } from '@lisping/core';
import { splitOrigin, type FileRef } from '@lisping/storage/io';

export type TableKind = 'Delta Lake' | 'Iceberg' | 'Hive';

export interface Table {
  readonly kind: TableKind;
  /** The location of the table's directory, without a final `/`. */
  readonly root: string;
  /**
   * Delta Lake's version or Iceberg's snapshot id. Null if nothing has been committed, and for a
   * Hive table.
   */
  readonly version: string | null;
  /** Present if the rows are only those that were appended after this earlier version. */
  readonly since?: string;
  /** All columns, including those of the partitions. */
  readonly columns: readonly TableColumn[];
}

/** A program's filters on one input. */
export interface FileFilter {
  /**
   * The columns that the filters compare, whose minimum and maximum in a file may therefore rule
   * the file out.
   */
  readonly comparedColumns: readonly string[];
  /**
   * Returns for each item, which describes a partition or a file, whether the filters drop all its
   * rows.
   */
  rejects(items: readonly InputDirectory[]): Promise<readonly boolean[]>;
  /**
   * Present once `rejects` has kept an item that the filters do reject, since the plan needs its
   * rows. Like `rejects`, but it ignores that need.
   */
  readonly ignoringPlan?: FileFilter | undefined;
  /** True once `rejects` has relied on a value that at least one task must verify. */
  readonly needsTask?: boolean;
}

/** The part of a table that the filters leave to read. */
export interface TableFiles {
  /** Each has a `base.table`, so a task never reads the table's metadata. */
  readonly files: readonly FileRef[];
  /** The number of files that a lake table lists, and that the filters reject. */
  readonly skippedFiles: number;
  /**
   * True if a lake table has partitions, and the filters reject each of them by its partition
   * columns.
   */
  readonly skipsAllPartitions?: boolean;
  /** True if a Hive table has files of 0 bytes, as a load leaves for an empty day. */
  readonly hasEmptyFiles?: boolean;
  /**
   * For a Hive table with partitions. The files of a skipped partition are never listed, and so not
   * counted.
   */
  readonly partitions?: {
    readonly read: number;
    /**
     * The usual directory of each skipped partition. The metastore is not asked for the true one.
     */
    readonly skipped: readonly string[];
  };
  readonly warnings: readonly Warning[];
}

/** Returns the `root` of a `TableFile`. */
export function rootPathOf({ root }: Table): string {
  return `${splitOrigin(root)[1]}/`;
}

/** Describes a partition to a `FileFilter`. */
export function describePartition(table: Table, constants: ColumnTexts): InputDirectory {
  const root = rootPathOf(table);
  return { path: root, base: { table: { root, columns: [], constants } } };
}
