// The options of `csv()`, which are validated when the job file is evaluated.
import { readLineLimit } from '../lines/line-limit.ts';
import { type MalformedOption, skipsMalformed } from '../malformed.ts';
import { assertChoice, assertFormatOptions, optionError } from '../options.ts';
import { createColumnMatcher, type ColumnMatcher } from '../schema/column-matcher.ts';
import type { Column } from '../schema/column.ts';
import { asScalar, columnsOf, type SchemaOptions } from '../schema/schema.ts';
import { refusesUnknown, type UnknownOption } from '../schema/unknown-fields.ts';
import type { TextOptions } from '../text/encodings.ts';
import {
  assertRecordLimitOption,
  RECORD_BYTES_DEFAULT,
  type RecordLimit,
} from '../text/record-limit.ts';
import type { Field, ScalarType } from '../types/column-type.ts';
import { checkSpellingOptions, type SpellingOptions } from '../types/spellings.ts';

const MULTILINE_BYTES_DEFAULT = 16 * 1024 * 1024;
/** The delimiters that are tried if a schema finds the header, in this order. */
const USUAL_DELIMITERS = [',', '\t', ';', '|'];

/** The syntax of a CSV file. */
export interface CsvDialect extends TextOptions, MalformedOption {
  /**
   * The field delimiter. [default: `,`. Input with a `header` and a `schema` takes the comma, tab,
   * `;` or `|` that each file's header has]
   */
  readonly delimiter?: string;
  /** The quote character, or false to disable quoting. [default: `"`] */
  readonly quote?: string | false;
  /**
   * Whether a field may contain a quoted or escaped line break. False makes files splittable.
   * [default: true, unless `quote` is false and there is no `escape`]
   */
  readonly quotedNewlines?: boolean;
  /**
   * The character that escapes a quote, or itself, inside a quoted field. With `quote: false`, it
   * escapes any character in any field, as in the text of PostgreSQL, MySQL and Redshift: `\n` is a
   * line break, `\t` a tab, and `\\` a backslash. [default: the quote, doubled]
   */
  readonly escape?: string;
  /** Reads a quote that neither opens nor closes a field as text. [default: false] */
  readonly relaxQuotes?: boolean;
  /**
   * Accepts rows with fewer or more fields than there are named columns. Missing columns are
   * absent from the record. Surplus fields are dropped, with a warning only if there is a `header`.
   * [default: false]
   */
  readonly relaxColumnCount?: boolean;
  /**
   * Removes whitespace around fields and column names, except inside quotes. [default: false. With
   * a `schema`, true for a file whose header has a space after every delimiter]
   */
  readonly trim?: boolean;
  /** Skips lines that start with this text, such as `#`. Elsewhere in a line it is data. */
  readonly comment?: string;
  /**
   * The number of lines to skip at the start of each file, above any header. If the last of them
   * ends inside quotes, the rest of that record is skipped too. [default: 0]
   */
  readonly skipLines?: number;
  /**
   * The number of lines to skip at the end of each file, such as a row of totals. Empty lines at
   * the very end do not count. The run stops if such a line looks like a row. 0 says that every
   * valid record is a row, even one that looks like a total, a note or a cleared row.
   */
  readonly footerLines?: number;
  /**
   * A longer record is malformed, so that a stray quote cannot pull the rest of a file into memory.
   * That applies only if a record may span lines. A line that exceeds both this value and 64 MiB
   * always fails the task. [default: 16 MiB]
   */
  readonly maxRecordBytes?: number;
}

/** The options of `csv()` that apply only with a schema. */
export interface CsvTableOptions extends UnknownOption, SpellingOptions {
  /**
   * Whether files start with the column names. Input must set it: the columns are then found by
   * name, or else by position. [default for output: false]
   */
  readonly header?: boolean;
  /**
   * The fields that mean null in a `?` column, unless they are quoted in a `string` or `bytes`
   * column. The first is also written. [default: `['']`, or `['\\N']` with `quote:
   * false` and a backslash as `escape`]
   */
  readonly nulls?: readonly string[];
}

/** The options of `csv()`. `header` and `columns` can be combined only for output. */
export interface CsvOptions extends CsvDialect, Partial<SchemaOptions>, CsvTableOptions {
  /** Reads the column names from the first record of each file. [default: false] */
  readonly header?: boolean;
  /** The column names, for files without a header. */
  readonly columns?: readonly string[];
}

