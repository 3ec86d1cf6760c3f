// Finds by how much a time zone is ahead of UTC. All times are milliseconds since 1970.
//
// The offsets come from `Intl`, because some builds of Node have no Temporal. So they are those of
// Node's ICU, and two builds of Node can differ on a zone that has just changed its rules.
import { DAY_MS } from './time-text.ts';

/** Returns the milliseconds by which a zone is ahead of UTC at an instant. */
export type OffsetAt = (instant: number) => number;

/** The offset `before` applies until the instant `change`, and `after` from then on. */
interface OffsetChange {
  readonly before: number;
  readonly change: number;
  readonly after: number;
}

/** No zone has changed its offset before this time. */
const START_OF_1800 = -5_364_662_400_000;
/** Later rules only repeat earlier ones, or are forecasts. */
const START_OF_2050 = 2_524_608_000_000;
const START_OF_10001 = 253_433_923_200_000;
/** No zone changes its offset twice within this time. */
const SPAN_MS = 3 * DAY_MS;
const CACHED_SPANS_MAX = 65_536;

const offsetsByZone = new Map<string, OffsetAt>();

/** Returns the offsets of a zone, or undefined if `Intl` does not know it. */
export function findOffsets(zone: string): OffsetAt | undefined {
  if (!offsetsByZone.has(zone)) {
    const lookUp = createLookUp(zone);
    if (lookUp !== undefined) offsetsByZone.set(zone, cachedBySpan(lookUp));
  }
  return offsetsByZone.get(zone);
}

/** Returns the zones that `findOffsets` has found in this thread. */
export function listUsedZones(): string[] {
  return [...offsetsByZone.keys()];
}

/** Returns the changes of a zone's offset until 2050, or undefined if `Intl` does not know it. */
export function listOffsetChanges(zone: string): OffsetChange[] | undefined {
  const lookUp = createLookUp(zone);
  if (lookUp === undefined) return undefined;
  const changes: OffsetChange[] = [];
  let offset = lookUp(START_OF_1800);
  for (let start = START_OF_1800; start < START_OF_2050; start += SPAN_MS) {
    const next = lookUp(start + SPAN_MS);
    if (next !== offset) changes.push(searchChange(lookUp, start, offset, next));
    offset = next;
  }
  return changes;
}

/** Returns the first instant with a local time, or undefined if the clocks skip it. */
export function findInstant(offsetAt: OffsetAt, local: number): number | undefined {
  // The offset that applies is that of the day before, or that of the day after.
  const before = offsetAt(local - DAY_MS);
  if (offsetAt(local - before) === before) return local - before;
  const after = offsetAt(local + DAY_MS);
  return offsetAt(local - after) === after ? local - after : undefined;
}

/** Parses `UTC`, `Z`, `GMT+8`, `+05:30` or `GMT-04:56:02`. */
export function parseOffset(text: string): number | undefined {
  if (/^(Z|(Etc\/)?(GMT|UTC))$/.test(text)) return 0;
  const match = /^(?:GMT|UTC)?([+-])([01]?\d|2[0-3])(?::([0-5]\d)(?::([0-5]\d))?)?$/.exec(text);
  if (match === null) return undefined;
  const [, sign, hours, minutes = 0, seconds = 0] = match;
  const distance = 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  return sign === '-' ? -distance : distance;
}

function createLookUp(timeZone: string): OffsetAt | undefined {
  let format: (instant: number) => string;
  try {
    const options = { timeZone, timeZoneName: 'longOffset', second: 'numeric' } as const;
    const formatter = new Intl.DateTimeFormat('en-US', options);
    format = formatter.format.bind(formatter);
  } catch {
    return undefined;
  }
  const parsed = new Map<string, number | undefined>();
  return (instant) => {
    // A corrupt file may have any time, and `Intl` throws outside the range of a Date.
    const printed = format(Math.min(Math.max(instant, START_OF_1800), START_OF_10001));
    const text = printed.slice(printed.indexOf('GMT')); // as in `0 GMT-05:00`
    const offset = parsed.getOrInsertComputed(text, parseOffset);
    if (offset === undefined) throw new Error(`the offset in "${printed}" is not understood`);
    return offset;
  };
}

/** Caches `lookUp`, which takes several microseconds. */
function cachedBySpan(lookUp: OffsetAt): OffsetAt {
  const spans = new Map<number, OffsetChange>();
  return (instant) => {
    const span = Math.floor(instant / SPAN_MS);
    let offsets = spans.get(span);
    if (offsets === undefined) {
      if (spans.size === CACHED_SPANS_MAX) spans.clear();
      // A span shares each of its ends with a neighbor.
      offsets = searchChange(
        lookUp,
        span * SPAN_MS,
        spans.get(span - 1)?.after,
        spans.get(span + 1)?.before,
      );
      spans.set(span, offsets);
    }
    return instant < offsets.change ? offsets.before : offsets.after;
  };
}

/**
 * Finds the second at which the offset changes in the three days from `start`, by bisection.
 * `before` and `after` are the offsets at their ends.
 */
export function searchChange(
  lookUp: OffsetAt,
  start: number,
  before: number = lookUp(start),
  after: number = lookUp(start + SPAN_MS),
): OffsetChange {
  let low = start;
  let high = start + SPAN_MS;
  if (before === after) return { before, change: high, after };
  while (high - low > 1000) {
    const middle = 1000 * Math.floor((low + high) / 2000);
    if (lookUp(middle) === before) low = middle;
    else high = middle;
  }
  return { before, change: high, after };
}
