// Converts a whole page or dictionary to the type that a schema gives its column.
import { fromUnscaled, isLispingError } from '@lisping/core';
import type { DecodedArray, SchemaElement } from 'hyparquet';
import { convertValue } from '../schema/typed-values.ts';
import type { FlatVector } from '../schema/vectors.ts';
import type { ScalarType } from '../types/column-type.ts';
import { BOOLEAN, INT, INT32 } from '../types/numbers.ts';
import { STRING } from '../types/strings.ts';
import { DAY_MS, TIME_MAX } from '../types/time-text.ts';
import { dayAt } from '../types/times.ts';
import {
  converterOf,
  EXACT_SCALE_MAX,
  integerOf,
  isText,
  kindOf,
  scaleOf,
  type Convert,
} from './values.ts';

/**
 * Rows share the Decimals of a dictionary with up to this many. More would burden the garbage
 * collector.
 */
const SHARED_DECIMALS_MAX = 1024;

/**
 * Returns the values of a leaf as a `FlatVector` holds them, or null if one of them does not fit
 * `type`.
 */
export function vectorValues(
  element: SchemaElement,
  type: ScalarType,
  values: DecodedArray,
): FlatVector['values'] | null {
  // Within a nested column, bytes that are not marked as text have not been decoded.
  if (type === STRING && isText(element, type) && typeof values[0] === 'string') return values;
  if (type === BOOLEAN && kindOf(element) === 'BOOLEAN') return values;
  return (
    convertNumbers(element, type, values) ?? convertEach(converterOf(element, type), type, values)
  );
}

function convertEach(convert: Convert, type: ScalarType, values: DecodedArray): unknown[] | null {
  const converted: unknown[] = [];
  try {
    for (const physical of values) {
      const value = convertValue(type, convert(physical as never)); // see `Convert`
      if (value === undefined) return null;
      converted.push(type.pageForm?.toPage(value) ?? value);
    }
  } catch (error) {
    if (isLispingError(error)) return null; // the row that has the value reports it
    throw error;
  }
  return converted;
}

/**
 * A shortcut for the usual numeric columns, which creates no bigint or Date. Null if it does not
 * apply.
 */
function convertNumbers(
  element: SchemaElement,
  type: ScalarType,
  values: DecodedArray,
): FlatVector['values'] | null {
  const isSignedInteger = /^INT(EGER|_\d+|32|64)$/.test(kindOf(element));
  const kind = isSignedInteger ? 'INT' : kindOf(element);
  if (values instanceof Float64Array || values instanceof Float32Array) {
    const isExact = /^(DOUBLE as number|FLOAT as (number|float32))$/.test(
      `${kind} as ${type.name}`,
    );
    return isExact ? new Float64Array(values) : null;
  }
  if (kind === 'INT' && (type === INT || type === INT32)) {
    // V8 would box the elements of a Float64Array in every row, even small integers.
    const narrowed = int32sOf(values);
    if (narrowed !== null) return narrowed;
  }
  const integers = kind === 'DECIMAL' ? safeUnscaledOf(values) : safeIntegersOf(values);
  if (integers === null) return null;
  if (kind === 'DECIMAL' && type.json === 'decimal')
    return decimalsOf(integers, scaleOf(element), type);
  if (type.refusesRounding && (kind === 'DECIMAL' || kind === 'TIMESTAMP_MICROS')) return null;
  switch (`${kind} as ${type.name}`) {
    case 'INT as int':
    case 'INT as number':
    case 'TIMESTAMP_MICROS as timestamp':
    case 'TIMESTAMP_MICROS as datetime':
      return integers;
    case 'DECIMAL as number': {
      const scale = scaleOf(element);
      return scale <= EXACT_SCALE_MAX ? scaleInPlace(integers, 1, Number(`1e${scale}`)) : null;
    }
    case 'DATE as date':
      return within(scaleInPlace(integers, DAY_MS, 1), TIME_MAX);
    case 'DATE as day':
      return daysOf(integers);
    case 'TIMESTAMP_MILLIS as date':
      return within(integers, TIME_MAX);
    case 'TIMESTAMP_MILLIS as timestamp':
    case 'TIMESTAMP_MILLIS as datetime':
      return within(scaleInPlace(integers, 1000, 1), Number.MAX_SAFE_INTEGER);
    case 'TIMESTAMP_MICROS as date':
      return millisecondsOf(integers);
    default:
      return null;
  }
}

