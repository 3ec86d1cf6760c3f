// The types `decimal(precision,scale)`.
import {
  bigintAtScale,
  decimal,
  fromUnscaled,
  isDecimal,
  parseDecimal,
  safeAtScale,
  scaleOf,
  type Decimal,
} from '@lisping/core';
import type { SchemaElement } from 'hyparquet-writer';
import { readDecimal } from './code-units.ts';
import type { ScalarType } from './column-type.ts';

/** The largest precision, which is that of Arrow's Decimal256. */
export const PRECISION_MAX = 76;
/** The largest precision that Spark, Hive and DuckDB read. */
export const PORTABLE_PRECISION = 38;
const INT32_DIGITS = 9;
const INT64_DIGITS = 18;

export function isValidDecimalType(precision: number, scale: number): boolean {
  const areIntegers = Number.isInteger(precision) && Number.isInteger(scale);
  return (
    areIntegers && precision >= 1 && precision <= PRECISION_MAX && scale >= 0 && scale <= precision
  );
}

/**
 * Its values have up to `precision` digits, of which `scale` follow the point. It never rounds. A
 * job may also write the number 0, which is the sum of no values.
 */
export function decimalType(precision: number, scale: number): ScalarType<Decimal | 0> {
  const unscaledLimit = 10n ** BigInt(precision);
  const unscaledLimitAsDouble = Number(unscaledLimit);
  /** Returns `value * 10^scale`. The value must not have more digits after the point. */
  const unscale = (value: Decimal): number | bigint => {
    const safe = safeAtScale(value, scale);
    return Number.isNaN(safe) ? bigintAtScale(value, scale) : safe;
  };
  const fits = (value: unknown): value is Decimal => {
    if (!isDecimal(value) || scaleOf(value) > scale) return false;
    const unscaled = unscale(value);
    if (typeof unscaled === 'number') return Math.abs(unscaled) < unscaledLimitAsDouble;
    return unscaled < unscaledLimit && -unscaled < unscaledLimit;
  };
  const fromText = (text: string): Decimal | undefined => {
    const value = parseDecimal(text);
    return fits(value) ? value : undefined;
  };
  const digits = `${precision - scale} digits before the point and ${scale} after it`;
  return {
    kind: 'scalar',
    name: `decimal(${precision},${scale})`,
    canSkipByRange: false,
    hints: {
      read: `It has up to ${digits}. Declare more digits to read this value.`,
      write: `It holds a Decimal with up to ${digits}. decimal() creates one, and round(${scale}) rounds it.`,
    },
    fits: (value) => value === 0 || fits(value),
    fromText,
    fromCodeUnits(units, start, end) {
      const value = readDecimal(units, start, end);
      return fits(value) ? value : undefined;
    },
    fromValue(value) {
      if (typeof value === 'number') return fromText(String(value));
      const exact = typeof value === 'bigint' ? decimal(value) : value;
      return fits(exact) ? exact : undefined;
    },
    toText: (value) => decimal(value).toFixed(scale),
    json: 'decimal',
    parquet: {
      element: {
        ...physicalTypeOf(precision),
        converted_type: 'DECIMAL',
        precision,
        scale,
        logical_type: { type: 'DECIMAL', precision, scale },
      },
      store: (value) => (value === 0 ? 0 : unscale(value)),
      tryStore(value) {
        if (!isDecimal(value) || scaleOf(value) > scale) return Number.NaN;
        const unscaled = safeAtScale(value, scale);
        return Math.abs(unscaled) < unscaledLimitAsDouble ? unscaled : Number.NaN;
      },
    },
    // A page may hold a Decimal, or its unscaled integer.
    pageForm: {
      toPage: (value) => value,
      fromPage: (held: Decimal | number) =>
        typeof held === 'number' ? fromUnscaled(held, scale) : held,
    },
  };
}

/** The smallest type that holds the digits and a sign, as Spark chooses it. */
function physicalTypeOf(precision: number): Pick<SchemaElement, 'type' | 'type_length'> {
  if (precision <= INT32_DIGITS) return { type: 'INT32' };
  if (precision <= INT64_DIGITS) return { type: 'INT64' };
  return fixedBytesOf(precision);
}

/** The shortest array of bytes that holds the digits and a sign. */
export function fixedBytesOf(precision: number): Pick<SchemaElement, 'type' | 'type_length'> {
  const bits = (10n ** BigInt(precision)).toString(2).length + 1;
  return { type: 'FIXED_LEN_BYTE_ARRAY', type_length: Math.ceil(bits / 8) };
}
