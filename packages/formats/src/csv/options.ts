// The options of `csv()`, which are validated when the job is loaded.
import { LispingError } from '@lisping/core';
import { assertFormatOptions } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';

/** The syntax of a CSV file. */
export interface CsvDialect extends TextOptions {
  /** The field delimiter. [default: `,`] */
  readonly delimiter?: string;
  /** The quote character, or false to disable quoting. [default: `"`] */
  readonly quote?: string | false;
  /**
   * Whether a quoted field may contain a line break. False makes files without a header
   * splittable. [default: true, unless `quote` is false]
   */
  readonly quotedNewlines?: boolean;
}

/** The options of `csv()`. `header` and `columns` are mutually exclusive. */
export interface CsvOptions extends CsvDialect {
  /** Reads the column names from the first record of each file. [default: false] */
  readonly header?: boolean;
  /** The column names, for files without a header. */
  readonly columns?: readonly string[];
}

/** Validated options with the defaults filled in. */
export interface CheckedCsvOptions {
  readonly delimiter: string;
  readonly quote: string | false;
  readonly quotedNewlines: boolean;
  readonly header: boolean;
  readonly columns: readonly string[] | null;
}

const NAMES = ['delimiter', 'quote', 'quotedNewlines', 'header', 'columns', 'encoding'];

/** @throws `LISPING_E_FORMAT` for an unknown or invalid option. */
export function checkCsvOptions(options: CsvOptions): CheckedCsvOptions {
  assertFormatOptions('csv', options, NAMES, { separator: 'delimiter', sep: 'delimiter' });
  const { delimiter = ',', quote = '"', header = false, columns = null } = options;
  const { quotedNewlines = quote !== false } = options;
  if (delimiter === '' || /[\r\n]/.test(delimiter)) {
    throw optionError(
      '"delimiter" must not be empty or contain a line break',
      "Use a delimiter such as ',' or '\\t'.",
    );
  }
  if (quote !== false && quote.length !== 1) {
    throw optionError(
      '"quote" must be one character, or false',
      'Use `quote: false` to disable quoting.',
    );
  }
  if (quote === delimiter) {
    throw optionError(
      '"quote" and "delimiter" must differ',
      'Change one of them, or use `quote: false`.',
    );
  }
  if (header && columns !== null) {
    throw optionError(
      '"header" and "columns" cannot be combined',
      'Use `header: true` if the files start with the column names, and `columns` if they do not.',
    );
  }
  const duplicate = columns === null ? undefined : findDuplicate(columns);
  if (duplicate !== undefined) {
    throw optionError(`"columns" contains "${duplicate}" twice`, 'Give each column a unique name.');
  }
  return { delimiter, quote, quotedNewlines, header, columns };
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

function optionError(problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_FORMAT', `Invalid csv() options: ${problem}`, { hint });
}
