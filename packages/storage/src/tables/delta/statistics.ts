// Reads and writes the statistics of a data file in a Delta Lake table, by which readers skip
// files. They are JSON:
//
//   {"numRecords":3,"minValues":{"id":1},"maxValues":{"id":9},"nullCount":{"id":0}}
//
// Rows hold times to the microsecond, but statistics only to the millisecond, so the maximum of a
// time needs care.
import type { ColumnRange, TableColumn } from '@lisping/core';
import { stringifyExactJson, tryParseExactJson } from '../metadata/json.ts';
import { canonicalText, hasRanges, integerText, isTime } from '../metadata/values.ts';
import type { NewFile } from '../lake-table.ts';

/** The last three of a time's six digits after the point. */
const MICROSECONDS = /(?<=\.\d{3})\d{3}/;

/**
 * Implements `DataFile.rangesOf`. Statistics are optional, so those that cannot be read count as
 * absent.
 */
export function parseRanges(
  json: string,
  columns: readonly TableColumn[],
): Map<string, ColumnRange> {
  const statistics = tryParseExactJson(json);
  const ranges = new Map<string, ColumnRange>();
  for (const { name, type, storedNames: [stored = name] = [] } of columns) {
    if (!hasRanges(type)) continue;
    const find = (kind: string): unknown => memberOf(memberOf(statistics, kind), stored);
    const min = boundText(type, find('minValues'));
    const max = boundText(type, find('maxValues'));
    if (min === undefined || max === undefined) continue;
    // Most writers truncate a time to milliseconds, so the true maximum may be up to 999
    // microseconds later.
    ranges.set(name, {
      min,
      max: isTime(type) ? max.replace(MICROSECONDS, '999') : max,
      mayBeNull: find('nullCount') !== 0,
      isString: type === 'string',
    });
  }
  return ranges;
}

/**
 * Returns the number of rows in a file, including the deleted ones, or null if its statistics lack
 * that.
 */
export function parseRowCount(json: string): number | null {
  const count = memberOf(tryParseExactJson(json), 'numRecords');
  return typeof count === 'number' ? count : null;
}

function memberOf(object: unknown, name: string): unknown {
  return typeof object === 'object' && object !== null && Object.hasOwn(object, name)
    ? Reflect.get(object, name)
    : undefined;
}

function boundText(type: string, bound: unknown): string | undefined {
  if (type === 'string') return typeof bound === 'string' ? bound : undefined;
  return typeof bound === 'string' || typeof bound === 'number'
    ? canonicalText(type, String(bound))
    : undefined;
}

/** Returns the `stats` of a new file. */
export function formatStatistics({ rows, statistics }: NewFile): string {
  const minValues = new Map<string, unknown>();
  const maxValues = new Map<string, unknown>();
  const nullCount = new Map<string, number>();
  for (const { column, nulls, bounds } of statistics) {
    const { name, type } = column;
    nullCount.set(name, nulls);
    if (bounds === null) continue;
    minValues.set(name, formatBound(type, bounds.min));
    // `formatBound` truncates a time to milliseconds. Adding 999 microseconds first rounds the
    // maximum up, so that it is an upper bound even for a reader that does not allow for
    // truncation.
    const max = isTime(type) ? BigInt(bounds.max) + 999n : bounds.max;
    maxValues.set(name, formatBound(type, max));
  }
  return stringifyExactJson({ numRecords: rows, minValues, maxValues, nullCount });
}

function formatBound(type: string, bound: bigint | string): bigint | string | undefined {
  return type === 'day' || isTime(type)
    ? integerText(type, BigInt(bound))?.replace(MICROSECONDS, '')
    : bound;
}
