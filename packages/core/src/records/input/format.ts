// The interface between the engine and input formats. A host pushes bytes into a parser, which
// emits records. The built-in formats are in @lisping/core/formats.
import type { Decoder } from '../bytes/native-text.ts';
import type { Projection } from '../analysis/projection.ts';
import type { DescribeWarning, WarningCode, WarningKind } from '../errors/warnings.ts';
import type { ColumnTests } from './column-tests.ts';
import type { ColumnRange, DeclaredColumns, FileBase } from './table-file.ts';

/**
 * The split that a parser reads, in bytes. The first byte written to the parser is the one at
 * `start`. For a compressed file the positions refer to the decompressed data, and both sizes are
 * `Infinity` if it is decompressed as a stream.
 */
export interface OpenSplit {
  readonly file: string;
  readonly fileSize: number;
  readonly start: number;
  readonly length: number;
}

/** A range of a file, in bytes. */
export interface ByteRange {
  readonly start: number;
  readonly length: number;
}

/** A computation on a file that does no I/O itself: it yields ranges, and receives their bytes. */
export type RangeReader<T> = Generator<ByteRange, T, Uint8Array>;

/** The services that a host provides to a parser. */
export interface FormatContext {
  /** Converts a range of bytes to text, in the format's encoding. */
  decode: Decoder;
  /** The name of the single-byte encoding that `decode` reads. Absent for UTF-8. */
  readonly encoding?: string;
  /**
   * @internal The name of the file's encoding, if the parser gets the file converted to UTF-8. Each
   * invalid sequence of the file then arrives as the byte 0xFF, which is invalid in UTF-8.
   */
  readonly transcodedFrom?: string;
  /**
   * For a format with `headerLength`: the start of the file, through the end of its header. It may
   * overlap the split, and may be absent if the split starts the file.
   */
  readonly header?: Uint8Array | undefined;
  /**
   * Takes the ranges that the parser will probably ask for next, in order, in place of those of an
   * earlier call. Present if the host can fetch them early.
   */
  readonly willRead?: ((ranges: readonly ByteRange[]) => void) | undefined;
  /**
   * @internal Writes the whole file to another parser, after any decompression, until that parser
   * wants no more. Absent if the file is only being previewed.
   */
  readonly readFile?: ((parser: RecordParser) => void) | undefined;
  /** The input directory or the table in which the file was found, if any. */
  readonly base?: FileBase | undefined;
  /**
   * @internal Present in `tryRead()`. It takes each record that cannot be parsed, and the parser
   * continues.
   */
  readonly reject?: (
    record: { offset: number; text: string; reason: string },
    hint?: string,
  ) => void;
  /**
   * @internal True if the run replaces the file. The parser then fails at a value that it would
   * otherwise round.
   */
  readonly isRewrite?: boolean;
  /** @internal Lets a columnar format drop rows that the task would drop anyway. */
  readonly columnTests?: ColumnTests;
  /**
   * @internal Returns whether the run's option `allow` has this code. Absent if the file is only
   * being previewed.
   */
  readonly allows?: (code: WarningCode) => boolean;
  /**
   * @internal If present, a JSON format with a schema gives no records. It calls this as soon as it
   * knows the similar fields of the file.
   */
  readonly onSimilarFields?: ((fields: readonly SimilarField[]) => void) | undefined;
  /** @internal For `validRecords`: returns the path of a side file, as `context.file()` does. */
  readonly sideFile?: ((name: string) => string) | undefined;
  /** Increments a built-in counter, such as `lisping.invalid_utf8_lines`. */
  count(counter: string, n: number): void;
  /** Counts a warning. `describe` is called only for the task's first warning of this `kind`. */
  warn(kind: WarningKind, describe: DescribeWarning): void;
}

/** @internal An undeclared field of a JSON file that resembles a declared one in name and type. */
export interface SimilarField {
  /** The path of the declared field, which allows null. */
  readonly path: string;
  /** The name of the undeclared field. */
  readonly key: string;
  /** Whether any record of the file has the declared field. */
  readonly isPresent: boolean;
}

/** Parses one split. It may read past the end of the split to complete the last record. */
export interface RecordParser {
  /** Parses the next chunk without retaining it. Returns false once the split is complete. */
  write(chunk: Uint8Array): boolean;
  /**
   * Present if the parser chooses what to read. It returns a range within the file, or null once
   * the split is complete. The next `write` gets exactly those bytes, and may retain but not modify
   * them. The format must be splittable, and must not be a copy of a line-based one, such as
   * `lines()`.
   */
  nextRange?(): ByteRange | null;
  /** Called at the end of the file, or after `write` has returned false. */
  end(): void;
}

/** Receives a record and its byte offset in the file. */
export type OnRecord<R> = (record: R, offset: number) => void;

/**
 * Parses input files into records of type `R`. The built-in formats are `lines()`, `bytes()`,
 * `keyValue()`, `json()`, `jsonLines()`, `csv()`, `parquet()`, `orc()`, `avro()`, `hive()`,
 * `sequenceFile()` and `wholeFiles()`.
 *
 * @example
 * const format: InputFormat<string> = lines();
 */
