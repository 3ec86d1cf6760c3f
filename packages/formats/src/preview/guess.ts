// Guesses the types of columns, and the dialect of CSV, from a sample of text.
import type { Column, Schema } from '../schema/schema.ts';
import { FROM_TEXT } from '../schema/text-values.ts';

const DELIMITERS = [',', '\t', ';', '|', '\x01'];
const NULLS = ['NA', 'N/A', 'NULL', 'null', '\\N'];
/** Text that a type would accept, but not preserve: a leading zero, or parts of a millisecond. */
const LOSSY = /^[+-]?0\d+$|^\+\d+$|:\d\d\.\d{3}0*[1-9]/;
/** A number may round this many digits. */
const LONG_INTEGER = /^-?\d{16,}$/;

/** Returns the narrowest type that holds all the fields. Null stands for a missing one. */
export function guessFromText(
  fields: readonly (string | null)[],
  types: readonly Column['type'][] = ['int', 'bigint', 'number', 'boolean', 'date'],
): Schema[string] {
  const texts = fields.filter((text) => text !== null);
  if (texts.length === 0) return 'string?';
  const holds = (type: Column['type'], text: string): boolean =>
    FROM_TEXT[type](text) !== undefined &&
    !LOSSY.test(text) &&
    !(type === 'number' && LONG_INTEGER.test(text));
  const type = types.find((each) => texts.every((text) => holds(each, text))) ?? 'string';
  return texts.length < fields.length ? `${type}?` : type;
}

/**
 * Returns null if the values are nested or of several kinds. `exact` are the same values, with
 * integers beyond 2^53 as strings.
 */
export function guessFromJson(
  values: readonly unknown[],
  exact: readonly unknown[],
): Schema[string] | null {
  const [kind, other] = new Set(values.filter((each) => each !== null).map((each) => typeof each));
  if (kind === 'object' || other !== undefined) return null;
  const texts = (exact as (string | number | boolean | null)[]).map((each) => {
    // Only bare digits are a bigint, and 1e16 is not.
    if (typeof each === 'number' && !Number.isSafeInteger(each)) return each.toExponential();
    return each === null ? null : String(each);
  });
  if (kind === 'string') return guessFromText(texts, ['date']);
  const type = guessFromText(texts);
  return kind === 'number' && type.startsWith('string') ? null : type;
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

/** Returns the delimiter that is most frequent in a line, outside quotes. */
export function guessDelimiter(line: string): string {
  const unquoted = line.replace(/"[^"]*"/g, '');
  const countOf = (delimiter: string): number => unquoted.split(delimiter).length;
  return DELIMITERS.reduce((best, each) => (countOf(each) > countOf(best) ? each : best));
}

/** A header has distinct names, none of which is a number, a boolean or a date. */
export function looksLikeHeader(fields: readonly string[]): boolean {
  const isName = (field: string): boolean => guessFromText([field]) === 'string';
  return new Set(fields).size === fields.length && fields.every(isName);
}
