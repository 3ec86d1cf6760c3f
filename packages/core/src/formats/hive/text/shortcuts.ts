// Reads the forms that Hive itself writes, such as `12.50`, straight from a line. scalars.ts
// defines what a field means, and reads all other forms. A shortcut saves its regular expressions,
// and the detour through a stored value.
import { fromUnscaled, type TextLayout } from '@lisping/core';
import { EXACT_DIGITS, POWERS_OF_TEN } from '../../csv/shortcuts.ts';
import type { ScalarType } from '../../types/column-type.ts';
import { DAY_LENGTH, parseDay } from '../../types/time-text.ts';
import { dayAt, DATETIME } from '../../types/times.ts';

/**
 * Returns the value of the field `line[start, end)`, or undefined to leave it to the general
 * parser.
 */
export type Shortcut = (line: string, start: number, end: number) => unknown;

const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const PLAIN_TIME = /^\d{4}-\d\d-\d\d [0-2]\d:\d\d:\d\d(?:\.\d{1,6})?$/;

/** The largest value of each type of integers that a shortcut reads. */
const INTEGER_MAX: Readonly<Record<string, number>> = {
  byte: 2 ** 7 - 1,
  short: 2 ** 15 - 1,
  int32: 2 ** 31 - 1,
  int: Number.MAX_SAFE_INTEGER,
  bigint: Number.MAX_SAFE_INTEGER,
};

export const NO_SHORTCUT: Shortcut = () => undefined;

/**
 * Chooses the shortcut for a field that is not null. `stored` is its type in the table, and
 * `declared` in the schema.
 */
export function chooseShortcut(
  stored: string,
  declared: ScalarType,
  { escape }: TextLayout,
): Shortcut {
  const integerMax = Math.min(INTEGER_MAX[stored] ?? 0, INTEGER_MAX[declared.name] ?? 0);
  if (integerMax > 0) return createIntegerShortcut(integerMax, declared.name === 'bigint');
  if (stored !== declared.name) return NO_SHORTCUT;
  if (declared.json === 'decimal') return createDecimalShortcut(declared);
  switch (stored) {
    case 'string':
      return escape === null ? readString : NO_SHORTCUT;
    case 'number':
      return readDouble;
    case 'day':
      return readDay;
    case 'datetime':
      return readLocalTime;
    default:
      return NO_SHORTCUT;
  }
}

/**
 * The number of digits after the point in the numeral that `readUnscaled` has read last. This saves
 * an object per field.
 */
let lastScale = 0;

/**
 * Returns the digits of a short numeral as one integer, such as -1250 for `-12.50`, or else NaN.
 */
function readUnscaled(line: string, start: number, end: number): number {
  if (start === end) return Number.NaN;
  const first = line.charCodeAt(start) === MINUS ? start + 1 : start;
  if (first === end || end - first > EXACT_DIGITS) return Number.NaN;
  let digits = 0;
  let point = -1;
  for (let at = first; at < end; at++) {
    const digit = line.charCodeAt(at) - ZERO;
    if (digit >= 0 && digit <= 9) digits = 10 * digits + digit;
    else if (digit === POINT - ZERO && point < 0 && at > first) point = at;
    else return Number.NaN;
  }
  lastScale = point < 0 ? 0 : end - 1 - point;
  if (first === start) return digits;
  return digits === 0 ? Number.NaN : -digits; // only some types have -0
}

function createIntegerShortcut(max: number, isBigint: boolean): Shortcut {
  return (line, start, end) => {
    const value = readUnscaled(line, start, end);
    if (!(Math.abs(value) <= max) || lastScale > 0) return undefined;
    return isBigint ? BigInt(value) : value;
  };
}

function createDecimalShortcut({ parquet }: ScalarType): Shortcut {
  const { precision = 0, scale = 0 } = parquet.element;
  const limit = Number(`1e${precision - scale}`);
  return (line, start, end) => {
    const unscaled = readUnscaled(line, start, end);
    const fits = lastScale <= scale && Math.abs(unscaled) < limit * POWERS_OF_TEN[lastScale]!;
    return fits ? fromUnscaled(unscaled, lastScale) : undefined;
  };
}

const readString: Shortcut = (line, start, end) => line.slice(start, end);

const readDouble: Shortcut = (line, start, end) => {
  const unscaled = readUnscaled(line, start, end);
  return Number.isNaN(unscaled) ? undefined : unscaled / POWERS_OF_TEN[lastScale]!;
};

const readDay: Shortcut = (line, start, end) =>
  end - start === DAY_LENGTH ? dayAt(parseDay(line.slice(start, end))) : undefined;

const readLocalTime: Shortcut = (line, start, end) => {
  const text = line.slice(start, end);
  return PLAIN_TIME.test(text) ? DATETIME.fromText(text) : undefined;
};
