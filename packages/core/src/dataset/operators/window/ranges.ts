// Decides which rows are in a frame such as `{ range: { days: 6 } }`, by their sort keys. As in
// SQL, the frame of a row without a key holds just the rows without a key.
import {
  decimal,
  describeValue,
  InvalidValueError,
  isDate,
  isDecimal,
  Queue,
  type Decimal,
} from '@lisping/core';
import { countMicroseconds, readDuration } from '@lisping/core/formats';
import { isDescending } from '../../logical/expressions.ts';
import type { RangeFrame } from '../../logical/window-columns.ts';
import { getterOf } from '../keys.ts';
import type { Operator } from '../operator.ts';
import type { SlidingTotal } from './frame-totals.ts';

/** A sort key as a number. A time is its microseconds since 1970. */
type Position = number | Decimal;

/** Measures sort keys of one kind. */
interface Scale {
  positionOf(key: unknown): Position;
  /** Returns the position that lies the frame's width above (1) or below (-1) a key. */
  move(key: unknown, sign: 1 | -1): Position;
  /**
   * How far the bound of a later frame may lie behind that of an earlier one. A month before March
   * 30 at 23:00 is February 28 at 23:00, but a month before March 31 at 01:00 is that day at 01:00.
   */
  readonly slack: number;
}

/** Rows with equal sort keys. */
interface Ties {
  readonly position: Position | null;
  readonly count: number;
}

/** Moves the start of the frame. It takes the first of the next `count` rows, which are ties. */
type Advance = (row: unknown, count: number) => void;

const DAY_MICROSECONDS = 86_400e6;

/** Returns the function that starts a range for a new group, whose rows enter `total`. */
export function createRange(
  operator: Operator,
  { key, width }: RangeFrame,
): (total: SlidingTotal) => Advance {
  const get = getterOf(operator, key.selector);
  const scale = typeof width === 'string' ? createNumberScale(width) : createTimeScale(width);
  return (total) => {
    const held = new Queue<Ties>();
    /** The number of entries of `held` that lie before the frame. */
    let skipped = 0;
    return (row, count) => {
      const selected = get(row);
      const value = isDescending(selected) ? selected.descending : selected;
      // The direction in which the earlier rows lie.
      const back = key.isDescending === isDescending(selected) ? -1 : 1;
      const isBefore = ({ position }: Ties, bound: Position | null): boolean =>
        position === null || bound === null || back * compare(position, bound) > 0;

      const position = value === null ? null : scale.positionOf(value);
      const previous = held.at(held.length - 1)?.position ?? null;
      if (position !== null && previous !== null && back * compare(position, previous) > 0)
        throw new InvalidValueError(
          `the sort key ${describeValue(value)} is not in the order of its time`,
          'Times in several spellings or zones sort as text. Sort by `timestamp(…)` of the column.',
        );

      const bound = value === null ? null : scale.move(value, back);
      while (skipped > 0 && !isBefore(held.at(skipped - 1)!, bound))
        total.skipped -= held.at(--skipped)!.count;
      while (skipped < held.length && isBefore(held.at(skipped)!, bound))
        total.skipped += held.at(skipped++)!.count;

      const safeBound = typeof bound === 'number' ? bound + back * scale.slack : bound;
      for (; skipped > 0 && isBefore(held.at(0)!, safeBound); skipped--) {
        const leaving = held.shift()!.count;
        total.skipped -= leaving;
        for (let at = 0; at < leaving; at++) total.removeOldest();
      }
      held.push({ position, count });
    };
  };
}

function createNumberScale(width: string): Scale {
  const rounded = Number(width);
  const positionOf = (key: unknown): Position => {
    if (typeof key === 'number') return key;
    if (typeof key === 'bigint' || isDecimal(key)) return decimal(key);
    throw new InvalidValueError(
      `a range of ${width} needs a number as the sort key, got ${describeValue(key)}`,
      'For a time, pass a duration, as in `{ range: { days: 6 } }`.',
    );
  };
  return {
    slack: 0,
    positionOf,
    move(key, sign) {
      const position = positionOf(key);
      if (typeof position === 'number') return position + sign * rounded;
      return position.plus(decimal(width).times(sign));
    },
  };
}

function createTimeScale(width: unknown): Scale {
  const later = readDuration('window', width);
  const earlier = readDuration('window', width, -1);
  return {
    slack: later.months === 0 ? 0 : DAY_MICROSECONDS,
    positionOf(key) {
      if (typeof key === 'string' || isDate(key)) return countMicroseconds('window', key);
      throw new InvalidValueError(
        `a range of a duration needs a time as the sort key, got ${describeValue(key)}`,
        'For a number, write it as in `{ range: 100 }`.',
      );
    },
    move: (key, sign) => countMicroseconds('window', key, sign > 0 ? later : earlier),
  };
}

function compare(a: Position, b: Position): number {
  if (typeof a === 'number' && typeof b === 'number') return Number(a > b) - Number(a < b);
  return decimal(String(a)).compare(decimal(String(b)));
}
