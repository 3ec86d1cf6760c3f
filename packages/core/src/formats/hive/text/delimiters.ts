// Divides Hive's text into fields. Nothing is quoted, and each level of nesting has a delimiter of
// its own.
//
// For example, the row (1, ['a', 'b'], { x: 2 }) is `1^Aa^Bb^Ax^C2`, where ^A is the byte 1. Level
// 0 divides the columns, level 1 the items of a list or a map, and level 2 a key from its value.
import { LispingError, type TextLayout } from '@lisping/core';
import { escapeAll } from '../../compile.ts';

/** The control characters in order, without tab, the line breaks, form feed and escape. */
const DEFAULT_DELIMITERS =
  '\x01\x02\x03\x04\x05\x06\x07\x08\x0b\x0e\x0f\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\x1c\x1d\x1e\x1f';

/** The layout of a table without a `ROW FORMAT`. */
export const DEFAULT_TEXT_LAYOUT: TextLayout = {
  delimiters: ['\x01', '\x02', '\x03'],
  escape: null,
  nullText: '\\N',
  headerLines: 0,
};

/**
 * Returns the end of the field that starts at `from`: the position of the next delimiter, or the
 * text's length.
 */
export type FindEnd = (text: string, from: number) => number;

/** @throws `LISPING_E_FORMAT` if the level is too deep for Hive's text. */
export function createFindEnd({ delimiters, escape }: TextLayout, level: number): FindEnd {
  const delimiter = delimiters[level] ?? DEFAULT_DELIMITERS[level];
  if (delimiter === undefined) {
    throw new LispingError('LISPING_E_FORMAT', "A column is nested too deeply for Hive's text", {
      hint: 'Copy the table to Parquet in Hive, and read the copy.',
    });
  }
  if (escape === null) {
    return (text, from) => {
      const at = text.indexOf(delimiter, from);
      return at < 0 ? text.length : at;
    };
  }
  return (text, from) => {
    let at = from;
    while (at < text.length && text[at] !== delimiter) at += text[at] === escape ? 2 : 1;
    return Math.min(at, text.length);
  };
}

export function splitFields(text: string, findEnd: FindEnd): string[] {
  const fields: string[] = [];
  for (let start = 0; start <= text.length;) {
    const end = findEnd(text, start);
    fields.push(text.slice(start, end));
    start = end + 1;
  }
  return fields;
}

const ESCAPED_LINE_BREAKS: Readonly<Record<string, string>> = { n: '\n', r: '\r' };

/** Returns the function that removes the escapes from a string. An escape at its end stays. */
export function createUnescape({ escape }: TextLayout): (text: string) => string {
  if (escape === null) return (text) => text;
  const escaped = new RegExp(`${escapeAll(escape)}([^])`, 'g');
  return (text) => text.replace(escaped, (_, next: string) => ESCAPED_LINE_BREAKS[next] ?? next);
}
