// Refuses a line that is too long, while its bytes pass to a parser. The check stands in front of
// the parser, so it protects every buffer that a format of lines has.
//
// It does not visit each line. From the start of a line, it jumps ahead by the limit, or to the end
// of the chunk, and searches backward for a line break. Ordinary input costs one short search per
// chunk.
import type { InputFormat, RecordParser, RecordRef } from '@lisping/core';
import {
  EXCERPT_BYTES,
  longRecordError,
  readRecordLimit,
  type RecordLimit,
  type RecordLimitOption,
} from '../text/record-limit.ts';

const LF = 0x0a;
const CR = 0x0d;
const TAB = 0x09;
/** The most bytes of the `offset TAB` that Hadoop Streaming puts before a line. */
const NUMBER_BYTES_MAX = 20;

/**
 * Returns the limit on a line that the options of a format set.
 *
 * @throws `LISPING_E_FORMAT` if `maxRecordBytes` is invalid.
 */
export function readLineLimit(
  format: string,
  options: RecordLimitOption,
  advice = 'Check that the file has line breaks.',
): RecordLimit {
  return readRecordLimit(format, options, { noun: 'line', advice });
}

/** Makes a format fail with `LISPING_E_LIMIT` at a line that exceeds `limit`. */
export function withLineLimit<R>(format: InputFormat<R>, limit: RecordLimit): InputFormat<R> {
  const openNumbered = format.openNumbered?.bind(format);
  return {
    ...format,
    open: (split, emit, context) =>
      limitLines(format.open(split, emit, context), limit, {
        input: split.file,
        offset: split.start,
      }),
    ...(openNumbered && {
      openNumbered: (input, emit, context) =>
        watchLines(openNumbered(input, emit, context), limit.bytes + NUMBER_BYTES_MAX, (head) => {
          const tab = head.indexOf(TAB);
          const offset = Number(head.toString('latin1', 0, tab));
          return longRecordError(limit, { input, offset }, head.subarray(tab + 1));
        }),
    }),
  };
}

/**
 * Makes a parser fail at a line that exceeds `limit`. If the parser starts within that line, the
 * error has the offset `start`, since the start of the line is unknown.
 *
 * @param start - The file, and the position of the first byte that the parser gets.
 */
export function limitLines(
  parser: RecordParser,
  limit: RecordLimit,
  start: Pick<RecordRef, 'input' | 'offset'>,
): RecordParser {
  return watchLines(parser, limit.bytes, (head, position) =>
    longRecordError(limit, { input: start.input, offset: start.offset + position }, head),
  );
}

/** @param createError - Takes the first bytes of the line, and its position among those written. */
function watchLines(
  parser: RecordParser,
  bytesMax: number,
  createError: (head: Buffer, position: number) => Error,
): RecordParser {
  let written = 0;
  let lineStart = 0;
  const head = Buffer.alloc(EXCERPT_BYTES);
  const keepHead = (chunk: Uint8Array, base: number): void => {
    const kept = Math.max(0, base - lineStart);
    const from = Math.max(0, lineStart - base);
    if (kept < head.length) head.set(chunk.subarray(from, from + head.length - kept), kept);
  };
  return {
    write(chunk) {
      const base = written;
      written += chunk.length;
      for (let searched = 0; searched < chunk.length;) {
        const to = Math.min(chunk.length, lineStart + bytesMax + 1 - base);
        const lineBreak = findLastLineBreak(chunk, searched, to);
        if (lineBreak >= 0) lineStart = base + lineBreak + 1;
        searched = to;
        if (base + to - lineStart <= bytesMax) continue;
        // The lines before this one may have an error of their own, or complete the split.
        if (!parser.write(chunk.subarray(0, Math.max(0, lineStart - base)))) return false;
        keepHead(chunk, base);
        throw createError(head.subarray(0, bytesMax), lineStart);
      }
      keepHead(chunk, base);
      return parser.write(chunk);
    },
    end: () => parser.end(),
  };
}

/** Returns the position of the last CR or LF in `[from, to)`, or -1. */
function findLastLineBreak(chunk: Uint8Array, from: number, to: number): number {
  const bytes = Buffer.from(chunk.buffer, chunk.byteOffset + from, to - from);
  const lf = bytes.lastIndexOf(LF);
  const cr = bytes.subarray(lf + 1).lastIndexOf(CR);
  if (cr >= 0) return from + lf + 1 + cr;
  return lf < 0 ? -1 : from + lf;
}
