// Decodes a TIMESTAMP column to the local times that its writer was given.
//
// One stream has the seconds that have elapsed since 2015 began in the writer's zone, and another
// the nanoseconds. In New York, 2015-07-01T00:00 is stored as 181 days less one hour, since the
// clocks went forward in between.
import type { SchemaElement } from 'hyparquet';
import type { AdjustTime } from '../legacy-time/file-calendar.ts';
import type { TimeZone } from '../legacy-time/time-zone.ts';
import type { ScalarType } from '../types/column-type.ts';
import { TIME_MAX } from '../types/time-text.ts';
import { openIntegers } from './integer-runs.ts';
import { numberAt, setSafeInteger, type Longs } from './longs.ts';
import { createArray, type NextValues, type PhysicalValues } from './physical.ts';
import type { ColumnStreams } from './stripe.ts';

const START_OF_2015 = 1_420_070_400_000;
/** The lowest three bits of the stored nanoseconds choose a factor for the other bits. */
const NANOSECOND_FACTORS = [1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8];
/**
 * The types whose values do not depend on the unit from which they are converted. A string would
 * show it.
 */
const TIME_TYPES = ['datetime', 'timestamp', 'date'];

interface Clock {
  readonly zone: TimeZone;
  readonly toGregorian: AdjustTime | undefined;
  /** True for TIMESTAMP WITH LOCAL TIME ZONE, whose times are in UTC. */
  readonly isInstant: boolean;
}

/** Each local time since 1970 is the sum of its two parts. */
interface Times {
  readonly milliseconds: Float64Array;
  readonly nanoseconds: Int32Array;
}

export function openTimestamps(
  streams: ColumnStreams,
  clock: Clock,
  wanted: ScalarType | undefined,
): NextValues {
  const nextSeconds = openIntegers(streams, 'data', 'signed');
  const nextFractions = openIntegers(streams, 'secondary', 'unsigned');
  const takesMicroseconds = wanted !== undefined && TIME_TYPES.includes(wanted.name);
  return (count) => {
    const seconds = nextSeconds(count);
    const fractions = nextFractions(count);
    return () => {
      const times = decodeTimes(seconds, fractions, clock);
      return (
        (takesMicroseconds ? toMicroseconds(times, clock) : null) ?? toNanoseconds(times, clock)
      );
    };
  };
}

function decodeTimes(seconds: Longs, fractions: Longs, { zone, toGregorian }: Clock): Times {
  const epoch = zone.toInstant(START_OF_2015);
  if (epoch === undefined) throw new Error('its time zone skips the start of 2015');
  const count = seconds.length / 2;
  const milliseconds = new Float64Array(count);
  const nanoseconds = new Int32Array(count);
  for (let at = 0; at < count; at++) {
    const fraction = decodeNanoseconds(numberAt(fractions, at));
    const stored = epoch + 1000 * numberAt(seconds, at);
    // Writers divide milliseconds by 1,000 as Java does, which rounds up before 1970.
    const isRoundedUp = stored < 0 && fraction >= 1e6;
    const instant = isRoundedUp ? stored - 1000 : stored;
    // No Date holds a time beyond this range, so its row will report it.
    const local = Math.abs(instant) > TIME_MAX ? instant : zone.toLocal(instant);
    milliseconds[at] = toGregorian?.(local) ?? local;
    nanoseconds[at] = fraction;
  }
  return { milliseconds, nanoseconds };
}

/** The result may be negative, which is how Arrow writes some times before 1970. */
function decodeNanoseconds(stored: number): number {
  const nanoseconds = Math.floor(stored / 8) * NANOSECOND_FACTORS[stored & 7]!;
  if (Math.abs(nanoseconds) >= 1e9) throw new Error('a time has an invalid fraction of a second');
  return nanoseconds;
}

/**
 * A shortcut without bigints. Returns null if a time is finer than a microsecond, or centuries
 * from 1970.
 */
function toMicroseconds({ milliseconds, nanoseconds }: Times, clock: Clock): PhysicalValues | null {
  const longs = new Int32Array(2 * milliseconds.length);
  for (let at = 0; at < milliseconds.length; at++) {
    const fraction = nanoseconds[at]!;
    const microseconds = 1000 * milliseconds[at]! + fraction / 1000;
    if (fraction % 1000 !== 0 || !Number.isSafeInteger(microseconds)) return null;
    setSafeInteger(longs, at, microseconds);
  }
  return { element: elementWith('MICROS', clock), values: new BigInt64Array(longs.buffer) };
}

function toNanoseconds({ milliseconds, nanoseconds }: Times, clock: Clock): PhysicalValues {
  const timeAt = (at: number): bigint =>
    BigInt(milliseconds[at]!) * 1_000_000n + BigInt(nanoseconds[at]!);
  return { element: elementWith('NANOS', clock), values: createArray(milliseconds.length, timeAt) };
}

function elementWith(unit: 'MICROS' | 'NANOS', { isInstant }: Clock): SchemaElement {
  return {
    name: '',
    type: 'INT64',
    logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: isInstant, unit },
  };
}
