// Reads the lines of Hive's text files and SequenceFiles.
import {
  describeValue,
  LispingError,
  type ByteRange,
  type FormatContext,
  type OnRecord,
  type OpenSplit,
  type RangeReader,
  type RecordParser,
} from '@lisping/core';
import { lineFormat } from '../../lines/line-format.ts';
import { limitLines, readLineLimit, withLineLimit } from '../../lines/line-limit.ts';
import { createTextLines } from '../../lines/text-lines.ts';
import { sequenceFileOfBytes } from '../../sequence-file/sequence-file.ts';
import { isInvalid } from '../../text/invalid-text.ts';
import { markInvalid } from '../../text/marked-text.ts';
import type { RecordLimit } from '../../text/record-limit.ts';
import { textFormat } from '../../text/text-format.ts';
import type { HiveRead } from '../hive-read.ts';
import { findTextLayout, RowParser } from './rows.ts';

/** How much of a split is read at a time. On a remote file system, each piece is one request. */
const PIECE_BYTES = 4 * 1024 * 1024;
/**
 * How much is decoded at a time, and how much is read beyond a split for the end of its last line.
 */
const CHUNK_BYTES = 64 * 1024;
const LINE_LIMIT: RecordLimit = {
  ...readLineLimit(
    'hive',
    {},
    'Check that the file has line breaks. csv() and lines() can read longer lines.',
  ),
  raisedIn: null,
};

/** Takes a line. `marked` is present if it has invalid bytes. See `OnInvalidLine`. */
type OnLine = (line: string, offset: number, marked?: string) => void;

/** One split, and the receiver of its rows. */
export interface SplitRead {
  readonly split: OpenSplit;
  readonly emit: OnRecord<unknown>;
  readonly context: FormatContext;
}

/** Emits the rows whose lines start within a split of an uncompressed text file. */
export function* readTextSplit(read: HiveRead, task: SplitRead): RangeReader<void> {
  const { split, context } = task;
  const onLine = createLineHandler(read, task, yield* countHeaderLinesLeft(task));
  // By Hadoop's rule, a split has the line that starts at its end, and not the one at its start. A
  // split that a format has planned has the records within its range, which is that rule one byte
  // earlier.
  const start = Math.max(0, split.start - 1);
  const shifted = { ...split, start, length: split.start + split.length - 1 - start };
  const onOwnLine: OnLine = (line, offset, marked) => {
    if (offset >= split.start) onLine(line, offset, marked);
  };
  const extent = { start, expectedBytes: shifted.length, fileSize: split.fileSize };
  yield* feed(openLines(shifted, onOwnLine, context), extent, context.willRead);
}

/** Opens a parser for text that the host decompresses as a stream. */
export function openTextStream(read: HiveRead, task: SplitRead): RecordParser {
  const { split, context } = task;
  const { headerLines } = findTextLayout(context.base);
  const onLine = createLineHandler(read, task, headerLines);
  const format = lineFormat('hive', () => ({ line: onLine, invalidLine: onLine }));
  return textFormat(withLineLimit(format, LINE_LIMIT), {}).open(split, task.emit, context);
}

/** Opens a parser for a SequenceFile. Hive ignores its keys, and each value is a line. */
export function openSequenceFile(read: HiveRead, task: SplitRead): RecordParser {
  const { split, context } = task;
  const onLine = createLineHandler(read, task, 0);
  const onPair: OnRecord<[unknown, unknown]> = ([, value], offset) => {
    if (!(value instanceof Uint8Array)) {
      const message = `${split.file} has ${describeValue(value)} where Hive would have a row as text`;
      const hint = 'Read it with sequenceFile().';
      throw new LispingError('LISPING_E_INPUT_READ', message, { hint });
    }
    const line = context.decode(value, 0, value.length);
    if (line.includes('\uFFFD') && isInvalid(context, value, 0, value.length))
      onLine(line, offset, markInvalid(context, value, 0, value.length));
    else onLine(line, offset);
  };
  return sequenceFileOfBytes().open(split, onPair, context);
}

function openLines(split: OpenSplit, onLine: OnLine, context: FormatContext): RecordParser {
  const start = { input: split.file, offset: split.start };
  return limitLines(createTextLines(split, onLine, context), LINE_LIMIT, start);
}

function createLineHandler(
  read: HiveRead,
  { split, emit, context }: SplitRead,
  headerLines: number,
): OnLine {
  const parser = new RowParser(read, split.file, context);
  let linesToSkip = headerLines;
  return (line, offset, marked) => {
    if (linesToSkip > 0) {
      linesToSkip--;
      return;
    }
    if (marked !== undefined && !parser.acceptsInvalid(line, offset, marked)) return;
    const row = parser.parse(line, offset);
    if (row !== undefined) emit(row, offset);
  };
}

/**
 * Returns how many lines of the file's header do not start before the split. Only a tiny split
 * starts within a header.
 */
function* countHeaderLinesLeft({ split, context }: SplitRead): RangeReader<number> {
  let left = findTextLayout(context.base).headerLines;
  if (left === 0 || split.start === 0) return left;
  const before = { ...split, start: 0, length: split.start - 1 };
  const counter = openLines(before, () => left--, context);
  const untilHeaderEnds: RecordParser = {
    write: (chunk) => counter.write(chunk) && left > 0,
    end: () => counter.end(),
  };
  yield* feed(untilHeaderEnds, { start: 0, expectedBytes: 0, fileSize: split.fileSize });
  return Math.max(0, left);
}

interface Extent {
  readonly start: number;
  /**
   * The bytes that the parser is known to need, which are read in large pieces. Any more are read a
   * chunk at a time.
   */
  readonly expectedBytes: number;
  readonly fileSize: number;
}

/** Writes a file to a parser from `start`, until the parser is done. */
function* feed(
  parser: RecordParser,
  { start, expectedBytes, fileSize }: Extent,
  willRead?: FormatContext['willRead'],
): RangeReader<void> {
  const pieceAt = (at: number): ByteRange => {
    const needed = Math.max(0, start + expectedBytes - at) + CHUNK_BYTES;
    return { start: at, length: Math.min(needed, PIECE_BYTES, fileSize - at) };
  };
  let wantsMore = true;
  for (let at = start; wantsMore && at < fileSize;) {
    const range = pieceAt(at);
    const next = at + range.length;
    if (next < start + expectedBytes) willRead?.([range, pieceAt(next)]);
    const piece = yield range;
    for (let from = 0; wantsMore && from < piece.length; from += CHUNK_BYTES)
      wantsMore = parser.write(piece.subarray(from, from + CHUNK_BYTES));
    at += piece.length;
  }
  parser.end();
}
