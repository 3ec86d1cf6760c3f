// Reads a whole CSV file, whose records may span lines.
import { type FormatContext, isValidUtf8, type OpenSplit, type RecordParser } from '@lisping/core';
import { reportInvalidText } from '../text/invalid-text.ts';
import type { CheckedCsvOptions } from './options.ts';
import { createCsvRows, csvProblem, type CsvRow } from './parser.ts';
import { createRecordBuilder, type EmitRecord, invalidCsvError } from './record.ts';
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
  const toRecord = createRecordBuilder(options, split.file);
  let begin = 0; // the offset of the current record
  const onRow = ({ fields, end }: CsvRow): void => {
    const offset = begin;
    begin = end;
    if (isBlank(fields, window, offset)) return;
    const hasReplacement = fields.some((field) => field.includes('\uFFFD'));
    if (hasReplacement && !isValidUtf8(window.between(offset, end), 0, end - offset)) {
      reportInvalidText(context, 'lines', split.file, offset);
    }
    const record = toRecord(fields, offset);
    if (record !== null) emit(record, offset);
  };
  const rows = createCsvRows({ ...options, bom: true }, onRow);
  const guarded = (step: () => void): void => {
    try {
      step();
    } catch (cause) {
      const problem = csvProblem(cause);
      if (problem === undefined) throw cause;
      const bytes = window.between(begin, begin + EXCERPT_BYTES);
      throw invalidCsvError(problem, split.file, begin, context.decode(bytes, 0, bytes.length));
    }
  };
  return {
    write(chunk) {
      guarded(() => rows.write(window.add(chunk)));
      window.discardBefore(begin);
      return true;
    },
    end: () => guarded(() => rows.end()),
  };
}

/** Distinguishes a blank line from `""`. The parser returns one empty field for both. */
function isBlank(fields: readonly string[], window: ByteWindow, offset: number): boolean {
  if (fields.length !== 1 || fields[0] !== '') return false;
  const bytes = window.between(offset, offset + BOM.length + 1);
  const hasBom = offset === 0 && BOM.every((byte, i) => bytes[i] === byte);
  const first = bytes[hasBom ? BOM.length : 0];
  return first === LF || first === CR;
}
