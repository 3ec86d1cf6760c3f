// Recognizes values that contain themselves. For example, a node from a DOM parser links to its
// parent, which links back to it. A recursion that merely stops at some depth would follow every
// path up to that depth, and their number grows exponentially.

/** A deeper value is taken to be circular. */
const DEPTH_MAX = 100;

/** A recursion throws this to abandon a value that it has found to be circular. */
export const CIRCULAR: Error = new Error('The value is circular');

/** Returns true if a value is circular. The search ends with the first path that is too deep. */
export function isCircular(value: unknown, depth = 0): boolean {
  if (!hasParts(value)) return false;
  return depth === DEPTH_MAX || partsOf(value).some((part) => isCircular(part, depth + 1));
}

/**
 * Returns the objects that can be reached from a value, but no more than `countMax`. The search
 * does not enter the `known` objects.
 */
export function findObjects(
  value: unknown,
  countMax: number,
  known?: WeakSet<object>,
): Set<object> {
  const found = new Set(hasParts(value) ? [value] : []);
  // The loop also visits the objects that it adds.
  for (const object of found) {
    for (const part of partsOf(object)) {
      if (found.size === countMax) return found;
      if (hasParts(part) && known?.has(part) !== true) found.add(part);
    }
  }
  return found;
}

function partsOf(value: object): readonly unknown[] {
  return Array.isArray(value) ? value : Object.values(value);
}

function hasParts(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
