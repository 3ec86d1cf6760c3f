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
 * The accumulator of a pivot. `cells` has an accumulator of the inner aggregate for each key, and
 * the two numbers are the results of `bytesOf` and `groupBytesOf`.
 */
type Pivot = [cells: Record<string, unknown>, bytes: number, groupBytes: number];
const BYTES = 1;
const GROUP_BYTES = 2;

/** What a row contributes, unless its key is null. */
type Entry = readonly [name: string, value: unknown];

/** Returns the aggregate that computes `inner` for each key other than null. */
export function pivot(getKey: Getter, inner: Aggregate): Aggregate<Pivot> {
  const bytesOf = (cell: unknown): number => inner.bytesOf?.(cell) ?? 0;
  // All cells of a group are in memory at once, so even a cell of a bounded size counts.
  const groupBytesOf = (cell: unknown): number => inner.groupBytesOf?.(cell) ?? bytesOf(cell);
  /** Adds or merges `value` into a cell, and accounts for the memory by which the cell grows. */
  const update = (total: Pivot, name: string, step: 'add' | 'merge', value: unknown): Pivot => {
    const [cells] = total;
    const isNew = !Object.hasOwn(cells, name);
    const before = isNew ? inner.start() : cells[name];
    const keyBytes = ACCUMULATOR_BYTES + name.length;
    // The step may modify the cell, so the cell's old size is subtracted first.
    total[BYTES] += isNew ? keyBytes : -bytesOf(before);
    total[GROUP_BYTES] += isNew ? keyBytes : -groupBytesOf(before);
    const after = inner[step](before, value);
    total[BYTES] += bytesOf(after);
    total[GROUP_BYTES] += groupBytesOf(after);
    setProperty(cells, name, after);
    return total;
  };
  return {
    select(row): Entry | null {
      const key = getKey(row);
      return key === null ? null : [propertyNameOf(key), inner.select(row)];
    },
    start: () => [{}, 0, 0],
    add: (total, entry: Entry | null) =>
      entry === null ? total : update(total, entry[0], 'add', entry[1]),
    merge(total, [others]) {
      for (const name of Object.keys(others)) update(total, name, 'merge', others[name]);
      return total;
    },
    result([cells]) {
      const results = {};
      for (const name of Object.keys(cells).sort(compareUtf8))
        setProperty(results, name, inner.result(cells[name]));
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
