// Deep equality, as for the round-trip check of custom codecs. Class instances are compared by
// their prototype and enumerable properties.
//
// The values may be circular, deep or full of shared objects. So the pairs of objects that remain
// to be compared are kept in a list, and a pair that has been seen before is skipped.
import { isDecimal } from '../decimal/decimal.ts';
import { classOf, isPlainObject } from './json-check.ts';

/** Most comparisons end within this many pairs, and need not remember them. */
const UNREMEMBERED_PAIRS = 32;

/** Compares two primitives, or queues two objects and returns true. */
type Compare = (a: unknown, b: unknown) => boolean;

/** Returns whether two values are structurally equal. 0 equals -0, and NaN equals NaN. */
export function deepEqual(left: unknown, right: unknown): boolean {
  const pending: [object, object][] = [];
  let seen: Map<object, Set<object>> | undefined;
  let pairs = 0;
  const compare: Compare = (a, b) => {
    if (a === b || Object.is(a, b)) return true;
    if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
    if (++pairs > UNREMEMBERED_PAIRS) {
      seen ??= new Map();
      const partners = seen.get(a) ?? new Set();
      if (partners.has(b)) return true;
      seen.set(a, partners.add(b));
    }
    pending.push([a, b]);
    return true;
  };
  if (!compare(left, right)) return false;
  for (let pair = pending.pop(); pair !== undefined; pair = pending.pop())
    if (!compareObjects(pair[0], pair[1], compare)) return false;
  return true;
}

function compareObjects(a: object, b: object, compare: Compare): boolean {
  if (isDecimal(a) && isDecimal(b)) return a.compare(b) === 0;
  if ((classOf(a) ?? Object.prototype) !== (classOf(b) ?? Object.prototype)) return false;
  if (hasOnlyItems(a) && hasOnlyItems(b)) return compareItems(a, b, compare);
  return compareEntries(a, b, compare) && compare(primitiveOf(a), primitiveOf(b));
}

function compareItems(a: Iterable<unknown>, b: Iterable<unknown>, compare: Compare): boolean {
  const others = b[Symbol.iterator]();
  for (const item of a) {
    const other = others.next();
    if (other.done === true || !compare(item, other.value)) return false;
  }
  return others.next().done === true;
}

function compareEntries(a: object, b: object, compare: Compare): boolean {
  const left = Object.entries(a) as [string, unknown][]; // narrows `any`
  const right = new Map(Object.entries(b) as [string, unknown][]);
  if (left.length !== right.size) return false;
  return left.every(([key, value]) => right.has(key) && compare(value, right.get(key)));
}

/** Matches a Map, a Set, a typed array, and an array without holes or extra properties. */
function hasOnlyItems(value: object): value is Iterable<unknown> {
  if (Array.isArray(value)) return Object.values(value).length === value.length;
  return Symbol.iterator in value;
}

/** Returns the primitive inside a Date, a boxed number or similar. */
function primitiveOf(value: object): unknown {
  if (Array.isArray(value) || isPlainObject(value) || !('valueOf' in value)) return undefined;
  const primitive: unknown = value.valueOf();
  return typeof primitive === 'object' ? undefined : primitive;
}
