// Converts between instants and local times in a named zone, as Java does. It never uses the
// machine's own zone.
//
// All times are milliseconds since 1970. A local time is counted as if it were UTC: in New York,
// the instant 2016-01-16T04:30Z has the local time 2016-01-15T23:30, which is five hours less.
//
// A zone's rules come from Node's ICU, so two versions of Node can differ on a zone that has just
// changed its rules.
import { DAY_MS } from '../types/time-text.ts';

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

/** Returns the milliseconds by which a zone is ahead of UTC at an instant. */
type OffsetAt = (instant: number) => number;

export const START_OF_1900 = -2_208_988_800_000;
const START_OF_10001 = 253_433_923_200_000;
/** No zone has changed its offset before this time. */
const START_OF_1800 = -5_364_662_400_000;
/**
 * A winter and a summer of the same recent year. The smaller of their offsets is the standard time.
 */
const JANUARY_2025 = 1_735_689_600_000;
const JULY_2025 = 1_751_328_000_000;
const CACHED_DAYS_MAX = 65_536;

export const UTC: TimeZone = { toLocal: (instant) => instant, toInstant: (local) => local };

const offsetsByZone = new Map<string, OffsetAt | undefined>();

/**
 * Finds a zone such as `Europe/Oslo` or `GMT+08:00`. Returns undefined if there is none, and `UTC`
 * for a fixed offset of 0.
 */
export function findTimeZone(name: string, rules: ZoneRules): TimeZone | undefined {
  const fixed = parseOffset(name);
  if (fixed !== undefined) return fixed === 0 ? UTC : createZone(() => fixed);
  if (!offsetsByZone.has(name)) offsetsByZone.set(name, loadOffsets(name));
  const offsetAt = offsetsByZone.get(name);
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
  const toLocal = (instant: number): number => instant + offsetAt(instant);
  return {
    toLocal,
    toInstant(local) {
      // The offset that applies is that of the day before, or that of the day after.
      const early = local - offsetAt(local - DAY_MS);
      if (toLocal(early) === local) return early;
      const late = local - offsetAt(local + DAY_MS);
      return toLocal(late) === local ? late : undefined;
    },
  };
}

/** Parses `UTC`, `Z`, `GMT+8`, `+05:30` or `GMT-04:56:02`. */
function parseOffset(text: string): number | undefined {
  if (/^(Z|(Etc\/)?(GMT|UTC))$/.test(text)) return 0;
  const match = /^(?:GMT|UTC)?([+-])([01]?\d)(?::([0-5]\d)(?::([0-5]\d))?)?$/.exec(text);
  if (match === null) return undefined;
  const [, sign, hours, minutes = 0, seconds = 0] = match;
  const distance = 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  return sign === '-' ? -distance : distance;
}

/** Takes a zone's offsets from `Intl`. Returns undefined if `Intl` does not know the zone. */
function loadOffsets(timeZone: string): OffsetAt | undefined {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
  const offsetAt = cachedByDay((instant) => {
    const printed = format.format(instant); // such as `1/15/2016, GMT-05:00`
    const offset = parseOffset(printed.slice(printed.indexOf('GMT')));
    if (offset === undefined) throw new Error(`the offset in "${printed}" is not understood`);
    return offset;
  });
  // A corrupt file may have any time, and `Intl` throws outside the range of a Date.
  return (instant) => offsetAt(Math.min(Math.max(instant, START_OF_1800), START_OF_10001));
}

/**
 * The offsets within one day of UTC. `before` applies until the instant `change`, and `after` from
 * then on.
 */
interface DayOffsets {
  readonly before: number;
  readonly change: number;
  readonly after: number;
}

/**
 * Caches `lookUp`, which takes several microseconds. A zone changes its offset at most once in a
 * day.
 */
function cachedByDay(lookUp: OffsetAt): OffsetAt {
  const days = new Map<number, DayOffsets>();
  return (instant) => {
    const day = Math.floor(instant / DAY_MS);
    let offsets = days.get(day);
    if (offsets === undefined) {
      if (days.size === CACHED_DAYS_MAX) days.clear();
      offsets = searchChange(lookUp, day * DAY_MS);
      days.set(day, offsets);
    }
    return instant < offsets.change ? offsets.before : offsets.after;
  };
}

/** Finds the instant at which the offset changes in a day, by bisection. */
function searchChange(lookUp: OffsetAt, midnight: number): DayOffsets {
  let low = midnight;
  let high = midnight + DAY_MS;
  const before = lookUp(low);
  const after = lookUp(high);
  if (before === after) return { before, change: high, after };
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (lookUp(middle) === before) low = middle;
    else high = middle;
  }
  return { before, change: high, after };
}
