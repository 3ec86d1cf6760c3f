// Reads splittable CSV, which has one record per line. From a line that the scanner declines, the
// lines are fed to csv-parse for a while. A record that does not end with its line is malformed.
//
// The scanner (scanner.ts) is a fast path for well-formed records, and csv-parse is the library
// that handles every case. csv-parse may emit a row only after later input, so the lines fed to it
// wait in a queue. If the oldest is invalid, such as `1,"open`, it is reported. If it is then
// skipped, the lines behind it are read again.
import { detach, encodeUtf8, putUtf8, type FormatContext } from '@lisping/core';
import { isRecord } from './non-rows.ts';
import type { CheckedCsvOptions } from './options.ts';
import { createCsvRows, csvProblem } from './parser.ts';
import type { CsvRow, CsvRows } from './rows.ts';
import type { RecordBuilder } from './record.ts';
import { createScanner, FALLBACK_BYTES_MIN, type ScannedRecord } from './scanner.ts';

/** The result of `scanLine` for a line that must be passed to `line` instead. */
export const DECLINED = -1;

/** A decoded line, without its line break. */
interface Line {
  readonly text: string;
  readonly offset: number;
  /** See `CsvFields.marked`. */
  readonly marked: string | undefined;
}

/** Takes each line of a split either as bytes or as text. */
export interface CsvLineReader {
  line(line: Line): void;
  /** Called after the last line. */
  end(): void;
  /**
   * Reads the line at `from` of the complete lines up to `to`. Returns where it ends, or
   * `DECLINED`.
   */
  scanLine(bytes: Uint8Array, from: number, to: number, offset: number): number;
}

/** A line that was written to the parser. `end` is a position in the parser's input. */
interface FedLine extends Line {
  readonly end: number;
}

/** The parser looks only a few bytes ahead, so a row that lags this far has an open quote. */
const LAG_LINES_MAX = 64;
/**
 * Lines up to this length are encoded into one buffer, which has three bytes for each code unit.
 */
const SHORT_LINE_MAX = 4096;

class UnclosedQuoteError extends Error {}

/** Creates a reader for the lines of one split. */
export function readCsvLines(
  options: CheckedCsvOptions,
  records: RecordBuilder,
  context: FormatContext,
): CsvLineReader {
  const pending: FedLine[] = []; // the parser looks ahead, so rows lag behind lines
  let fed = 0;
  const blanks: number[] = []; // the offsets of blank lines, which wait for the rows before them
  const noteBlanksBefore = (offset: number): void => {
    while (blanks.length > 0 && blanks[0]! < offset) records.emptyLine(blanks.shift()!);
  };
  const onRow = (row: CsvRow): void => {
    const [line] = pending;
    if (line?.end !== row.end) throw new UnclosedQuoteError();
    pending.shift();
    const { offset, marked } = line;
    noteBlanksBefore(offset);
    records.row(marked === undefined ? row : { ...row, marked }, offset, offset + 1);
  };
  const dialect = { ...options, bom: false, comment: null };
  const scanner = createScanner(options, context.decode, ['\uFFFD', '\r', '\n']);
  const scanText = createTextScanner(dialect);
  let rows: CsvRows | null = null; // null while the scanner reads, and then no line is pending

  /** Drops the parser, and reads its pending lines again. */
  const restart = (): void => {
    rows = null;
    fed = 0;
    for (const line of pending.splice(0)) read(line);
  };
  /** Reports the oldest pending line. If it is skipped, continues with the others. */
  const recover = (cause: unknown): void => {
    const isSyntaxError = cause instanceof UnclosedQuoteError || csvProblem(cause) !== undefined;
    const invalid = pending.shift();
    if (!isSyntaxError || invalid === undefined) throw cause;
    const { text, offset } = invalid;
    noteBlanksBefore(offset);
    records.invalid(problemOfLine(dialect, text), text, offset, offset + 1);
    restart();
  };
  const read = (line: Line): void => {
    const { text, offset, marked } = line;
    const record = rows === null && marked === undefined && scanText?.(text);
    if (record) {
      noteBlanksBefore(offset);
      return records.scanned(record, offset, offset + 1);
    }
    const bytes = encodeUtf8(`${text}\n`);
    fed += bytes.length;
    pending.push({ text, offset, marked, end: fed });
    try {
      (rows ??= createCsvRows(dialect, onRow)).write(bytes);
      if (pending.length > LAG_LINES_MAX) throw new UnclosedQuoteError();
    } catch (cause) {
      return recover(cause);
    }
    const [oldest] = pending;
    if (fed < FALLBACK_BYTES_MIN || oldest === undefined || oldest.marked !== undefined) return;
    if (scanText?.(oldest.text)) restart();
  };
  const end = (): void => {
    try {
      rows?.end();
    } catch (cause) {
      recover(cause);
      end();
    }
    for (const offset of blanks.splice(0)) records.emptyLine(offset);
  };
  return {
    scanLine(bytes, from, to, offset) {
      if (scanner === null || rows !== null) return DECLINED;
      const stop = scanner.scan(bytes, from, to);
      if (stop <= from || scanner.isUnusual()) return DECLINED;
      noteBlanksBefore(offset);
      records.scanned(scanner, offset, offset + 1);
      return stop;
    },
    line(line) {
      if (isRecord(line.text, options)) read(line);
      else if (line.text === '') {
        blanks.push(line.offset);
        if (pending.length === 0) noteBlanksBefore(Infinity);
      }
    },
    end,
  };
}

/**
 * Parses an invalid line alone. After an open quote, the first error depends on the lines that
 * follow, and so on where the split ends.
 */
function problemOfLine(dialect: Parameters<typeof createCsvRows>[0], line: string): string {
  const unclosed = 'a quoted field is not closed before the end of the line';
  try {
    // The parser looks ahead, so it needs more bytes to reach the end of the line.
    createCsvRows(dialect, () => {}).write(encodeUtf8(line + '\n'.repeat(LAG_LINES_MAX)));
    return unclosed;
  } catch (error) {
    return csvProblem(error) ?? unclosed;
  }
}

/**
 * Returns a function that scans a decoded line, or declines it with null. Such a line may have
 * been taken back from csv-parse.
 */
function createTextScanner(
  options: CheckedCsvOptions,
): ((line: string) => ScannedRecord | null) | null {
  let current = '';
  const scanner = createScanner(options, () => detach(current));
  if (scanner === null) return null;
  const reused = Buffer.alloc(3 * SHORT_LINE_MAX);
  return (line) => {
    current = line;
    const bytes = line.length <= SHORT_LINE_MAX ? reused : Buffer.from(line);
    const length = bytes === reused ? putUtf8(line, reused, 0) : bytes.length;
    return scanner.scan(bytes, 0, length) === length && !scanner.isUnusual() ? scanner : null;
  };
}
