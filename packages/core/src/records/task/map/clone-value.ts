// Copies the values that a fold retains. Copying matters for two reasons. A fold may mutate a value
// that the job emits again. And V8 keeps the parent of a sliced string alive, so one word could pin
// a whole chunk of input.
import { detach } from '../../bytes/detach.ts';
import { classOf } from '../../codec/json-check.ts';
import { isDecimal } from '../../decimal/decimal.ts';
import { countRepeats, isTangled, REPEATS_MAX, type PartsOf } from '../../links.ts';
import { dateAt, isDate } from '../../rows/row.ts';
import {
  estimatePrimitive,
  estimateTree,
  isTypedArray,
  MEASURED_DEPTH_MAX,
  NUMBER_BYTES,
  OBJECT_BYTES,
} from './value-size.ts';

/** Most values have fewer parts than this, and are copied without a search for tangles. */
const UNCHECKED_PARTS = 256;

/**
 * Deep-copies strings, Dates, arrays, typed arrays, sets, map values and plain objects, down to
 * `MEASURED_DEPTH_MAX`. A value that no encoder would accept, such as a circular one, is shared
 * like an instance of a class. It may be one node that links to a whole document.
 */
export function cloneValue(value: unknown): unknown {
  return new ValueCopier().copy(value);
}

/** Implements `cloneValue`, and estimates the size of each copy on the way. */
export class ValueCopier {
  /** The memory of the last copy. An object that it shares with the original counts as empty. */
  bytes = 0;
  #root: object = {};
  /** The parts that may be copied before `#root` is searched for tangles. */
  #partsLeft = 0;
  #isShared = false;

  copy(value: unknown): unknown {
    this.bytes = 0;
    if (typeof value !== 'object' || value === null) return this.#copyPart(value, 0);
    this.#root = value;
    this.#partsLeft = UNCHECKED_PARTS;
    this.#isShared = false;
    const copy = this.#copyPart(value, 0);
    return this.#isShared ? value : copy;
  }

  #copyPart(value: unknown, depth: number): unknown {
    if (typeof value === 'object' && value !== null) return this.#copyObject(value, depth);
    this.bytes += estimatePrimitive(value);
    return typeof value === 'string' ? detach(value) : value;
  }

  #copyObject(value: object, depth: number): object {
    if (ArrayBuffer.isView(value) && depth < MEASURED_DEPTH_MAX) return this.#copyView(value);
    this.bytes += OBJECT_BYTES;
    // A value that reaches the last level may be circular, so it is searched however small it is.
    const isLast = depth === MEASURED_DEPTH_MAX;
    if (!this.#mayCopy(isLast ? UNCHECKED_PARTS : 1) || isLast) return value;
    if (Array.isArray(value)) return this.#copyArray(value, depth);
    switch (classOf(value)) {
      case Object.prototype:
        return this.#copyProperties({ ...value }, depth);
      case null:
        return this.#copyProperties({ __proto__: null, ...value }, depth);
      case Set.prototype:
        return new Set(this.#copyArray([...(value as Set<unknown>)], depth));
      case Map.prototype:
        return this.#copyMap(value as Map<unknown, unknown>, depth);
      default:
        // Instances of other classes are shared, since there is no general way to copy them.
        return isPlainDate(value) ? dateAt(value.getTime()) : value;
    }
  }

  /** Counts parts that are about to be copied. Returns false if the value must be shared. */
  #mayCopy(parts: number): boolean {
    const isChecked = this.#partsLeft < 0;
    if (!isChecked && (this.#partsLeft -= parts) < 0)
      this.#isShared = countRepeats(this.#root, 0, copiedParts) > REPEATS_MAX;
    return !this.#isShared;
  }

  #copyView(view: ArrayBufferView): object {
    this.bytes += estimateTree(view, 0);
    // Buffer#slice would not copy
    if (view instanceof Uint8Array) return Uint8Array.prototype.slice.call(view);
    return isTypedArray(view) ? view.slice() : view;
  }

  #copyArray(array: unknown[], depth: number): unknown[] {
    if (isMatch(array) || !this.#mayCopy(array.length)) return array;
    const copy = array.slice();
    for (let i = 0; i < copy.length; i++) {
      const element = copy[i];
      if (typeof element === 'number') this.bytes += NUMBER_BYTES;
      else copy[i] = this.#copyPart(element, depth + 1);
    }
    return copy;
  }

  #copyMap(map: Map<unknown, unknown>, depth: number): Map<unknown, unknown> {
    if (!this.#mayCopy(map.size)) return map;
    return new Map([...map].map(([key, element]) => [key, this.#copyPart(element, depth + 1)]));
  }

  /** Replaces the properties of a shallow copy by their copies. */
  #copyProperties(copy: Record<string, unknown>, depth: number): object {
    // Each name is already an own property of the copy, so assigning is safe even for `__proto__`.
    for (const name of Object.keys(copy)) {
      const element = copy[name];
      if (typeof element === 'number') this.bytes += NUMBER_BYTES;
      else copy[name] = this.#copyPart(element, depth + 1);
    }
    return copy;
  }
}

const copiedParts: PartsOf = (object) => {
  switch (classOf(object)) {
    case Object.prototype:
    case null:
      return object;
    case Set.prototype:
    case Map.prototype:
      return [...(object as Set<unknown> | Map<unknown, unknown>).values()];
    default:
      return null;
  }
};

function isPlainDate(value: object): value is Date {
  return isDate(value) && value.constructor.name === 'Date';
}

/** Detects a RegExp match, whose extra properties a copy would lose. */
function isMatch(array: readonly unknown[]): boolean {
  return 'index' in array || 'groups' in array;
}

/**
 * Returns whether a result of `cloneValue` may be kept for later: it shares no mutable object with
 * the original, and `estimateBytes` sees all of it. An instance of a class and a tangled value fail
 * the first condition. A Set and a Map fail the second, and so does a string above `lengthMax`.
 */
export function isSelfContained(copy: unknown, lengthMax: number = Infinity): boolean {
  return !isTangled(copy, plainParts) && isPlainPart(copy, lengthMax, 0);
}

/** Enters only what `isPlainPart` does, since a Set may be large. */
export const plainParts: PartsOf = (object) =>
  (classOf(object) ?? Object.prototype) === Object.prototype ? object : null;

function isPlainPart(part: unknown, lengthMax: number, depth: number): boolean {
  if (typeof part === 'string') return part.length <= lengthMax;
  if (typeof part !== 'object' || part === null) return typeof part !== 'function';
  if (depth === MEASURED_DEPTH_MAX) return false;
  if (Array.isArray(part))
    return !isMatch(part) && part.every((element) => isPlainPart(element, lengthMax, depth + 1));
  if (plainParts(part) !== null) {
    for (const name in part)
      if (!isPlainPart(part[name as never], lengthMax, depth + 1)) return false;
    return Object.getOwnPropertySymbols(part).length === 0;
  }
  return part instanceof Uint8Array || isPlainDate(part) || isTypedArray(part) || isDecimal(part);
}
