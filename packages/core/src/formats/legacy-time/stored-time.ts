// Undoes what the writer of a Parquet or Avro file has done to its days and times.
//
// For example, Hive 2 in New York stores the time 0001-01-01 00:00 as the instant five hours later,
// and counts that instant in the hybrid calendar. The file's metadata says how it counts, and a
// `TimeRule` decides what a format makes of that. `parquet()` only corrects the calendar, while
// `hive()` also returns to the local time.
import { millisecondOf } from '../types/exact-values.ts';
import type { Field } from '../types/column-type.ts';
import { DAY_MS } from '../types/time-text.ts';
import {
  createToGregorian,
  type AdjustTime,
  type Calendar,
  type FileCalendar,
} from './file-calendar.ts';
import { findTimeZone, START_OF_1900, type TimeZone, type ZoneRules } from './time-zone.ts';

/** A `local` time is stored as a clock showed it, and an `instant` has been converted to UTC. */
export type TimeKind = 'day' | 'local' | 'instant';

/**
 * The key-value metadata of a file. Hive and Spark use the same keys for zones in Parquet and in
 * Avro.
 */
export type FileProperties = ReadonlyMap<string, string>;

/** How one file stores one column of days or times. */
export interface StoredTime extends FileCalendar {
  readonly kind: TimeKind;
  readonly properties: FileProperties;
}

/**
 * Returns undefined if the stored values are right. `declared` is absent for a column that no
 * schema names.
 */
export type TimeRule = (stored: StoredTime, declared: Field | undefined) => AdjustTime | undefined;

/** The zone of the Hive server that wrote a file. Hive records it from version 3.1.2. */
export const WRITER_ZONE_KEY = 'writer.time.zone';

/** The rule of `parquet()` and `avro()`: a value keeps the date that its writer meant. */
export const correctCalendar: TimeRule = (stored) => {
  const { kind, properties } = stored;
  const toGregorian = createToGregorian(stored);
  if (toGregorian === undefined) return undefined;
  const name = properties.get(WRITER_ZONE_KEY) ?? properties.get('org.apache.spark.timeZone');
  if (kind !== 'instant' || name === undefined) return toGregorian;
  // The writer has kept the local time in its zone, and so must the way back.
  const writerZone = resolveStoredZone(name, chooseZoneRules(stored));
  const trueZone = resolveStoredZone(name, 'java.time');
  return (time) => {
    if (time >= START_OF_1900) return time;
    return trueZone.toInstant(toGregorian(writerZone.toLocal(time))) ?? time;
  };
};

/** Returns the rules by which the writer has converted local times to UTC. */
export function chooseZoneRules({ calendar, properties }: StoredTime): ZoneRules {
  const isLegacy = properties.get('writer.zone.conversion.legacy');
  if (isLegacy !== undefined) return isLegacy === 'true' ? 'java.util' : 'java.time';
  // Hive had moved to `java.time` before it began to record its zone.
  return calendar === 'gregorian' || properties.has(WRITER_ZONE_KEY) ? 'java.time' : 'java.util';
}

/**
 * Finds a zone that a file names. Throws a plain `Error`, as for other corrupt metadata, if it is
 * unknown.
 */
export function resolveStoredZone(name: string, rules: ZoneRules): TimeZone {
  const zone = findTimeZone(name, rules);
  if (zone === undefined) throw new Error(`its time zone ${JSON.stringify(name)} is unknown`);
  return zone;
}

/**
 * Returns the calendar of a file that names the version of Spark that wrote it. Spark moved to the
 * Gregorian calendar in version 3.0, and for INT96 in 3.1. Later versions add a key if they were
 * told to keep the old one.
 */
export function findSparkCalendar(
  properties: FileProperties,
  values: 'INT96' | 'DateTime',
): Calendar | undefined {
  if (properties.has(`org.apache.spark.legacy${values}`)) return 'hybrid';
  const version = properties.get('org.apache.spark.version');
  if (version === undefined) return undefined;
  return Number.parseFloat(version) < (values === 'INT96' ? 3.1 : 3) ? 'hybrid' : 'gregorian';
}

/**
 * Returns the calendar of a file from Hive 3.1.2 or later. Hive 4 names its calendar under
 * `prolepticKey`. Hive 3.1 has the Gregorian one, and names only its zone.
 */
export function findHiveCalendar(
  properties: FileProperties,
  prolepticKey: string,
): Calendar | undefined {
  const isProleptic = properties.get(prolepticKey);
  if (isProleptic !== undefined) return isProleptic === 'true' ? 'gregorian' : 'hybrid';
  return properties.has(WRITER_ZONE_KEY) ? 'gregorian' : undefined;
}

/** Adjusts a number of days since 1970. */
export function adjustDay(days: number, adjust: AdjustTime): number {
  return adjust(days * DAY_MS) / DAY_MS;
}

/** Adjusts a time that has `perMillisecond` units in a millisecond, and keeps its finer digits. */
export function adjustFineTime(time: bigint, perMillisecond: bigint, adjust: AdjustTime): bigint {
  const millisecond = Number(millisecondOf(time, perMillisecond));
  const shift = adjust(millisecond) - millisecond;
  return shift === 0 ? time : time + BigInt(shift) * perMillisecond;
}
