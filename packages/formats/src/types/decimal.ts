// The types `decimal(precision,scale)`.
import { decimal, digitsOf, isDecimal, parseDecimal, type Decimal } from '@lisping/core';
import type { SchemaElement } from 'hyparquet-writer';
import type { ScalarType } from './column-type.ts';

/** That of Arrow's Decimal256. Spark, Hive and DuckDB stop at 38. */
export const PRECISION_MAX = 76;
const [INT32_DIGITS, INT64_DIGITS] = [9, 18];

export function isValidDecimalType(precision: number, scale: number): boolean {
  const areIntegers = Number.isInteger(precision) && Number.isInteger(scale);
  return (
    areIntegers && precision >= 1 && precision <= PRECISION_MAX && scale >= 0 && scale <= precision
  );
}

/**
 * Its values have up to `precision` digits, of which `scale` follow the point. It never rounds. A job may also
 * write the number 0, which is the sum of no values.
 */
export function decimalType(precision: number, scale: number): ScalarType<Decimal | 0> {
  const fits = (value: unknown): boolean => {
    if (!isDecimal(value)) return false;
    const { before, after } = digitsOf(value);
    return before <= precision - scale && after <= scale;
  };
  const fromText = (text: string): Decimal | undefined => {
    const value = parseDecimal(text);
    return fits(value) ? value : undefined;
  };
  const digits = `${precision - scale} digits before the point and ${scale} after it`;
  return {
    kind: 'scalar',
    name: `decimal(${precision},${scale})`,
    hints: {
      read: `It has up to ${digits}. Declare more digits to read this value.`,
      write: `It holds a Decimal with up to ${digits}. decimal() creates one, and round(${scale}) rounds it.`,
    },
    fits: (value) => value === 0 || fits(value),
    fromText,
    fromValue: (value) =>
      typeof value === 'number' || typeof value === 'bigint' ? fromText(String(value)) : undefined,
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
      store: (value) => BigInt(decimal(value).toFixed(scale).replace('.', '')),
    },
  };
}

/** The smallest type that holds the digits and a sign, as Spark chooses it. */
function physicalTypeOf(precision: number): Pick<SchemaElement, 'type' | 'type_length'> {
  if (precision <= INT32_DIGITS) return { type: 'INT32' };
  if (precision <= INT64_DIGITS) return { type: 'INT64' };
  const bits = (10n ** BigInt(precision)).toString(2).length + 1;
  return { type: 'FIXED_LEN_BYTE_ARRAY', type_length: Math.ceil(bits / 8) };
}
