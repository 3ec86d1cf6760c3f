// The spellings that CSV and JSON input may have besides those of a type's `fromText`, such as
// `4 Mar 2026`, `yes` or `1.299,50`. Each is rewritten as a text that `fromText` reads, so the type
// still decides what fits. A spelling with two readings needs an option.
//
// Paths, Hive's text and written rows do not use this module, and have only the usual spellings.
//
// `15/02/2026` has only one reading, but needs `dateOrder` like `03/04/2026`. Otherwise a file
// would be read only in part.
import { hasTooManyDigits } from '@lisping/core';
import { assertChoice, optionError } from '../options.ts';
import type { ColumnType, ScalarType } from './column-type.ts';
import { byTypeName, type SimpleScalarName } from './declaration.ts';
import {
  DECIMAL_MARKS,
  dropZeroFraction,
  hasTwoReadings,
  toPlainNumeral,
  toPlainSign,
} from './number-spellings.ts';
import { DATE_ORDERS, isWholeDay, toIsoParts } from './time-spellings.ts';

/** The options that say how the input spells numbers and days. They need a schema. */
export interface SpellingOptions {
  /**
   * The character before a fraction. The other one, a space or an apostrophe may then separate
   * groups of three digits: `','` reads `1.299,50`, and `'.'` reads `1,299.50`. Spaces around a
   * number are then ignored. In JSON, it applies only to numbers in quotes.
   * [default: a point, and no groups]
   */
  readonly decimalMark?: '.' | ',' | undefined;
  /**
   * Whether the day or the month comes first in `03/04/2026`, `03.04.2026` and `03-04-2026`.
   * [default: such a value is malformed]
   */
  readonly dateOrder?: 'dmy' | 'mdy' | undefined;
}

/** The options, and what is known of the file. */
export interface SpellingRules extends SpellingOptions {
  /**
   * True if the delimiter was not declared, and is not a comma. Such files often have a decimal
   * comma, so `1.200` then needs `decimalMark` in every numeric type.
   */
  readonly isDelimiterFound?: boolean;
}

/** Returns undefined if the text does not fit the type. */
export type TextParser = (text: string) => unknown;

/** The types of one kind have the same spellings. */
export type SpellingKind = 'boolean' | 'integer' | 'fraction' | 'day' | 'time';

const KINDS = byTypeName<SimpleScalarName, SpellingKind>({
  boolean: 'boolean',
  int: 'integer',
  int32: 'integer',
  bigint: 'integer',
  number: 'fraction',
  float32: 'fraction',
  day: 'day',
  date: 'time',
  timestamp: 'time',
  datetime: 'time',
  string: null,
  bytes: null,
  json: null,
});

const YES = /^y(?:es)?$/i;
const NO = /^no?$/i;

/** @throws `LISPING_E_FORMAT` if an option has an unknown value, or there is no schema. */
export function checkSpellingOptions(
  format: string,
  options: SpellingOptions & { readonly schema?: unknown },
): SpellingOptions {
  const { decimalMark, dateOrder, schema } = options;
  if (decimalMark !== undefined) assertChoice(format, 'decimalMark', decimalMark, DECIMAL_MARKS);
  if (dateOrder !== undefined) assertChoice(format, 'dateOrder', dateOrder, DATE_ORDERS);
  if (schema === undefined && (decimalMark ?? dateOrder) !== undefined) {
    const name = decimalMark === undefined ? 'dateOrder' : 'decimalMark';
    const hint = "Declare the columns, as in `schema: { sold: 'day', price: 'decimal(9,2)' }`.";
    throw optionError(format, `"${name}" needs a "schema"`, hint);
  }
  return { decimalMark, dateOrder };
}

/** Returns undefined if the type has no other spellings. */
export function spellingKindOf(type: ScalarType): SpellingKind | undefined {
  return type.json === 'decimal' ? 'fraction' : KINDS.get(type.name);
}

/** Returns true if a type is numeric, and a text is a numeral in any spelling that is too long. */
export function exceedsDigitLimit(type: ColumnType, text: string): boolean {
  const kind = type.kind === 'scalar' ? spellingKindOf(type) : undefined;
  if (kind !== 'integer' && kind !== 'fraction') return false;
  return hasTooManyDigits(toPlainSign(text.trim()).replace(',', '.'));
}

/**
 * Returns a function that reads the usual spellings of a type, and the others that `rules` allow.
 * For a type without other spellings, that is its `fromText`.
 */
export function createTextParser(type: ScalarType, rules: SpellingRules): TextParser {
  const { fromText } = type;
  const kind = spellingKindOf(type);
  if (kind === undefined) return fromText;
  const parseOther: TextParser = (text) => {
    const usual = respell(text, kind, rules);
    return usual === undefined ? undefined : fromText(usual);
  };
  if (kind === 'fraction' && mayGroupByPoint(rules)) return parseOther;
  return (text) => fromText(text) ?? parseOther(text);
}

/** Returns true if a point may separate thousands, where `fromText` would read a fraction. */
export function mayGroupByPoint({ decimalMark, isDelimiterFound = false }: SpellingRules): boolean {
  return decimalMark === undefined ? isDelimiterFound : decimalMark === ',';
}

/** Returns the usual spelling of a text, or undefined if it has no single reading. */
function respell(text: string, kind: SpellingKind, rules: SpellingRules): string | undefined {
  switch (kind) {
    case 'boolean':
      if (YES.test(text)) return 'true';
      return NO.test(text) ? 'false' : undefined;
    case 'fraction':
      return respellNumeral(text, rules);
    case 'integer': {
      const numeral = respellNumeral(text, rules);
      return numeral && dropZeroFraction(numeral);
    }
    case 'day': {
      const parts = toIsoParts(text, rules.dateOrder);
      return parts !== undefined && isWholeDay(parts) ? parts.day : undefined;
    }
    case 'time': {
      const parts = toIsoParts(text, rules.dateOrder);
      return parts && parts.day + parts.time;
    }
  }
}

function respellNumeral(text: string, { decimalMark }: SpellingOptions): string | undefined {
  if (decimalMark !== undefined) return toPlainNumeral(text, decimalMark);
  const numeral = toPlainSign(text);
  return hasTwoReadings(numeral) ? undefined : numeral;
}
