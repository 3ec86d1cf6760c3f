// The warnings and errors about the rows of a CSV file, with hints at the option that may be wrong.
import { formatCount, type FormatContext, type LispingError } from '@lisping/core';
import {
  createMalformedHandler,
  malformedError,
  type MalformedRecord,
  type OnMalformed,
} from '../malformed.ts';
import { guessDelimiter } from '../preview/csv-dialect.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { describeUnknown } from '../schema/unknown-fields.ts';
import type { FileEnd } from './file-end.ts';
import { isBlankField } from './non-rows.ts';
import type { CheckedCsvOptions } from './options.ts';
import { textOfRow } from './parser.ts';
import type { Preamble } from './preamble.ts';
import type { CsvFields } from './rows.ts';

/** This many rows at the start of a split must be passed to `checkDelimiter`. */
export const DELIMITER_ROWS = 2;

/**
 * A row of the wrong length among this many first rows gets the hint that a title may have been
 * read as the header.
 */
const TITLE_ROWS_MAX = 20;
export const TITLE_HINT = 'If there is a title above the header, skip its lines with `skipLines`.';
const REFUSED_SURPLUS_HINT =
  "`unknown: 'fail'` refuses a field that the header does not name. Look for an unquoted delimiter in the row.";
const SURPLUS_HINT =
  'Check `delimiter`, and look for an unquoted delimiter in a field. If only the first fields of a row are wanted, set `relaxColumnCount: true`.';
const SHORT_ROW_HINT =
  'Check `delimiter`. If rows may lack their last fields, set `relaxColumnCount: true`.';
const SPACE_HINT = 'If a space follows each delimiter, set `trim: true`.';
/** A last record with such a field is probably no row, whatever else its fields suggest. */
const TOTAL = /^"?(?:(?:grand |sub)?totals?|sum|summe|gesamt|[合總总][計计]|итого):?"?$/i;

type Place = MalformedRecord['record'];

/** The place of a row in its split. */
interface RowPosition {
  /** Counts the rows of the split from 1, including the header. */
  readonly number: number;
  readonly offset: number;
}

/** Reports the problems of one split. */
export class CsvDiagnostics {
  /** Returns only if the record is to be skipped. */
  readonly onMalformed: OnMalformed;
  readonly #preamble: Preamble;
  readonly #options: CheckedCsvOptions;
  readonly #input: string;
  readonly #context: FormatContext;
  #fileEnd: FileEnd | null = null;
  /** The first row if it is one field, and otherwise empty. */
  #firstLine = '';

  constructor(preamble: Preamble, input: string, context: FormatContext) {
    this.onMalformed = createMalformedHandler(preamble.options.skipsMalformed, context);
    this.#preamble = preamble;
    this.#options = preamble.options;
    this.#input = input;
    this.#context = context;
  }

  onFileEnd(fileEnd: FileEnd): void {
    this.#fileEnd = fileEnd;
  }

  /**
   * Reports a record that does not fit the columns. At either end of a file, it may be no row at
   * all, and a wider type or `relaxColumnCount` would then turn it into one.
   */
  reportMalformed(malformed: MalformedRecord, hasWidth = true): void {
    const hint = this.#explainNonRow(malformed, hasWidth) ?? malformed.hint;
    this.onMalformed({ ...malformed, hint });
  }

  /** Returns the hint for a record that may be a line of the header or a footer, or else null. */
  #explainNonRow({ record, hint }: MalformedRecord, hasWidth: boolean): string | null {
    const { header, firstRow, options } = this.#preamble;
    const { offset, text } = record;
    if (offset <= firstRow) {
      if (header === null || !hasWidth || /\d/.test(text)) return null;
      const columns = "all columns in the file's order";
      const advice = byPositionAdvice(options, columns, header.record.nextLine);
      return `If this is a second line of the header, such as units, ${advice}. Otherwise: ${hint}`;
    }
    if (this.#fileEnd === null || offset < this.#fileEnd.start) return null;
    const lines = this.#fileEnd.countLinesFrom(offset);
    const footer = `If every file ends with such a footer, set \`footerLines: ${lines}\`.`;
    const fields = text.split(options.delimiter);
    if (fields.some((field) => TOTAL.test(field.trim())))
      return `This may be a row of totals. ${footer} Otherwise correct the input.`;
    if (!hasWidth) return `${footer} Otherwise: ${hint}`;
    // A row of totals leaves the columns blank that it does not add up.
    return fields.some(isBlankField) ? `${hint} ${footer}` : null;
  }

