// Explains why a column that looks like numbers or days was left as text.
import { shorten } from '@lisping/core';
import { hasTwoReadings } from '../types/number-spellings.ts';
import { parseTime } from '../types/time-text.ts';
import { areMostlyTyped, areTyped, guessSpelled, selectValues } from './guess-spelled.ts';
import { DATE_ORDER, DECIMAL_MARK, listReadings, type Choice } from './readings.ts';

type Texts = readonly string[];

const CELL_LENGTH = 40;
const AMOUNT_LENGTH_MAX = 1000;
const AMOUNT = /^[-(]?\p{Sc}\s?-?[\d.,\s]+\)?$|^-?\d[\d.,\s]*[\p{Sc}%]$/u;
const SHORT_YEAR = /^\d\d?([-/])(?:\d\d?|[a-z]{3})\1\d\d(?: |$)|^[0-3]\d\.[01]\d\.\d\d$/i;
/** A negative amount in accounts, such as `(4.50)` or `45.90-`. */
const DEBIT = /^\(\p{Sc}?\d[\d.,\s'’]*\)$|^\d[\d.,\s'’]*-$/u;
/** A longer one is more likely a phone number. */
const SIGNED = /^\+\d{1,6}$/;
/** A code that a number would not preserve. */
const CODE = /^[+0]\d+$/;

/** Returns at most one note. `texts` has no nulls. */
export function noteTextColumn(name: string, texts: Texts, format: 'csv' | 'json'): string[] {
  const reason =
    explainFineTimes(texts) ??
    explainChoice(DATE_ORDER, texts, format) ??
    explainChoice(DECIMAL_MARK, texts, format) ??
    explainSigns(texts) ??
    explainUnreadable(texts) ??
    explainMisfits(texts, format);
  return reason === undefined ? [] : [`${name} is text, since ${reason}`];
}

function explainFineTimes(texts: Texts): string | undefined {
  const areTimes = texts.every((text) => parseTime(text) !== undefined);
  if (!areTimes || !texts.some((text) => parseTime(text)?.isFiner === true)) return undefined;
  return 'its times are finer than the microseconds of a timestamp.';
}

/** Explains a column that an option would give a type. */
function explainChoice(
  choice: Choice<string>,
  texts: Texts,
  format: 'csv' | 'json',
): string | undefined {
  const { option, pattern } = choice;
  if (!texts.every((text) => listReadings(choice, text).length > 0)) return undefined;
  const affected = texts.filter((text) => pattern.test(text));
  const differs = (text: string): boolean =>
    new Set(listReadings(choice, text).map(({ reading }) => reading)).size > 1;
  const isPlain = (text: string): boolean => guessSpelled([text], {}) !== 'string';
  const example = affected.find(differs) ?? affected.find((text) => !isPlain(text));
  if (example === undefined || !areTyped([example])) return undefined;
  const readings = listReadings(choice, example).map(
    ({ value, reading }) =>
      `${hasTwoReadings(example) ? Number(reading) : reading} with \`${option}: '${value}'\``,
  );
  const cause =
    format === 'json' && choice === DECIMAL_MARK
      ? `its numbers are in quotes, as in ${quote(example)}`
      : `the sample does not settle how to read ${quote(example)}`;
  return `${cause}. It is ${readings.join(', and ')}. If one option is right for the whole input, set it, and declare the column's type.`;
}

function explainSigns(texts: Texts): string | undefined {
  const unsigned = texts.map((text) => (SIGNED.test(text) ? text.slice(1) : text));
  const signed = texts.find((text) => SIGNED.test(text));
  if (signed !== undefined && areTyped(unsigned))
    return `a number would lose the plus sign of ${quote(signed)}. If it is not a code, declare a numeric type.`;
  const isDebit = (text: string): boolean => matchesAmount(DEBIT, text.trim());
  const debit = texts.find(isDebit);
  if (debit !== undefined && areMostlyTyped(texts.map((text) => (isDebit(text) ? '0' : text))))
    return `a negative number needs a minus sign in front, unlike ${quote(debit)}. Convert it in map().`;
  return undefined;
}

function explainUnreadable(texts: Texts): string | undefined {
  const [first] = texts;
  if (first === undefined) return undefined;
  if (texts.every((text) => matchesAmount(AMOUNT, text)))
    return `a number cannot have a unit, as in ${quote(first)}. Convert it in map().`;
  if (texts.every((text) => SHORT_YEAR.test(text)))
    return `a day needs a year of four digits, unlike ${quote(first)}. Convert it in map().`;
  return undefined;
}

/** With the flag `u`, a repetition overflows the stack at a few million characters. */
function matchesAmount(pattern: RegExp, text: string): boolean {
  return text.length <= AMOUNT_LENGTH_MAX && pattern.test(text);
}

/** Names a cell that is not like most of its column. */
function explainMisfits(texts: Texts, format: 'csv' | 'json'): string | undefined {
  if (!areMostlyTyped(texts)) return undefined;
  const distinct = [...new Set(texts)];
  const values = new Set(selectValues(distinct));
  const [first = ''] = values;
  const misfit =
    distinct.find((text) => !values.has(text)) ?? distinct.find((text) => !areAlike(first, text));
  if (misfit === undefined || (CODE.test(misfit) && !SIGNED.test(misfit))) return undefined;
  const nulls =
    format === 'csv'
      ? "If it means null, list it in `nulls` beside '', and declare a `?` type. "
      : '';
  return `it has a cell such as ${quote(misfit)} among values such as ${quote(first)}. ${nulls}To set such rows aside, declare the type, and use tryRead().`;
}

function areAlike(first: string, other: string): boolean {
  return areTyped([first, other]) || !(areTyped([first]) || areTyped([other]));
}

function quote(text: string): string {
  return JSON.stringify(shorten(text, CELL_LENGTH));
}
