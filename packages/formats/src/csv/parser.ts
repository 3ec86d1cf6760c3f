// Drives csv-parse's stream synchronously: write a chunk, then read until it returns null. Errors
// are thrown rather than emitted, and each row comes with its end position.
import { CsvError, Parser, type Options } from 'csv-parse';
import { parse } from 'csv-parse/sync';
import { ByteWindow } from './byte-window.ts';
import type { CheckedCsvOptions } from './options.ts';

/** A row's fields, and the number of bytes consumed up to its end. */
export interface CsvRow {
  readonly fields: string[];
  readonly end: number;
}

/** A synchronous CSV parser. Both methods call `onRow`, and throw on invalid CSV. */
export interface CsvRows {
  write(chunk: Uint8Array): void;
  end(): void;
}

/** Adds the end position to each row. The `info` option would too, but copies much more per row. */
class RowParser extends Parser {
  override push(fields: string[] | null): boolean {
    return super.push(fields && ({ fields, end: this.info.bytes } satisfies CsvRow));
  }
}

/** Returns the message of a csv-parse syntax error, or undefined for any other error. */
export function csvProblem(error: unknown): string | undefined {
  // Its line numbers count from where the parser started, which need not be the start of the file.
  return error instanceof CsvError ? error.message.replace(/ at line \d+/, '') : undefined;
}

/** Creates a parser. It retains the chunks, so the caller must not modify them. */
export function createCsvRows(
  options: CheckedCsvOptions & { readonly bom: boolean },
  onRow: (row: CsvRow) => void,
): CsvRows {
  // With both options, csv-parse rejects `"Old" Town`. It is then left to trim only the start of a field.
  const unread = options.trim && options.relaxQuotes ? new ByteWindow() : null;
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
    rtrim: options.trim && unread === null,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true, // record.ts checks the count and reports the offset
  };
  const parser = new RowParser(dialect);
  parser.on('error', () => {}); // `drain` throws the error synchronously instead
  const drain = (): void => {
    for (;;) {
      const row = parser.read() as CsvRow | null; // narrows `any`
      if (row === null) break;
      if (unread !== null && row.fields.some(endsWithSpace)) {
        const source = unread.between(start, row.end);
        const bom = options.bom && start === 0;
        onRow({ ...row, fields: trimEnds(row.fields, source, { ...dialect, bom }) });
      } else onRow(row);
      start = row.end;
    }
    unread?.discardBefore(start);
    if (parser.errored !== null) throw parser.errored;
  };
  return {
    write(chunk) {
      unread?.add(chunk);
      parser.write(chunk);
      drain();
    },
    end() {
      parser.end();
      drain();
    },
  };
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
  return parse(trimmed + source.toString('utf8', start), dialect)[0]!;
}
