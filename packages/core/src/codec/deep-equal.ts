// Deep equality for the round-trip check of custom codecs. Class instances are compared by their
// prototype and enumerable properties.
import { isDecimal } from '../decimal/decimal.ts';
import { classOf, isPlainObject } from './json-check.ts';

/** Returns whether two values are structurally equal. 0 equals -0, and NaN equals NaN. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b || Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (isDecimal(a) && isDecimal(b)) return a.compare(b) === 0;
  if ((classOf(a) ?? Object.prototype) !== (classOf(b) ?? Object.prototype)) return false;
  if (ArrayBuffer.isView(a) || Array.isArray(a)) return sameEntries(a, b);
  if (isIterable(a) && isIterable(b)) return deepEqual([...a], [...b]); // Map, Set
  return sameEntries(a, b) && deepEqual(primitiveOf(a), primitiveOf(b));
}

function sameEntries(a: object, b: object): boolean {
  const left = Object.entries(a) as [string, unknown][]; // narrows `any`
  const right = new Map(Object.entries(b) as [string, unknown][]);
  if (left.length !== right.size) return false;
  return left.every(([key, value]) => right.has(key) && deepEqual(value, right.get(key)));
}

function isIterable(value: object): value is Iterable<unknown> {
  return Symbol.iterator in value;
}

/** Returns the primitive inside a Date, a boxed number or similar. */
function primitiveOf(value: object): unknown {
  if (isPlainObject(value)) return undefined; // it may lack `valueOf`
  const primitive: unknown = value.valueOf();
  return typeof primitive === 'object' ? undefined : primitive;
}
