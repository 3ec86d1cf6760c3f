// Drives csv-parse's stream synchronously: write a chunk, then read until it returns null. Errors
// are thrown rather than emitted, and each row comes with its end position.
import { CsvError, Parser } from 'csv-parse';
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
  const parser = new RowParser({
    bom: options.bom,
    delimiter: options.delimiter,
    quote: options.quote === false ? null : options.quote,
    escape: options.escape === false ? null : options.escape,
    comment: options.comment,
    comment_no_infix: true, // otherwise `#` would silently truncate a URL
    relax_quotes: options.relaxQuotes,
    trim: options.trim,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true, // record.ts checks the count and reports the offset
  });
  parser.on('error', () => {}); // `drain` throws the error synchronously instead
  const drain = (): void => {
    for (;;) {
      const row = parser.read() as CsvRow | null; // narrows `any`
      if (row === null) break;
      onRow(row);
    }
    if (parser.errored !== null) throw parser.errored;
  };
  return {
    write(chunk) {
      parser.write(chunk);
      drain();
    },
    end() {
      parser.end();
      drain();
    },
  };
}
