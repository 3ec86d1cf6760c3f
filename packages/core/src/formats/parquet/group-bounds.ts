// Finds the bounds of a column in the statistics of a row group.
import type { SchemaElement } from 'hyparquet';
import type { StoredBounds } from '../columnar/bounds.ts';
import type { Group } from './footer.ts';
import { kindOf, type ColumnNode } from './values.ts';

/** Returns null unless the column at `index` has one integer or string per row, and statistics. */
export function findGroupBounds(
  group: Group,
  { index, node }: { readonly index: number; readonly node: ColumnNode },
): StoredBounds | null {
  const { element } = node;
  const statistics = group.chunks[index]?.[0]?.meta.statistics;
  if (statistics === undefined || element.repetition_type === 'REPEATED') return null;
  const mayBeNull = element.repetition_type !== 'REQUIRED' && statistics.null_count !== 0n;
  // The deprecated `min` and `max` are in signed order, which is right only for integers. They are
  // also the fields that old writers have corrupted for strings (PARQUET-251).
  if (holdsStrings(element)) {
    const { min_value: min, max_value: max } = statistics;
    const hasBounds = typeof min === 'string' && typeof max === 'string';
    return hasBounds ? { min, max, mayBeNull, isString: true } : null;
  }
  if (element.type !== 'INT32' && element.type !== 'INT64') return null;
  const { min_value: min = statistics.min, max_value: max = statistics.max } = statistics;
  if (!isInteger(min) || !isInteger(max)) return null;
  return {
    element,
    min: BigInt(min),
    max: BigInt(max),
    mayBeNull,
    isAdjusted: element.adjustTime !== undefined,
  };
}

export function holdsStrings(element: SchemaElement): boolean {
  return element.type === 'BYTE_ARRAY' && ['STRING', 'UTF8'].includes(kindOf(element));
}

function isInteger(value: unknown): value is number | bigint {
  return typeof value === 'bigint' || Number.isSafeInteger(value);
}
