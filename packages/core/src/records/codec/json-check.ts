// Checks that a value survives a JSON round trip. NaN, nested undefined, Date, Map and class
// instances do not. Two changes are accepted: -0 becomes 0, and an object without a prototype gets
// one.
import { isRawJson } from '../errors/describe.ts';
import { checkNesting } from './nesting.ts';

/**
 * Returns whether `JSON.parse(JSON.stringify(value))` equals `value`. If not, it adds the names
 * that lead to the invalid part to `path`, starting with the last.
 *
 * @throws `LISPING_E_VALUE` for a value that `checkNesting` refuses.
 */
export function isJson(value: unknown, depth = 0, path?: string[]): boolean {
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return true;
    case 'number':
      return Number.isFinite(value);
    case 'object':
      if (value === null) return true;
      checkNesting(value, depth);
      return Array.isArray(value)
        ? isJsonArray(value, depth, path)
        : isJsonObject(value, depth, path);
    case 'bigint':
    case 'function':
    case 'symbol':
    case 'undefined':
      return false;
  }
}

/** Returns whether an array has no holes, no extra properties and no subclass. */
export function isPlainArray(array: readonly unknown[]): boolean {
  // Holes and extra properties change the number of own keys, which includes `length`.
  return Reflect.ownKeys(array).length === array.length + 1 && isArrayPrototype(prototypeOf(array));
}

/**
 * Returns whether an object has no class and only enumerable string keys. It may lack a prototype.
 * This is the definition of a plain object for jobs, rows and keys.
 */
export function isPlainObject(object: object): boolean {
  if (Reflect.ownKeys(object).length !== Object.keys(object).length) return false;
  return (classOf(object) ?? Object.prototype) === Object.prototype;
}

/** Stands for the class of the results of `JSON.rawJSON()`, which have no prototype. */
const RAW_JSON = {};

/**
 * Returns the prototype of an object, with `Object.prototype` for that of any realm, or a proxy of
 * it. Raw JSON counts as a class of its own.
 */
export function classOf(object: object): object | null {
  const prototype = prototypeOf(object);
  if (prototype === null) return isRawJson(object) ? RAW_JSON : null;
  return isObjectPrototype(prototype) ? Object.prototype : prototype;
}

function isJsonArray(array: readonly unknown[], depth: number, path?: string[]): boolean {
  if (!isPlainArray(array)) return false;
  for (let i = 0; i < array.length; i++) {
    if (isJson(array[i], depth + 1, path)) continue;
    path?.push(String(i));
    return false;
  }
  return true;
}

function isJsonObject(object: object, depth: number, path?: string[]): boolean {
  if (!isPlainObject(object)) return false;
  for (const key of Object.keys(object)) {
    if (isJson(Reflect.get(object, key), depth + 1, path)) continue;
    path?.push(key);
    return false;
  }
  return true;
}

// A job may run in another realm, so the built-in prototypes are also recognized by their methods.

function isObjectPrototype(prototype: object | null): boolean {
  if (prototype === Object.prototype) return true;
  if (prototype === null || !Object.hasOwn(prototype, 'isPrototypeOf')) return false;
  return prototypeOf(prototype) === null;
}

function isArrayPrototype(prototype: object | null): boolean {
  if (prototype === Array.prototype) return true;
  if (prototype === null || !Object.hasOwn(prototype, 'copyWithin')) return false;
  return isObjectPrototype(prototypeOf(prototype));
}

function prototypeOf(object: object): object | null {
  return Object.getPrototypeOf(object) as object | null; // narrows `any`
}
