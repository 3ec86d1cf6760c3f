// Finds the bounds of a column in the statistics of a row group.
import type { StoredBounds } from '../columnar/bounds.ts';
import type { Group } from './footer.ts';
import type { ColumnNode } from './values.ts';

/** Returns null unless the column at `index` has one integer per row, and statistics. */
export function findGroupBounds(
  group: Group,
  { index, node }: { readonly index: number; readonly node: ColumnNode },
): StoredBounds | null {
  const { element } = node;
  const statistics = group.chunks[index]?.[0]?.meta.statistics;
  const holdsIntegers = element.type === 'INT32' || element.type === 'INT64';
  if (statistics === undefined || !holdsIntegers || element.repetition_type === 'REPEATED')
    return null;
  // The deprecated `min` and `max` are in signed order, which is right for all types that
  // `convertBounds` takes.
  const { min_value: min = statistics.min, max_value: max = statistics.max } = statistics;
  if (!isInteger(min) || !isInteger(max)) return null;
  return {
    element,
    min: BigInt(min),
    max: BigInt(max),
    mayBeNull: element.repetition_type !== 'REQUIRED' && statistics.null_count !== 0n,
    isAdjusted: element.adjustTime !== undefined,
  };
}

function isInteger(value: unknown): value is number | bigint {
  return typeof value === 'bigint' || Number.isSafeInteger(value);
}
