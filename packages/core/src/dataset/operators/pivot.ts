// Implements `a.pivot()`, which computes another aggregate once for each key among a group's rows.
// For the keys 'rope', 'lamp' and 'rope', a pivot of `a.count()` gives `{ lamp: 1, rope: 2 }`.
import {
  compareUtf8,
  describeValue,
  InvalidValueError,
  isDecimal,
  setProperty,
} from '@lisping/core';
import type { Aggregate } from './aggregate.ts';
import { ACCUMULATOR_BYTES } from './group-table.ts';
import type { Getter } from './keys.ts';

/**
 * The accumulator of a pivot. `cells` has an accumulator of the inner aggregate for each of the
 * `names`, and the two numbers are the results of `bytesOf` and `groupBytesOf`. An object would be
 * slower than two lists, since V8 and the row codec both record each order of properties.
 */
type Pivot = [names: string[], cells: unknown[], bytes: number, groupBytes: number];
const BYTES = 2;
const GROUP_BYTES = 3;

/** A longer list of names gets an index, which does not cross the shuffle. */
const SCANNED_NAMES_MAX = 64;
const indexes = new WeakMap<readonly string[], Map<string, number>>();

/** Returns the position of a name. That of a new one is the length of the list. */
function positionOf(names: readonly string[], name: string): number {
  if (names.length <= SCANNED_NAMES_MAX) {
    const at = names.indexOf(name);
    return at < 0 ? names.length : at;
  }
  const index = indexes.getOrInsertComputed(names, () => new Map<string, number>());
  while (index.size < names.length) index.set(names[index.size]!, index.size);
  return index.get(name) ?? names.length;
}

/** What a row contributes, unless its key is null. */
type Entry = readonly [name: string, value: unknown];

/** Returns the aggregate that computes `inner` for each key other than null. */
export function pivot(getKey: Getter, inner: Aggregate): Aggregate<Pivot> {
  const bytesOf = (cell: unknown): number => inner.bytesOf?.(cell) ?? 0;
  // All cells of a group are in memory at once, so even a cell of a bounded size counts.
  const groupBytesOf = (cell: unknown): number => inner.groupBytesOf?.(cell) ?? bytesOf(cell);
  /** Adds or merges `value` into a cell, and accounts for the memory by which the cell grows. */
  const update = (total: Pivot, name: string, step: 'add' | 'merge', value: unknown): Pivot => {
    const [names, cells] = total;
    const at = positionOf(names, name);
    const isNew = at === names.length;
    if (isNew) names.push(name);
    const before = isNew ? inner.start() : cells[at];
    const keyBytes = ACCUMULATOR_BYTES + name.length;
    // The step may modify the cell, so the cell's old size is subtracted first.
    total[BYTES] += isNew ? keyBytes : -bytesOf(before);
    total[GROUP_BYTES] += isNew ? keyBytes : -groupBytesOf(before);
    const after = inner[step](before, value);
    total[BYTES] += bytesOf(after);
    total[GROUP_BYTES] += groupBytesOf(after);
    cells[at] = after;
    return total;
  };
  return {
    select(row): Entry | null {
      const key = getKey(row);
      return key === null ? null : [propertyNameOf(key), inner.select(row)];
    },
    start: () => [[], [], 0, 0],
    add: (total, entry: Entry | null) =>
      entry === null ? total : update(total, entry[0], 'add', entry[1]),
    merge(total, [names, cells]) {
      for (const [at, name] of names.entries()) update(total, name, 'merge', cells[at]);
      return total;
    },
    result([names, cells]) {
      const results = {};
      for (const name of names.toSorted(compareUtf8))
        setProperty(results, name, inner.result(cells[positionOf(names, name)]));
      return results;
    },
    bytesOf: (total) => total[BYTES],
    groupBytesOf: (total) => total[GROUP_BYTES],
    ...(inner.isCustom && { isCustom: true }),
  };
}

/** @throws `LISPING_E_VALUE` for a key that has no obvious text. */
function propertyNameOf(key: unknown): string {
  if (typeof key === 'string' && key.isWellFormed()) return key;
  const isNumeric = Number.isFinite(key) || typeof key === 'bigint' || isDecimal(key);
  if (isNumeric || typeof key === 'boolean') return String(key);
  throw new InvalidValueError(
    `the key of pivot() cannot be ${describeValue(key)}`,
    'A key names a property. Return a well-formed string, a finite number, a bigint, a Decimal or a boolean, or null to leave the row out.',
  );
}
