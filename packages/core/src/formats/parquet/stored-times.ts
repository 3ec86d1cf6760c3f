// Finds out from a Parquet file's footer how it stores days and times, and adjusts the values of
// its pages.
import type { DecodedArray, SchemaElement } from 'hyparquet';
import type { AdjustTime, Calendar } from '../legacy-time/file-calendar.ts';
import {
  adjustDay,
  adjustFineTime,
  findHiveCalendar,
  findSparkCalendar,
  type StoredTime,
} from '../legacy-time/stored-time.ts';
import type { WriterNotes } from './footer.ts';
import { DAY_NS, JULIAN_DAY_OF_1970, isLocalTime, kindOf } from './values.ts';

/** The name that Hive gives to the root of a Parquet schema. */
export const HIVE_ROOT_NAME = 'hive_schema';
/**
 * Hive 3.1 writes Gregorian days with this library, but Spark 3.0 and 3.1 use it for the hybrid
 * days of Hive 2's serde.
 */
const LIBRARY_OF_HIVE_3_1 = 'parquet-mr version 1.10.';

const NANOSECONDS_PER_MILLISECOND = 1_000_000n;
const UNITS_PER_MILLISECOND: Readonly<Record<string, bigint>> = {
  TIMESTAMP_MILLIS: 1n,
  TIMESTAMP_MICROS: 1000n,
  TIMESTAMP_NANOS: NANOSECONDS_PER_MILLISECOND,
};

/** Returns undefined for a leaf that holds neither days nor times. */
export function describeTime(
  element: SchemaElement,
  writer: WriterNotes,
): Pick<StoredTime, 'kind' | 'calendar'> | undefined {
  const kind = kindOf(element);
  if (kind === 'DATE') return { kind: 'day', calendar: findCalendar(writer, 'DateTime') };
  if (kind === 'INT96') {
    // INT96 does not say whether it is in UTC. Hive decides by the writer's name, since Impala
    // stores local times.
    const isInUtc = writer.createdBy.startsWith('parquet-mr');
    return { kind: isInUtc ? 'instant' : 'local', calendar: findCalendar(writer, 'INT96') };
  }
  if (!Object.hasOwn(UNITS_PER_MILLISECOND, kind)) return undefined;
  // Hive and Spark have written local times only since they left the hybrid calendar, and never
  // rebase them.
  if (isLocalTime(element)) return { kind: 'local', calendar: 'gregorian' };
  return { kind: 'instant', calendar: findCalendar(writer, 'DateTime') };
}

/** Returns the calendar of a file's INT96 times, or of its days and other times. */
export function findCalendar(
  { createdBy, rootName, properties }: WriterNotes,
  values: 'INT96' | 'DateTime',
): Calendar {
  const marked =
    findSparkCalendar(properties, values) ?? findHiveCalendar(properties, 'writer.date.proleptic');
  if (marked !== undefined) return marked;
  // Hive before 3.1.2 and Spark before 2.4.6 leave no other mark than the name of the root.
  if (rootName === HIVE_ROOT_NAME)
    return createdBy.startsWith(LIBRARY_OF_HIVE_3_1) ? 'assumed-hybrid' : 'hybrid';
  return rootName === 'spark_schema' ? 'hybrid' : 'gregorian';
}

/**
 * Returns the physical values of a page or a dictionary as a writer with Lisping's conventions
 * would store them.
 */
export function adjustTimes(
  element: SchemaElement,
  values: DecodedArray,
  adjust: AdjustTime,
): DecodedArray {
  const kind = kindOf(element);
  const unit = UNITS_PER_MILLISECOND[kind];
  if (kind === 'DATE' && values instanceof Int32Array)
    return values.map((days) => adjustDay(days, adjust));
  if (unit !== undefined && values instanceof BigInt64Array)
    return values.map((time) => adjustFineTime(time, unit, adjust));
  // The other times have 12 bytes, and are decoded to an array of bigints.
  return (values as bigint[]).map((time) =>
    unit === undefined ? adjustInt96(time, adjust) : adjustFineTime(time, unit, adjust),
  );
}

/**
 * An INT96 has a Julian day number in its upper 32 bits, and the nanoseconds since midnight in the
 * others.
 */
function adjustInt96(value: bigint, adjust: AdjustTime): bigint {
  const sinceMidnight = BigInt.asUintN(64, value);
  if (sinceMidnight >= DAY_NS) return value; // the conversion reports it
  const stored = ((value >> 64n) - JULIAN_DAY_OF_1970) * DAY_NS + sinceMidnight;
  const adjusted = adjustFineTime(stored, NANOSECONDS_PER_MILLISECOND, adjust);
  if (adjusted === stored) return value;
  const sinceOrigin = adjusted + JULIAN_DAY_OF_1970 * DAY_NS;
  return ((sinceOrigin / DAY_NS) << 64n) + (sinceOrigin % DAY_NS);
}
