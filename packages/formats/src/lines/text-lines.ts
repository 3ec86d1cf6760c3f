// Reads the lines of a split as strings. Decoding a whole block and then splitting the string is
// several times faster than decoding each line. It gives the same lines, because CR and LF never
// occur inside a multi-byte character.
import type { FormatContext, OpenSplit, RecordParser } from '@lisping/core';
import { isInvalid, reportInvalidText } from '../text/invalid-text.ts';
import { createLineSplitter, type LineBlock } from './line-splitter.ts';

const REPLACEMENT = '\uFFFD';

/** Receives a line without its line ending, and its byte offset in the file. */
export type OnLine = (line: string, offset: number) => void;

/** Creates a parser that emits a split's lines and counts those with invalid UTF-8. */
export function createTextLines(
  split: OpenSplit,
  onLine: OnLine,
  context: FormatContext,
): RecordParser {
  const end = split.start + split.length;
  return createLineSplitter(split.start, end, (block) => emitLines(block, split, onLine, context));
}

function emitLines(
  block: LineBlock,
  split: OpenSplit,
  onLine: OnLine,
  context: FormatContext,
): boolean {
  const { bytes, from, to, base } = block;
  const end = split.start + split.length;
  const text = context.decode(bytes, from, to);
  const isOneBytePerUnit = text.length === to - from;
  const hasReplacement = text.includes(REPLACEMENT);
  let nextLf = find(text, '\n', 0);
  let nextCr = find(text, '\r', 0);
  let byteAt = from;
  let offset = block.firstOffset;
  for (let at = 0; at < text.length;) {
    if (offset > end) return false;
    const stop = Math.min(nextLf, nextCr, text.length);
    const isCrLf = nextLf === nextCr + 1 && stop === nextCr;
    const next = stop === text.length ? stop : stop + (isCrLf ? 2 : 1);
    const line = text.slice(at, stop);
    const byteStop = isOneBytePerUnit ? byteAt + stop - at : byteEnd(block, byteAt, text[stop]);
    if (
      hasReplacement &&
      line.includes(REPLACEMENT) &&
      isInvalid(context, bytes, byteAt, byteStop)
    ) {
      reportInvalidText(context, 'lines', split.file, offset);
    }
    onLine(line, offset);
    if (nextLf < next) nextLf = find(text, '\n', next);
    if (nextCr < next) nextCr = find(text, '\r', next);
    byteAt = byteStop + next - stop;
    at = next;
    offset = base + byteAt;
  }
  return true;
}

/** Returns the position of `char`, or else one that is not adjacent to any position in the text. */
function find(text: string, char: string, from: number): number {
  const at = text.indexOf(char, from);
  return at < 0 ? text.length + 1 : at;
}

/** Returns the byte position of the line's terminator, or the end of the block if it has none. */
function byteEnd(block: LineBlock, from: number, terminator: string | undefined): number {
  if (terminator === undefined) return block.to;
  return block.bytes.indexOf(terminator.charCodeAt(0), from);
}
