// Converts the days and times of a Parquet, Avro or ORC file from its calendar, and warns if that
// is only assumed.
//
// For example, the stored day -719,162 is 0001-01-01 if Hive 3.1 wrote it, and 0001-01-03 if Spark
// 2 did. Their ORC files have no mark that tells them apart.
//
// There is no option for the calendar, since one table may have files of both calendars, and
// readers of both.
import type { FormatContext } from '@lisping/core';
import { hasFourDigitYear, printDate } from '../types/time-text.ts';
import { fromHybridTime } from './hybrid-calendar.ts';

/** A calendar is assumed if writers with either calendar produce the file's metadata. */
export type Calendar = 'gregorian' | 'hybrid' | 'assumed-gregorian' | 'assumed-hybrid';

/** Converts a stored day or time to the one that a row has. Both are milliseconds since 1970. */
export type AdjustTime = (stored: number) => number;

export interface FileCalendar {
  readonly file: string;
  readonly calendar: Calendar;
  readonly context: Pick<FormatContext, 'warn'>;
}

const USE_HIVE =
  'If Hive before 3.1 or Spark 2 wrote the file, read it with hive(). If its writer follows the Avro specification, the day is right.';

/**
 * Returns the conversion to Lisping's calendar, or undefined if the file is known to have that
 * calendar.
 */
export function createToGregorian({
  file,
  calendar,
  context,
}: FileCalendar): AdjustTime | undefined {
  if (calendar === 'gregorian') return undefined;
  if (calendar === 'hybrid') return fromHybridTime;
  const isHybrid = calendar === 'assumed-hybrid';
  return (stored) => {
    const converted = fromHybridTime(stored);
    if (converted === stored) return stored;
    const chosen = isHybrid ? converted : stored;
    const other = isHybrid ? stored : converted;
    context.warn('LISPING_W_CALENDAR.read', () => ({
      message: `${file} does not name its calendar, so what was read as ${describeDay(chosen)} may mean ${describeDay(other)}`,
      ...(!isHybrid && { hint: USE_HIVE }),
    }));
    return chosen;
  };
}

function describeDay(time: number): string {
  return hasFourDigitYear(time)
    ? printDate(new Date(time)).slice(0, 10)
    : 'a day before the year 0';
}
