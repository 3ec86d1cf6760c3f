// Hive's TIMESTAMP is a local time, and so a `datetime`. Text and ORC store it as such. For Parquet
// and Avro, Hive converts it from the server's zone to UTC, and converts it back when it reads the
// file.
//
// A local time in a column that is declared as an instant is an error. A table of mixed formats
// would otherwise be off by its zone in only some rows.
import { LispingError } from '@lisping/core';
import { createToGregorian, type AdjustTime } from '../legacy-time/file-calendar.ts';
import {
  chooseZoneRules,
  correctCalendar,
  resolveStoredZone,
  WRITER_ZONE_KEY,
  type StoredTime,
  type TimeRule,
} from '../legacy-time/stored-time.ts';
import type { Field } from '../types/column-type.ts';

/**
 * Creates the rule of `hive()`. `timeZone` is its option, which applies to the files that name no
 * zone.
 */
export function createTimeRule(timeZone: string | undefined): TimeRule {
  return (found, declared) => {
    // In a table of Hive, Avro without any mark is most likely from Hive 2.
    const stored: StoredTime =
      found.calendar === 'assumed-gregorian' ? { ...found, calendar: 'assumed-hybrid' } : found;
    if (declared === undefined || stored.kind === 'day') return correctCalendar(stored, declared);
    assertNotString(stored.file, declared);
    if (stored.kind === 'local' && isInstant(declared)) throw localTimeError(stored.file, declared);
    if (stored.kind === 'local' || isInstant(declared)) return correctCalendar(stored, declared);
    const zoneName = stored.properties.get(WRITER_ZONE_KEY) ?? timeZone;
    if (zoneName === undefined) throw missingZoneError(stored.file, `column "${declared.path}"`);
    return createToLocal(stored, zoneName);
  };
}

function createToLocal(stored: StoredTime, zoneName: string): AdjustTime {
  const zone = resolveStoredZone(zoneName, chooseZoneRules(stored));
  const toGregorian = createToGregorian(stored);
  if (toGregorian === undefined) return (instant) => zone.toLocal(instant);
  return (instant) => toGregorian(zone.toLocal(instant));
}

/**
 * Refuses to read a stored time as a string, which would not be spelled as in the table's text
 * files.
 */
export function assertNotString(file: string, { path, type }: Field): void {
  if (type.name !== 'string') return;
  throw new LispingError(
    'LISPING_E_FORMAT',
    `Column "${path}" is declared as a string, but ${file} stores it as a TIMESTAMP`,
    {
      hint: "Declare it as 'datetime?'. If it has nanoseconds, first copy the table in Hive, with `CAST(… AS STRING)` for this column.",
    },
  );
}

export function isInstant({ type }: Field): boolean {
  return type.name === 'timestamp' || type.name === 'date';
}

/**
 * The error for a local time in a column that is declared as an instant, which would be off by the
 * cluster's zone.
 */
export function localTimeError(file: string, { path, type }: Field): LispingError {
  return new LispingError(
    'LISPING_E_FORMAT',
    `Column "${path}" is declared as a ${type.name}, which is in UTC, but ${file} has local times`,
    { hint: "Declare it as 'datetime?', which is Hive's TIMESTAMP." },
  );
}

/** `subject` is what needs the zone, such as `column "seen"`. */
export function missingZoneError(file: string, subject: string): LispingError {
  return new LispingError(
    'LISPING_E_FORMAT',
    `${file} does not say from which time zone Hive has converted ${subject}`,
    {
      hint: "Pass the zone of Hive's servers, as in `hive({ schema, timeZone: 'America/New_York' })`. In Hive, `SET system:user.timezone` shows it.",
    },
  );
}