/** Validated options with the defaults filled in. */
export interface CheckedCsvOptions extends SpellingOptions {
  readonly delimiter: string;
  /** True if the delimiter is not declared, and each file's header decides it. */
  readonly findsDelimiter: boolean;
  /** True for a file whose delimiter was not declared but found, and is not a comma. */
  readonly isDelimiterFound: boolean;
  readonly quote: string | false;
  readonly quotedNewlines: boolean;
  /** Whether the program says that fields do or do not contain line breaks. */
  readonly areNewlinesGiven: boolean;
  readonly escape: string | false;
  readonly relaxQuotes: boolean;
  readonly relaxColumnCount: boolean;
  readonly trim: boolean;
  /** True if `trim` is not declared, and each file's header decides it. */
  readonly findsTrim: boolean;
  readonly comment: string | null;
  readonly skipsMalformed: boolean;
  readonly refusesUnknown: boolean;
  /** Whether the scanner supports the dialect. If not, csv-parse reads every record. */
  readonly isScannable: boolean;
  readonly header: boolean;
  readonly columns: readonly string[] | null;
  readonly skipLines: number;
  readonly footerLines: number;
  /** True with `footerLines: 0`, which says that every valid record is a row. */
  readonly keepsAllRows: boolean;
  readonly maxRecordBytes: number;
  /** A line may be longer than a record, so that `malformed: 'skip'` can pass over it. */
  readonly lineLimit: RecordLimit;
  readonly nulls: readonly string[];
  /** The columns that a header may lack. */
  readonly optional: readonly string[];
  /** The columns of the schema, and the matcher of those that the job reads. */
  readonly table: {
    readonly all: readonly CsvColumn[];
    readonly matcher: ColumnMatcher;
  } | null;
}

export type CsvColumn = Column<ScalarType>;

/** @throws `LISPING_E_FORMAT` for a nested column. */
export function asCsvColumn<F extends Field>(column: F): F & Field<ScalarType> {
  return asScalar('csv', column, 'CSV');
}

const ESCAPE_HINT = "Use an escape such as '\\\\'.";

const NAMES = [
  'delimiter',
  'quote',
  'quotedNewlines',
  'header',
  'columns',
  'schema',
  'nulls',
  'decimalMark',
  'dateOrder',
  'optional',
  'skipLines',
  'footerLines',
  'maxRecordBytes',
  'escape',
  'relaxQuotes',
  'relaxColumnCount',
  'trim',
  'comment',
  'malformed',
  'unknown',
  'encoding',
];

/** @throws `LISPING_E_FORMAT` for an unknown or invalid option. */
export function checkCsvOptions(options: CsvOptions): CheckedCsvOptions {
  assertFormatOptions('csv', options, NAMES, { separator: 'delimiter', sep: 'delimiter' });
  const { delimiter = ',', quote = '"', header = false, columns = null } = options;
  const { escape = quote, comment = null } = options;
  const { quotedNewlines = quote !== false || escape !== false } = options;
  const { relaxQuotes = false, relaxColumnCount = false, trim = false } = options;
  const flags = { header, quotedNewlines, relaxQuotes, relaxColumnCount, trim };
  for (const [name, flag] of Object.entries(flags)) assertChoice('csv', name, flag, [true, false]);
  if (delimiter === '' || /[\r\n]/.test(delimiter)) {
    throw optionError(
      'csv',
      '"delimiter" must not be empty or contain a line break',
      "Use a delimiter such as ',' or '\\t'.",
    );
  }
  if (quote !== false && quote.length !== 1) {
    throw optionError(
      'csv',
      '"quote" must be one character, or false',
      'Use `quote: false` to disable quoting.',
    );
  }
  if (quote === delimiter) {
    throw optionError(
      'csv',
      '"quote" and "delimiter" must differ',
      'Change one of them, or use `quote: false`.',
    );
  }
  if (escape !== quote && (typeof escape !== 'string' || escape.length !== 1))
    throw optionError('csv', '"escape" must be one character', ESCAPE_HINT);
  const isEscaped = quote === false && escape !== false;
  if (isEscaped) assertEscapedText(escape, delimiter, trim);
  if (comment !== null && (typeof comment !== 'string' || !/^[ -~]+$/.test(comment))) {
    throw optionError(
      'csv',
      '"comment" must be one or more printable ASCII characters',
      "Use a prefix such as '#'.",
    );
  }
  const duplicate = columns === null ? undefined : findDuplicate(columns);
  if (duplicate !== undefined) {
    throw optionError(
      'csv',
      `"columns" contains "${duplicate}" twice`,
      'Give each column a unique name.',
    );
  }
  const { skipLines = 0, footerLines = 0, maxRecordBytes = MULTILINE_BYTES_DEFAULT } = options;
  const { nulls = [isEscaped ? `${escape}N` : ''] } = options;
  assertRecordLimitOption('csv', options);
  if (!Number.isSafeInteger(skipLines) || skipLines < 0)
    throw optionError(
      'csv',
      '"skipLines" must be an integer of at least 0',
      'Use `skipLines: 1` to skip a title.',
    );
  if (!Number.isSafeInteger(footerLines) || footerLines < 0)
    throw optionError(
      'csv',
      '"footerLines" must be an integer of at least 0',
      'Use `footerLines: 1` to skip a row of totals.',
    );
  const { optional = [] } = options;
  const isByHeader = header && options.schema === undefined && isTexts(optional);
  const all = isByHeader ? null : (columnsOf('csv', options)?.map(asCsvColumn) ?? null);
  if (all !== null && columns !== null)
    throw optionError('csv', '"schema" and "columns" cannot be combined', 'Remove `columns`.');
  if (options.nulls !== undefined && (all === null || !isTexts(nulls))) {
    const hint = "Write it as in `csv({ schema: { delay: 'int?' }, nulls: ['', 'NA'] })`.";
    throw optionError('csv', '"nulls" must be one or more strings, and needs a "schema"', hint);
  }
  return {
    ...flags,
    ...checkSpellingOptions('csv', options),
    isDelimiterFound: false,
    findsDelimiter: header && all !== null && options.delimiter === undefined,
    skipLines,
    footerLines,
    keepsAllRows: options.footerLines === 0,
    maxRecordBytes,
    lineLimit: readLineLimit('csv', {
      maxRecordBytes: Math.max(maxRecordBytes, RECORD_BYTES_DEFAULT),
    }),
    nulls,
    optional,
    table: all && { all, matcher: createColumnMatcher(all, skipsMalformed('csv', options)) },
    delimiter,
    quote,
    escape,
    comment,
    columns,
    areNewlinesGiven: options.quotedNewlines !== undefined,
    findsTrim:
      options.trim === undefined &&
      !isEscaped &&
      all?.every(({ name }) => !name.startsWith(' ')) === true,
    skipsMalformed: skipsMalformed('csv', options),
    refusesUnknown: refusesUnknown('csv', options),
    isScannable: !trim && [delimiter, quote, escape].every((s) => s === false || isPlainByte(s)),
  };
}

