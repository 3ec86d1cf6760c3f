// Looks up a column in the lists of a plan, which may have tens of thousands of names.

const sets = new WeakMap<readonly string[], ReadonlySet<string | undefined>>();

/** Returns true if `names`, which must never change, has `name`. Only the first call scans it. */
export function hasName(names: readonly string[], name: string | undefined): boolean {
  const set = sets.getOrInsertComputed(names, () => new Set(names));
  return set.has(name);
}
