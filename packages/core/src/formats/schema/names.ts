// Finds a column of a schema among the names that a file, a directory or a table has.
import { areSimilarNames, LispingError } from '@lisping/core';
import { includesName, oncePerList } from './name-index.ts';

export interface ColumnName {
  readonly name: string;
  /** True for the columns of `hive()`, where `userId` and `userid` are one name. */
  readonly ignoresCase?: boolean;
}

/** Returns the column's name as `names` spells it, or undefined. An exact match comes first. */
function findName(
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
): readonly string[] {
  if (includesName(names, name)) return [name];
  return groupUnmatchedOnce(names)(declared).get(foldName(name)) ?? [];
}

/** Groups the `names` that `others` lack by their folded form. */
export function groupUnmatched(
  names: readonly string[],
  others: readonly string[],
): Map<string, string[]> {
  const unmatched = names.filter((name) => !includesName(others, name));
  return Map.groupBy(unmatched, (name) => foldName(name));
}

const groupUnmatchedOnce = oncePerList((names: readonly string[]) =>
  oncePerList((others: readonly string[]) => groupUnmatched(names, others)),
);

/** Returns the form in which names are equal if they differ only in case or surrounding spaces. */
export function foldName(name: string): string {
  return name.trim().toLowerCase();
}

/**
 * Returns the one of the `names` of a file that stands for a column or a field, or undefined.
 * `declared` are the names of the whole schema or struct, including those that are not read.
 *
 * @throws `LISPING_E_RECORD` if two names may stand for the column, or one name for two columns.
 */
export function matchName(
  names: readonly string[],
  { name, path }: { readonly name: string; readonly path: string },
  declared: readonly string[],
  file: string,
): string | undefined {
  const [match, second] = findCandidates(names, name, declared);
  if (match === undefined || match === name) return match;
  if (second !== undefined) {
    const message = `${file} has both "${match}" and "${second}", and either could be the column "${path}"`;
    const hint = 'Spell the column exactly as the one that you mean.';
    throw new LispingError('LISPING_E_RECORD', message, { hint });
  }
  const alike = groupUnmatchedOnce(declared)(names).get(foldName(name));
  const rival = alike?.find((other) => other !== name);
  if (rival === undefined) return match;
  const message = `${file} has "${match}", which could be the column "${name}" or "${rival}"`;
  const hint = `Declare "${match}" in the schema with exactly that spelling.`;
  throw new LispingError('LISPING_E_RECORD', message, { hint });
}

/** Returns the one of `names` that is similar to `name` and closest in length, for a hint. */
export function findNearName(names: readonly string[], name: string): string | undefined {
  const distance = (other: string): number => Math.abs(other.length - name.length);
  const similar = names.filter((other) => areSimilarNames(name, other));
  return similar.sort((a, b) => distance(a) - distance(b))[0];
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
