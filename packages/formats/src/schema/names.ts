// Finds a column of a schema among the names that a file, a directory or a table has.

export interface ColumnName {
  readonly name: string;
  /** True for the columns of `hive()`, where `userId` and `userid` are one name. */
  readonly ignoresCase?: boolean;
}

/** Returns the column's name as `names` spells it, or undefined. An exact match comes first. */
export function findName(
  names: readonly string[],
  { name, ignoresCase = false }: ColumnName,
): string | undefined {
  if (names.includes(name)) return name;
  if (!ignoresCase) return undefined;
  const inLowerCase = name.toLowerCase();
  return names.find((each) => each.toLowerCase() === inLowerCase);
}

/**
 * Returns the `names` of a file that may stand for the column `name`: the exact one, or else those
 * that differ only in case or surrounding spaces. A name that another of the `declared` columns has
 * exactly belongs to that column.
 */
export function findCandidates(
  names: readonly string[],
  name: string,
  declared: readonly string[],
): string[] {
  if (names.includes(name)) return [name];
  const wanted = name.trim().toLowerCase();
  return names.filter((each) => each.trim().toLowerCase() === wanted && !declared.includes(each));
}

/** Returns the column's entry in a map by name. */
export function lookUpName<T>(byName: ReadonlyMap<string, T>, column: ColumnName): T | undefined {
  return byName.get(findName([...byName.keys()], column) ?? column.name);
}

/**
 * Returns true for the columns of an ORC file from Hive 1, which are called `_col0`, `_col1` and so
 * on.
 */
export function areUnnamed(names: readonly string[]): boolean {
  return names.length > 0 && names.every((name) => /^_col\d+$/.test(name));
}
