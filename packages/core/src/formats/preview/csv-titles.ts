// Finds the titles above the header of a CSV file.
//
// For example, `Orders for March,,` is a title above `id,city,units`, since it fills fewer fields,
// and the words below it stand above numbers.
import { isPresent, looksLikeHeader, type Fields } from './csv-header.ts';
import { areMostlyTyped, areTyped } from './guess-spelled.ts';

const TITLES_MAX = 100;
const COMPARED_ROWS = 100;
/** A cell that stands for a missing value, such as `n/a` or `#DIV/0!`. No header has one. */
const PLACEHOLDER = /^(?:n\/a|-+|#.*[!?]|#n\/a)$/i;

/** Returns the number of records above the header. `records` has no blank ones. */
export function countTitles(records: readonly Fields[]): number {
  const [first = []] = records;
  const count = findLaterHeader(records);
  // `name,score,` above `Ann,absent,ill` may well be the header, and a row must not be lost.
  return first.length === records[count]?.length && countFilled(first) > 1 ? 0 : count;
}

/** Returns the index of a record that looks like a header below titles, or else 0. */
export function findLaterHeader(records: readonly Fields[]): number {
  // The last match wins, since a line such as `Exported by,Ann,` can pass for a header too.
  const headerAt = records
    .slice(0, TITLES_MAX)
    .findLastIndex((header, at) => at > 0 && isBelowTitles(header, at, records));
  return Math.max(headerAt, 0);
}

function isBelowTitles(header: Fields, headerAt: number, records: readonly Fields[]): boolean {
  const above = records.slice(0, headerAt);
  if (countFilled(header) < 2 || !above.every((fields) => mayBeTitle(fields, header))) return false;
  if (isTable(above)) return false;
  const rows = records
    .slice(headerAt + 1, headerAt + 1 + COMPARED_ROWS)
    .map((fields) => fields.map((field) => field.trim()));
  const even = rows.filter((fields) => fitsWidth(fields, header));
  const names = header.map((name) => name.trim());
  if (2 * even.length < rows.length || names.some((name) => PLACEHOLDER.test(name))) return false;
  if (!looksLikeHeader(names, even)) return false;

  const isAboveValues = (_: string, at: number): boolean =>
    areMostlyTyped(even.map((fields) => fields[at] ?? '').filter(isPresent));
  if (names.some(isAboveValues)) return true;
  // In a file of only text, any row looks like a header. So each title must be a single cell, and
  // the titles must be more than the single words of a list.
  const isList = above.every((fields) => fields.length === 1 && !/\s/.test(fields.join()));
  return !isList && above.every((fields) => countFilled(fields.slice(1)) === 0);
}

function mayBeTitle(fields: Fields, header: Fields): boolean {
  if (fields.length !== header.length) return true;
  // pandas leaves the first name of a header empty.
  const isIndexed = fields[0] === '' && countFilled(fields) === fields.length - 1;
  return !isIndexed && countFilled(fields) < countFilled(header);
}

/** Returns true for a header above several rows with values, as in a file with two tables. */
function isTable([top = [], ...rows]: readonly Fields[]): boolean {
  const isAboveValues = (_: string, at: number): boolean =>
    areTyped(rows.map((fields) => fields[at] ?? ''));
  return countFilled(top) > 1 && rows.length > 1 && top.some(isAboveValues);
}

/** A row may end with one more delimiter than its header. */
function fitsWidth(fields: Fields, { length }: Fields): boolean {
  return fields.length === length || (fields.length === length + 1 && fields.at(-1) === '');
}

function countFilled(fields: Fields): number {
  let count = 0;
  for (const field of fields) if (field.trim() !== '') count++;
  return count;
}
