// Guesses the type of a column from the texts of its values.
//
// A column gets the first type that holds all its sampled values. For example, `1` and `2.5` give
// `number`, but `007` gives `string`, since a number would lose the zeros.
import { digitsOf, parseDecimal } from '@lisping/core';
import type { ScalarType } from '../types/column-type.ts';
import { decimalType, PORTABLE_PRECISION } from '../types/decimal.ts';
import type { ScalarName } from '../types/declaration.ts';
import { printsAs } from '../types/exact.ts';
import { BIGINT, INT, NUMBER } from '../types/numbers.ts';
import { parseTime } from '../types/time-text.ts';
import { DATETIME, DAY, TIMESTAMP } from '../types/times.ts';

/**
 * Text that a numeric type would accept, but not preserve: a leading zero, or an integer with a
 * plus sign.
 */
const LOSSY = /^[+-]?0\d|^\+\d+$/;
/** A double keeps any 15 digits, and 17 tell any two doubles apart. */
const SAFE_DIGITS = 15;
const DOUBLE_DIGITS = 17;
const MONEY_PLACES_MAX = 6;

type Guess = ScalarName | `${ScalarName}?`;

/** Returns the narrowest type that holds all the fields. Null stands for a missing one. */
export function guessFromText(fields: readonly (string | null)[]): Guess {
  const texts = fields.filter((text) => text !== null);
  if (texts.length === 0) return 'string?';
  const name = looksLikeBooleans(texts)
    ? 'boolean'
    : (guessNumeric(texts) ?? guessTime(texts) ?? 'string');
  return texts.length < fields.length ? `${name}?` : name;
}

/**
 * A single letter may be a name or a code, so `t` and `f` count only together, as PostgreSQL spells
 * them.
 */
function looksLikeBooleans(texts: readonly string[]): boolean {
  if (texts.every((text) => /^(?:true|false)$/i.test(text))) return true;
  return texts.every((text) => text === 't' || text === 'f') && new Set(texts).size === 2;
}

/** Returns undefined unless a numeric type preserves all the texts. */
export function guessNumeric(texts: readonly string[]): ScalarName | undefined {
  if (texts.some((text) => LOSSY.test(text))) return undefined;
  if (holdsAll(INT, texts)) return 'int';
  if (holdsAll(BIGINT, texts)) return 'bigint';
  if (holdsAll(NUMBER, texts) && areDoubles(texts)) return 'number';
  let scale = 0;
  for (const text of texts) {
    const value = parseDecimal(text);
    if (value === undefined) return undefined;
    scale = Math.max(scale, digitsOf(value).after);
  }
  const fits =
    scale <= PORTABLE_PRECISION && holdsAll(decimalType(PORTABLE_PRECISION, scale), texts);
  return fits ? `decimal(${PORTABLE_PRECISION},${scale})` : undefined;
}

function areDoubles(texts: readonly string[]): boolean {
  const isShort = (text: string): boolean => text.length <= SAFE_DIGITS && !/e/i.test(text);
  const changed = texts.filter((text) => !isShort(text) && !printsAs(Number(text), text));
  return changed.length === 0 || (changed.every(isPrintedDouble) && !looksLikeMoney(texts));
}

/**
 * Returns true for a double that is printed with more digits than it needs, such as
 * 0.10000000000000001 for 0.1.
 */
function isPrintedDouble(text: string): boolean {
  const digits = findSignificantDigits(text);
  if (digits === '' || digits.length > DOUBLE_DIGITS) return false;
  return findSignificantDigits(Number(text).toPrecision(digits.length)) === digits;
}

function findSignificantDigits(numeral: string): string {
  return numeral.replaceAll(/e.*|\D/gi, '').replace(/^0+/, '');
}

/** Amounts of money all have the same few places. */
function looksLikeMoney(texts: readonly string[]): boolean {
  const [places = 0, ...others] = new Set(texts.map((text) => text.split('.')[1]?.length ?? 0));
  return others.length === 0 && places <= MONEY_PLACES_MAX;
}

/** Returns undefined unless the texts are all days, all local times or all times with a zone. */
export function guessTime(texts: readonly string[]): ScalarName | undefined {
  if (holdsAll(DAY, texts)) return 'day';
  if (holdsAll(DATETIME, texts)) return 'datetime';
  const haveZones = texts.every((text) => parseTime(text)?.hasZone === true);
  return haveZones && holdsAll(TIMESTAMP, texts) ? 'timestamp' : undefined;
}

function holdsAll(type: ScalarType, texts: readonly string[]): boolean {
  return texts.every((text) => type.fromText(text) !== undefined);
}
