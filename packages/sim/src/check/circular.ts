// Lists the objects of a tangled value, such as a node from a DOM parser, which links to its
// parent. A recursion over such a value would not end (see `links.ts` in core).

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
