/**
 * Copy-on-write helpers for short lists, which makes a list safe to iterate while it is updated.
 * There are several such lists per task, so each copy is allocated at its exact size. V8 would
 * reserve 16 spare elements for an array grown with `push` or returned by `filter`.
 */
const NONE: readonly never[] = [];

/** Returns a copy of the list with the item appended. */
export function withItem<T>(list: readonly T[], item: T): readonly T[] {
  const [only] = list;
  if (only === undefined) return [item];
  return list.length === 1 ? [only, item] : list.concat([item]);
}

/** Returns a copy of the list without the item, or the list itself if the item is absent. */
export function without<T>(list: readonly T[], item: T): readonly T[] {
  const index = list.indexOf(item);
  if (index < 0) return list;
  return list.length === 1 ? NONE : list.toSpliced(index, 1);
}
