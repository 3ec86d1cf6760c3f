// Finds the Parquet outputs that have a table's columns and types, but that Hive or Impala would
// not read right.
//
// For example, Hive stores a `decimal(9,2)` as bytes, and throws at the INT32 that `parquet()`
// writes for it.
import type { SchemaElement } from 'hyparquet';
import { FIRST_GREGORIAN_DAY } from '../legacy-time/hybrid-calendar.ts';
import { WRITER_ZONE_KEY } from '../legacy-time/stored-time.ts';
import { haveSameOffsets } from '../legacy-time/time-zone.ts';
import { leavesOf, type Chunk, type Footer } from '../parquet/footer.ts';
import { findCalendar, HIVE_ROOT_NAME } from '../parquet/stored-times.ts';
import { kindOf } from '../parquet/values.ts';
import { childrenOf, isScalar, type Field, type ScalarType } from '../types/column-type.ts';
import { DAY_MS } from '../types/time-text.ts';
import type { Misfit } from './misfit.ts';

const USE_HIVE =
  'Write the output with hive({ schema }) instead of parquet(). If it has times, add `timeZone` with the zone of the Hive servers.';

/** Checks an output of `parquet()` against a file, if Hive or `hive()` wrote that file. */
export function findUnreadableByHive(
  footer: Footer,
  columns: readonly Field[],
): Misfit | undefined {
  if (footer.writer.rootName !== HIVE_ROOT_NAME) return undefined;
  const stored = footer.columns.flatMap(leavesOf).map(({ element }) => element);
  // Hive 4 can be set to write times as INT64, and then reads them too.
  const hasInt64Times = stored.some(isInt64Time);
  const unreadable = columns.flatMap(scalarsOf).find(({ type }) => {
    const { element } = type.parquet;
    return isIntegerDecimal(element) || (isInt64Time(element) && !hasInt64Times);
  });
  if (unreadable === undefined) return hasHiveCalendar(footer) ? findJulianDays(footer) : undefined;
  const problem = `is a file of Hive, which cannot read the ${unreadable.type.name} that parquet() writes in the column "${unreadable.path}"`;
  return { kind: 'type', problem, remedy: USE_HIVE };
}

/** Returns true if a column, or a part of one, has the type `name`. */
export function hasType(columns: readonly Field[], name: 'day' | 'datetime'): boolean {
  return columns.flatMap(scalarsOf).some(({ type }) => type.name === name);
}

function scalarsOf(field: Field): Field<ScalarType>[] {
  return isScalar(field) ? [field] : childrenOf(field).flatMap(scalarsOf);
}

function isIntegerDecimal({ converted_type: converted, type }: Partial<SchemaElement>): boolean {
  return converted === 'DECIMAL' && type !== 'FIXED_LEN_BYTE_ARRAY';
}

function isInt64Time({ logical_type: logical }: Partial<SchemaElement>): boolean {
  return logical?.type === 'TIMESTAMP';
}

/**
 * Returns true if Hive or `hive()` wrote a file, and may have counted its days in the hybrid
 * calendar.
 */
export function hasHiveCalendar({ writer }: Footer): boolean {
  return writer.rootName === HIVE_ROOT_NAME && findCalendar(writer, 'DateTime') !== 'gregorian';
}

/**
 * Finds a column whose statistics show a day such as 0001-01-01. From `parquet()`, Hive would read
 * it as 0001-01-03.
 */
export function findJulianDays({ columns, groups }: Footer): Misfit | undefined {
  const kinds = columns.flatMap(leavesOf).map(({ element }) => kindOf(element));
  const dayChunks = groups.flatMap(({ chunks }) =>
    chunks.flat().filter((_, at) => kinds[at] === 'DATE'),
  );
  const julian = dayChunks.find(hasJulianDay);
  if (julian === undefined) return undefined;
  const problem = `has days before 1582-10-15 in the column "${julian.meta.path_in_schema[0]}", which Hive counts in another calendar than parquet()`;
  return { kind: 'type', problem, remedy: USE_HIVE };
}

function hasJulianDay({ meta }: Chunk): boolean {
  const least = meta.statistics?.min_value ?? meta.statistics?.min;
  const days = least instanceof Date ? least.getTime() / DAY_MS : Number(least);
  return days < FIRST_GREGORIAN_DAY;
}

/**
 * Checks the zone of `hive()` against the one that a file names. Hive 2 and Spark show all files in
 * one zone.
 */
export function findOtherZone(
  { writer }: Footer,
  columns: readonly Field[],
  timeZone: string | undefined,
): Misfit | undefined {
  const stored = writer.properties.get(WRITER_ZONE_KEY);
  if (!hasType(columns, 'datetime') || stored === undefined || timeZone === undefined)
    return undefined;
  if (haveSameOffsets(stored, timeZone)) return undefined;
  return {
    kind: 'type',
    problem: `has times from the zone ${stored}, and the output from ${timeZone}`,
    remedy: `Write the output with \`timeZone: '${stored}'\`, unless that is not the zone of Hive's servers.`,
  };
}

/**
 * Checks the order of an output's columns, if Impala wrote the file. By default, Impala finds a
 * column by its position.
 */
export function findMovedForImpala(footer: Footer, columns: readonly Field[]): Misfit | undefined {
  if (!footer.writer.createdBy.startsWith('impala')) return undefined;
  const names = footer.columns.map(({ element }) => element.name.toLowerCase());
  const moved = names.findIndex((name, at) => name !== columns[at]?.name.toLowerCase());
  if (moved < 0) return undefined;
  return {
    kind: 'layout',
    problem: `is a file of Impala, which finds "${names[moved]}" only as column ${moved + 1}`,
    remedy: "List the columns of the output in the table's order. A new column comes last.",
  };
}
