// The interface between the engine and output formats. The built-in ones are in
// @lisping/core/formats.
import { describeValue } from '../errors/describe.ts';
import type { FormatContext, InputFormat, RangeReader } from '../input/format.ts';
import type { DeclaredColumns, TableTarget } from '../input/table-file.ts';

/** Formats the pairs of one part. */
export interface PartFormatter {
  /** The text before the first record. A part without records stays empty. */
  readonly header: string;
  /** An ASCII character. A line break between two of them does not end a record. */
  readonly quote?: string;
  /** An ASCII character other than `quote`. Between quotes, it makes the next character data. */
  readonly escape?: string;
  /**
   * Returns a record, including its final LF. `value` is undefined if none was emitted. Only a
   * built-in binary format returns bytes, which are valid until the next call.
   */
  format(key: unknown, value: unknown): string | Uint8Array;
  /** @internal Present if the formatter holds records back. */
  readonly buffer?: {
    /** Estimates their memory, from the records alone. */
    bytes(): number;
    /** Writes them now, and releases that memory. */
    flush(): Uint8Array;
  };
  /**
   * @internal Returns what follows the last record. It is not called for a part without records.
   */
  footer?(): string | Uint8Array;
}

/**
 * What the files of an output hold, as plain data, so that a load can be compared with its table.
 * `columns` is null if only the rows show them. `text` stands for any format that Lisping knows
 * nothing about.
 */
export type FileSchema =
  | { readonly format: 'text' }
  | {
      readonly format: 'parquet';
      readonly columns: DeclaredColumns;
      /** Present for `hive()`, which stores decimals, days and times as Hive does. */
      readonly dialect?: 'hive';
      /** The zone from which `hive()` converts a `datetime` to UTC. */
      readonly timeZone?: string | undefined;
    }
  | { readonly format: 'jsonLines'; readonly columns: DeclaredColumns | null }
  | {
      readonly format: 'csv';
      readonly columns: DeclaredColumns | null;
      readonly hasHeader: boolean;
      readonly delimiter: string;
      /** As the options of `csv()`, with the defaults filled in. False means that there is none. */
      readonly quote: string | false;
      readonly escape: string | false;
      /** The spellings of null. */
      readonly nulls: readonly string[];
    };

/**
 * Writes a job's output as something other than `key TAB value` lines.
 *
 * @example
 * const format: OutputFormat = csv({ columns: ['word', 'count'], header: true });
 */
export interface OutputFormat<R = unknown> {
  /**
   * Carries the type of the rows that a dataset can write with it. It does not exist at run time.
   */
  readonly accepts?: (row: R) => void;
  /**
   * Called once per part, and once by `job()` to report options that do not apply to output. A task
   * passes `warn`, which counts a warning.
   */
  openOutput(warn?: FormatContext['warn']): PartFormatter;
  /** @internal The name of a built-in format. */
  readonly builtIn?: string;
  /** @internal Present for a built-in format of tables. */
  readonly fileSchema?: FileSchema;
  /** @internal The delimiter of CSV. */
  readonly delimiter?: string;
  /** @internal For a format with a schema: returns one that leaves out these columns. */
  without?(columns: readonly string[]): OutputFormat;
  /** @internal For Parquet with a schema: returns a format whose files fit a table. */
  into?(target: TableTarget): OutputFormat;
  /** @internal For a format with a schema: returns the type of a column, if it has that column. */
  typeOf?(column: string): string | undefined;
  /** @internal Present if the format is not text. */
  readonly binary?: {
    /** The extension of its files, with the dot. */
    readonly suffix: string;
    /** Shows the same records as lines. */
    readonly asText: OutputFormat;
    /** Returns a file without records, which still declares its columns. */
    emptyFile(): Uint8Array;
    /** Returns the number of records in a file of `size` bytes. */
    countRecords(size: number): RangeReader<number>;
  };
  /** @internal Present if each part is an archive of files, which have this format. */
  readonly archived?: OutputFormat;
  /** @internal Present with `archived`: returns the directory of a pair's file, or ''. */
  readonly directoryOf?: (key: unknown, value: unknown) => string;
}

/** Returns whether a job's `output` is a format rather than a codec. */
export function isOutputFormat(value: unknown): value is OutputFormat {
  return typeof value === 'object' && value !== null && 'openOutput' in value;
}

/** Describes a value that was given as an output format, but is not one. */
export function describeNonOutput(value: unknown): string {
  const { name, open } = Object(value) as Partial<InputFormat<unknown>>;
  const isInputFormat = typeof name === 'string' && typeof open === 'function';
  return isInputFormat ? `${name}(), which can only be read` : describeValue(value);
}

/**
 * Carries the columns of a format's schema, so that writing a row with another column is a type
 * error.
 */
export interface ColumnsOfSchema<Name> {
  /** It does not exist at run time. */
  readonly isInSchema?: (column: Name) => void;
}

/** A registered symbol, because a job file and its host may each have a copy of this module. */
const BUILT_IN = Symbol.for('lisping.built-in-output');

/** @internal Returns the members that make an output format one of Lisping's own. */
export function builtInOutput<Open extends OutputFormat['openOutput']>(
  name: string,
  openOutput: Open,
): { builtIn: string; openOutput: Open } {
  return { builtIn: name, openOutput: Object.assign(openOutput, { [BUILT_IN]: true }) };
}

/** @internal Returns false for a user's format, even one that has copied the members of ours. */
export function isBuiltInOutput(format: Pick<OutputFormat, 'openOutput'>): boolean {
  return BUILT_IN in format.openOutput;
}
