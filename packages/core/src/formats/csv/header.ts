// Finds the header of a CSV file among its first records, and the delimiter that it has.
//
// A schema says which names to look for, so nothing is guessed. For the columns `id` and `city`,
// the header of `Orders LF id;city LF` is its second record, and the delimiter is a semicolon.
import { includesName, namesOf } from '../schema/name-index.ts';
import { findCandidates } from '../schema/names.ts';
import { partitionsOf } from '../schema/partitions.ts';
import {
  possibleDelimiters,
  withDelimiter,
  type CheckedCsvOptions,
  type CsvColumn,
} from './options.ts';
import { parseRecord } from './parser.ts';
import type { CsvFields } from './rows.ts';

/** The header is among this many first records. */
export const HEADER_RECORDS_MAX = 20;
/** The quick test searches a whole record for each name, so it takes only this many. */
const TESTED_NAMES_MAX = 32;

/** A record or a line as it is in the file. */
export interface RawRecord {
  /** It lacks the last line break. */
  readonly text: string;
  readonly offset: number;
  readonly end: number;
  /** The number of its first line, counted from 1, and that of the line after it. */
  readonly line: number;
  readonly nextLine: number;
  readonly hasInvalidBytes: boolean;
}

/** A record, read as a header with the delimiter of `options`. */
export interface HeaderCandidate {
  readonly record: RawRecord;
  readonly options: CheckedCsvOptions;
  /** The names, or the message of a syntax error. */
  readonly row: CsvFields | string;
  /** The number of the schema's columns that it names. */
  readonly named: number;
  /** The columns that it lacks, and that are neither `optional` nor supplied by the path. */
  readonly missing: readonly CsvColumn[];
}

/** The header of a file. */
export interface FoundHeader extends HeaderCandidate {
  /** The records above it. */
  readonly titles: readonly RawRecord[];
  /**
   * Present if it names no column of the schema, and no record names them all. This is the record
   * that names the most, with any delimiter.
   */
  readonly nearest?: HeaderCandidate;
  /** A later record that differs from this one, and may be the header too. */
  readonly rival?: RawRecord | undefined;
}

/**
 * Returns the first record of a file as its header, or null if a later one may be the header. It
 * must spell the schema's names exactly. It may lack some, since the job need not use them.
 */
export function matchFirstRecord(
  record: RawRecord,
  options: CheckedCsvOptions,
  path: string,
): FoundHeader | null {
  for (const delimiter of possibleDelimiters(options)) {
    const candidate = readCandidate(record, withDelimiter(options, delimiter), path);
    if (options.table === null || hasExactNames(candidate, path))
      return { ...candidate, titles: [] };
  }
  return null;
}

/**
 * Returns true if a record has the exact names of the needed columns. If it has several, it may
 * lack columns that allow null, or any columns if it has no other names.
 */
function hasExactNames({ row, options }: HeaderCandidate, path: string): boolean {
  const names = new Set(typeof row === 'string' ? [] : row.fields);
  const named = options.table?.all.filter(({ name }) => names.has(name)).length ?? 0;
  const missing = findNeeded(options, path).filter(({ name }) => !names.has(name));
  if (named < 2) return named === 1 && missing.length === 0;
  return named === names.size || missing.every(({ isNullable }) => isNullable);
}

/** Returns the first of the records that has all of the schema's columns, or else `first`. */
export function findHeader(
  first: RawRecord,
  others: readonly RawRecord[],
  options: CheckedCsvOptions,
  path: string,
): FoundHeader {
  const records = [first, ...others];
  const candidatesOf = (record: RawRecord, delimiters: readonly string[]): HeaderCandidate[] =>
    delimiters.map((delimiter) => readCandidate(record, withDelimiter(options, delimiter), path));
  const possible = possibleDelimiters(options);
  const mayBeComplete = createNameTest(options, path);
  const [header, ...later] = records
    .filter(mayBeComplete)
    .flatMap((record) => candidatesOf(record, possible).find(isComplete) ?? []);
  if (header !== undefined) {
    // In a single column, a value may well equal the name.
    const rival = later.find(
      ({ record, row }) =>
        record.text !== header.record.text && typeof row !== 'string' && row.fields.length > 1,
    );
    const titles = records.slice(0, records.indexOf(header.record));
    return { ...header, titles, rival: rival?.record };
  }
  const fallback = { ...findNearest(candidatesOf(first, possible)), titles: [] };
  if (fallback.named > 0) return fallback;
  // The declared delimiter may be the mistake, so an error considers the others too.
  const all = [options.delimiter, ...possibleDelimiters({ ...options, findsDelimiter: true })];
  return { ...fallback, nearest: findNearest(records.flatMap((each) => candidatesOf(each, all))) };
}

function isComplete({ named, missing }: HeaderCandidate): boolean {
  return named > 0 && missing.length === 0;
}

/** Creates a quick test that rules out most rows, so that they need not be parsed. */
function createNameTest(options: CheckedCsvOptions, path: string): (record: RawRecord) => boolean {
  // Only a word is sure to be in the record as it is, without quotes or escapes.
  const words = findNeeded(options, path)
    .slice(0, TESTED_NAMES_MAX)
    .map(({ name }) => /[a-z\d]*/.exec(name.toLowerCase())![0]);
  return ({ text }) => {
    const inLowerCase = text.toLowerCase();
    return words.every((word) => inLowerCase.includes(word));
  };
}

/** Returns the columns that are neither `optional` nor supplied by the path. */
function findNeeded({ table, optional }: CheckedCsvOptions, path: string): CsvColumn[] {
  const inPath = partitionsOf(path);
  return table?.all.filter(({ name }) => !inPath.has(name) && !includesName(optional, name)) ?? [];
}

function findNearest(candidates: readonly HeaderCandidate[]): HeaderCandidate {
  return candidates.reduce((best, each) => (each.named > best.named ? each : best));
}

function readCandidate(record: RawRecord, given: CheckedCsvOptions, path: string): HeaderCandidate {
  // A header such as `id, city` shows that the space in the row `1, Leeds` is no data.
  const [, ...later] = given.findsTrim ? record.text.split(given.delimiter) : [];
  const isSpaced =
    later.some((name) => name !== '') && later.every((name) => /^(?: |$)/.test(name));
  const options = isSpaced ? { ...given, trim: true, isScannable: false } : given;
  const row = parseRecord(record.text, options);
  const names = typeof row === 'string' ? [] : row.fields;
  const columns = options.table?.all ?? [];
  const declared = namesOf(columns);
  const absent = new Set(
    columns.filter(({ name }) => findCandidates(names, name, declared).length === 0),
  );
  const missing = findNeeded(options, path).filter((column) => absent.has(column));
  return { record, options, row, named: columns.length - absent.size, missing };
}
