// The limit on the depth of a JSON record. `JSON.parse` takes about 60 bytes of memory for each
// open bracket, so a line of them within the limit on bytes could still take gigabytes.
import { formatCount, LispingError } from '@lisping/core';
import type { LineReader } from '../lines/line-format.ts';
import {
  BACKSLASH,
  CLOSE_LIST,
  CLOSE_OBJECT,
  OPEN_LIST,
  OPEN_OBJECT,
  QUOTE,
} from './characters.ts';

const DEPTH_MAX = 1_000_000;

/** Makes a reader fail with `LISPING_E_LIMIT` at a record that is nested too deeply. */
export function limitNesting(reader: LineReader, input: string): LineReader {
  const { line, invalidLine } = reader;
  return {
    ...reader,
    line(text, offset) {
      assertNesting(text, input, offset);
      line(text, offset);
    },
    ...(invalidLine && {
      invalidLine(text, offset, marked) {
        assertNesting(text, input, offset);
        invalidLine(text, offset, marked);
      },
    }),
  };
}

/** @throws `LISPING_E_LIMIT` if the record at `offset` is nested too deeply. */
export function assertNesting(text: string, input: string, offset: number): void {
  if (text.length > DEPTH_MAX && isTooDeep(text)) throw deepRecordError(input, offset, text);
}

function isTooDeep(text: string): boolean {
  if (countUpToLimit(text, '[') + countUpToLimit(text, '{') <= DEPTH_MAX) return false;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length && depth <= DEPTH_MAX; at++) {
    const char = text.charCodeAt(at);
    if (char === QUOTE) isInString = !isInString;
    else if (isInString) at += char === BACKSLASH ? 1 : 0;
    else if (char === OPEN_LIST || char === OPEN_OBJECT) depth++;
    else if (char === CLOSE_LIST || char === CLOSE_OBJECT) depth--;
  }
  return depth > DEPTH_MAX;
}

/** Counts with a native search, which clears most long records without a loop over their text. */
function countUpToLimit(text: string, char: string): number {
  let count = 0;
  for (let at = text.indexOf(char); at >= 0 && count <= DEPTH_MAX; at = text.indexOf(char, at + 1))
    count++;
  return count;
}

function deepRecordError(input: string, offset: number, text: string): LispingError {
  const message = `A record in ${input} at byte ${offset} is nested more than ${formatCount(DEPTH_MAX)} levels deep`;
  return new LispingError('LISPING_E_LIMIT', message, {
    record: { kind: 'record', input, offset, text },
    hint: 'Check that the file is JSON. The limit cannot be raised, but lines() reads such a record as text.',
  });
}
