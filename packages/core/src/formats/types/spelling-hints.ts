// The hints for a number or a day that is refused because of its spelling. Each gives the value
// that its option leads to, so that the user can check it.
import { shorten } from '@lisping/core';
import type { Field, ScalarType } from './column-type.ts';
import {
  DECIMAL_MARKS,
  mayBeRoundedInteger,
  toPlainNumeral,
  type DecimalMark,
} from './number-spellings.ts';
import { createTextParser, spellingKindOf, type SpellingOptions } from './spellings.ts';
import { addTime } from './time-functions.ts';
import { DATE_ORDERS, hasShortYear, toIsoParts, type DateOrder } from './time-spellings.ts';
import { canWiden, findWiderType } from './widen.ts';

const MARK_NAMES: Readonly<Record<DecimalMark, string>> = { '.': 'a point', ',': 'a comma' };
const FIRST_PARTS: Readonly<Record<DateOrder, string>> = { dmy: 'day', mdy: 'month' };
const NUMERAL_SHOWN_MAX = 40;
const SPREADSHEET_ERROR = /^#(?:DIV\/0|NULL|NUM|REF|SPILL|VALUE)!$|^#NAME\?$/;
const ROUNDED_HINT =
  "The fraction shows that the file's writer held this integer as a double, which may have rounded it. Export the column as integers, for example with the type Int64 in pandas.";

/**
 * Returns the hint for a text that `createTextParser` has refused, or undefined if its spelling is
 * not the cause. Ask this before suggesting a wider type, which would read `1.200` as 1.2.
 */
export function suggestSpelling(
  field: Field<ScalarType>,
  text: string,
  options: SpellingOptions,
): string | undefined {
  const kind = spellingKindOf(field.type);
  if (SPREADSHEET_ERROR.test(text))
    return `${text} is the error of a spreadsheet's formula. Correct the formula, and save the file again. If it means null in CSV, declare the column as '${field.type.name}?', and list it in \`nulls\` beside ''.`;
  if ((kind === 'integer' || kind === 'fraction') && /\p{Sc}/u.test(text) && /\d/.test(text))
    return `The column's type allows no currency sign. Save the file without one, or declare the column as 'string${field.isNullable ? '?' : ''}', and convert it in map().`;
  switch (kind) {
    case 'integer':
      if (mayBeRoundedInteger(toPlainNumeral(text, options.decimalMark ?? '.') ?? ''))
        return ROUNDED_HINT;
      return suggestDecimalMark(field, text, options.decimalMark);
    case 'fraction':
      return suggestDecimalMark(field, text, options.decimalMark);
    case 'day':
    case 'time':
      return explainDayNumber(field, text) ?? suggestDateOrder(field, text, options.dateOrder);
    case 'boolean':
    case undefined:
      return undefined;
  }
}

/** What a numeral means with one decimal mark. */
interface Reading {
  readonly mark: DecimalMark;
  readonly numeral: string;
}

function suggestDecimalMark(
  field: Field<ScalarType>,
  text: string,
  declared: DecimalMark | undefined,
): string | undefined {
  const readings = DECIMAL_MARKS.flatMap((mark): Reading[] => {
    const numeral = toPlainNumeral(text, mark);
    return numeral === undefined ? [] : [{ mark, numeral }];
  });
  const [first, second] = readings;
  if (first === undefined) return undefined;

  if (declared !== undefined) {
    const own = readings.find(({ mark }) => mark === declared);
    if (own === undefined) {
      const name = MARK_NAMES[first.mark];
      return `The format's decimal mark is ${MARK_NAMES[declared]}, so ${name} can only separate groups of three digits. If the decimal mark of all columns is ${name}, ${stepsTo(first, field)}. Otherwise ${asString(field)}.`;
    }
    if (own.numeral === text) return undefined;
    const change = changeOfType(own, field);
    return change && `To read it as ${show(own)}, ${change}.`;
  }

  if (readings.every(({ numeral }) => numeral === text)) return undefined;
  if (second === undefined) {
    return `If the file's decimal mark is ${MARK_NAMES[first.mark]}, this is ${show(first)}: ${stepsTo(first, field)}.`;
  }
  if (first.numeral === second.numeral)
    return `Spaces or apostrophes in a number need the file's decimal mark. If it writes a half as 0,5, ${stepsTo(first, field)}. If it writes 0.5, ${stepsTo(second, field)}.`;
  const [fraction, whole] = text.includes(first.mark) ? [first, second] : [second, first];
  return `The number has two readings. If ${MARK_NAMES[fraction.mark]} separates thousands, it is ${show(whole)}: ${stepsTo(whole, field)}. If that is the decimal mark, it is ${Number(fraction.numeral)}: ${stepsTo(fraction, field)}.`;
}

/** Lists all changes after which the column has this reading. */
function stepsTo(reading: Reading, field: Field<ScalarType>): string {
  const option = `set \`decimalMark: '${reading.mark}'\``;
  const change = changeOfType(reading, field);
  return change === undefined ? option : `${option}, and ${change}`;
}

/** Returns undefined if the column's type holds the reading, or if that type has its own hints. */
function changeOfType({ numeral }: Reading, field: Field<ScalarType>): string | undefined {
  const { type } = field;
  if (!canWiden(type)) return undefined;
  if (createTextParser(type, { decimalMark: '.' })(numeral) !== undefined) return undefined;
  const wider = findWiderType(type, numeral);
  return wider === undefined ? asString(field) : declareAs(wider.name, field);
}

function show({ numeral }: Reading): string {
  return shorten(numeral, NUMERAL_SHOWN_MAX);
}

/** Returns the hint for a time that is a number of days, or undefined for any other text. */
export function explainDayNumber(field: Field, text: string): string | undefined {
  if (!/^\d{4,5}(?:\.\d+)?$/.test(text) || (text.length === 4 && text < '3000')) return undefined;
  const days = Math.floor(Number(text));
  const conversion = (origin: string): string =>
    `it is ${addTime(origin, { days })}: \`addTime('${origin}', { days: Math.floor(n) })\``;
  return `This may be a number of days. If it is a spreadsheet's serial number, ${conversion('1899-12-30')}. If it counts the days since 1970, ${conversion('1970-01-01')}. A fraction is the time of day. To convert it in map(), ${declareAs('number', field)}.`;
}

function suggestDateOrder(
  field: Field,
  text: string,
  declared: DateOrder | undefined,
): string | undefined {
  if (toIsoParts(text, declared) !== undefined) return undefined;
  if (hasShortYear(text))
    return `A year of two digits has no single reading. Save the file with years of four digits, or ${asString(field)}.`;
  const choices = DATE_ORDERS.flatMap((order) => {
    const day = toIsoParts(text, order)?.day;
    if (day === undefined) return [];
    return `If the ${FIRST_PARTS[order]} comes first, it is ${day}: set \`dateOrder: '${order}'\`.`;
  });
  if (choices.length === 0) return undefined;
  if (declared === undefined)
    return `The format does not give the order of day and month. ${choices.join(' ')}`;
  return `There is no such day if the ${FIRST_PARTS[declared]} comes first. ${choices.join(' ')} That applies to every row, so correct the input instead if only some rows have this order.`;
}

/** Returns the step of a hint that leaves the conversion to the program. */
export function asString(field: Field): string {
  return `${declareAs('string', field)}, and convert it in map()`;
}

/** Returns the step of a hint that changes a column's type. */
export function declareAs(typeName: string, { isNullable }: Field): string {
  return `declare the column as '${typeName}${isNullable ? '?' : ''}'`;
}
