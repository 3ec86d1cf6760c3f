// Guesses whether the first record of a CSV file is a header, by comparing it with the rows below.
//
// For example, `id,,id` above `1,a,b` is a header, since a word is above a number. So is
// `land,2025,2026` above `Peru,7,9`.
import { includesName } from '../schema/name-index.ts';
import { areTyped } from './guess-spelled.ts';
import { listColumns } from './width.ts';

/** The usual spellings of null, other than an empty field. */
export const NULLS: readonly string[] = ['NA', 'N/A', 'NULL', 'null', '\\N'];
const COMPARED_ROWS = 1000;
const TIME_OF_DAY = /\d:\d\d:\d\d/;
const YEAR_OR_DAY =
  /^(?:\d\d?[-./ ]\w+[-./ ]|[a-z]+ \d\d?, )?(?:1[7-9]|2[01])\d\d(?:[-./]\d\d?[-./]\d\d?)?$/i;
const INTEGER = /^\d+$/;

export type Fields = readonly string[];

/** A field of the first record, and the fields below it that are not null. */
interface Column {
  readonly top: string;
  readonly below: Fields;
}

export function looksLikeHeader(first: Fields, others: readonly Fields[]): boolean {
  const rows = others.slice(0, COMPARED_ROWS);
  const fieldsBelow = listColumns(rows);
  const columns = first.map((top, at) => ({
    top,
    below: (fieldsBelow[at] ?? []).filter(isPresent),
  }));
  // `yes` is a word, but above `no` and `yes` it is one of the values.
  const hasWordAboveValues = columns.some(
    ({ top, below }) => isWord(top) && areTyped(below) && !areTyped([top, ...below]),
  );
  if (hasWordAboveValues) return true;
  const isLogLine = first.some((field) => TIME_OF_DAY.test(field));
  if (isLogLine) return false;

  const typed = columns.filter(({ top }) => INTEGER.test(top) || areTyped([top]));
  const isAllText = typed.length === 0;
  const recursBelow = columns.some(({ top, below }) => below.includes(top));
  if (isAllText) return areDistinct(first) || !recursBelow;
  if (rows.length === 0) return false;

  // A single number such as 2000 may be a year only by chance, so it needs more evidence.
  const isBeyondChance =
    typed.length > 1 || (first.some(isWord) && !recursBelow && typed.every(standsOut));
  const namesPeriods = typed.every(
    ({ top, below }) => YEAR_OR_DAY.test(top) && lacksPeriods(below),
  );
  const numbersColumns = countsColumns(first) && !rows.some(countsColumns);
  return (namesPeriods && isBeyondChance) || numbersColumns;
}

/**
 * Returns true if several values are below the top field, and none has as many characters before
 * its point.
 */
function standsOut({ top, below }: Column): boolean {
  return (
    below.length > 1 &&
    areTyped(below) &&
    below.every((field) => field.split('.')[0]?.length !== top.length)
  );
}

function lacksPeriods(fields: Fields): boolean {
  return 2 * fields.filter((field) => YEAR_OR_DAY.test(field)).length <= fields.length;
}

/** Returns true for `0,1,2`, as pandas names columns, and for `name,1,2,3`. */
function countsColumns(fields: Fields): boolean {
  const numbers = fields.filter((field) => isPresent(field) && !isWord(field));
  const start = fields.some(isWord) && numbers[0] === '1' ? 1 : 0;
  return numbers.length >= 3 && numbers.every((field, at) => field === String(start + at));
}

function isWord(field: string): boolean {
  return (
    isPresent(field) &&
    /\p{L}/u.test(field) &&
    !TIME_OF_DAY.test(field) &&
    !areTyped([field]) &&
    !/^(?:[tf]|nan)$/i.test(field)
  );
}

export function isPresent(field: string): boolean {
  return field !== '' && !NULLS.includes(field);
}

/** Returns true for a line of spaces or of bare delimiters, but not for `""`. */
export function isBlank(fields: Fields): boolean {
  return fields.every((field) => field.trim() === '') && (fields.length > 1 || fields[0] !== '');
}

export function areDistinct(fields: Fields): boolean {
  return new Set(fields).size === fields.length;
}

/**
 * Returns distinct names that keep their order in an object. `a,,a,2026` gives
 * `a,column2,a_2,_2026`.
 */
export function nameByPosition(header: Fields): string[] {
  const names = new Set<string>();
  /** For each name, the number of its latest copy. */
  const copies = new Map<string, number>();
  for (const [at, field] of header.entries()) {
    const base = field === '' ? `column${at + 1}` : field.replace(INTEGER, '_$&');
    const isTaken = (name: string): boolean =>
      names.has(name) || (name !== field && includesName(header, name));
    let name = base;
    let copy = copies.get(base) ?? 1;
    while (isTaken(name)) name = `${base}_${++copy}`;
    copies.set(base, copy);
    names.add(name);
  }
  return [...names];
}
