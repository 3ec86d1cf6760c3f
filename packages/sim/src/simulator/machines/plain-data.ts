/**
 * Copies and hashes the plain data that machines send, store and output. Copying keeps two machines
 * from sharing an object, as serialization would. The digests feed keyed draws and the trace hash.
 */
import { compareStrings, LispingError } from '@lisping/core';
import { hashText, mixKey } from '@lisping/runtime/host/instruments';

/** @throws LISPING_E_USAGE if the value is not plain data. */
export function deepCopy<T>(value: T): T {
  return copy(value) as T; // copying preserves the type of plain data
}

function copy(value: unknown): unknown {
  if (isScalar(value)) return value;
  if (Array.isArray(value)) return copyItems(value);
  if (isPlainObject(value)) return copyFields(value);
  // Buffer overrides `slice` to return a view.
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  if (value instanceof Map)
    return new Map([...value].map(([key, item]) => [copy(key), copy(item)]));
  if (value instanceof Set) return new Set([...value].map(copy));
  throw notPlainData(value);
}

// V8 makes a shallow copy in one step. So the next two functions begin with that, and then replace
// what is nested.

function copyItems(array: readonly unknown[]): unknown[] {
  const items = array.slice();
  for (let index = 0; index < items.length; index++) {
    const item = items[index];
    if (!isScalar(item)) items[index] = copy(item);
  }
  return items;
}

function copyFields(object: PlainObject): PlainObject {
  const fields = { ...object };
  for (const name in fields) {
    const field = fields[name];
    if (!isScalar(field)) fields[name] = copy(field);
  }
  return fields;
}

function isScalar(value: unknown): boolean {
  if (typeof value === 'object') return value === null;
  return typeof value !== 'function' && typeof value !== 'symbol';
}

export type PlainObject = Readonly<Record<string, unknown>>;

/**
 * Whether a value is a plain object, judged by its prototype alone. The test in `@lisping/core`
 * also lists the keys, which is too slow for every part of every message.
 */
export function isPlainObject(value: unknown): value is PlainObject {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** A 32-bit hash of a value. The order of an object's keys does not matter. */
export function digestOf(value: unknown): number {
  if (typeof value === 'number') return numberDigest(value);
  if (typeof value === 'string') return mixKey(2, hashText(value));
  if (typeof value === 'object') return value === null ? 7 : objectDigest(value);
  if (typeof value === 'boolean') return value ? 4 : 5;
  if (typeof value === 'bigint') return mixKey(3, hashText(String(value)));
  if (value === undefined) return 6;
  throw notPlainData(value);
}

/**
 * Serializes a value so that different values give different strings. `order` applies to the
 * members of maps and sets.
 */
export function canonicalText(value: unknown, order: 'inserted' | 'sorted' = 'inserted'): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (Object.is(value, -0)) return '-0';
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `bytes(${value.join()})`;
  const textOf = (part: unknown): string => canonicalText(part, order);
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
  if (value instanceof Map || value instanceof Set) {
    const members = [...value].map(textOf);
    if (order === 'sorted') members.sort(compareStrings);
    return `${value instanceof Map ? 'map' : 'set'}(${members.join()})`;
  }
  if (!isPlainObject(value)) throw notPlainData(value);
  return `{${Object.entries(value).map(textOf).sort(compareStrings).join()}}`;
}

/** Compares by content. Only the order of an array or of bytes matters. */
export function isEqual(one: unknown, other: unknown): boolean {
  return one === other || canonicalText(one, 'sorted') === canonicalText(other, 'sorted');
}

const FLOAT = new Float64Array(1);
const HALVES = new Int32Array(FLOAT.buffer);

function numberDigest(value: number): number {
  if ((value | 0) === value) return mixKey(1, value | 0);
  FLOAT[0] = value;
  return mixKey(mixKey(8, HALVES[0] ?? 0), HALVES[1] ?? 0);
}

function objectDigest(value: object): number {
  if (Array.isArray(value)) return sequenceDigest(9, value);
  if (isPlainObject(value)) return fieldsDigest(value);
  if (value instanceof Uint8Array) return sequenceDigest(10, value);
  if (value instanceof Map) return sequenceDigest(11, [...value].flat(1));
  if (value instanceof Set) return sequenceDigest(12, [...value]);
  throw notPlainData(value);
}

function fieldsDigest(fields: PlainObject): number {
  let sum = 13;
  for (const name in fields) sum = (sum + mixKey(hashText(name), digestOf(fields[name]))) | 0;
  return sum;
}

function sequenceDigest(start: number, values: ArrayLike<unknown>): number {
  let digest = start;
  for (let index = 0; index < values.length; index++)
    digest = mixKey(digest, digestOf(values[index]));
  return digest;
}

function notPlainData(value: unknown): LispingError {
  const what =
    typeof value === 'object'
      ? `an object of class ${value?.constructor.name}`
      : `a ${typeof value}`;
  return new LispingError(
    'LISPING_E_USAGE',
    `Cannot send, store or output ${what}. Use primitives, arrays, plain objects, Map, Set or Uint8Array`,
  );
}
