// Reads the lines of a split as strings. Decoding a whole block and then splitting the string is
// several times faster than decoding each line. It gives the same lines, because CR and LF never
// occur inside a multi-byte character.
import type { FormatContext, OpenSplit, RecordParser } from '@lisping/core';
import { isInvalid } from '../text/invalid-text.ts';
import { markInvalid } from '../text/marked-text.ts';
import { createLineSplitter, type LineBlock } from './line-splitter.ts';

const REPLACEMENT = '\uFFFD';

/** Receives a line without its line ending, and its byte offset in the file. */
export type OnLine = (line: string, offset: number) => void;

/**
 * Receives a line with bytes that are invalid in its encoding. `line` has U+FFFD in their place,
 * and `marked` is the same text with `INVALID_MARK` there.
 */
export type OnInvalidLine = (line: string, offset: number, marked: string) => void;

/** Creates a parser that emits a split's lines. */
export function createTextLines(
  split: OpenSplit,
  onLine: OnLine,
  context: FormatContext,
  onInvalidLine: OnInvalidLine = onLine,
): RecordParser {
  const end = split.start + split.length;
  return createLineSplitter(split.start, end, (block) =>
    emitLines(block, split, onLine, onInvalidLine, context),
  );
}

/**
 * Emits the lines of a block, and returns false once a line starts beyond the split. A position
 * named `…Char` is in the decoded text, `…Byte` in the block's bytes, and `…Offset` in the file.
 */
function emitLines(
  block: LineBlock,
  split: OpenSplit,
  onLine: OnLine,
  onInvalidLine: OnInvalidLine,
  context: FormatContext,
): boolean {
  const { bytes } = block;
  const splitEndOffset = split.start + split.length;
  const text = context.decode(bytes, block.from, block.to);
  const isOneBytePerChar = text.length === block.to - block.from;
  const hasReplacement = text.includes(REPLACEMENT);
  let lfChar = findChar(text, '\n', 0);
  let crChar = findChar(text, '\r', 0);
  let startByte = block.from;
  let fileOffset = block.firstOffset;
  for (let startChar = 0; startChar < text.length;) {
    if (fileOffset > splitEndOffset) return false;
    const endChar = Math.min(lfChar, crChar, text.length);
    const isCrLf = lfChar === crChar + 1 && endChar === crChar;
    const nextStartChar = endChar === text.length ? endChar : endChar + (isCrLf ? 2 : 1);
    const line = text.slice(startChar, endChar);
    const endByte = isOneBytePerChar
      ? startByte + endChar - startChar
      : findEndByte(block, startByte, text[endChar]);
    if (
      hasReplacement &&
      line.includes(REPLACEMENT) &&
      isInvalid(context, bytes, startByte, endByte)
    ) {
      onInvalidLine(line, fileOffset, markInvalid(context, bytes, startByte, endByte));
    } else {
      onLine(line, fileOffset);
    }
    if (lfChar < nextStartChar) lfChar = findChar(text, '\n', nextStartChar);
    if (crChar < nextStartChar) crChar = findChar(text, '\r', nextStartChar);
    startByte = endByte + nextStartChar - endChar;
    startChar = nextStartChar;
    fileOffset = block.base + startByte;
  }
  return true;
}

/** Returns the position of `char`, or else one that is not adjacent to any position in the text. */
function findChar(text: string, char: string, from: number): number {
  const at = text.indexOf(char, from);
  return at < 0 ? text.length + 1 : at;
}

/** Returns the byte position of the line's terminator, or the end of the block if it has none. */
function findEndByte(block: LineBlock, from: number, terminator: string | undefined): number {
  if (terminator === undefined) return block.to;
  return block.bytes.indexOf(terminator.charCodeAt(0), from);
}
