// Tells JSON from other text, and JSON Lines from the files that need `json()`, and parses the
// records of a sample.
import { isLispingError, parseJson, type InputFormat } from '@lisping/core';
import { assertNesting } from '../json/nesting.ts';
import { findRoundedNumbers, parseExactly } from '../json/numerals.ts';
import { jsonTexts } from '../json/json.ts';
import { lines } from '../lines/lines.ts';
import { isRow } from '../types/convert.ts';
import { visitExcerpt, type Excerpt } from './excerpt.ts';
import type { Sample } from './sample.ts';

/** The start of an object or of an array, but not of a log's line such as `[2026-03-02] ready`. */
const JSON_START =
  /^\s*(?:\{\s*["}]|\[\s*(?:["[\]{]|(?:-?[\d.]+(?:e[+-]?\d+)?|true|false|null)\s*(?:,|\][ \t]*(?:\n|$))))/i;
/**
 * The first records of a file keep the spelling of their numbers, so that `1.0` gives `number`.
 * That is too slow for all.
 */
const SPELLED_BYTES = 128 * 1024;

export interface JsonRecord {
  readonly text: string;
  readonly offset: number;
  /** Has a `Numeral` for each number that `JSON.parse` would round. */
  readonly value: unknown;
}

interface Parsed {
  readonly excerpt: Excerpt;
  /** The valid records. */
  readonly records: readonly JsonRecord[];
  readonly invalidCount: number;
}

export function looksLikeJson(firstLines: readonly string[]): boolean {
  return JSON_START.test(firstLines.join('\n')) || areMostlyObjects(parseLines(firstLines));
}

export function areMostlyObjects(values: readonly unknown[]): boolean {
  return 2 * values.filter(isRow).length > values.length;
}

function parseLines(texts: readonly string[]): unknown[] {
  return texts.filter((text) => text.trim() !== '').map((text) => parseJson(dropMark(text)));
}

/**
 * Returns the valid records of each excerpt. It prefers `jsonLines()`, whose files can be split,
 * unless a file needs `json()`.
 */
export function parseJsonRecords({ excerpts, firstLines, textOptions }: Sample): {
  readonly format: 'json' | 'jsonLines';
  readonly files: readonly (readonly JsonRecord[])[];
} {
  const documents = jsonTexts(textOptions);
  const firstValues = parseLines(firstLines);
  if (hasRecordPerLine(firstValues)) {
    const byLine = excerpts.map((excerpt) => parseTexts(lines(textOptions), excerpt));
    const isExpected = Array.isArray(firstValues[0]) ? Array.isArray : isRow;
    if (!byLine.some((file) => needsDocuments(file, documents, isExpected)))
      return { format: 'jsonLines', files: byLine.map(({ records }) => records) };
  }
  return {
    format: 'json',
    files: excerpts.map((excerpt) => parseTexts(documents, excerpt).records),
  };
}

/**
 * Returns true if a file is valid for `json()`, and reading it by line would lose records or reject
 * valid text.
 */
function needsDocuments(
  byLine: Parsed,
  documents: InputFormat<string>,
  isExpected: (value: unknown) => boolean,
): boolean {
  const countExpected = ({ records }: Parsed): number =>
    records.filter(({ value }) => isExpected(value)).length;
  const found = countExpected(byLine);
  const hasMisfits = found < byLine.records.length + byLine.invalidCount;
  if (found > 0 && !hasMisfits) return false;
  try {
    const parsed = parseTexts(documents, byLine.excerpt);
    const allFit = byLine.excerpt.isWhole && countExpected(parsed) === parsed.records.length;
    // A line that is cut short may open a document that never ends, and so hide the later lines.
    const hasMore = countExpected(parsed) > found;
    return parsed.invalidCount === 0 && (hasMore || (hasMisfits && allFit));
  } catch (error) {
    if (isLispingError(error) && error.code === 'LISPING_E_RECORD') return false;
    throw error;
  }
}

/**
 * A single array, or an array of objects, holds records. But each of several lines such as
 * `["a",1]` is a record.
 */
function hasRecordPerLine(values: readonly unknown[]): boolean {
  const [first] = values;
  if (Array.isArray(first)) return values.length > 1 && !first.every(isRow);
  return isRow(first) || areMostlyObjects(values);
}

function parseTexts(format: InputFormat<string>, excerpt: Excerpt): Parsed {
  let invalidCount = 0;
  const records: JsonRecord[] = [];
  const rejected = visitExcerpt(format, excerpt, (line, offset) => {
    const text = dropMark(line);
    if (text.trim() === '') return;
    assertNesting(text, excerpt.file.path, offset);
    const value = parseRecord(text, offset);
    if (value === undefined) invalidCount++;
    else records.push({ text, offset, value });
  });
  return { excerpt, records, invalidCount: invalidCount + rejected.length };
}

/** Drops the byte order mark that a joined file leaves before a line, as the reader does. */
function dropMark(line: string): string {
  return line.startsWith('\uFEFF') ? line.slice(1) : line;
}

/** Returns undefined for invalid JSON. */
function parseRecord(text: string, offset: number): unknown {
  const value = parseJson(text);
  if (value === undefined) return undefined;
  const needsDigits = offset + text.length < SPELLED_BYTES || findRoundedNumbers(text).length > 0;
  return needsDigits ? parseExactly(text) : value;
}
