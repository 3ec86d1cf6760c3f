// The warnings and errors about the rows of a CSV file, with hints at the option that may be wrong.
import { formatCount, type FormatContext, LispingError } from '@lisping/core';
import { malformedError, type MalformedRecord, type OnMalformed } from '../malformed.ts';
import { guessDelimiter } from '../preview/csv-dialect.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { describeUnknown } from '../schema/unknown-fields.ts';
import type { CheckedCsvOptions } from './options.ts';
import { textOfRow } from './parser.ts';
import type { CsvFields } from './rows.ts';

/** This many rows at the start of a split must be passed to `checkDelimiter`. */
export const DELIMITER_ROWS = 2;

/**
 * A row of the wrong length among this many first rows gets the hint that a title may have been
 * read as the header.
 */
const TITLE_ROWS_MAX = 20;
const TITLE_HINT = 'If there is a title above the header, skip its lines with `skipLines`.';
const REFUSED_SURPLUS_HINT =
  "`unknown: 'fail'` refuses a field that the header does not name. Look for an unquoted delimiter in the row.";
const SURPLUS_HINT =
  'Check for an unquoted delimiter in a field. tryRead() rejects such rows. If the schema is meant to name only the first columns, set `relaxColumnCount: true`.';

/** The place of a row in its split. */
interface RowPosition {
  /** Counts the rows of the split from 1, including the header. */
  readonly number: number;
  readonly offset: number;
}

/** Reports the problems of one split. */
export class CsvDiagnostics {
  readonly #options: CheckedCsvOptions;
  readonly #input: string;
  readonly #context: FormatContext;
  readonly #onMalformed: OnMalformed;
  /** The first row if it is one field, and otherwise empty. */
  #firstLine = '';

  constructor(
    options: CheckedCsvOptions,
    input: string,
    context: FormatContext,
    onMalformed: OnMalformed,
  ) {
    this.#options = options;
    this.#input = input;
    this.#context = context;
    this.#onMalformed = onMalformed;
  }

  /** Warns if the first two rows are each one field, which another delimiter would divide alike. */
  checkDelimiter(fields: readonly string[], { number, offset }: RowPosition): void {
    const line = fields.length === 1 ? fields.join('') : '';
    if (number === 1) {
      this.#firstLine = line;
      return;
    }
    const { header, columns, table } = this.#options;
    const areColumnsGiven = columns !== null || (table !== null && !header);
    const hint = delimiterHint(this.#firstLine, this.#options);
    if (hint === null || areColumnsGiven) return;
    const guess = guessDelimiter(this.#firstLine);
    if (line.split(guess).length !== this.#firstLine.split(guess).length) return;
    this.#context.warn('LISPING_W_DELIMITER', () => ({
      message: `${this.#input} was read as one column, but has ${JSON.stringify(guess)} in its rows, as at byte ${offset}`,
      hint: `${hint} If it has one column, ${byPositionAdvice(this.#options, 'that column')}.`,
    }));
  }