/** Returns the delimiters that a file may have. */
export function possibleDelimiters(options: CheckedCsvOptions): string[] {
  const { findsDelimiter, delimiter, quote, escape } = options;
  if (!findsDelimiter) return [delimiter];
  return USUAL_DELIMITERS.filter((each) => each !== quote && each !== escape);
}

/** Returns the options for a file whose header has this delimiter. */
export function withDelimiter(options: CheckedCsvOptions, delimiter: string): CheckedCsvOptions {
  if (delimiter === options.delimiter) return options;
  return { ...options, delimiter, isDelimiterFound: true };
}

/**
 * Returns true if a record that spans lines is suspect. Most tab-separated files have no quoting,
 * so a stray quote would merge their lines.
 */
export function doubtsLineBreaks(options: CheckedCsvOptions): boolean {
  const { quote, delimiter, relaxQuotes, areNewlinesGiven } = options;
  return quote !== false && (delimiter === '\t' || relaxQuotes) && !areNewlinesGiven;
}

/**
 * Checks the options that go with `escape` and `quote: false`. An escaped letter or digit has its
 * own meaning.
 */
function assertEscapedText(escape: string, delimiter: string, trim: boolean): void {
  if (!/^[!-~]$/.test(escape) || /[a-z\d]/i.test(escape))
    throw optionError('csv', 'without quotes, "escape" must be ASCII punctuation', ESCAPE_HINT);
  if (delimiter.includes(escape) || /[a-z\d]/i.test(delimiter)) {
    const problem = 'without quotes, "delimiter" must not contain "escape", a letter or a digit';
    throw optionError('csv', problem, "Use a delimiter such as '\\t' or '|'.");
  }
  if (trim) {
    const problem = 'without quotes, "trim" and "escape" cannot be combined';
    throw optionError('csv', problem, 'Remove `trim`, and trim the fields in map().');
  }
}

function isTexts(list: unknown): boolean {
  return Array.isArray(list) && list.length > 0 && list.every((text) => typeof text === 'string');
}

/** Whether `text` is one ASCII character other than NUL or a line break. */
function isPlainByte(text: string): boolean {
  return text.length === 1 && text < '\x80' && !'\0\r\n'.includes(text);
}

/** Returns the first name that occurs more than once. */
export function findDuplicate(names: readonly string[]): string | undefined {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name)) return name;
    seen.add(name);
  }
  return undefined;
}
