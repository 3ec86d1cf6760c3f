// Drives csv-parse synchronously through `_transform` and `_flush`. The stream's `write` and `read`
// schedule callbacks, which would retain every dropped parser until the task ends.
import { CsvError, type Options } from 'csv-parse';
import { ByteWindow } from './byte-window.ts';
import { countPendingFields, createParser } from './csv-parse-fixes.ts';
import { EscapedRows, EscapeError, isEscapedText } from './escaped-text.ts';
import type { CheckedCsvOptions } from './options.ts';
import type { CsvFields, CsvRow, CsvRows } from './rows.ts';
import { createScanner } from './scanner.ts';
import { assertWidth, FIELDS_MAX, WidthError } from './width.ts';

/**
 * csv-parse is fed this many bytes at a time, and the width of its record is checked in between.
 */
const PIECE_BYTES = 64 * 1024;

/** Returns a row as text, with the quotes or the escapes that its fields had. */
export function textOfRow(row: CsvFields, { delimiter, quote, escape }: CheckedCsvOptions): string {
  const textOf = (field: string, at: number): string => {
    if (quote === false || !row.isQuoted(at)) return field;
    const special = escape === false ? [] : [quote, escape];
    const escaped = field.replace(/[^]/g, (char) =>
      special.includes(char) ? `${escape}${char}` : char,
    );
    return quote + escaped + quote;
  };
  return (row.spellings ?? row.fields.map(textOf)).join(delimiter);
}

/** Returns the message of a syntax error, or undefined for any other error. */
export function csvProblem(error: unknown): string | undefined {
  if (error instanceof EscapeError || error instanceof WidthError) return error.message;
  // The line numbers of csv-parse count from where the parser started, which need not be the start
  // of the file.
  return error instanceof CsvError ? error.message.replace(/ at line \d+/, '') : undefined;
}

/** Parses the text of one record. Returns its fields, or else the message of its syntax error. */
export function parseRecord(text: string, options: CheckedCsvOptions): CsvFields | string {
  const { delimiter, quote, escape, trim } = options;
  const isPlain = !trim && [quote, escape].every((mark) => mark === false || !text.includes(mark));
  if (isPlain && text.length < FIELDS_MAX)
    return { fields: text.split(delimiter), isQuoted: () => false };
  const dialect = { ...options, bom: false, comment: null };
  // Creating a parser costs as much as reading a small file.
  const scanner = createScanner(dialect, () => text);
  const bytes = Buffer.from(text);
  if (scanner?.scan(bytes, 0, bytes.length) === bytes.length && !scanner.isUnusual())
    return { fields: scanner.fields(), isQuoted: (at) => scanner.isQuoted(at) };
  const rows: CsvFields[] = [];
  const parser = createCsvRows(dialect, (row) => {
    const quoted = row.fields.map((_, at) => row.isQuoted(at));
    rows.push({ ...row, isQuoted: (at) => quoted[at] === true });
  });
  try {
    parser.write(Buffer.from(`${text}\n`));
    parser.end();
  } catch (error) {
    const problem = csvProblem(error);
    if (problem === undefined) throw error;
    return problem;
  }
  return rows[0] ?? { fields: [''], isQuoted: () => false };
}

/** Creates a parser. It retains the chunks, so the caller must not modify them. */
export function createCsvRows(
  options: CheckedCsvOptions & { readonly bom: boolean },
  onRow: (row: CsvRow) => void,
): CsvRows {
  if (isEscapedText(options)) return new EscapedRows(options, options.bom, onRow);
  // With both options, csv-parse rejects `"Old" Town`. It is then left to trim only the start of a
  // field.
  const trimsEnds = options.trim && options.relaxQuotes;
  const unread = new ByteWindow();
  let start = 0; // of the next row
  const dialect: Options = {
    bom: options.bom,
    delimiter: options.delimiter,
    quote: options.quote === false ? null : options.quote,
    escape: options.escape === false ? null : options.escape,
    comment: options.comment,
    comment_no_infix: true, // otherwise `#` would silently truncate a URL
    relax_quotes: options.relaxQuotes,
    ltrim: options.trim,
    rtrim: options.trim && !trimsEnds,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true, // record.ts checks the count and reports the offset
  };
  const parser = createParser(dialect);
  // The `info` option would give the end position too, but copies much more per row.
  parser.push = (fields: string[] | null): boolean => {
    if (fields === null) return true;
    assertWidth(fields.length);
    const end = parser.info.bytes;
    const source = (): Source => [
      unread.between(start, end),
      { ...dialect, bom: options.bom && start === 0 },
    ];
    let quoted: boolean[] | undefined;
    onRow({
      fields: trimsEnds && fields.some(endsWithSpace) ? trimEnds(fields, ...source()) : fields,
      isQuoted: (index) => (quoted ??= findQuoted(...source()))[index] === true,
      end,
    });
    start = end;
    return true;
  };
  return {
    write(chunk) {
      unread.add(chunk);
      const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
      for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
        parser._transform(bytes.subarray(at, at + PIECE_BYTES), 'binary', throwIfError);
        assertWidth(countPendingFields(parser));
      }
      unread.discardBefore(start);
    },
    end: () => parser._flush(throwIfError),
  };
}

function throwIfError(error?: Error | null): void {
  if (error) throw error;
}

/** The bytes of one row, and the options that parse them. */
type Source = [bytes: Buffer, dialect: Options];

/** Returns the fields of the first row. */
function parse(source: Buffer, dialect: Options): string[] {
  const rows: string[][] = [];
  const parser = createParser(dialect);
  parser.push = (fields: string[] | null): boolean => fields === null || rows.push(fields) > 0;
  parser._transform(source, 'binary', throwIfError);
  parser._flush(throwIfError);
  return rows[0] ?? [];
}

/** Parses a row again to see which fields have quotes. Asking for that in every row is slow. */
function findQuoted(source: Buffer, dialect: Options): boolean[] {
  const quoted: boolean[] = [];
  if (typeof dialect.quote === 'string' && source.includes(dialect.quote))
    parse(source, { ...dialect, cast: (_, { quoting }) => quoted.push(quoting) });
  return quoted;
}

const endsWithSpace = (field: string): boolean => field.trimEnd().length < field.length;

/** Removes the whitespace that follows the fields of one row, but not that inside quotes. */
function trimEnds(fields: string[], source: Buffer, dialect: Options): string[] {
  if (typeof dialect.quote !== 'string' || !source.includes(dialect.quote)) {
    return fields.map((field) => field.trimEnd());
  }
  // Only the source tells `"a "` from `a `, so trim the fields there and parse the row again.
  let trimmed = '';
  let start = 0;
  parse(source, {
    ...dialect,
    cast(field, { bytes: end }) {
      if (!endsWithSpace(field)) return;
      trimmed += source.toString('utf8', start, end).trimEnd();
      start = end;
    },
  });
  return parse(Buffer.from(trimmed + source.toString('utf8', start)), dialect);
}
