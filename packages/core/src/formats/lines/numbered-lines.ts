// Parses numbered lines, `offset TAB line LF`, which Hadoop Streaming sends to a mapper when it is
// told to include the keys. The offset is the line's position in its file.
import { type FormatContext, LispingError, type OnRecord, type RecordParser } from '@lisping/core';
import { isInvalid } from '../text/invalid-text.ts';
import { markInvalid } from '../text/marked-text.ts';
import { forEachSlab } from './line-slabs.ts';
import { createLfSplitter } from './lf-splitter.ts';
import type { OnInvalidLine, OnLine } from './text-lines.ts';

const TAB = 0x09;
const LF = 0x0a;
const ZERO = 0x30;
const FOUR_ZEROS = 0x3030_3030;
const REPLACEMENT = '\uFFFD';

/** An internal counter of the lines received. The host checks it against Hadoop's own count. */
export const NUMBERED_LINES = 'lisping.numbered_lines';

/** Emits numbered lines as strings. */
export function createNumberedTextLines(
  file: string,
  onLine: OnLine,
  context: FormatContext,
  onInvalidLine: OnInvalidLine = onLine,
): RecordParser {
  return createLfSplitter((bytes, from, to) => {
    const text = context.decode(bytes, from, to);
    const hasReplacement = text.includes(REPLACEMENT);
    let byteAt = from; // tracked only if the block may have invalid UTF-8
    let count = 0;
    for (let at = 0; at < text.length;) {
      const tab = text.indexOf('\t', at);
      const stop = text.indexOf('\n', at);
      if (tab < 0 || tab > stop) throw missingOffsetError(file, text.slice(at, stop));
      const line = text.slice(tab + 1, stop);
      const offset = parseOffset(text, at, tab, file);
      const byteStop = hasReplacement ? bytes.indexOf(LF, byteAt) : 0;
      if (
        hasReplacement &&
        line.includes(REPLACEMENT) &&
        isInvalid(context, bytes, byteAt, byteStop)
      ) {
        const lineStart = byteAt + tab + 1 - at; // the offset and the TAB are ASCII
        onInvalidLine(line, offset, markInvalid(context, bytes, lineStart, byteStop));
      } else {
        onLine(line, offset);
      }
      byteAt = byteStop + 1;
      at = stop + 1;
      count++;
    }
    context.count(NUMBERED_LINES, count);
  });
}

/** Emits numbered lines as bytes that the job may retain. */
export function createNumberedByteLines(
  file: string,
  onLine: OnRecord<Uint8Array>,
  context: FormatContext,
): RecordParser {
  return createLfSplitter((bytes, from, to) => {
    let count = 0;
    forEachSlab(bytes, from, to, LF, (slab) => {
      count += emitNumberedLines(slab, file, onLine);
      return true;
    });
    context.count(NUMBERED_LINES, count);
  });
}

/** Returns the number of digits in the offset at `at`. Throws if the line has no offset. */
function offsetLength(view: DataView, at: number, file: string): number {
  let length = 0;
  while (isDigit(view.getUint8(at + length))) length++; // the line's LF stops this
  if (length === 0 || view.getUint8(at + length) !== TAB) throw missingOffsetError(file, '');
  return length;
}

function isDigit(byte: number): boolean {
  return byte >= ZERO && byte < ZERO + 10;
}

/**
 * Parses the offset at `at`, four digits at a time, or returns -1 if it does not have exactly
 * `digits` digits. Callers guess the previous offset's digit count, which is nearly always right.
 * `length` is the view's `byteLength`, which is slow to read.
 */
function offsetAt(view: DataView, at: number, digits: number, length: number): number {
  const end = at + digits;
  if (end >= length || view.getUint8(end) !== TAB) return -1;
  let number = 0;
  let invalid = 0; // a non-digit sets the high bit of some byte
  let from = at;
  for (; (end - from) % 4 !== 0; from++) {
    const digit = view.getUint8(from) - ZERO;
    invalid |= digit | (9 - digit);
    number = number * 10 + digit;
  }
  for (; from < end; from += 4) {
    const tens = view.getInt32(from, true) - FOUR_ZEROS;
    // 9 + 0x76 is 0x7f, so anything above 9 sets the high bit.
    invalid |= tens | (tens + 0x7676_7676);
    const pairs = (tens * 10 + (tens >>> 8)) & 0x00ff_00ff; // two two-digit numbers
    number = number * 10_000 + (pairs & 0xff) * 100 + (pairs >>> 16);
  }
  return (invalid & 0x8080_8080) === 0 ? number : -1;
}

/** Emits the lines of a slab, which must span its whole buffer. Returns their number. */
function emitNumberedLines(slab: Uint8Array, file: string, onLine: OnRecord<Uint8Array>): number {
  const { buffer, length } = slab;
  const view = new DataView(buffer);
  const search = Buffer.from(buffer); // Buffer#indexOf is twice as fast as Uint8Array's
  let digits = 1;
  let count = 0;
  for (let at = 0; at < length; count++) {
    let offset = offsetAt(view, at, digits, length);
    if (offset < 0) {
      digits = offsetLength(view, at, file);
      offset = offsetAt(view, at, digits, length);
    }
    const start = at + digits + 1;
    const stop = search.indexOf(LF, start);
    onLine(new Uint8Array(buffer, start, stop - start), offset);
    at = stop + 1;
  }
  return count;
}

function parseOffset(text: string, from: number, to: number, file: string): number {
  if (from === to) throw missingOffsetError(file, '');
  let number = 0;
  for (let at = from; at < to; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (!(digit >= 0 && digit <= 9)) throw missingOffsetError(file, text.slice(from, to));
    number = number * 10 + digit;
  }
  return number;
}

function missingOffsetError(file: string, text: string): LispingError {
  return new LispingError(
    'LISPING_E_INTERNAL',
    `Hadoop sent a line of ${file} without an offset: ${text}`,
  );
}
