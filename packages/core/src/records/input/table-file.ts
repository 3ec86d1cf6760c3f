// What a task knows about a Delta Lake, Iceberg or Hive table that it reads or writes. It is plain
// data, so every engine can ship it, and none knows a table format (ADR 86).

/** A column of a table, or a part of a nested one. */
export interface TableColumn {
  readonly name: string;
  /**
   * A scalar type as a schema spells it, `struct`, `list`, `map`, or the table's name for a type
   * that schemas lack.
   */
  readonly type: string;
  readonly isNullable: boolean;
  /** The column's field id, which finds it in a file that has ids. */
  readonly id?: number | undefined;
  /** The names that the column may have in any other file. Absent if only its id identifies it. */
  readonly storedNames?: readonly string[] | undefined;
  /** The column's value, as text, in the files from before it was added. [default: null] */
  readonly initialValue?: string | undefined;
  /**
   * True if the table's Avro schema gives the column a default or an alias. It is then not null in
   * a file that lacks it.
   */
  readonly mustBeStored?: boolean | undefined;
  /** The fields of a struct, the item of a list, or the key and the value of a map. */
  readonly children?: readonly TableColumn[] | undefined;
}

/** The name of each column, in order, with its type as a schema declares it. */
export type DeclaredColumns = readonly (readonly [name: string, declaration: unknown])[];

/** Values as text, by the name of their column. */
export type ColumnTexts = Readonly<Record<string, string | null>>;

/** How the rows of a file become rows of its table. The file's path says nothing about them. */
export interface TableFile {
  /** The path of the table's directory, with a final `/`. */
  readonly root: string;
  /** The table's columns. All files of a table share one array. */
  readonly columns: readonly TableColumn[];
  /** The values of the partition columns, which replace any in the file. */
  readonly constants: ColumnTexts;
  /** The positions of the deleted rows, from `DeletedRowsEncoder`. */
  readonly deletedRows?: string | undefined;
  /**
   * True if the table counts all days in the Gregorian calendar, even in a file from Hive. Iceberg
   * does.
   */
  readonly ignoresFileCalendar?: boolean | undefined;
  /** For text in a Hive table: the `ROW FORMAT` of the file's partition. [default: Hive's] */
  readonly textLayout?: TextLayout | undefined;
}

/** How Hive spells rows as text. */
export interface TextLayout {
  /**
   * The characters between columns, between the items of a list or a map, and between a key and its
   * value.
   */
  readonly delimiters: readonly [string, string, string];
  /** The character that makes the next one ordinary, if there is one. */
  readonly escape: string | null;
  readonly nullText: string;
  /** The number of lines to skip at the start of each file. */
  readonly headerLines: number;
}

/** What an input file was found in: a directory that the user has named, or a table. */
export type FileBase =
  | {
      /**
       * The start of the file's path, with a final `/`: `sales/` for `sales/day=1/a.csv` under
       * `--input sales`.
       */
      readonly directory: string;
      readonly table?: undefined;
    }
  | {
      /** The table's metadata about the file. */
      readonly table: TableFile;
      readonly directory?: undefined;
    };

/** The values of a column in one file, apart from null, lie between `min` and `max` inclusive. */
export interface ColumnRange<T = string> {
  readonly min: T;
  readonly max: T;
  readonly mayBeNull: boolean;
  /** True for the bounds of strings, which are in the order of UTF-8, and may be cut short. */
  readonly isString?: boolean;
}

/** How a partition's value is computed from a column. All but `identity` are periods in UTC. */
export type PartitionTransform = 'identity' | 'year' | 'month' | 'day' | 'hour';

/** One level of a table's partitions. */
export interface PartitionField {
  readonly name: string;
  readonly column: string;
  readonly transform: PartitionTransform;
}

/** The layout of the files that a run adds to a table. */
export interface TableTarget {
  /** The columns that the files may have. */
  readonly columns: readonly TableColumn[];
  readonly partitions: readonly PartitionField[];
  /** The characters that the names of directories have without an escape. [default: `ascii`] */
  readonly alphabet?: 'ascii' | 'unicode';
  /** True if each file gets a digest of its rows in its footer, as an append needs. */
  readonly digestsRows?: boolean;
}

/**
 * Returns a file's path without the directories of its base, so that it is the same on every host.
 */
export function relativePathOf(path: string, base?: FileBase): string {
  const root = base?.table?.root ?? base?.directory ?? '';
  return path.startsWith(root) ? path.slice(root.length) : path;
}
