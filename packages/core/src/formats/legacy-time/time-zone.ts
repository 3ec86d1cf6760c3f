// Converts between instants and local times in a named zone, as Java does. It never uses the
// machine's own zone.
//
// All times are milliseconds since 1970. A local time is counted as if it were UTC: in New York,
// the instant 2016-01-16T04:30Z has the local time 2016-01-15T23:30, which is five hours less.
import { findInstant, findOffsets, parseOffset, type OffsetAt } from '../types/zone-offsets.ts';

/**
 * Which of Java's two libraries to follow. They differ only before 1900, where `java.time` knows a
 * zone's history, and `java.util` takes today's standard time. In 1800, New York is 4:56:02 behind
 * UTC in the first, and 5:00 in the second.
 */
export type ZoneRules = 'java.time' | 'java.util';

export interface TimeZone {
  toLocal(instant: number): number;
  /** Returns the first instant with this local time, or undefined if the clocks skip it. */
  toInstant(local: number): number | undefined;
}

export const START_OF_1900 = -2_208_988_800_000;
/**
 * A winter and a summer of the same recent year. The smaller of their offsets is the standard time.
 */
const JANUARY_2025 = 1_735_689_600_000;
const JULY_2025 = 1_751_328_000_000;

export const UTC: TimeZone = { toLocal: (instant) => instant, toInstant: (local) => local };

/**
 * Finds a zone such as `Europe/Oslo` or `GMT+08:00`. Returns undefined if there is none, and `UTC`
 * for a fixed offset of 0.
 */
export function findTimeZone(name: string, rules: ZoneRules): TimeZone | undefined {
  const fixed = parseOffset(name);
  if (fixed !== undefined) return fixed === 0 ? UTC : createZone(() => fixed);
  const offsetAt = findOffsets(name);
  if (offsetAt === undefined) return undefined;
  if (rules === 'java.time') return createZone(offsetAt);
  const standard = Math.min(offsetAt(JANUARY_2025), offsetAt(JULY_2025));
  return createZone((instant) => (instant < START_OF_1900 ? standard : offsetAt(instant)));
}

/**
 * Returns true if two zones agree in a recent winter and summer, as `US/Eastern` and
 * `America/New_York` do.
 */
export function haveSameOffsets(a: string, b: string): boolean {
  const first = findTimeZone(a, 'java.time');
  const second = findTimeZone(b, 'java.time');
  return [JANUARY_2025, JULY_2025].every((time) => first?.toLocal(time) === second?.toLocal(time));
}

function createZone(offsetAt: OffsetAt): TimeZone {
  return {
    toLocal: (instant) => instant + offsetAt(instant),
    toInstant: (local) => findInstant(offsetAt, local),
  };
}
