// Reads a CSV file whose records may span lines. The scanner reads as many as it can. From a
// record that it declines, csv-parse reads a stretch of the file, and then the scanner resumes.
//
// The scanner (scanner.ts) is a fast path for well-formed records, and csv-parse is the library
// that handles every case. For example, the scanner reads `1,"a,b"`, but declines `2,5" nail`
// because of its stray quote.
import type { FormatContext, OpenSplit, RecordParser } from '@lisping/core';
import { isInvalid } from '../text/invalid-text.ts';
import { markInvalid } from '../text/marked-text.ts';
import { isEscapedText } from './escaped-text.ts';
import { doubtsLineBreaks, type CheckedCsvOptions } from './options.ts';
import { createCsvRows, csvProblem } from './parser.ts';
import { findRecordEnd } from './record-end.ts';
import type { CsvRow, CsvRows } from './rows.ts';
import type { RecordBuilder } from './record.ts';
import {
  createScanner,
  FALLBACK_BYTES_MIN,
  findLineBreak,
  INVALID_RECORD,
  OPEN_QUOTE,
  type Scanner,
} from './scanner.ts';
import { ByteWindow } from './byte-window.ts';

const LF = 0x0a;
const CR = 0x0d;
const BOM = [0xef, 0xbb, 0xbf];
const FALLBACK_BYTES_MAX = 64 * 1024;
/** A longer record goes to csv-parse, or a stray quote would make the scanner buffer the file. */
const INCOMPLETE_BYTES_MAX = 1024 * 1024;
/** csv-parse emits a record before it has been fed this many bytes of the next. */
const LOOKAHEAD_BYTES = 256;

class LongRecordError extends Error {}

/**
 * Creates a parser for a whole file, or for a split. As with lines on Hadoop, a split begins after
 * the first LF in its range, and ends with the first LF at or after the range's end. Those must be
 * the ends of records. If the LF between two splits lies within quotes, the earlier split fails,
 * because its last quote is not closed.
 */
export function openCsvFile(
  options: CheckedCsvOptions,
  split: OpenSplit,
  records: RecordBuilder,
  context: FormatContext,
): RecordParser {
  const end = split.start + split.length;
  /** Null until the first LF has been found, unless the split starts the file. */
  let reader: RangeParser | null = null;
  let offset = split.start;
  return {
    write(chunk) {
      const base = offset;
      offset += chunk.length;
      let from = 0;
      if (reader === null) {
        if (split.start > 0) {
          const first = chunk.indexOf(LF);
          if (first < 0) return offset < end;
          if (base + first >= end) return false;
          from = first + 1;
        }
        reader = new RangeParser(options, base + from, records, context);
      }
      const last = chunk.indexOf(LF, Math.max(0, end - base));
      const own = chunk.subarray(from, last < 0 ? chunk.length : last + 1);
      if (own.length > 0) reader.write(own);
      return last < 0;
    },
    end: () => reader?.end(),
  };
}

/** The scanner reads records, if the dialect has one. */
interface Scanning {
  readonly kind: 'scanning';
  /** The offset at which it resumed, or 0 if it has read from the start. */
  readonly resumed: number;
}

/** csv-parse reads records. */
interface Parsing {
  readonly kind: 'parsing';
  readonly parser: CsvRows;
  /** The parser has been fed the bytes from `start` to `fed`. */
  readonly start: number;
  fed: number;
}

/**
 * csv-parse has rejected the record at `offset`. The reader looks for the end of its first line.
 */
interface Recovering {
  readonly kind: 'recovering';
  /** The syntax error, or null if the record is too long. */
  readonly problem: string | null;
  readonly offset: number;
  /** The offset up to which the line has no end. */
  searched: number;
}

type State = Scanning | Parsing | Recovering;

/** Reads the records in consecutive bytes of a file, the first of which starts a record. */
class RangeParser {
  readonly #options: CheckedCsvOptions;
  readonly #records: RecordBuilder;
  readonly #context: FormatContext;
  readonly #window: ByteWindow;
  readonly #comment: Buffer | null;
  readonly #scanner: Scanner | null;
  #state: State = { kind: 'scanning', resumed: 0 };
  /** The offset of the current record. */
  #begin: number;
  /** The number of bytes that csv-parse is fed at a time. */
  #stretch = FALLBACK_BYTES_MIN;
  /** An LF at this offset completes a CRLF. */
  #afterCr = -1;

