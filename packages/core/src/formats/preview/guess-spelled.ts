// Guesses the type of a column of CSV or JSON, whose values may have other spellings than those of
// paths and of Hive's text, such as `4 Mar 2026`, `yes` or `1.299,50`.
//
// It does not make a type of what is usually text, even if the reader would accept it: the country
// `NO`, the version `2026.1.2`, or the address `192.168.100.200`.
import type { ScalarName } from '../types/declaration.ts';
import { toPlainNumeral, toPlainSign, type DecimalMark } from '../types/number-spellings.ts';
import type { SpellingOptions } from '../types/spellings.ts';
import { isWholeDay, toIsoParts } from '../types/time-spellings.ts';
import { guessFromText, guessNumeric, guessTime } from './guess.ts';

/** Together, they allow every spelling. */
const SPELLINGS: readonly SpellingOptions[] = [
  {},
  { decimalMark: '.', dateOrder: 'mdy' },
  { decimalMark: ',', dateOrder: 'dmy' },
];
const VERSION = /^\d{4}\.(?:\d\.\d+|\d+\.\d)$/;
/** The limit on the groups keeps a long field from overflowing the stack. */
const DIGIT_GROUPS = /^\d+(?:[. ]\d+){2,200}$/;
const DOTTED_DAY = /^\d\d?\.\d\d?\.(?:1[89]|20)\d\d$/;
/** The cells that show whether a column is mostly typed. */
const COMPARED_CELLS = 100;

/** Returns the narrowest type that reads all the texts with these options. */
export function guessSpelled(texts: readonly string[], options: SpellingOptions): ScalarName {
  if (texts.length === 0) return 'string';
  const { decimalMark } = options;
  const numeric =
    decimalMark === undefined
      ? guessNumeric(texts.map(toPlainSign))
      : guessMarked(texts, decimalMark);
  if (numeric !== undefined) return numeric;
  if (/^[tf]/i.test(texts[0] ?? '') && guessFromText(texts) === 'boolean') return 'boolean';
  return guessQuoted(texts, options) ?? 'string';
}

/** Guesses among the types that JSON spells as strings: days, times, and `yes` and `no`. */
export function guessQuoted(
  texts: readonly string[],
  { dateOrder }: SpellingOptions,
): ScalarName | undefined {
  if (areAnswers(texts)) return 'boolean';
  const usual = guessTime(texts);
  if (usual !== undefined && usual !== 'datetime') return usual;
  const parts = mapAll(texts, (text) =>
    VERSION.test(text) ? undefined : toIsoParts(text, dateOrder),
  );
  if (parts === undefined) return usual;
  // A spreadsheet adds midnight to a day. A single value, or one with a fraction, is no evidence.
  const areDays = parts.every((each) => isWholeDay(each) && !each.time.includes('.'));
  if (areDays && new Set(texts).size > 1) return 'day';
  return guessTime(parts.map(({ day, time }) => day + time));
}

function guessMarked(texts: readonly string[], mark: DecimalMark): ScalarName | undefined {
  const numerals = mapAll(texts, (text) => toPlainNumeral(text, mark));
  return numerals === undefined || areCodes(texts) ? undefined : guessNumeric(numerals);
}

/** Returns true for addresses and phone numbers, which all have the same number of groups. */
export function areCodes(texts: readonly string[]): boolean {
  return (
    texts.every((text) => DIGIT_GROUPS.test(text) && !DOTTED_DAY.test(text)) &&
    new Set(texts.map((text) => text.split(/[. ]/).length)).size === 1
  );
}

function areAnswers(texts: readonly string[]): boolean {
  return (
    texts.every((text) => /^(?:y|yes|n|no)$/i.test(text)) &&
    new Set(texts.map((text) => text[0]?.toLowerCase())).size === 2
  );
}

/** Returns true if some options give the fields a type other than string. */
export function areTyped(fields: readonly string[]): boolean {
  return SPELLINGS.some((options) => guessSpelled(fields, options) !== 'string');
}

/** Returns the fields that would have a type without the text among them. */
export function selectValues(fields: readonly string[]): string[] {
  const isAnswer = (field: string): boolean => /^(?:yes|no)$/i.test(field);
  const hasAnswers = areAnswers(fields.filter(isAnswer));
  return fields.filter((field) => (isAnswer(field) ? hasAnswers : areTyped([field])));
}

/** Returns true if at least half of the first fields are values, and not text. */
export function areMostlyTyped(fields: readonly string[]): boolean {
  const first = fields.slice(0, COMPARED_CELLS);
  if (areTyped(first)) return true;
  return first.length > 0 && 2 * selectValues(first).length >= first.length;
}

/** Returns undefined as soon as `convert` does. */
function mapAll<T>(
  texts: readonly string[],
  convert: (text: string) => T | undefined,
): T[] | undefined {
  const values: T[] = [];
  for (const text of texts) {
    const value = convert(text);
    if (value === undefined) return undefined;
    values.push(value);
  }
  return values;
}
