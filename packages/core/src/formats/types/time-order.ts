// Decides whether comparing a column of times with a text gives the result of comparing the times.
//
// Either comparison divides the column's values in two, at some value. So the two agree on all
// values if they agree on the value at the text's time, and on its two neighbors. For example,
// `at >= '2026-03-01T00:00:00Z'` is false for the value '2026-03-01T00:00:00.000000Z', whereas
// `day <= '2026-03-31T23:59:59Z'` is right for March 30, March 31 and April 1.
import type { Comparison } from '@lisping/core';
import { parseTime, printTime } from './time-text.ts';

/** The canonical text of each type of time that is text, with 0 for a digit. */
export const TIME_SPELLINGS = {
  day: '0000-00-00',
  datetime: '0000-00-00T00:00:00.000000',
  timestamp: '0000-00-00T00:00:00.000000Z',
} as const;

export type TimeType = keyof typeof TIME_SPELLINGS;

type Operator = Comparison['operator'];

/** A year, and then as much as is given of a month, a day, a time and a zone. */
const TIME =
  /^(\d{4})(?:[-/.]?(\d\d?)(?:[-/.]?(\d\d?)(?:[T ](\d\d?)(?::?(\d\d))?(?::?(\d\d))?(\.\d+)? ?(Z|UTC|[+-][\d:]+)?)?)?)?$/;
/** A day such as 03/01/2026, whose text has no order. */
const YEAR_LAST = /^\d\d?[-/.]\d\d?[-/.]\d{4}/;
/** A bound outside this period may stand for no bound, or for a placeholder in the data. */
const LIKELY_PERIOD = { from: '1970-01-02', until: '2099' } as const;

const MICROSECONDS_PER_DAY = 86_400_000_000n;

/**
 * The operators that are safe with a prefix such as '2026-03'. A prefix sorts before every text
 * that starts with it, so it acts as the first instant of its period.
 */
const OPERATORS_FOR_PREFIXES: readonly Operator[] = ['>=', '<', 'startsWith'];

export const TIME_TYPES: readonly TimeType[] = ['day', 'datetime', 'timestamp'];

/** Returns the type whose canonical spelling a text has, if there is one. */
export function findTimeType(text: string): TimeType | undefined {
  const type = TIME_TYPES.find((each) => TIME_SPELLINGS[each].length === text.length);
  return type !== undefined && TIME_SPELLINGS[type] === toSpelling(text) ? type : undefined;
}

/** Returns the hint for a wrong comparison with a value of this type. */
export function explainSpelling(
  type: TimeType,
  remedy = `Compare it with ${type}(…) of a whole time, or test a period with >= and <.`,
): string {
  const example = TIME_SPELLINGS[type].replace('0000-00-00', '2026-03-02');
  return `The column is text such as '${example}', so its spelling decides the comparison. ${remedy}`;
}

/** Returns true if a text is spelled like a type, or like a prefix that suits the operator. */
export function isWellSpelled(text: string, operator: Operator, type: TimeType): boolean {
  const spelling = toSpelling(text);
  if (spelling === TIME_SPELLINGS[type] || text === '') return true;
  return TIME_SPELLINGS[type].startsWith(spelling) && OPERATORS_FOR_PREFIXES.includes(operator);
}

function toSpelling(text: string): string {
  return text.replaceAll(/\d/g, '0');
}

/**
 * Returns true if the spelling decides `value OPERATOR text` for some value of a type. It returns
 * false for a text that might not be meant as a time, such as a bound outside the likely period.
 */
export function isMisordered(text: string, operator: Operator, type: TimeType): boolean {
  if (isWellSpelled(text, operator, type)) return false;
  const isBound = operator !== '===' && operator !== 'startsWith';
  if (YEAR_LAST.test(text)) return true;
  const time = parseMicroseconds(text, type);
  if (time === undefined) return false;
  // A text of another spelling is neither one of the column's values nor the start of one.
  if (!isBound) return true;
  const step = type === 'day' ? MICROSECONDS_PER_DAY : 1n;
  const nearest = roundDown(time, step);
  const agrees = [nearest - step, nearest, nearest + step].every(
    (value) => compare(spell(value, type), operator, text) === compare(value, operator, time),
  );
  return !agrees && text >= LIKELY_PERIOD.from && text < LIKELY_PERIOD.until;
}

/** Returns the start of the period that a text names. Only a timestamp has a zone to compare. */
function parseMicroseconds(text: string, type: TimeType): bigint | undefined {
  const [, year, month = '1', day = '1', hour = '0', minute = '00', second = '00', ...rest] =
    TIME.exec(text) ?? [];
  if (year === undefined) return undefined;
  const [fraction = '', zone = ''] = rest;
  const date = `${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`;
  const clock = `${hour}:${minute}:${second}${fraction}`;
  const time = parseTime(`${date} ${clock}${type === 'timestamp' ? zone : ''}`);
  return time && BigInt(time.milliseconds) * 1000n + BigInt(time.microseconds);
}

/** Returns the text that a column of this type has for a time. */
function spell(microseconds: bigint, type: TimeType): string {
  const whole = roundDown(microseconds, 1000n);
  const text = printTime(Number(whole / 1000n), Number(microseconds - whole));
  return text.slice(0, TIME_SPELLINGS[type].length);
}

function roundDown(value: bigint, step: bigint): bigint {
  return value - (((value % step) + step) % step);
}

function compare<T extends string | bigint>(
  a: T,
  operator: '<' | '<=' | '>' | '>=',
  b: T,
): boolean {
  return { '<': a < b, '<=': a <= b, '>': a > b, '>=': a >= b }[operator];
}
