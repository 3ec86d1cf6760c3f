// Decodes a DATE column. ORC has no dictionaries of dates, but converting each value would cost
// more than decoding it. So a range of consecutive days serves as one: with the range from 8,192,
// the days 8,200 and 8,193 have the keys 8 and 1.
import type { SchemaElement } from 'hyparquet';
import type { AdjustTime } from '../legacy-time/file-calendar.ts';
import { adjustDay } from '../legacy-time/stored-time.ts';
import { openIntegers } from './integer-runs.ts';
import { narrow } from './longs.ts';
import type { NextValues, PhysicalValues } from './physical.ts';
import type { ColumnStreams } from './stripe.ts';

export const DATE: SchemaElement = { name: '', type: 'INT32', converted_type: 'DATE' };
/**
 * The range grows in steps of so many days, since it is converted again each time. A shorter page
 * does not use it.
 */
const RANGE_STEP = 1024;
/** The range stays within so many days of 1970. Both calendars agree there. */
const DISTANCE_MAX = 32_768;

export function openDates(streams: ColumnStreams, toGregorian: AdjustTime | undefined): NextValues {
  const nextDays = openIntegers(streams, 'data', 'signed');
  const range = new DayRange();
  const convert = (days: Int32Array): Int32Array =>
    toGregorian === undefined ? days : days.map((day) => adjustDay(day, toGregorian));
  return (count) => {
    const days = narrow(nextDays(count));
    return () => range.encode(days) ?? { element: DATE, values: convert(days) };
  };
}

class DayRange {
  #first = DISTANCE_MAX;
  #last = -DISTANCE_MAX;
  #values = new Int32Array(0);

  /**
   * Overwrites `days` with their keys. Returns null if they are few, or if one is far from 1970.
   */
  encode(days: Int32Array): PhysicalValues | null {
    if (days.length < RANGE_STEP) return null;
    let min = this.#first;
    let max = this.#last;
    for (let at = 0; at < days.length; at++) {
      min = Math.min(min, days[at]!);
      max = Math.max(max, days[at]!);
    }
    if (min < -DISTANCE_MAX || max > DISTANCE_MAX) return null;
    if (min < this.#first || max > this.#last) this.#grow(min, max);
    for (let at = 0; at < days.length; at++) days[at]! -= this.#first;
    return { element: DATE, values: this.#values, keys: days };
  }

  #grow(min: number, max: number): void {
    this.#first = RANGE_STEP * Math.floor(min / RANGE_STEP);
    this.#last = RANGE_STEP * Math.ceil(max / RANGE_STEP);
    this.#values = new Int32Array(this.#last - this.#first + 1).map((_, at) => this.#first + at);
  }
}
