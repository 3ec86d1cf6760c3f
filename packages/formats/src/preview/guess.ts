// Guesses the types of columns, and the dialect of CSV, from a sample of text.
//
// A column gets the first type that holds all its sampled values. For example, `1` and `2.5` give `number`, but `007`
// gives `string`, since a number would lose the zeros.
import { digitsOf, parseDecimal, type Decimal } from '@lisping/core';
import { structOf, unsupported, type Describe } from '../binary/description.ts';
import { Numeral } from '../lines/json-numerals.ts';
import type { ScalarType } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { decimalType, PORTABLE_PRECISION } from '../types/decimal.ts';
import { orNull, type ScalarName } from '../types/declaration.ts';
import { BIGINT, BOOLEAN, INT, NUMBER } from '../types/numbers.ts';
import { DATETIME, DAY, TIMESTAMP } from '../types/times.ts';

const DELIMITERS = [',', '\t', ';', '|', '\x01'];
const NULLS = ['NA', 'N/A', 'NULL', 'null', '\\N'];
/** Text that a type would accept, but not preserve: an integer with a leading zero or a plus sign. */
const LOSSY = /^[+-]?0\d+$|^\+\d+$/;
const ZONE = /:\d\d(?:\.\d+)?(?:Z|[+-][\d:]+)$/;
const TIMES = [DAY, DATETIME, TIMESTAMP];
/** If this share of the values of a JSON field is of one kind, the other values are taken for dirty data. */
const USUAL_KIND_SHARE = 0.9;
const JSON_KINDS: readonly ((value: unknown) => boolean)[] = [
  (value) => typeof value === 'boolean',
  (value) => typeof value === 'string',
  (value) => value instanceof Numeral,
  isRow,
  Array.isArray,
];
const COMMENT = '#';

type Guess = ScalarName | `${ScalarName}?`;

/** Returns the narrowest type that holds all the fields. Null stands for a missing one. */
export function guessFromText(fields: readonly (string | null)[]): Guess {
  const texts = fields.filter((text) => text !== null);
  if (texts.length === 0) return 'string?';
  const booleans = looksLikeBooleans(texts) ? [BOOLEAN] : [];
  const name = firstFitting([...numericTypesFor(texts), ...booleans, ...TIMES], texts) ?? 'string';
  return texts.length < fields.length ? `${name}?` : name;
}

/** A single letter may be a name or a code, so `t` and `f` count only together, as PostgreSQL spells them. */
function looksLikeBooleans(texts: readonly string[]): boolean {
  if (texts.every((text) => /^(?:true|false)$/i.test(text))) return true;
  const distinct = new Set(texts);
  return distinct.size === 2 && distinct.has('t') && distinct.has('f');
}

function numericTypesFor(texts: readonly string[]): ScalarType[] {
  const decimals = texts.flatMap((text) => (/e/i.test(text) ? [] : (parseDecimal(text) ?? [])));
  const scale = Math.min(
    PORTABLE_PRECISION,
    Math.max(0, ...decimals.map((each) => digitsOf(each).after)),
  );
  const exact = decimalType(PORTABLE_PRECISION, scale);
  const fitsDoubles = decimals.every(survivesDouble);
  return fitsDoubles ? [INT, BIGINT, NUMBER, exact] : [INT, BIGINT, exact, NUMBER];
}

/** Whether a copy through a double would print the same value. */
export function survivesDouble(value: Decimal): boolean {
  return parseDecimal(String(value.toNumber()))?.compare(value) === 0;
}

function firstFitting(
  types: readonly ScalarType[],
  texts: readonly string[],
): ScalarName | undefined {
  const holds = (type: ScalarType, text: string): boolean =>
    type.fromText(text) !== undefined &&
    !LOSSY.test(text) &&
    (type !== TIMESTAMP || ZONE.test(text));
  return types.find((type) => texts.every((text) => holds(type, text)))?.name as
    ScalarName | undefined;
}

/** `values` are those of one field, with each number as a `Numeral`. Null stands for a missing one. */
function guessFromJson(values: readonly unknown[]): Describe {
  const present = values.filter((value) => value !== null);
  return (path, notes) => {
    const declared = present.length === 0 ? 'string?' : guessPresent(present)(path, notes);
    return declared && orNull(declared, present.length < values.length);
  };
}

