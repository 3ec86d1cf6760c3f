/** Splits a text into its top-level JSON objects, keeping the line number of each. */
import { errorMessage } from '@lisping/core';
import type { Fail } from './parse-error.ts';

export interface LocatedValue {
  readonly value: unknown;
  /** The 1-based line on which the object starts. */
  readonly line: number;
}

const BACKSLASH = '\\';

/** Parses objects that are either concatenated or the elements of one array. */
export function parseJsonObjects(text: string, fail: Fail): LocatedValue[] {
  const found: LocatedValue[] = [];
  const isArray = /^\s*\[/.test(text);
  let at = isArray ? text.indexOf('[') + 1 : 0;
  let line = countNewlines(text, 0, at) + 1;
  for (;;) {
    const start = skip(text, at, isArray ? /[\s,]/ : /\s/);
    line += countNewlines(text, at, start);
    if (start === text.length) break;
    if (isArray && text[start] === ']') {
      const rest = skip(text, start + 1, /\s/);
      if (rest < text.length) fail(`line ${line}: Unexpected text after the closing "]"`);
      return found;
    }
    if (text[start] !== '{') fail(`line ${line}: Expected "{" to start a job`);
    const end = findObjectEnd(text, start);
    if (end < 0) fail(`line ${line}: Missing "}" for the job that starts here`);
    found.push({ value: parseObject(text.slice(start, end), line, fail), line });
    line += countNewlines(text, start, end);
    at = end;
  }
  if (isArray) fail(`line ${line}: Missing "]" at the end of the job array`);
  return found;
}

function parseObject(text: string, line: number, fail: Fail): unknown {
  try {
    const value: unknown = JSON.parse(text);
    return value;
  } catch (error) {
    const message = errorMessage(error);
    const offset = Number(/at position (\d+)/.exec(message)?.[1] ?? 0);
    return fail(`line ${line + countNewlines(text, 0, offset)}: Invalid JSON: ${message}`);
  }
}

/** Returns the offset after the brace that closes the one at `start`, or -1. Skips strings. */
function findObjectEnd(text: string, start: number): number {
  let depth = 0;
  let inString = false;
  for (let at = start; at < text.length; at++) {
    const char = text[at];
    if (inString) {
      if (char === BACKSLASH) at++;
      else if (char === '"') inString = false;
    } else if (char === '"') inString = true;
    else if (char === '{') depth++;
    else if (char === '}' && --depth === 0) return at + 1;
  }
  return -1;
}

function skip(text: string, from: number, pattern: RegExp): number {
  let at = from;
  while (at < text.length && pattern.test(text[at] ?? '')) at++;
  return at;
}

function countNewlines(text: string, from: number, to: number): number {
  let lines = 0;
  for (let at = text.indexOf('\n', from); at >= 0 && at < to; at = text.indexOf('\n', at + 1)) {
    lines++;
  }
  return lines;
}
