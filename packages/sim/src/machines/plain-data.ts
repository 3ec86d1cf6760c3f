/**
 * Copies and hashes the plain data that machines send, store and output. Copying keeps two machines
 * from sharing an object, as serialization would. The digests feed keyed draws and the trace hash.
 */
import { LispingError } from '@lisping/core';
import { hashText, mixKey } from '@lisping/host/instruments';

/** @throws LISPING_E_USAGE if the value is not plain data. */
export function deepCopy<T>(value: T): T {
  return copy(value) as T; // copying preserves the type of plain data
}

function copy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) {
    if (typeof value !== 'function' && typeof value !== 'symbol') return value;
    throw notPlainData(`a ${typeof value}`);
  }
  if (Array.isArray(value)) return value.map(copy);
  // Buffer overrides `slice` to return a view.
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  if (value instanceof Map)
    return new Map([...value].map(([key, item]) => [copy(key), copy(item)]));
  if (value instanceof Set) return new Set([...value].map(copy));
  return Object.fromEntries(
    Object.entries(requirePlain(value)).map(([name, field]) => [name, copy(field)]),
  );
}

/** A 32-bit hash of a value. The order of an object's keys does not matter. */
export function digestOf(value: unknown): number {
  switch (typeof value) {
    case 'number':
      return numberDigest(value);
    case 'string':
      return mixKey(2, hashText(value));
    case 'bigint':
      return mixKey(3, hashText(String(value)));
    case 'boolean':
      return value ? 4 : 5;
    case 'undefined':
      return 6;
    case 'object':
      return value === null ? 7 : objectDigest(value);
    case 'function':
    case 'symbol':
      throw notPlainData(`a ${typeof value}`);
  }
}

/** Serializes a value so that different values give different strings. */
export function canonicalText(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (Object.is(value, -0)) return '-0';
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `bytes(${value.join()})`;
  if (value instanceof Map) return `map(${[...value].map(canonicalText).join()})`;
  if (value instanceof Set) return `set(${[...value].map(canonicalText).join()})`;
  if (Array.isArray(value)) return `[${value.map(canonicalText).join()}]`;
  const fields = Object.entries(requirePlain(value)).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${canonicalText(field)}`).join()}}`;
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
  if (value instanceof Uint8Array) return sequenceDigest(10, value);
  if (value instanceof Map) return sequenceDigest(11, [...value].flat(1));
  if (value instanceof Set) return sequenceDigest(12, value);
  let sum = 13;
  for (const [name, field] of Object.entries(requirePlain(value))) {
    sum = (sum + mixKey(hashText(name), digestOf(field))) | 0;
  }
  return sum;
}

function sequenceDigest(start: number, values: Iterable<unknown>): number {
  let digest = start;
  for (const value of values) digest = mixKey(digest, digestOf(value));
  return digest;
}

function requirePlain(value: object): object {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return value;
  throw notPlainData(`an object of class ${value.constructor.name}`);
}

function notPlainData(what: string): LispingError {
  return new LispingError(
    'LISPING_E_USAGE',
    `Cannot send, store or output ${what}. Use primitives, arrays, plain objects, Map, Set or Uint8Array`,
  );
}