  constructor(
    options: CheckedCsvOptions,
    start: number,
    records: RecordBuilder,
    context: FormatContext,
  ) {
    this.#options = options;
    this.#records = records;
    this.#context = context;
    this.#window = new ByteWindow(start);
    this.#comment = options.comment === null ? null : Buffer.from(options.comment);
    // Records that may need a warning are left to `#onRow`.
    const unusual = ['\uFFFD', ...(doubtsLineBreaks(options) ? ['\r', '\n'] : [])];
    this.#scanner = createScanner(options, context.decode, unusual);
    this.#begin = start;
  }

  write(chunk: Uint8Array): void {
    this.#window.add(chunk);
    this.#read(false);
    this.#window.discardBefore(this.#begin);
    if (this.#state.kind !== 'parsing') this.#window.compact(); // csv-parse retains its chunks
  }

  end(): void {
    this.#read(true);
  }

  #read(isEnd: boolean): void {
    for (let next = this.#step(isEnd); next !== null; next = this.#step(isEnd)) this.#state = next;
  }

  /**
   * Returns the next state, or null if the window is exhausted. So does each method that it calls.
   */
  #step(isEnd: boolean): State | null {
    const state = this.#state;
    switch (state.kind) {
      case 'scanning':
        return this.#scan(state, isEnd);
      case 'parsing':
        return this.#parse(state, isEnd);
      case 'recovering':
        return this.#recover(state, isEnd);
    }
  }