export interface InputFormat<R> extends TextInput<R> {
  /** The name of the format, such as `csv`. */
  readonly name: string;
  /** If false, each file is read from its start by a single map task. */
  readonly splittable: boolean;
  /** Creates a parser for one split. Every record must belong to exactly one split. */
  open(split: OpenSplit, emit: OnRecord<R>, context: FormatContext): RecordParser;
  /**
   * For a splittable format that cannot start at any byte: divides an uncompressed file into ranges
   * of about `splitBytes`. By default, files are divided as on Hadoop.
   */
  planSplits?(
    file: { readonly path: string; readonly size: number },
    splitBytes: number,
  ): RangeReader<ByteRange[]>;
  /**
   * @internal About how much larger the rows that a program shuffles are than their file.
   * [default: 1]
   */
  readonly compressionRatio?: number;
  /** @internal True with `malformed: 'skip'`. */
  readonly skipsMalformed?: boolean;
  /**
   * @internal Present in `tryRead()` and before a `tryMap()`. It is null if a file need not have a
   * valid record. Otherwise it reads only the valid records, as `malformed: 'skip'` does. See
   * `validRecordsOf`.
   */
  readonly validRecords?: InputFormat<unknown> | null;
  /** @internal Present if the records are rows with named columns. */
  readonly table?: TableInput | undefined;
  /** @internal Present for `hive()`: all columns of its schema, whichever of them are read. */
  readonly hiveColumns?: DeclaredColumns;
  /** @internal Present for `csv()`. */
  readonly csv?: CsvInput;
}

/** What a text format may tell its host. The members are independent of each other. */
interface TextInput<R> {
  /** The character encoding that the format reads, unless that is UTF-8. */
  readonly encoding?: string;
  /**
   * For splittable files with a header: returns its length in bytes, or null if it does not end in
   * `head`, the first bytes of the file. Parsers receive it as `context.header`.
   */
  headerLength?(head: Uint8Array): number | null;
  /**
   * @internal For line-based formats: creates a parser for lines that Hadoop Streaming has already
   * split, each given as `offset TAB line LF`. It must emit the same records as `open`.
   */
  openNumbered?(file: string, emit: OnRecord<R>, context: FormatContext): RecordParser;
}

/** A directory of an input, or one or more files of a table. */
export interface InputDirectory {
  /** Anything after its last slash is ignored. */
  readonly path: string;
  /** The input directory or the table in which the files were found. */
  readonly base?: FileBase | undefined;
  /** For a file of a table: the known ranges of some columns, by name. */
  readonly ranges?: ReadonlyMap<string, ColumnRange> | undefined;
}

/** What a dataset needs of a format whose records are rows. */
export interface TableInput {
  /**
   * Returns the format that a dataset reads in place of `format`, of which this is the `table`. Its
   * rows have the columns of `column=value` directories.
   *
   * @throws `LISPING_E_FORMAT` if a dataset needs a schema, and the format has none.
   */
  forDataset<R>(format: InputFormat<R>): InputFormat<R>;
  /**
   * Returns a format that reads only these columns. It is null for text without a schema, whose
   * columns are unknown. A job reads `column=value` directories only if it is not null. With
   * `observed`, a projection of the row, structs may lack the fields that it does not name. A file
   * may lack a nullable column or field that `used` does not name. [default: `observed`]
   */
  readonly select:
    | ((
        columns: readonly string[],
        observed?: Projection,
        used?: Projection,
      ) => InputFormat<unknown>)
    | null;
  /** The columns of the schema, if a `select` of any of them gives the same number of records. */
  readonly prunable?: readonly string[] | undefined;
  /** The columns of the schema, if there is one. A row has no others. */
  readonly columnNames?: readonly string[];
  /** Returns the name of a column's type, such as `day`. Absent without a schema. */
  typeNameOf?(column: string): string | undefined;
  /**
   * Returns the columns whose values are the same in every row below a directory, whatever its
   * files hold.
   */
  constantsBelow(directory: InputDirectory): ReadonlyMap<string, unknown>;
  /**
   * Converts the `ranges` of a directory to values. It leaves out the columns whose values `<` does
   * not order.
   */
  rangesBelow?(directory: InputDirectory): ReadonlyMap<string, ColumnRange<unknown>>;
  /**
   * Present with a schema. Creates a function that checks an in-memory row against the schema, and
   * returns the row as a parser would give it, or throws `LISPING_E_VALUE`.
   */
  readonly createRowChecker?: () => (row: unknown) => unknown;
  /**
   * True if a record may be something other than an object, such as a number, which has no columns.
   */
  readonly mayHaveNonRows?: boolean;
}

/** An option of `csv()` that keeps a parser from starting in the middle of a file. */
export type SplitObstacle = 'quotedNewlines' | 'encoding';

/** What pipelines and the driver need of `csv()`. */
interface CsvInput {
  readonly delimiter: string;
  /** As the options of `csv()`, with the defaults filled in. False means that there is none. */
  readonly quote: string | false;
  readonly escape: string | false;
  /** The first record of each file names the columns. */
  readonly hasHeader: boolean;
  /** Null unless each file names its own columns. They are the first record of `rows()`. */
  readonly columns: { readonly optional: readonly string[]; rows(): InputFormat<unknown> } | null;
  /** Empty if the format is splittable. */
  readonly splitObstacles: readonly SplitObstacle[];
  /**
   * Finds ranges of an unsplittable file that `open` can parse, by reading most of the file. It is
   * null if the format is splittable, or if its dialect or encoding rules that out. If it is not
   * null, `open` also takes the splits of a splittable file. Either those equal the ranges of the
   * scan, or `open` fails in one of them.
   */
  readonly scanSplits: NonNullable<InputFormat<unknown>['planSplits']> | null;
  /** Two formats with the same dialect get the same ranges from `scanSplits`. */
  readonly dialect: string;
  /**
   * Called when a program names the format as an input. Throws if its options allow only output.
   */
  assertReadable(): void;
}