/** Returns null unless all values are signed integers that fit in 32 bits. */
function int32sOf(values: DecodedArray): Int32Array | null {
  if (values instanceof Int32Array) return values;
  if (!(values instanceof BigInt64Array)) return null;
  const words = new Int32Array(values.buffer, values.byteOffset, 2 * values.length);
  const narrowed = new Int32Array(values.length);
  for (let at = 0; at < narrowed.length; at++) {
    const low = words[2 * at]!;
    if (words[2 * at + 1] !== low >> 31) return null;
    narrowed[at] = low;
  }
  return narrowed;
}

/** Returns null if a value may not fit `type`. */
function decimalsOf(
  unscaled: Float64Array,
  scale: number,
  type: ScalarType,
): FlatVector['values'] | null {
  const { precision = 0, scale: wantedScale = 0 } = type.parquet.element;
  if (!(scale >= 0 && scale <= wantedScale)) return null;
  const limit = Number(`1e${precision - wantedScale + scale}`);
  if (within(unscaled, limit - 1) === null) return null;
  if (scale === wantedScale && unscaled.length > SHARED_DECIMALS_MAX) return unscaled;
  return Array.from(unscaled, (integer) => fromUnscaled(integer, scale));
}

/** Like `safeIntegersOf`, but also reads the byte arrays in which long decimals are stored. */
function safeUnscaledOf(values: DecodedArray): Float64Array | null {
  if (!Array.isArray(values)) return safeIntegersOf(values);
  const integers = new Float64Array(values.length);
  for (let at = 0; at < integers.length; at++) {
    const bytes: unknown = values[at];
    integers[at] = bytes instanceof Uint8Array ? integerOf(bytes) : Number.NaN;
  }
  return within(integers, Number.MAX_SAFE_INTEGER);
}

function daysOf(integers: Float64Array): unknown[] | null {
  const days = Array.from(integers, dayAt);
  return days.includes(undefined) ? null : days;
}

/**
 * Returns a copy of signed integers, or null if they are something else or a double would round
 * one.
 */
function safeIntegersOf(values: DecodedArray): Float64Array | null {
  if (values instanceof Int32Array) return new Float64Array(values);
  if (!(values instanceof BigInt64Array)) return null;
  const words = new Int32Array(values.buffer, values.byteOffset, 2 * values.length);
  const integers = new Float64Array(values.length);
  for (let at = 0; at < integers.length; at++)
    integers[at] = words[2 * at + 1]! * 2 ** 32 + (words[2 * at]! >>> 0);
  return within(integers, Number.MAX_SAFE_INTEGER);
}

/** Returns `numbers`, or null if one is NaN or has a magnitude above `max`. */
function within(numbers: Float64Array, max: number): Float64Array | null {
  for (let at = 0; at < numbers.length; at++) if (!(Math.abs(numbers[at]!) <= max)) return null;
  return numbers;
}

function scaleInPlace(numbers: Float64Array, factor: number, divisor: number): Float64Array {
  for (let at = 0; at < numbers.length; at++) numbers[at] = (numbers[at]! * factor) / divisor;
  return numbers;
}

/** Rounds down in place. Below 2^53, a quotient is never rounded up to the next integer. */
function millisecondsOf(microseconds: Float64Array): Float64Array {
  for (let at = 0; at < microseconds.length; at++)
    microseconds[at] = Math.floor(microseconds[at]! / 1000);
  return microseconds;
}