  warnOfRepeatedHeader(offset: number): void {
    this.#context.warn('LISPING_W_HEADER_ROW', () => ({
      message: `The row in ${this.#input} at byte ${offset} repeats the header`,
      ...(!this.#options.header && {
        hint: 'If the files start with a header, set `skipLines: 1`.',
      }),
    }));
  }

  warnOfSurplusFields(expected: number, fields: readonly string[], offset: number): void {
    this.#context.warn('LISPING_W_SURPLUS_FIELDS', () => {
      const message = `${describeWidth(expected, fields.length)} in ${this.#input} at byte ${offset}. The surplus fields were dropped`;
      const { header, table } = this.#options;
      const trailing = trailingDelimiterHint(expected, fields, this.#options);
      if (trailing !== null) return { message, hint: trailing };
      if (header || table === null) return { message };
      if (expected === table.all.length) return { message, hint: SURPLUS_HINT };
      const inPath = [...partitionsOf(this.#input).keys()].join(', ');
      const hint = `The columns that the path names (${inPath}) are not expected in the file. If the file has them too, give them other names in the schema.`;
      return { message, hint };
    });
  }

  warnOfBlankRow(offset: number): void {
    this.#context.warn('LISPING_W_BLANK_ROW', () => ({
      message: `${this.#input} has one column, and its blank line at byte ${offset} was skipped`,
    }));
  }

  /** Reports a row with the wrong number of fields. Returns only if the row is to be skipped. */
  reportWidth(expected: number, row: CsvFields, { number, offset }: RowPosition): void {
    const { header, refusesUnknown, relaxColumnCount } = this.#options;
    const hasSurplus = row.fields.length > expected;
    if (hasSurplus && refusesUnknown && !header)
      return this.reportUnknown(expected + 1, row, offset);
    const isRefused = hasSurplus && refusesUnknown;
    const mayHaveTitle = header && number <= TITLE_ROWS_MAX;
    const wouldWarn = header && hasSurplus;
    const relaxing = relaxColumnCount ? '' : ' and set `relaxColumnCount: true`';
    const remedy = isRefused
      ? `To drop surplus fields, remove \`unknown: 'fail'\`${relaxing}.`
      : 'To accept rows of any length, and drop their surplus fields, set `relaxColumnCount: true`.';
    const hints = [
      ...(isRefused ? [REFUSED_SURPLUS_HINT] : []),
      ...(mayHaveTitle ? [TITLE_HINT] : []),
      delimiterHint(this.#firstLine, this.#options) ?? 'Check `delimiter`.',
      remedy,
      ...(wouldWarn ? ['With --strict, that needs `--allow LISPING_W_SURPLUS_FIELDS`.'] : []),
    ];
    this.#onMalformed({
      problem: describeWidth(expected, row.fields.length),
      record: { input: this.#input, offset, text: textOfRow(row, this.#options) },
      hint: trailingDelimiterHint(expected, row.fields, this.#options) ?? hints.join(' '),
    });
  }

  /**
   * Reports a row with a column that the schema lacks, by its name or number. Returns only if the
   * row is to be skipped.
   */
  reportUnknown(column: string | number, row: CsvFields, offset: number): void {
    const record = { input: this.#input, offset, text: textOfRow(row, this.#options) };
    this.#onMalformed(describeUnknown(column, record));
  }

  /** Reports a syntax error. Returns only if the row is to be skipped, which a header never is. */
  reportSyntax(detail: string, text: string, { number, offset }: RowPosition): void {
    const guessed = number <= DELIMITER_ROWS ? delimiterHint(text, this.#options) : null;
    const hint = `${guessed ?? ''} ${quoteHint(this.#options)}`.trim();
    const record = { input: this.#input, offset, text };
    this.#reportUnparsed({ problem: 'Invalid CSV', detail, record, hint }, number);
  }

  /** Reports a row that exceeds `maxRecordBytes`, like a syntax error. `text` is its first line. */
  reportLength(text: string, { number, offset }: RowPosition): void {
    const { quote, maxRecordBytes } = this.#options;
    const cause = quote === false ? '' : ', perhaps because a quote is not closed';
    const detail = `the record has more than ${formatCount(maxRecordBytes)} bytes${cause}`;
    const hints = [
      ...(quote === false ? [] : ['If quotes are part of the data, set `quote: false`.']),
      'If the record is that long, raise `maxRecordBytes`.',
    ];
    const record = { input: this.#input, offset, text };
    this.#reportUnparsed({ problem: 'Invalid CSV', detail, record, hint: hints.join(' ') }, number);
  }

  #reportUnparsed(malformed: MalformedRecord, rowNumber: number): void {
    const { header, columns } = this.#options;
    if (header && columns === null && rowNumber === 1) throw malformedError(malformed);
    this.#onMalformed(malformed);
  }

  duplicateColumnError(name: string, header: readonly string[], offset: number): LispingError {
    const message = `Duplicate column "${name}" in ${this.#input} at byte ${offset}`;
    return new LispingError('LISPING_E_RECORD', message, {
      record: {
        kind: 'record',
        input: this.#input,
        offset,
        text: header.join(this.#options.delimiter),
      },
      hint: `Give each column a unique name. ${TITLE_HINT}`,
    });
  }

  /** Adds the likely cause to an error about a header that has none of the columns to read. */
  unrelatedHeaderError(error: LispingError, header: readonly string[]): LispingError {
    const cause = delimiterHint(header.join(this.#options.delimiter), this.#options) ?? TITLE_HINT;
    return error.replacing({ hint: `${error.hint} ${cause}` });
  }
}

function describeWidth(expected: number, actual: number): string {
  return `Expected ${expected} ${expected === 1 ? 'column' : 'columns'}, got ${actual}`;
}

/**
 * Returns the hint for a row that has one empty field more than its header, or null for any other
 * row. The field cannot just be dropped: a row looks the same if an unquoted delimiter has shifted
 * its fields, and its last column is empty.
 */
function trailingDelimiterHint(
  expected: number,
  fields: readonly string[],
  options: CheckedCsvOptions,
): string | null {
  if (!options.header || fields.length !== expected + 1 || fields.at(-1) !== '') return null;
  const type = options.table === null ? '' : " of the type 'string?'";
  const advice = byPositionAdvice(options, `all columns in the file's order, and one more${type},`);
  const removal = options.relaxColumnCount ? 'remove `relaxColumnCount`, ' : '';
  return `If every row ends with a delimiter, ${removal}${advice}. Otherwise check for an unquoted delimiter in a field.`;
}

/**
 * Says how to read `columns` by position. The option `columns` can be combined with neither a
 * schema nor a header.
 */
function byPositionAdvice(
  { header, table, skipLines, comment }: CheckedCsvOptions,
  columns: string,
): string {
  const naming = `name ${columns} in ${table === null ? '`columns`' : 'the schema'}`;
  if (!header) return naming;
  // The number of comment lines above the header is unknown here.
  const skipping =
    comment === null
      ? `\`skipLines: ${skipLines + 1}\``
      : '`skipLines` to the line number of the header';
  return `set \`header: false\` and ${skipping}, and ${naming}`;
}

/** Lists the remedies for a syntax error that the job does not use yet. */
function quoteHint({ quote, escape, quotedNewlines, relaxQuotes }: CheckedCsvOptions): string {
  return [
    quote === false
      ? 'If the escape character is part of the data, remove `escape`.'
      : `If quotes are part of the data, set ${relaxQuotes ? '' : '`relaxQuotes: true` or '}\`quote: false\`.`,
    ...(escape === quote ? ['If they are escaped with a backslash, set `escape`.'] : []),
    ...(quotedNewlines ? [] : ['If fields contain line breaks, set `quotedNewlines: true`.']),
  ].join(' ');
}

/** Suggests the delimiter that a line seems to have, unless the job uses it already. */
function delimiterHint(line: string, { delimiter }: CheckedCsvOptions): string | null {
  const guess = guessDelimiter(line);
  if (delimiter.includes(guess) || !line.includes(guess)) return null;
  return `The file may need \`delimiter: ${JSON.stringify(guess)}\`.`;
}
