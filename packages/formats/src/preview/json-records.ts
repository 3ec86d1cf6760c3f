// Tells JSON from other text, and JSON Lines from the files that need `json()`, and parses the records of a sample.
import { isLispingError, parseJson, type InputFormat } from '@lisping/core';
import { findRoundedNumbers, parseExactly } from '../json/numerals.ts';
import { jsonTexts } from '../json/json.ts';
import { lines } from '../lines/lines.ts';
import { isRow } from '../types/convert.ts';
import { visitExcerpt } from './excerpt.ts';
import type { Sample } from './sample.ts';

/** The start of an object or of an array, but not of a log's line such as `[2026-03-02] ready`. */
const JSON_START =
  /^\s*(?:\{\s*["}]|\[\s*(?:["[\]{]|(?:-?[\d.]+(?:e[+-]?\d+)?|true|false|null)\s*(?:,|\][ \t]*(?:\n|$))))/i;
/** The first records of a file keep the spelling of their numbers, so that `1.0` gives `number`. That is too slow for all. */
const SPELLED_BYTES = 128 * 1024;

export interface JsonRecord {
  readonly text: string;
  readonly offset: number;
  /** Has a `Numeral` for each number that `JSON.parse` would round. */
  readonly value: unknown;
}

interface Parsed {
  /** The valid records of each excerpt. */
  readonly files: readonly (readonly JsonRecord[])[];
  readonly invalidCount: number;
}

export function looksLikeJson(firstLines: readonly string[]): boolean {
  return JSON_START.test(firstLines.join('\n')) || areMostlyObjects(parseLines(firstLines));
}

export function areMostlyObjects(values: readonly unknown[]): boolean {
  return 2 * values.filter(isRow).length > values.length;
}

function parseLines(texts: readonly string[]): unknown[] {
  return texts.filter((text) => text.trim() !== '').map((text) => parseJson(text));
}

/** Prefers `jsonLines()`, whose files can be split, unless only `json()` reads all the records. */
export function parseJsonRecords(
  sample: Sample,
): Parsed & { readonly format: 'json' | 'jsonLines' } {
  const parseDocuments = () =>
    ({ format: 'json', ...parseTexts(jsonTexts(sample.textOptions), sample) }) as const;
  if (!hasRecordPerLine(parseLines(sample.firstLines))) return parseDocuments();
  const byLine = { format: 'jsonLines', ...parseTexts(lines(sample.textOptions), sample) } as const;
  if (byLine.invalidCount === 0) return byLine;
  try {
    const documents = parseDocuments();
    // A line that is cut short may open a document that never ends, and so hide the later lines.
    const hasMore = documents.files.flat().length > byLine.files.flat().length;
    return documents.invalidCount === 0 && hasMore ? documents : byLine;
  } catch (error) {
    if (isLispingError(error) && error.code === 'LISPING_E_RECORD') return byLine;
    throw error;
  }
}

/** A single array, or an array of objects, holds records. But each of several lines such as `["a",1]` is a record. */
function hasRecordPerLine(values: readonly unknown[]): boolean {
  const [first] = values;
  if (Array.isArray(first)) return values.length > 1 && !first.every(isRow);
  return isRow(first) || areMostlyObjects(values);
}

function parseTexts(format: InputFormat<string>, { excerpts }: Sample): Parsed {
  let invalidCount = 0;
  const files = excerpts.map((excerpt) => {
    const records: JsonRecord[] = [];
    const rejected = visitExcerpt(format, excerpt, (text, offset) => {
      if (text.trim() === '') return;
      const value = parseRecord(text, offset);
      if (value === undefined) invalidCount++;
      else records.push({ text, offset, value });
    });
    invalidCount += rejected.length;
    return records;
  });
  return { files, invalidCount };
}

/** Returns undefined for invalid JSON. */
function parseRecord(text: string, offset: number): unknown {
  const value = parseJson(text);
  if (value === undefined) return undefined;
  const needsDigits = offset + text.length < SPELLED_BYTES || findRoundedNumbers(text).length > 0;
  return needsDigits ? parseExactly(text) : value;
}
