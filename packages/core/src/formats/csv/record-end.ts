// Finds the end of a record that need not be valid CSV, such as a title, or a record that csv-parse
// has rejected.
//
// A quote at the start of a field opens it, and a quote at the end of a field closes it. Any other
// quote is text. So `1,"a 5" nail LF and more"` is one record. But `1,"a LF 2,"b"` is two, because
// a later line opens a field before any line has closed the first one.
import { isEscapedText } from './escaped-text.ts';
import type { CheckedCsvOptions } from './options.ts';
import { findLineBreak } from './scanner.ts';

const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
/** A record that does not end within this many bytes after its first line ends with that line. */
const QUOTED_BYTES_MAX = 64 * 1024;

/** The bytes from the start of a record on. */
export interface RecordBytes {
  readonly bytes: Uint8Array;
  /** True if the file ends with them. */
  readonly isComplete: boolean;
}

/** Returns the position after the line at `from`, or null if that depends on further bytes. */
export function findLineEnd({ bytes, isComplete }: RecordBytes, from = 0): number | null {
  const stop = findLineBreak(bytes, from, bytes.length);
  if (bytes[stop] === LF) return stop + 1;
  if (stop + 1 >= bytes.length) return isComplete ? bytes.length : null;
  return bytes[stop + 1] === LF ? stop + 2 : stop + 1;
}

/**
 * Returns the position after the first record, or null if that depends on further bytes.
 *
 * @param delimiters - Those that the file may have.
 */
export function findRecordEnd(
  source: RecordBytes,
  options: CheckedCsvOptions,
  delimiters: readonly string[] = [options.delimiter],
): number | null {
  const lineEnd = findLineEnd(source);
  if (lineEnd === null || !options.quotedNewlines) return lineEnd;
  if (isEscapedText(options))
    return findUnescapedEnd(source, options.escape.charCodeAt(0), lineEnd);
  if (options.quote === false) return lineEnd;

  const { bytes, isComplete } = source;
  const quote = Buffer.from(options.quote);
  const escape = Buffer.from(options.escape || options.quote);
  const { startsField, endsField } = createFieldBounds(bytes, delimiters, options.trim);
  const limit = lineEnd + QUOTED_BYTES_MAX;
  let isOpen = false;
  for (let at = 0; at < limit; at++) {
    if (at >= bytes.length) {
      if (!isComplete) return null;
      return isOpen ? lineEnd : bytes.length;
    }
    if (!isOpen && (bytes[at] === LF || bytes[at] === CR)) return findLineEnd(source, at);
    if (isOpen && isAt(bytes, at, escape)) {
      const escaped = [quote, escape].find((token) => isAt(bytes, at + escape.length, token));
      if (escaped !== undefined) {
        at += escape.length + escaped.length - 1;
        continue;
      }
    }
    if (!isAt(bytes, at, quote)) continue;
    if (!isOpen) isOpen = startsField(at);
    else if (options.relaxQuotes || endsField(at + quote.length)) isOpen = false;
    else if (at >= lineEnd && startsField(at)) {
      // The rest of this line may still show that the quote is escaped, or closes the field.
      return findLineEnd(source, at) === null ? null : lineEnd;
    }
  }
  return lineEnd;
}

/** Returns the position after the first LF that is not escaped, or `lineEnd` if none is near. */
function findUnescapedEnd(
  { bytes, isComplete }: RecordBytes,
  escape: number,
  lineEnd: number,
): number | null {
  for (let at = 0; at < lineEnd + QUOTED_BYTES_MAX; at++) {
    if (at >= bytes.length) return isComplete ? bytes.length : null;
    if (bytes[at] === LF) return at + 1;
    if (bytes[at] === escape) at++;
  }
  return lineEnd;
}

/** Creates the tests for whether a field may start or end at a position. */
function createFieldBounds(
  bytes: Uint8Array,
  delimiters: readonly string[],
  trim: boolean,
): Record<'startsField' | 'endsField', (at: number) => boolean> {
  const bounds = [...delimiters, '\r', '\n'].map((text) => Buffer.from(text));
  const startsField = (position: number): boolean => {
    for (let at = position; at > 0; at--) {
      if (bounds.some((bound) => isAt(bytes, at - bound.length, bound))) return true;
      if (!trim || bytes[at - 1] !== SPACE) return false;
    }
    return true;
  };
  const endsField = (position: number): boolean => {
    for (let at = position; at < bytes.length; at++) {
      if (bounds.some((bound) => isAt(bytes, at, bound))) return true;
      if (!trim || bytes[at] !== SPACE) return false;
    }
    return true;
  };
  return { startsField, endsField };
}

function isAt(bytes: Uint8Array, at: number, token: Uint8Array): boolean {
  return bytes[at] === token[0] && token.every((byte, index) => bytes[at + index] === byte);
}
