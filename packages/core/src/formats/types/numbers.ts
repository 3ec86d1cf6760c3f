// The types of booleans, integers and floating-point numbers. None of them rounds an integer.
import { hasTooManyDigits, InvalidValueError } from '@lisping/core';
import type { ScalarType } from './column-type.ts';
import { printsAs } from './exact.ts';

const INTEGER = /^[+-]?\d+$/;
const FLOAT = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
/** Nine digits tell any two floats of 32 bits apart. */
const FLOAT32_DIGITS = 9;
/**
 * From `FLOAT32_NORMAL_MIN` on, a fraction with up to six digits survives being stored in 32 bits.
 */
const FLOAT32_SAFE_DIGITS = 6;
const FLOAT32_NORMAL_MIN = 2 ** -126;

const TRUE = /^(?:true|t|1)$/i;
const FALSE = /^(?:false|f|0)$/i;

/** PostgreSQL writes `t` and `f`, and MySQL `1` and `0`. */
export const BOOLEAN: ScalarType<boolean> = {
  kind: 'scalar',
  name: 'boolean',
  canSkipByRange: false,
  fits: (value) => typeof value === 'boolean',
  fromText(text) {
    if (TRUE.test(text)) return true;
    return FALSE.test(text) ? false : undefined;
  },
  fromValue: (value) => (typeof value === 'boolean' ? value : undefined),
  toText: (value) => String(value),
  json: 'bare',
  parquet: { element: { type: 'BOOLEAN' }, store: (value) => value },
};

export const INT: ScalarType<number> = {
  ...integerType(Number.isSafeInteger),
  name: 'int',
  canSkipByRange: true,
  hints: {
    read: "An int is a safe integer. Use 'number' or a decimal for fractions, and 'bigint' for larger integers.",
    write: "An int is a number that is a safe integer. Use 'number' for fractions.",
  },
  parquet: {
    element: { type: 'INT64' },
    store: (value) => value,
    tryStore: (value) =>
      typeof value === 'number' && Number.isSafeInteger(value) ? value : Number.NaN,
  },
};

export const INT32: ScalarType<number> = {
  ...integerType((value) => typeof value === 'number' && (value | 0) === value),
  name: 'int32',
  canSkipByRange: true,
  hints: {
    read: "An int32 has 32 bits. Use 'number' or a decimal for fractions, and 'int' for larger integers.",
    write:
      "An int32 is a number that has 32 bits. Use 'number' for fractions, and 'int' for larger integers.",
  },
  parquet: {
    element: { type: 'INT32' },
    store: (value) => value + 0,
    tryStore: (value) => (typeof value === 'number' && (value | 0) === value ? value : Number.NaN),
  },
};

function integerType(
  fits: (value: unknown) => boolean,
): Omit<ScalarType<number>, 'name' | 'canSkipByRange' | 'parquet'> {
  const fromValue = (value: unknown): number | undefined => {
    const number = typeof value === 'bigint' ? Number(value) : value;
    return fits(number) ? Number(number) + 0 : undefined; // adding 0 turns -0 into 0
  };
  return {
    kind: 'scalar',
    fits,
    fromText: (text) => (INTEGER.test(text) ? fromValue(Number(text)) : undefined),
    fromValue,
    toText: (value) => String(value),
    json: 'bare',
  };
}

/** A job may also write the number 0, which is the sum of no values. */
export const BIGINT: ScalarType<bigint> = {
  kind: 'scalar',
  name: 'bigint',
  canSkipByRange: true,
  fits: (value) => typeof value === 'bigint' || value === 0,
  fromText: parseBigint,
  fromValue(value) {
    if (typeof value === 'bigint') return value;
    return Number.isSafeInteger(value) ? BigInt(Number(value)) : undefined;
  },
  toText: (value) => String(value),
  json: 'bigint',
  parquet: {
    element: { type: 'INT64' },
    store: (value: bigint | 0, path) => checkInt64(BigInt(value), path),
  },
};

/** Returns undefined if the text is not an integer, or has too many digits. */
export function parseBigint(text: string): bigint | undefined {
  return INTEGER.test(text) && !hasTooManyDigits(text) ? BigInt(text) : undefined;
}

