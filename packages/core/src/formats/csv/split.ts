// Reads one split of a CSV file. It reads the preamble, and then passes the split's bytes to the
// reader for the file's dialect, except for those of the preamble and the footer.
import {
  HEADER_BYTES_MAX,
  longHeaderError,
  type FormatContext,
  type OpenSplit,
  type RecordParser,
} from '@lisping/core';
import { watchFileEnd } from './file-end.ts';
import type { Rescan } from './edges.ts';
import { openCsvFile } from './file-reader.ts';
import { readCsvLines } from './line-reader.ts';
import { openCsvLines } from './line-split.ts';
import type { CheckedCsvOptions } from './options.ts';
import { PreambleReader, type Preamble } from './preamble.ts';
import { RecordBuilder, type EmitRecord } from './record.ts';

const LINE_FEED = Buffer.from('\n');
const NO_RECORDS: RecordParser = { write: () => false, end() {} };

/** Returns true if a split needs the start of its file as `context.header`. */
export function needsFileStart({ header, skipLines, table }: CheckedCsvOptions): boolean {
  return header || skipLines > 0 || table !== null;
}

/** Creates the parser for a split, or for a whole file. */
export function openCsvSplit(
  options: CheckedCsvOptions,
  split: OpenSplit,
  emit: EmitRecord,
  context: FormatContext,
): RecordParser {
  const openAt = (position: number, preamble: Preamble): RecordParser => {
    // Even a split without records checks the header.
    const records = new RecordBuilder(
      { preamble, split, rescan: createRescan(preamble, split.file, context) },
      emit,
      context,
    );
    return openRecords(records, preamble, split, position, context);
  };
  if (!needsFileStart(options))
    return openAt(split.start, { options, header: null, end: 0, firstRow: 0, topEnd: 0 });
  const reader = new PreambleReader(options, split.file, context);
  if (split.start > 0) return openAt(split.start, readFileStart(reader, split, context));

  let parser: RecordParser | null = null;
  const write = (chunk: Uint8Array, isLast: boolean): boolean => {
    if (parser !== null) return parser.write(chunk);
    const preamble = reader.write(chunk, isLast);
    if (preamble === null) return true;
    parser = openAt(preamble.end, preamble);
    return parser.write(reader.bytesAfter(preamble));
  };
  return {
    write: (chunk) => write(chunk, false),
    end() {
      if (parser === null) write(new Uint8Array(0), true);
      parser?.end();
    },
  };
}

/** Returns null if the host cannot read the file again, as in a preview. */
function createRescan(
  { options, end }: Preamble,
  file: string,
  context: FormatContext,
): Rescan | null {
  const { readFile, decode } = context;
  if (readFile === undefined) return null;
  return (visit) => {
    // The rows are read as plain fields, and whatever is wrong with them is left to their own
    // split.
    const plain = {
      ...options,
      header: false,
      table: null,
      columns: null,
      skipLines: 0,
      skipsMalformed: true,
    };
    const whole = { file, fileSize: Infinity, start: 0, length: Infinity };
    let wantsMore = true;
    const emit: EmitRecord = (record, offset) => {
      if (Array.isArray(record)) wantsMore &&= visit(record, end + offset);
    };
    const parser = openCsvSplit(plain, whole, emit, { decode, count() {}, warn() {} });
    readFile(
      skipBytes(end, {
        write: (chunk) => parser.write(chunk) && wantsMore,
        end: () => (wantsMore ? parser.end() : undefined),
      }),
    );
  };
}

function readFileStart(
  reader: PreambleReader,
  { file }: OpenSplit,
  { header = new Uint8Array(0) }: FormatContext,
): Preamble {
  const preamble = reader.write(header, header.length < HEADER_BYTES_MAX);
  if (preamble === null) throw longHeaderError(file);
  return preamble;
}

/** Creates the parser for the records of a split. Its first byte is at the offset `position`. */
function openRecords(
  records: RecordBuilder,
  preamble: Preamble,
  split: OpenSplit,
  position: number,
  context: FormatContext,
): RecordParser {
  const { options } = preamble;
  const open = (range: OpenSplit): RecordParser =>
    options.quotedNewlines
      ? openCsvFile(options, range, records, context)
      : openCsvLines(range, readCsvLines(options, records, context), context);
  const watch = (parser: RecordParser, from: number): RecordParser =>
    watchFileEnd(parser, records, {
      options,
      input: split.file,
      position: from,
      decode: context.decode,
      owns: (offset = preamble.end) =>
        (offset > split.start || split.start === 0) && offset <= split.start + split.length,
    });
  if (split.start >= preamble.end) return watch(open(split), position);

  const end = split.start + split.length;
  if (end < preamble.end) return NO_RECORDS;
  // The split has the first record. A reader starts after the first line break of its range, so its
  // range starts with the one that ends the preamble.
  const start = preamble.end - 1;
  const parser = open({ ...split, start, length: end - start });
  parser.write(LINE_FEED);
  return skipBytes(preamble.end - position, watch(parser, preamble.end));
}

function skipBytes(count: number, parser: RecordParser): RecordParser {
  let left = count;
  return {
    write(chunk) {
      const rest = chunk.subarray(left);
      left -= chunk.length - rest.length;
      return parser.write(rest);
    },
    end: () => parser.end(),
  };
}
