// Finds the minimum and maximum of a column chunk, with which other programs skip row groups. The rules
// are those of `ColumnOrder` in parquet.thrift of apache/parquet-format.
import { compareRanges } from '@lisping/core';
import type { Statistics } from 'hyparquet';
import { bigintOf } from '../binary/exact-values.ts';
import { LENGTH_BYTES, type PlainValues } from './plain.ts';

/** The footer truncates longer strings, and rounds a truncated maximum up. */
export const BOUND_BYTES_MAX = 16;
/** A prefix that starts with a smaller byte can always be rounded up, also as UTF-8. */
const LAST_LEAD_BYTE = 0xf4;

/** In the forms that hyparquet-writer takes for the footer. */
type Bounds = Pick<Statistics, 'min_value' | 'max_value'> & { nan_count?: bigint };

/** Returns no bounds if there are no values, or if one is NaN. */
export function findBounds(values: PlainValues, isDecimal: boolean): Bounds {
  const { layout, count, bytes, view } = values;
  if (count === 0) return {};
  switch (layout.type) {
    case 'BOOLEAN':
      return { min_value: !bytes.includes(0), max_value: bytes.includes(1) };
    case 'FLOAT':
      return floatBounds(new Float32Array(bytes.buffer, 0, count));
    case 'DOUBLE':
      return floatBounds(new Float64Array(bytes.buffer, 0, count));
    case 'INT32': {
      const { min, max } = findRange(new Int32Array(bytes.buffer, 0, count));
      // The library would take a number for the value of a decimal, not for its unscaled integer.
      const convert = isDecimal ? BigInt : Number;
      return { min_value: convert(min), max_value: convert(max) };
    }
    case 'INT64':
      return boundsBy(values, compareInt64s, (at) => view.getBigInt64(8 * at, true));
    case 'FIXED_LEN_BYTE_ARRAY':
      return boundsBy(values, compareBigEndian, (at) => bigintOf(bytesAt(values, at)));
    case 'BYTE_ARRAY':
      return boundsBy(values, compareByteArrays, (at) => copyBound(bytesAt(values, at)));
    case 'INT96':
      return {}; // it has no order
  }
}

/** Both are NaN if a number is. */
function findRange(numbers: Int32Array | Float32Array | Float64Array) {
  let min = Infinity;
  let max = -Infinity;
  for (let at = 0; at < numbers.length; at++) {
    min = Math.min(min, numbers[at]!);
    max = Math.max(max, numbers[at]!);
  }
  return { min, max };
}

function floatBounds(numbers: Float32Array | Float64Array): Bounds {
  const { min, max } = findRange(numbers);
  // Spark and DuckDB order NaN above all numbers, so a bound that ignored it would make them skip rows.
  if (Number.isNaN(min)) return {};
  return { min_value: min === 0 ? -0 : min, max_value: max === 0 ? 0 : max, nan_count: 0n };
}

/** Compares the values at two positions. */
type Compare = (values: PlainValues, a: number, b: number) => number;

function boundsBy(
  values: PlainValues,
  compare: Compare,
  read: (at: number) => bigint | Uint8Array,
): Bounds {
  let min = 0;
  let max = 0;
  for (let at = 1; at < values.count; at++) {
    if (compare(values, at, max) > 0) max = at;
    else if (compare(values, at, min) < 0) min = at;
  }
  return { min_value: read(min), max_value: read(max) };
}

function compareInt64s({ view }: PlainValues, a: number, b: number): number {
  const aHigh = view.getInt32(8 * a + 4, true);
  const bHigh = view.getInt32(8 * b + 4, true);
  if (aHigh !== bHigh) return aHigh < bHigh ? -1 : 1;
  return view.getUint32(8 * a, true) - view.getUint32(8 * b, true);
}

/** Only the first byte has a sign. */
function compareBigEndian({ bytes, view, starts }: PlainValues, a: number, b: number): number {
  const difference = view.getInt8(starts[a]!) - view.getInt8(starts[b]!);
  if (difference !== 0) return difference;
  return compareRanges(bytes, starts[a]!, starts[a + 1]!, bytes, starts[b]!, starts[b + 1]!);
}

function compareByteArrays({ bytes, starts }: PlainValues, a: number, b: number): number {
  const aStart = starts[a]! + LENGTH_BYTES;
  const bStart = starts[b]! + LENGTH_BYTES;
  return compareRanges(bytes, aStart, starts[a + 1]!, bytes, bStart, starts[b + 1]!);
}

/** Returns a view of a value, without its length. */
function bytesAt({ layout, bytes, starts }: PlainValues, at: number): Uint8Array {
  const skipped = layout.type === 'BYTE_ARRAY' ? LENGTH_BYTES : 0;
  return bytes.subarray(starts[at]! + skipped, starts[at + 1]);
}

/** Copies only as much as the footer needs, since a bound stays in memory until its file ends. */
function copyBound(value: Uint8Array): Uint8Array {
  const canRoundUp = (value[0] ?? 0) < LAST_LEAD_BYTE;
  return value.slice(0, canRoundUp ? BOUND_BYTES_MAX + 1 : value.length);
}
