// Converts between instants and the local times of a zone. Both are milliseconds since 1970.
import { describeValue, InvalidValueError, isPlainObject } from '@lisping/core';
import { DAY_MS } from './time-text.ts';
import { cached } from './times.ts';
import { findInstant, findOffsets, searchChange } from './zone-offsets.ts';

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
  /** Like `toInstant`, but a local time that the clocks skip gives the end of the gap. */
  toStart(local: number): number;
}

const unchanged = (time: number): number => time;

export const UTC: Zone = { toLocal: unchanged, toInstant: unchanged, toStart: unchanged };

/**
 * The abbreviations that are not IANA zones. `Intl` accepts some of them, but takes `BST` for
 * Bangladesh and `AST` for Alaska.
 */
const ABBREVIATION = /^(?!CET|EET|EST|GMT|HST|MET|MST|UCT|WET)[A-Z]{2}T$/i;

const loadZone = cached((id: string): Zone | undefined => {
  if (id === 'UTC') return UTC; // avoids Intl, which is slow to load
  const offsetAt = ABBREVIATION.test(id) ? undefined : findOffsets(id);
  if (offsetAt === undefined) return undefined;
  return {
    toLocal: (instant) => instant + offsetAt(instant),
    toInstant: (local) => findInstant(offsetAt, local) ?? local - offsetAt(local - DAY_MS),
    toStart: (local) =>
      findInstant(offsetAt, local) ?? searchChange(offsetAt, local - DAY_MS).change,
  };
});

const ZONE_HINT = "Pass a zone as in `{ zone: 'Europe/Oslo' }`.";

/** Returns the zone in the options of the function `name`, or else the zone `fallback`, or UTC. */
export function readZone(name: string, options: unknown, fallback?: string): Zone {
  const given = findZoneOption(name, options);
  const id = given === undefined ? fallback : given;
  if (id === undefined) return UTC;
  const zone = typeof id === 'string' ? loadZone(id) : undefined;
  if (zone !== undefined) return zone;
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
