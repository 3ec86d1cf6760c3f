// Reads a whole CSV file, whose records may span lines.
import { type FormatContext, isValidUtf8, type OpenSplit, type RecordParser } from '@lisping/core';
import { reportInvalidText } from '../text/invalid-text.ts';
import type { CheckedCsvOptions } from './options.ts';
import { createCsvRows, csvProblem, type CsvRow } from './parser.ts';
import { createRecordBuilder, type EmitRecord } from './record.ts';
import { ByteWindow } from './byte-window.ts';

const LF = 0x0a;
const CR = 0x0d;
const BOM = [0xef, 0xbb, 0xbf];
const EXCERPT_BYTES = 200; // how much of a malformed record an error shows

/** Creates a parser for a split that covers the whole file. */
export function openCsvFile(
  options: CheckedCsvOptions,
  split: OpenSplit,
  emit: EmitRecord,
  context: FormatContext,
): RecordParser {
  const window = new ByteWindow(0);
  const records = createRecordBuilder(options, split.file, emit, context);
  const comment = options.comment === null ? null : Buffer.from(options.comment);
  let base = 0; // the offset at which the parser started
  let fed = 0; // the offset up to which it has been fed
  let begin = 0; // the offset of the current record
  const onRow = (row: CsvRow): void => {
    const { fields } = row;
    const offset = skipComments(window, begin, comment);
    const end = base + row.end;
    begin = end;
    if (isBlank(fields, window, offset)) return;
    // The parser decodes invalid bytes as U+FFFD. Valid input can contain that character too, so
    // check the bytes of a record that has one.
    const mayBeInvalid = fields.some((field) => field.includes('\uFFFD'));
    if (mayBeInvalid && !isValidUtf8(window.between(offset, end), 0, end - offset)) {
      reportInvalidText(context, 'lines', split.file, offset);
    }
    if (options.warnsOfNewlines && fields.some((field) => /[\r\n]/.test(field))) {
      context.warn('LISPING_W_MULTILINE_RECORD', () => ({
        message: `A quote makes the record in ${split.file} at byte ${offset} span several lines`,
      }));
    }
    records.row(fields, offset);
  };
  let rows = createCsvRows({ ...options, bom: true }, onRow);
  let invalid: { problem: string; offset: number } | null = null; // until its line has ended

  /** Reports the invalid record. If it is skipped, starts a new parser on its second line. */
  const recover = (problem: string, offset: number, next: number): void => {
    const bytes = window.between(offset, Math.min(next, offset + EXCERPT_BYTES));
    records.invalid(problem, offset, context.decode(bytes, 0, bytes.length).trimEnd());
    base = fed = begin = next;
    rows = createCsvRows({ ...options, bom: false }, onRow);
    invalid = null;
  };
  const parse = (isEnd: boolean): void => {
    for (;;) {
      if (invalid !== null) {
        const { next, isComplete } = nextLine(window, invalid.offset);
        if (!isComplete && !isEnd) return;
        recover(invalid.problem, invalid.offset, next);
      }
      try {
        for (let chunk = window.from(fed); chunk.length > 0; chunk = window.from(fed)) {
          fed += chunk.length;
          rows.write(chunk);
        }
        if (isEnd) rows.end();
        return;
      } catch (cause) {
        const problem = csvProblem(cause);
        if (problem === undefined) throw cause;
        invalid = { problem, offset: skipComments(window, begin, comment) };
      }
    }
  };
  return {
    write(chunk) {
      window.add(chunk);
      parse(false);
      window.discardBefore(begin);
      return true;
    },
    end: () => parse(true),
  };
}

/** Finds the start of the line after the one at `offset`. It is incomplete if the window ends first. */
function nextLine(window: ByteWindow, offset: number): { next: number; isComplete: boolean } {
  let at = offset;
  for (let chunk = window.from(at); chunk.length > 0; chunk = window.from(at)) {
    const stop = chunk.findIndex((byte) => byte === LF || byte === CR);
    if (stop >= 0) {
      const next = at + stop + 1;
      const isCrLf = chunk[stop] === CR && window.from(next)[0] === LF;
      return { next: isCrLf ? next + 1 : next, isComplete: true };
    }
    at += chunk.length;
  }
  return { next: at, isComplete: false };
}

/** Returns the offset of the first line from `offset` on that is not a comment. */
function skipComments(window: ByteWindow, offset: number, comment: Buffer | null): number {
  if (comment === null) return offset;
  for (let at = offset; ; at = nextLine(window, at).next) {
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
