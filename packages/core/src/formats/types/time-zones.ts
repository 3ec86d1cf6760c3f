// Converts between instants and the local times of a zone. Both are milliseconds since 1970.
//
// Temporal knows the zones, but a call of it takes microseconds. So its answer is cached for each
// day on which the clocks do not change.
import { describeValue, InvalidValueError, isPlainObject } from '@lisping/core';
import { DAY_MS } from './time-text.ts';
import { cached } from './times.ts';

/** The options of the functions for times. */
export interface ZoneOptions {
  /**
   * An IANA time zone such as `'Europe/Oslo'`, or an offset such as `'+05:30'`. [default: UTC, or
   * the zone of a `ZonedDateTime`]
   */
  readonly zone?: string | undefined;
}

export interface Zone {
  toLocal(instant: number): number;
  /**
   * A local time that occurs twice gives the earlier instant. One that the clocks skip is moved
   * forward by the length of the gap.
   */
  toInstant(local: number): number;
}

export const UTC: Zone = { toLocal: (instant) => instant, toInstant: (local) => local };

const loadZone = cached((id: string): Zone => {
  const offsetAt = (instant: number): number =>
    Temporal.Instant.fromEpochMilliseconds(instant).toZonedDateTimeISO(id).offsetNanoseconds / 1e6;
  offsetAt(0); // throws for an unknown zone
  const offsetAtMidnight = cached((days: number) => offsetAt(days * DAY_MS));
  /** Returns the offset around a time, or undefined if the clocks change within a day or two. */
  const steadyOffset = (time: number): number | undefined => {
    const days = Math.floor(time / DAY_MS);
    const offset = offsetAtMidnight(days - 1);
    return offset === offsetAtMidnight(days + 2) ? offset : undefined;
  };
  return {
    toLocal: (instant) => instant + (steadyOffset(instant) ?? offsetAt(instant)),
    toInstant(local) {
      const offset = steadyOffset(local);
      if (offset !== undefined) return local - offset;
      const inUtc = Temporal.Instant.fromEpochMilliseconds(local).toZonedDateTimeISO('UTC');
      return inUtc.toPlainDateTime().toZonedDateTime(id).epochMilliseconds;
    },
  };
});

const ZONE_HINT = "Pass a zone as in `{ zone: 'Europe/Oslo' }`.";

/** Returns the zone in the options of the function `name`, or else the zone `fallback`, or UTC. */
export function readZone(name: string, options: unknown, fallback?: string): Zone {
  const given = findZoneOption(name, options);
  const id = given === undefined ? fallback : given;
  if (id === undefined) return UTC;
  try {
    if (typeof id === 'string') return loadZone(id);
  } catch {
    // It gets the error below.
  }
  throw new InvalidValueError(`${name}() does not know the zone ${describeValue(id)}`, ZONE_HINT);
}

function findZoneOption(name: string, options: unknown): unknown {
  // `list.map(day)` passes an index, and `dataset.map(day)` the context of the row.
  if (options === undefined || typeof options === 'number') return undefined;
  if (typeof options !== 'object' || options === null)
    throw new InvalidValueError(`${name}() got ${describeValue(options)} as options`, ZONE_HINT);
  if ('zone' in options) return options.zone;
  const [other] = isPlainObject(options) && !('counter' in options) ? Object.keys(options) : [];
  if (other === undefined) return undefined;
  throw new InvalidValueError(`${name}() has no option "${other}"`, ZONE_HINT);
}