  #scan({ resumed }: Scanning, isEnd: boolean): State | null {
    if (this.#scanner !== null && this.#scanRecords(this.#scanner)) {
      // A last record without a line break is left to csv-parse.
      if (!isEnd || this.#window.from(this.#begin).length === 0) return null;
    }
    const begin = this.#begin;
    // Back off while the scanner gains less than a new parser costs.
    const isDense = begin - resumed < FALLBACK_BYTES_MIN && resumed > 0;
    this.#stretch = isDense ? Math.min(2 * this.#stretch, FALLBACK_BYTES_MAX) : FALLBACK_BYTES_MIN;
    const parser = createCsvRows({ ...this.#options, bom: begin === 0 }, (row) =>
      this.#onRow(row, begin + row.end),
    );
    return { kind: 'parsing', parser, start: begin, fed: begin };
  }

  /** Emits records from `#begin` on. Returns false if the scanner declines one. */
  #scanRecords(scanner: Scanner): boolean {
    const origin = this.#begin;
    const bytes = this.#window.from(origin);
    for (let at = 0; ;) {
      const begin = origin + at;
      const end = scanner.scan(bytes, at, bytes.length);
      if (end === INVALID_RECORD) return false;
      // An incomplete record is scanned again with the next chunk.
      if (end === OPEN_QUOTE || end === bytes.length)
        return bytes.length - at <= INCOMPLETE_BYTES_MAX;
      if (end - at + '\r\n'.length > this.#options.maxRecordBytes) return false;
      // In escaped text, a CR ends a record only before an LF.
      if (bytes[end] === CR && isEscapedText(this.#options)) return false;
      if (end > at) {
        if (scanner.isUnusual() || textStart(this.#window, begin) > begin) return false;
        this.#records.scanned(scanner, begin, origin + end);
      } else if (begin !== this.#afterCr || bytes[end] === CR) this.#records.emptyLine(begin);
      at = end + 1;
      this.#begin = origin + at;
      if (bytes[end] === CR) this.#afterCr = this.#begin;
    }
  }

  /**
   * Feeds csv-parse the next stretch. After a full stretch and at least one record, the scanner
   * resumes.
   */
  #parse(state: Parsing, isEnd: boolean): State | null {
    const { parser, start } = state;
    // The parser stops at a fixed distance, so that the error of a record does not depend on the
    // chunks.
    const limit = this.#begin + this.#options.maxRecordBytes + LOOKAHEAD_BYTES;
    if (state.fed >= limit) return this.#startRecovery(null);
    const bytes = this.#window.between(state.fed, Math.min(state.fed + this.#stretch, limit));
    state.fed += bytes.length;
    try {
      if (bytes.length > 0) parser.write(bytes);
      else if (isEnd) parser.end();
    } catch (cause) {
      if (cause instanceof LongRecordError) return this.#startRecovery(null);
      const problem = csvProblem(cause);
      if (problem === undefined) throw cause;
      return this.#startRecovery(problem);
    }
    if (bytes.length === 0) return null;
    const isDone = this.#begin > start && state.fed - start >= this.#stretch;
    return isDone && this.#scanner !== null ? { kind: 'scanning', resumed: this.#begin } : state;
  }

  #startRecovery(problem: string | null): Recovering {
    const offset = skipComments(this.#window, this.#begin, this.#comment);
    return { kind: 'recovering', problem, offset, searched: offset };
  }

  /** Receives a row from csv-parse, and the offset at which it ends. */
  #onRow(row: CsvRow, end: number): void {
    if (end - this.#begin > this.#options.maxRecordBytes) throw new LongRecordError();
    const { fields } = row;
    const window = this.#window;
    const offset = skipComments(window, this.#begin, this.#comment);
    this.#begin = end;
    if (isBlank(fields, window, offset)) return this.#records.emptyLine(offset);
    // The parser decodes invalid bytes as U+FFFD. Valid input can contain that character too, so
    // check the bytes of a record that has one.
    const bytes = fields.some((field) => field.includes('\uFFFD'))
      ? window.between(textStart(window, offset), end)
      : null;
    const marked =
      bytes !== null && isInvalid(this.#context, bytes, 0, bytes.length)
        ? markInvalid(this.#context, bytes, 0, bytes.length)
        : undefined;
    const isSuspect = doubtsLineBreaks(this.#options) && fields.some((each) => /[\r\n]/.test(each));
    if (isSuspect && !this.#records.acceptsLineBreak(row, offset)) return;
    this.#records.row(marked === undefined ? row : { ...row, marked }, offset, end);
  }

  /** Reports the invalid record. If it is skipped, the scanner resumes on its second line. */
  #recover(state: Recovering, isEnd: boolean): State | null {
    const { problem, offset } = state;
    const next = nextLine(this.#window, state.searched);
    if (!isEnd && this.#window.from(next).length === 0) {
      // The line, or its CRLF, may be incomplete.
      state.searched = Math.max(offset, next - 1);
      return null;
    }
    const start = textStart(this.#window, offset);
    const source = { bytes: this.#window.from(start), isComplete: isEnd };
    const length = findRecordEnd(source, this.#options);
    if (length === null) return null;
    const bytes = this.#window.between(offset, next);
    const line = this.#context.decode(bytes, 0, findLineBreak(bytes, 0, bytes.length));
    this.#records.invalid(problem, line, offset, start + length);
    this.#begin = next;
    return { kind: 'scanning', resumed: next };
  }
}

/** Returns the start of the line after the one at `offset`, or the end of the window. */
function nextLine(window: ByteWindow, offset: number): number {
  const bytes = window.from(offset);
  const stop = findLineBreak(bytes, 0, bytes.length);
  if (stop === bytes.length) return offset + stop;
  const isCrLf = bytes[stop] === CR && bytes[stop + 1] === LF;
  return offset + stop + (isCrLf ? 2 : 1);
}

/** Returns the offset of the first line from `offset` on that is not a comment. */
function skipComments(window: ByteWindow, offset: number, comment: Buffer | null): number {
  if (comment === null) return offset;
  for (let at = offset; ; at = nextLine(window, at)) {
    const start = textStart(window, at);
    if (!comment.equals(window.between(start, start + comment.length))) return at;
  }
}

/** Skips a byte order mark at the start of the file. */
function textStart(window: ByteWindow, offset: number): number {
  if (offset !== 0) return offset;
  const bytes = window.between(0, BOM.length);
  return BOM.every((byte, i) => bytes[i] === byte) ? BOM.length : 0;
}

/** Distinguishes a blank line from `""`. The parser returns one empty field for both. */
function isBlank(fields: readonly string[], window: ByteWindow, offset: number): boolean {
  if (fields.length !== 1 || fields[0] !== '') return false;
  const [first] = window.from(textStart(window, offset));
  return first === LF || first === CR;
}