function guessPresent(values: readonly unknown[]): Describe {
  if (values.every((value) => typeof value === 'boolean')) return () => 'boolean';
  if (values.every((value) => typeof value === 'string'))
    return () => firstFitting(TIMES, values) ?? 'string';
  if (values.every((value) => value instanceof Numeral)) {
    const texts = values.map(({ text }) => text);
    const name = firstFitting(numericTypesFor(texts), texts);
    return name === undefined ? unsupported('its numbers are too large') : () => name;
  }
  if (values.every(isRow)) return structOf(guessFields(values));
  if (!values.every(Array.isArray)) return guessMixed(values);
  return (path, notes) => {
    const item = guessFromJson(values.flat())(`${path}[]`, notes);
    return item && [item];
  };
}

/** Guesses the type of values of several kinds from the kind that nearly all of them have. */
function guessMixed(values: readonly unknown[]): Describe {
  const byKind = JSON_KINDS.map((isOfKind) => values.filter(isOfKind));
  const usual = byKind.find(({ length }) => length >= USUAL_KIND_SHARE * values.length);
  if (usual !== undefined) return guessPresent(usual);
  return unsupported(
    'its values are of several kinds; if you declare one, tryRead() rejects the others',
  );
}

/** Guesses the type of each property that one of the objects has. */
export function guessFields(objects: readonly Record<string, unknown>[]): [string, Describe][] {
  return [...new Set(objects.flatMap(Object.keys))].map((name) => [
    name,
    guessFromJson(objects.map((object) => (Object.hasOwn(object, name) ? object[name] : null))),
  ]);
}

/** Returns the usual spellings of null that keep a column of these rows from having a type other than string. */
export function guessNulls(rows: readonly (readonly string[])[]): string[] {
  const columns = (rows[0] ?? []).map((_, at) => rows.map((fields) => fields[at] ?? ''));
  const typed = columns.filter((fields) => {
    const values = fields.filter((field) => field !== '' && !NULLS.includes(field));
    return !guessFromText(values).startsWith('string');
  });
  return NULLS.filter((text) => typed.some((fields) => fields.includes(text)));
}

/** The options of `csv()` that find the rows and the fields of a file. */
interface Dialect {
  readonly delimiter: string;
  readonly skipLines?: number;
  readonly comment?: string;
}

/**
 * Guesses the delimiter of a file, and how to skip the comments with which it starts. A header or a row may start with `#`
 * too, as in `#ff0000,red`, so a file has comments only if such a line has another number of fields than the rows.
 */
export function guessDialect(lines: readonly string[]): Dialect {
  const isFilled = (line: string): boolean => line.trim() !== '';
  const isMarked = (line: string): boolean => line.startsWith(COMMENT);
  const plain = { delimiter: guessDelimiter(lines.find(isFilled) ?? '') };
  const row = lines.find((line) => isFilled(line) && !isMarked(line));
  if (row === undefined) return plain;
  const delimiter = guessDelimiter(row);
  const hasOtherWidth = (line: string): boolean =>
    countFields(line, delimiter) !== countFields(row, delimiter);
  if (!lines.slice(0, lines.indexOf(row)).filter(isMarked).some(hasOtherWidth)) return plain;

  const isComment = (line: string): boolean =>
    isMarked(line) && (hasOtherWidth(line) || line.startsWith(`${COMMENT} `));
  const skipLines = lines.findIndex((line) => isFilled(line) && !isComment(line));
  // Prefer `skipLines`, because `comment` would also drop a row beyond the sample that starts with `#`.
  const later = lines.slice(skipLines).filter(isMarked);
  const hasLaterComments = later.length > 0 && later.every(isComment);
  return hasLaterComments ? { delimiter, comment: COMMENT } : { delimiter, skipLines };
}

function countFields(line: string, delimiter: string): number {
  return line.replace(/"[^"]*"/g, '').split(delimiter).length;
}

/** Returns the delimiter that is most frequent in a line, outside quotes. */
export function guessDelimiter(line: string): string {
  const countOf = (delimiter: string): number => countFields(line, delimiter);
  return DELIMITERS.reduce((best, each) => (countOf(each) > countOf(best) ? each : best));
}

/** A header has distinct names, none of which is a number, a boolean or a date. */
export function looksLikeHeader(fields: readonly string[]): boolean {
  const isName = (field: string): boolean => guessFromText([field]) === 'string';
  return new Set(fields).size === fields.length && fields.every(isName);
}