function checkInt64(value: bigint, path: string): bigint {
  if (BigInt.asIntN(64, value) === value) return value;
  const problem = `column "${path}" has 64 bits in Parquet, but its value is ${value}`;
  throw new InvalidValueError(
    problem,
    "Declare it as 'decimal(38,0)', and convert it with decimal().",
  );
}

export const NUMBER: ScalarType<number> = {
  ...floatType((value) => value),
  name: 'number',
  canSkipByRange: true,
  hints: {
    read: "A number is finite in text, and never a rounded integer. Use 'bigint' or 'decimal(38,2)' for more digits.",
    write: 'toNumber() converts a Decimal, and Number() a bigint or a string. Both may round.',
  },
  fits: (value) => typeof value === 'number',
  rounding: {
    alternative: "a decimal with enough digits, such as 'decimal(38,18)'",
    isExact: printsAs,
  },
  toText: doubleText,
  parquet: { element: { type: 'DOUBLE' }, store: (value) => value },
};

export const FLOAT32: ScalarType<number> = {
  ...floatType(toFloat32),
  name: 'float32',
  canSkipByRange: false,
  hints: {
    read: "A float32 is finite in text, and holds every integer only up to 16,777,216. Use 'number' for more.",
    write:
      "A float32 is a number, and holds every integer only up to 16,777,216. Use 'number' for more.",
  },
  fits: (value) => typeof value === 'number' && toFloat32(value) !== undefined,
  rounding: {
    alternative: "'number' or a decimal",
    isExact: (value, text) => printsAs(shortestFloat32(value), text),
  },
  toText: (value, path) => doubleText(shortestFloat32(Math.fround(value)), path),
  parquet: { element: { type: 'FLOAT' }, store: (value) => Math.fround(value) },
};

/** `narrow` rounds a double to the type. */
function floatType(
  narrow: (value: number) => number | undefined,
): Pick<ScalarType<number>, 'kind' | 'fromText' | 'fromValue' | 'json' | 'roundsFractions'> {
  const fromValue = (value: unknown): number | undefined => {
    if (typeof value === 'number') return narrow(value);
    if (typeof value !== 'bigint') return undefined;
    const nearest = narrow(Number(value)) ?? Number.NaN;
    return Number.isFinite(nearest) && BigInt(nearest) === value ? nearest : undefined;
  };
  return {
    kind: 'scalar',
    fromText: (text) => (FLOAT.test(text) ? fromValue(numericValueOf(text)) : undefined),
    fromValue,
    json: 'bare',
    roundsFractions: true,
  };
}

/**
 * Parses a numeral. An integer that a double could round becomes a bigint. Undefined means
 * an overflow, or too many digits.
 */
export function numericValueOf(numeral: string): number | bigint | undefined {
  const nearest = Number(numeral);
  if (Math.abs(nearest) <= Number.MAX_SAFE_INTEGER) return nearest;
  const integer = /^([+-]?\d+)(?:\.0*)?$/.exec(numeral)?.[1];
  if (integer !== undefined) return parseBigint(integer);
  return Number.isFinite(nearest) ? nearest : undefined;
}

/** Returns undefined for an overflow, and for a safe integer that would be rounded. */
function toFloat32(value: number): number | undefined {
  const rounded = Math.fround(value);
  if (rounded === value || Number.isNaN(value)) return value;
  return Number.isFinite(rounded) && !Number.isSafeInteger(value) ? rounded : undefined;
}

/** Returns the shortest fraction that rounds to `value`, such as 0.1 for 0.10000000149011612. */
function shortestFloat32(value: number): number {
  if (Number.isInteger(value)) return value;
  // Rounding to six digits also finds a shorter fraction, since 0.100000 is 0.1.
  const fewest = Math.abs(value) < FLOAT32_NORMAL_MIN ? 1 : FLOAT32_SAFE_DIGITS;
  for (let digits = fewest; digits <= FLOAT32_DIGITS; digits++) {
    const shorter = Number(value.toPrecision(digits));
    if (Math.fround(shorter) === value) return shorter;
  }
  return value;
}

function doubleText(value: number, path: string): string {
  if (!Number.isFinite(value)) {
    const problem = `column "${path}" is ${value}, which text formats cannot hold`;
    throw new InvalidValueError(
      problem,
      'Replace it with null. Only the files of parquet() hold such a value.',
    );
  }
  if (Object.is(value, -0)) return '-0';
  // `String` would pad the shortest digits with zeros, and so spell another integer.
  return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value);
}
