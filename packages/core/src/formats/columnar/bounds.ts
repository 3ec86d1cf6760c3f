// Converts the statistics of a column in a row group to the range of the values that its rows have.
//
// Only signed integers, days, times and strings are used. Writers have ordered decimals, unsigned
// integers and INT96 wrongly, and leave out NaN. Each format decides which of its bounds of strings
// can be trusted.
import type { ColumnRange } from '@lisping/core';
import type { SchemaElement } from 'hyparquet';
import { START_OF_1900 } from '../legacy-time/time-zone.ts';
import { kindOf } from '../parquet/values.ts';
import { vectorValues } from '../parquet/vectors.ts';
import type { Field } from '../types/column-type.ts';
import { DAY_MS } from '../types/time-text.ts';

const SIGNED_INTEGER = /^INT(EGER|_\d+|32|64)$/;
const NUMBER_TYPES = ['int', 'int32', 'bigint', 'number'];
const TIME_TYPES = ['day', 'date', 'timestamp', 'datetime'];
const UNITS_PER_DAY: Readonly<Record<string, bigint>> = {
  DATE: 1n,
  TIMESTAMP_MILLIS: BigInt(DAY_MS),
  TIMESTAMP_MICROS: BigInt(DAY_MS) * 1000n,
  TIMESTAMP_NANOS: BigInt(DAY_MS) * 1_000_000n,
};
/** More than the offsets of any two time zones differ. */
const ZONE_MARGIN_DAYS = 2n;

export type StoredBounds = IntegerBounds | (ColumnRange & { readonly isString: true });

/** The bounds of a column, as physical values of the Parquet type `element`. */
export interface IntegerBounds extends ColumnRange<bigint> {
  readonly element: SchemaElement;
  /** True if the reader moves the column's values to another calendar or time zone. */
  readonly isAdjusted: boolean;
}

/**
 * Returns null if the bounds cannot be used, or if the rows must be read to report a value that
 * does not fit.
 */
export function convertBounds(
  stored: StoredBounds,
  { type, isNullable }: Field,
): ColumnRange<unknown> | null {
  const { mayBeNull } = stored;
  if (type.kind !== 'scalar' || type.refusesRounding || (mayBeNull && !isNullable)) return null;
  if (!('element' in stored)) return type.name === 'string' ? stored : null;
  const { element } = stored;
  if (stored.min > stored.max || !keepsOrder(kindOf(element), type.name)) return null;
  const ends = stored.isAdjusted ? widenForAdjustment(stored) : [stored.min, stored.max];
  const bits = element.type === 'INT32' ? 32 : 64;
  if (ends === null || ends.some((end) => BigInt.asIntN(bits, end) !== end)) return null;
  const physical = bits === 32 ? Int32Array.from(ends, Number) : BigInt64Array.from(ends);
  const values = vectorValues(element, type, physical);
  if (values === null) return null;
  // The cast is safe: a vector holds the page form.
  const [min, max] = Array.from(values, (end) => type.pageForm?.fromPage(end as never) ?? end);
  return { min, max, mayBeNull };
}

/** Returns true if a greater stored value never becomes a smaller value of the schema's type. */
function keepsOrder(kind: string, typeName: string): boolean {
  if (SIGNED_INTEGER.test(kind)) return NUMBER_TYPES.includes(typeName);
  return kind in UNITS_PER_DAY && TIME_TYPES.includes(typeName);
}

/**
 * Returns bounds that hold after any adjustment. Adjusting the bounds themselves would be wrong,
 * since clocks are sometimes set back. The result is null before 1900, where the calendar may
 * matter.
 */
function widenForAdjustment({ element, min, max }: IntegerBounds): bigint[] | null {
  const kind = kindOf(element);
  const perDay = UNITS_PER_DAY[kind];
  if (perDay === undefined || Number(min / perDay) * DAY_MS < START_OF_1900) return null;
  const margin = kind === 'DATE' ? 0n : ZONE_MARGIN_DAYS * perDay;
  return [min - margin, max + margin];
}