  /** Warns if the first two rows are each one field, which another delimiter would divide alike. */
  checkDelimiter(fields: readonly string[], { number, offset }: RowPosition): void {
    const line = fields.length === 1 ? fields.join('') : '';
    if (number === 1) {
      this.#firstLine = line;
      return;
    }
    const { columns, table } = this.#options;
    const areColumnsGiven = columns !== null || table !== null;
    const hint = delimiterHint(this.#firstLine, this.#options);
    if (hint === null || areColumnsGiven) return;
    const guess = guessDelimiter(this.#firstLine);
    if (line.split(guess).length !== this.#firstLine.split(guess).length) return;
    this.#context.warn('LISPING_W_DELIMITER', () => ({
      message: `${this.#input} was read as one column, but has ${JSON.stringify(guess)} in its rows, as at byte ${offset}`,
      hint: `${hint} If it has one column, ${byPositionAdvice(this.#options, 'that column', headerLine(this.#preamble))}.`,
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
      const hint = trailingDelimiterHint(expected, fields, this.#preamble);
      return hint === null ? { message } : { message, hint };
    });
  }

  warnOfLineBreak(offset: number): void {
    this.#context.warn('LISPING_W_MULTILINE_RECORD', () => ({
      message: `A quote makes the record in ${this.#input} at byte ${offset} span several lines`,
    }));
  }

  warnOfBlankRow(offset: number): void {
    this.#context.warn('LISPING_W_BLANK_ROW', () => ({
      message: `${this.#input} has one column, and its blank line at byte ${offset} was skipped`,
    }));
  }

  /** Reports a row with the wrong number of fields. Returns only if the row is to be skipped. */
  reportWidth(expected: number, row: CsvFields, { number, offset }: RowPosition): void {
    const { header, table, refusesUnknown } = this.#options;
    const { fields } = row;
    const hasSurplus = fields.length > expected;
    if (hasSurplus && refusesUnknown && !header)
      return this.reportUnknown(expected + 1, row, offset);
    const mayHaveTitle = header && table === null && number <= TITLE_ROWS_MAX;
    const record = this.#placeOf(row, offset);
    const hints = [
      mayHaveTitle ? TITLE_HINT : null,
      delimiterHint(this.#firstLine, this.#options),
      hasSurplus ? this.#explainSurplus(expected) : SHORT_ROW_HINT,
    ];
    const hint =
      trailingDelimiterHint(expected, fields, this.#preamble) ??
      hints.filter((each) => each !== null).join(' ');
    this.reportMalformed({ problem: describeWidth(expected, fields.length), record, hint }, false);
  }

  #explainSurplus(expected: number): string {
    const { header, table, refusesUnknown, relaxColumnCount } = this.#options;
    if (refusesUnknown) {
      const relaxing = relaxColumnCount ? '' : ' and set `relaxColumnCount: true`';
      return `${REFUSED_SURPLUS_HINT} To drop surplus fields, remove \`unknown: 'fail'\`${relaxing}.`;
    }
    if (!header && table !== null && expected < table.all.length) {
      const inPath = [...partitionsOf(this.#input).keys()].join(', ');
      return `The columns that the path names (${inPath}) are not expected in the file. If the file has them too, give them other names in the schema. ${SURPLUS_HINT}`;
    }
    return header
      ? `${SURPLUS_HINT} With --strict, that needs \`--allow LISPING_W_SURPLUS_FIELDS\`.`
      : SURPLUS_HINT;
  }

  /**
   * Reports a row with a column that the schema lacks, by its name or number. Returns only if the
   * row is to be skipped.
   */
  reportUnknown(column: string | number, row: CsvFields, offset: number): void {
    this.onMalformed(describeUnknown(column, this.#placeOf(row, offset)));
  }

  /**
   * Reports a syntax error, or with null a record that exceeds `maxRecordBytes`. `text` is its
   * first line. Returns only if that line is to be skipped.
   */
  reportSyntax(detail: string | null, text: string, { number, offset }: RowPosition): void {
    const record = { input: this.#input, offset, text };
    if (detail === null) return this.onMalformed(describeLength(record, this.#options));
    this.reportMalformed(describeSyntax(detail, record, this.#options, number <= DELIMITER_ROWS));
  }

  /** The error for a record that would be skipped in a file that the run replaces. */
  lostRowError(row: CsvFields, offset: number): LispingError {
    return malformedError({
      problem: 'A blank record or a repeated header may be a row',
      detail: 'the run replaces this file, so skipping the record would delete it',
      record: this.#placeOf(row, offset),
      hint: 'If it is a row, quote its first field. Otherwise remove it from the file.',
    });
  }

  /** Reports a record whose lines each look like a row. Returns only if it is to be skipped. */
  reportMergedRows(row: CsvFields, offset: number): void {
    this.onMalformed({
      problem: 'A quoted field spans lines that each look like a row',
      record: this.#placeOf(row, offset),
      hint: 'If quotes are part of the data, set `quote: false`. If fields contain line breaks, set `quotedNewlines: true`.',
    });
  }

  /** The error for a row that lies between the quotes of the invalid record at `invalidOffset`. */
  openQuoteError(invalidOffset: number, row: CsvFields, offset: number): LispingError {
    const { quote } = this.#options;
    const open =
      quote === false ? 'ends with an escape' : 'leaves a quote open that a later line closes';
    return malformedError({
      problem: 'Cannot tell a row from a line of a field',
      detail: `the invalid record at byte ${invalidOffset} ${open}`,
      record: this.#placeOf(row, offset),
      hint: 'If no field contains a line break, set `quotedNewlines: false`, which makes each line a record. Otherwise correct the invalid record.',
    });
  }

  #placeOf(row: CsvFields, offset: number): Place {
    return { input: this.#input, offset, text: textOfRow(row, this.#options) };
  }
}

/** Describes a syntax error. In the first records of a file, the delimiter may be its cause. */
export function describeSyntax(
  detail: string,
  record: Place,
  options: CheckedCsvOptions,
  isAtStart: boolean,
): MalformedRecord {
  const { delimiter, quote, trim } = options;
  const hints = [
    isAtStart ? delimiterHint(record.text, options) : null,
    !trim && record.text.includes(`${delimiter} ${quote}`) ? SPACE_HINT : null,
    quoteHint(options),
  ];
  const hint = hints.filter((each) => each !== null).join(' ');
  return { problem: 'Invalid CSV', detail, record, hint };
}

/** Describes a record that exceeds `maxRecordBytes`. */
export function describeLength(
  record: Place,
  { quote, maxRecordBytes }: CheckedCsvOptions,
): MalformedRecord {
  const cause = quote === false ? '' : ', perhaps because a quote is not closed';
  const detail = `the record has more than ${formatCount(maxRecordBytes)} bytes${cause}`;
  const hints = [
    ...(quote === false ? [] : ['If quotes are part of the data, set `quote: false`.']),
    'If the record is that long, raise `maxRecordBytes`.',
  ];
  return { problem: 'Invalid CSV', detail, record, hint: hints.join(' ') };
}

/** Returns the number of the header's last line. */
function headerLine({ header }: Preamble): number {
  return header === null ? 0 : header.record.nextLine - 1;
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
  preamble: Preamble,
): string | null {
  const { options } = preamble;
  if (!options.header || fields.length !== expected + 1 || fields.at(-1) !== '') return null;
  const type = options.table === null ? '' : " of the type 'string?'";
  const advice = byPositionAdvice(
    options,
    `all columns in the file's order, and one more${type},`,
    headerLine(preamble),
  );
  const removal = options.relaxColumnCount ? 'remove `relaxColumnCount`, ' : '';
  return `If every row ends with a delimiter, ${removal}${advice}. Otherwise check for an unquoted delimiter in a field.`;
}

/**
 * Says how to read `columns` by position, below the first `lines` of the file. The option `columns`
 * can be combined with neither a schema nor a header.
 */
function byPositionAdvice(options: CheckedCsvOptions, columns: string, lines: number): string {
  const { header, table, delimiter, isDelimiterFound } = options;
  const naming = `name ${columns} in ${table === null ? '`columns`' : 'the schema'}`;
  if (!header) return naming;
  const declaring = isDelimiterFound ? `, \`delimiter: ${JSON.stringify(delimiter)}\`` : '';
  return `set \`header: false\`${declaring} and \`skipLines: ${lines}\`, and ${naming}`;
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
