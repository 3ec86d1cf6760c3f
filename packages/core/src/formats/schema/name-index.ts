// Searches lists of names, or of columns, in constant time.
//
// A file may have 100,000 columns, and so may its schema. Searching one list for each item of the
// other would take minutes. So the first search of a list builds an index, which is kept as long as
// the list. A list must not change after it has been searched.

interface Named {
  readonly name: string;
}

/** A list up to this length is searched faster than it is indexed. */
const SHORT_LIST_MAX = 16;

/** Returns a function that calls `build` only once for each list. */
export function oncePerList<L extends readonly unknown[], T extends object>(
  build: (list: L) => T,
): (list: L) => T {
  const results = new WeakMap<L, T>();
  return (list) => results.getOrInsertComputed(list, build);
}

const firstPositions = oncePerList((names: readonly string[]) => {
  const positions = new Map<string, number>();
  for (let at = names.length - 1; at >= 0; at--) positions.set(names[at]!, at);
  return positions;
});

/** Returns the same as `names.indexOf(name)`. */
export function positionOf(names: readonly string[], name: string): number {
  if (names.length <= SHORT_LIST_MAX) return names.indexOf(name);
  return firstPositions(names).get(name) ?? -1;
}

/** Returns the same as `names.includes(name)`. */
export function includesName(names: readonly string[], name: string): boolean {
  return positionOf(names, name) >= 0;
}

/** Returns the names of some columns. It is the same list each time, so its index is reused. */
export const namesOf: (columns: readonly Named[]) => readonly string[] = oncePerList(
  (columns: readonly Named[]) => columns.map(({ name }) => name),
);

const lowerCaseNamesOf = oncePerList((columns: readonly Named[]) =>
  columns.map(({ name }) => name.toLowerCase()),
);

/** Returns the first column that has exactly this name. */
export function findByName<C extends Named>(columns: readonly C[], name: string): C | undefined {
  return columns[positionOf(namesOf(columns), name)];
}

/** Returns the position of the first column that has this name in any case, or -1. */
export function positionIgnoringCase(columns: readonly Named[], name: string): number {
  return positionOf(lowerCaseNamesOf(columns), name.toLowerCase());
}
