// Follows invalid bytes through a parser, to learn whether they reach a value that the program
// uses. U+FFFD cannot serve for that, since valid text may contain it. So text that is known to be
// invalid is decoded once more, with a mark in place of each invalid sequence.
import { type FormatContext, isValidUtf8 } from '@lisping/core';
import { isRow } from '../types/convert.ts';

const REPLACEMENT = '\uFFFD';
const REPLACEMENT_BYTES = Buffer.from(REPLACEMENT);
/** A noncharacter, which Unicode reserves for such internal use. */
export const INVALID_MARK = '\uFDD0';

/** Decodes like `context.decode`, but gives `INVALID_MARK` for each invalid sequence. */
export function markInvalid(
  context: FormatContext,
  bytes: Uint8Array,
  start: number,
  end: number,
): string {
  const range = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start);
  const mark = (from: number, to: number): string =>
    context.decode(range, from, to).replaceAll(REPLACEMENT, INVALID_MARK);
  // No single-byte encoding has a U+FFFD of its own.
  if (context.encoding !== undefined) return mark(0, range.length);
  let text = '';
  let from = 0;
  for (let at = range.indexOf(REPLACEMENT_BYTES); at >= 0;) {
    text += mark(from, at) + REPLACEMENT;
    from = at + REPLACEMENT_BYTES.length;
    at = range.indexOf(REPLACEMENT_BYTES, from);
  }
  return text + mark(from, range.length);
}

/** Returns whether a value, or a value within it, was made of text with `INVALID_MARK`. */
export function hasInvalidMark(value: unknown): boolean {
  if (typeof value === 'string') return value.includes(INVALID_MARK);
  // A string may have been read as `bytes`. Binary data may contain the mark's bytes by chance.
  if (value instanceof Uint8Array)
    return isValidUtf8(value, 0, value.length) && Buffer.from(value).includes(INVALID_MARK);
  if (Array.isArray(value)) return value.some(hasInvalidMark);
  return isRow(value) && Object.values(value).some(hasInvalidMark);
}

/** Returns marked text as `context.decode` gives it. */
export function removeMarks(text: string): string {
  return text.replaceAll(INVALID_MARK, REPLACEMENT);
}
