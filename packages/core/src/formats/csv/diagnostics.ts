// Reports the warnings and errors about the rows of one split of a CSV file.
import type { FormatContext, LispingError } from '@lisping/core';
import {
  createMalformedHandler,
  malformedError,
  type MalformedRecord,
  type OnMalformed,
} from '../malformed.ts';
import { guessDelimiter } from './guess-dialect.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { describeUnknown } from '../schema/unknown-fields.ts';
import type { FileEnd } from './file-end.ts';
import { hasOnlyFirstField, isBlankField } from './non-rows.ts';
import {
  ALL_COLUMNS,
  byPositionAdvice,
  delimiterHint,
  describeLength,
  describeSyntax,
  footerHint,
  headerLine,
  rowNamesHint,
  TITLE_HINT,
  trailingDelimiterHint,
} from './option-hints.ts';
import type { CheckedCsvOptions } from './options.ts';
import { textOfRow } from './parser.ts';
import type { Preamble } from './preamble.ts';
import type { CsvFields } from './rows.ts';
import { hasTotalLabel } from './totals.ts';
import { FIELDS_MAX } from './width.ts';

/** This many rows at the start of a split must be passed to `checkDelimiter`. */
export const DELIMITER_ROWS = 2;

/**
 * A row of the wrong length among this many first rows gets the hint that a title may have been
 * read as the header.
 */
const TITLE_ROWS_MAX = 20;
const REFUSED_SURPLUS_HINT =
  "`unknown: 'fail'` refuses a field that the header does not name. Look for an unquoted delimiter in the row.";
const SURPLUS_HINT =
  'Check `delimiter`, and look for an unquoted delimiter in a field. If only the first fields of a row are wanted, set `relaxColumnCount: true`.';
const SHORT_ROW_HINT =
  'Check `delimiter`. If rows may lack their last fields, set `relaxColumnCount: true`.';

/** What is wrong with a record: a value, its number of fields, or that it repeats the names. */
type Misfit = 'value' | 'width' | 'header';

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
  reportMalformed(malformed: MalformedRecord, misfit: Misfit): void {
    const hint = this.#explainNonRow(malformed, misfit) ?? malformed.hint;
    this.onMalformed({ ...malformed, hint });
  }

  /** Returns the hint for a record that may be a header, a total or a footer, or else null. */
  #explainNonRow({ record, hint }: MalformedRecord, misfit: Misfit): string | null {
    const { header, firstRow, options } = this.#preamble;
    const { offset, text } = record;
    if (misfit === 'header' && header !== null)
      return 'The record repeats the header with other quotes. Pass the original files to --input.';
    const fields = text.replaceAll(options.quote || '', '').split(options.delimiter, FIELDS_MAX);
    const footer = offset > firstRow ? this.#suggestFooter(offset) : null;
    if (hasTotalLabel(fields))
      return `This may be a row of totals. ${footer === null ? 'Correct' : `${footer} Otherwise correct`} the input.`;
    if (offset <= firstRow) {
      if (header === null || misfit === 'width' || /\d/.test(text)) return null;
      const advice = byPositionAdvice(options, ALL_COLUMNS, header.record.nextLine);
      return `If this is a second line of the header, such as units, ${advice}. Otherwise: ${hint}`;
    }
    if (footer === null)
      return fields.length > 1 && hasOnlyFirstField(fields) && /\p{L}.*\s/u.test(text)
        ? `If this is the title of a file that was appended, pass the original files to --input. Otherwise: ${hint}`
        : null;
    if (misfit === 'width') return `${footer} Otherwise: ${hint}`;
    // A row of totals leaves the columns blank that it does not add up.
    return fields.some(isBlankField) ? `${hint} ${footer}` : null;
  }

  /** Says how to skip the record at an offset, or returns null unless it is among the last. */
  #suggestFooter(offset: number): string | null {
    if (this.#fileEnd === null || offset < this.#fileEnd.start) return null;
    return footerHint(this.#fileEnd.countLinesFrom(offset));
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

  /** Skipping such a record would give each later row the wrong columns. */
  reorderedHeaderError(row: CsvFields, offset: number): Error {
    return malformedError({
      problem: 'A record is a second header, whose columns are in another order',
      record: { input: this.#input, offset, text: textOfRow(row, this.#options) },
      hint: 'The file seems to be joined from several. Pass the original files to --input, which may each have their own order.',
    });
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
      header && offset <= this.#preamble.firstRow && fields.length === expected + 1
        ? rowNamesHint(this.#preamble)
        : null,
      delimiterHint(this.#firstLine, this.#options),
      hasSurplus ? this.#explainSurplus(expected) : SHORT_ROW_HINT,
    ];
    const hint =
      trailingDelimiterHint(expected, fields, this.#preamble) ??
      hints.filter((each) => each !== null).join(' ');
    this.reportMalformed(
      { problem: describeWidth(expected, fields.length), record, hint },
      'width',
    );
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
    this.reportMalformed(
      describeSyntax(detail, record, this.#options, number <= DELIMITER_ROWS),
      'value',
    );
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

  #placeOf(row: CsvFields, offset: number): MalformedRecord['record'] {
    return { input: this.#input, offset, text: textOfRow(row, this.#options) };
  }
}

function describeWidth(expected: number, actual: number): string {
  return `Expected ${expected} ${expected === 1 ? 'column' : 'columns'}, got ${actual}`;
}
