// Finds the minimum and maximum of a column chunk, with which other programs skip row groups. The
// rules are those of `ColumnOrder` in parquet.thrift of apache/parquet-format.
import { compareRanges, decodeLatin1 } from '@lisping/core';
import type { SchemaElement, Statistics } from 'hyparquet';
import { bigintOf } from '../types/exact-values.ts';
import { LENGTH_BYTES, type PlainValues } from './plain.ts';

/** The footer truncates longer strings, and rounds a truncated maximum up. */
export const BOUND_BYTES_MAX = 16;
/** A prefix that starts with a smaller byte can always be rounded up, also as UTF-8. */
const LAST_LEAD_BYTE = 0xf4;

/**
 * A BYTE_ARRAY is a string with one character for each byte, which takes less memory than an array.
 */
type Bound = boolean | number | bigint | string;

export interface Bounds {
  readonly min: Bound;
  readonly max: Bound;
}

/** Converts bounds to the forms that hyparquet-writer takes. */
export function boundsForFooter(
  { min, max }: Bounds,
  element: Omit<SchemaElement, 'name'>,
): Pick<Statistics, 'min_value' | 'max_value'> & { nan_count?: bigint } {
  const convert = (bound: Bound): Exclude<Bound, string> | Uint8Array => {
    if (typeof bound === 'string') return Buffer.from(bound, 'latin1');
    // The library would take a number for the value of a decimal, not for its unscaled integer.
    return element.converted_type === 'DECIMAL' ? BigInt(bound) : bound;
  };
  const isFloat = element.type === 'FLOAT' || element.type === 'DOUBLE';
  return { min_value: convert(min), max_value: convert(max), ...(isFloat && { nan_count: 0n }) };
}

/** Returns null if there are no values, or if one is NaN. */
export function findBounds(values: PlainValues): Bounds | null {
  const { layout, count, bytes, view } = values;
  if (count === 0) return null;
  switch (layout.type) {
    case 'BOOLEAN':
      return { min: !bytes.includes(0), max: bytes.includes(1) };
    case 'FLOAT':
      return floatBounds(new Float32Array(bytes.buffer, 0, count));
    case 'DOUBLE':
      return floatBounds(new Float64Array(bytes.buffer, 0, count));
    case 'INT32':
      return findRange(new Int32Array(bytes.buffer, 0, count));
    case 'INT64':
      return int64Bounds(new Int32Array(bytes.buffer, 0, 2 * count), view);
    case 'FIXED_LEN_BYTE_ARRAY':
      return boundsBy(values, compareBigEndian, (at) => bigintOf(bytesAt(values, at)));
    case 'BYTE_ARRAY':
      return boundsBy(values, compareByteArrays, (at) => copyBound(bytesAt(values, at)));
    case 'INT96':
      return null; // it has no order
  }
}

/** Returns the minimum and the maximum. Both are NaN if any of the numbers is. */
function findRange(numbers: Int32Array | Float32Array | Float64Array) {
  let min = Infinity;
  let max = -Infinity;
  for (let at = 0; at < numbers.length; at++) {
    min = Math.min(min, numbers[at]!);
    max = Math.max(max, numbers[at]!);
  }
  return { min, max };
}

function floatBounds(numbers: Float32Array | Float64Array): Bounds | null {
  const { min, max } = findRange(numbers);
  // Spark and DuckDB order NaN above all numbers, so a bound that ignored it would make them skip
  // rows.
  if (Number.isNaN(min)) return null;
  return { min: min === 0 ? -0 : min, max: max === 0 ? 0 : max };
}

/** Compares the values at two positions. */
type Compare = (values: PlainValues, a: number, b: number) => number;

function boundsBy(values: PlainValues, compare: Compare, read: (at: number) => Bound): Bounds {
  let min = 0;
  let max = 0;
  for (let at = 1; at < values.count; at++) {
    if (compare(values, at, max) > 0) max = at;
    else if (compare(values, at, min) < 0) min = at;
  }
  return { min: read(min), max: read(max) };
}

/** Compares the low and high word of each value, since reading it as a bigint would allocate. */
function int64Bounds(words: Int32Array, view: DataView): Bounds {
  const isLess = (a: number, b: number): boolean =>
    words[a + 1] === words[b + 1]
      ? words[a]! >>> 0 < words[b]! >>> 0
      : words[a + 1]! < words[b + 1]!;
  let min = 0;
  let max = 0;
  for (let at = 2; at < words.length; at += 2) {
    if (isLess(max, at)) max = at;
    if (isLess(at, min)) min = at;
  }
  return { min: view.getBigInt64(4 * min, true), max: view.getBigInt64(4 * max, true) };
}

/**
 * Compares two big-endian integers in two's complement, in which only the first byte has a sign.
 */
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
function copyBound(value: Uint8Array): string {
  const canRoundUp = (value[0] ?? 0) < LAST_LEAD_BYTE;
  const length = canRoundUp ? Math.min(BOUND_BYTES_MAX + 1, value.length) : value.length;
  return decodeLatin1(value, 0, length);
}
