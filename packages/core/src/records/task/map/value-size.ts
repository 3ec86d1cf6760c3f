// Estimates the memory of a value from its contents, so that all hosts get the same result. It does
// not see private fields, closures, or the contents of a Set or a Map.
import { isTangled } from '../../links.ts';

/** Deeper parts of a value are neither measured nor copied. */
export const MEASURED_DEPTH_MAX = 8;
export const NUMBER_BYTES = 8;
export const OBJECT_BYTES = 64;
const UNIT_BYTES = 2; // per code unit, assuming a two-byte string
const STRING_BYTES = 24;
/** A BigInt below this counts as a number. */
const SMALL_BIGINT_MAX = 2n ** 128n;

/** Estimates the heap size of a value. A tangled value counts as one empty object. */
export function estimateBytes(value: unknown): number {
  return isTangled(value) ? OBJECT_BYTES : estimateTree(value, 0);
}

/** Like `estimateBytes`, for a value that is not tangled. */
export function estimateTree(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null) return estimatePrimitive(value);
  if (depth === MEASURED_DEPTH_MAX) return NUMBER_BYTES;
  if (value instanceof Uint8Array) return OBJECT_BYTES + value.length;
  let bytes = OBJECT_BYTES;
  if (ArrayBuffer.isView(value)) {
    bytes += isTypedArray(value) ? value.length * NUMBER_BYTES : value.byteLength;
  } else if (Array.isArray(value)) {
    for (const element of value)
      bytes += typeof element === 'number' ? NUMBER_BYTES : estimateTree(element, depth + 1);
  } else {
    // `Object.values` would allocate an array for each row.
    for (const name in value) bytes += estimateTree(value[name as never], depth + 1);
  }
  return bytes;
}

export function estimatePrimitive(value: unknown): number {
  if (typeof value === 'string') return STRING_BYTES + value.length * UNIT_BYTES;
  if (typeof value !== 'bigint') return NUMBER_BYTES;
  const isSmall = value < SMALL_BIGINT_MAX && -value < SMALL_BIGINT_MAX;
  return isSmall ? NUMBER_BYTES : Math.ceil(value.toString(16).length / 2);
}

const TYPED_ARRAY: unknown = Object.getPrototypeOf(Uint8Array.prototype);

/** Matches any built-in typed array. Float64Array stands in for their common type. */
export function isTypedArray(value: object): value is Float64Array {
  return Object.getPrototypeOf(Object.getPrototypeOf(value)) === TYPED_ARRAY;
}
