// Decides which rows are in a frame such as `{ range: { days: 6 } }`, by their sort keys. As in
// SQL, the frame of a row without a key holds just the rows without a key.
import {
  decimal,
  describeValue,
  InvalidValueError,
  isDecimal,
  Queue,
  type Decimal,
} from '@lisping/core';
import { countMicroseconds, readDuration } from '@lisping/core/formats';
import { isDescending, type RangeFrame } from '../../logical/expressions.ts';
import { getterOf } from '../keys.ts';
import type { Operator } from '../operator.ts';

/** A sort key as a number. A time is its microseconds since 1970. */
type Position = number | Decimal;

/** Measures sort keys of one kind. */
interface Scale {
  positionOf(key: unknown): Position;
  /** Returns the position that lies the frame's width above (1) or below (-1) a key. */
  move(key: unknown, sign: 1 | -1): Position;
}

/**
 * Takes the first of the next `ties` rows, which have equal sort keys. Returns how many of the
 * earlier rows leave the frame.
 */
export type Advance = (row: unknown, ties: number) => number;

/** Returns the function that starts a range for a new group. */
export function createRange(operator: Operator, { key, width }: RangeFrame): () => Advance {
  const get = getterOf(operator, key.selector);
  const scale = typeof width === 'string' ? createNumberScale(width) : createTimeScale(width);
  return () => {
    const inFrame = new Queue<{ readonly position: Position | null; readonly ties: number }>();
    return (row, ties) => {
      const selected = get(row);
      const value = isDescending(selected) ? selected.descending : selected;
      // The direction in which the earlier rows lie.
      const back = key.isDescending === isDescending(selected) ? -1 : 1;
      const position = value === null ? null : scale.positionOf(value);
      const bound = value === null ? null : scale.move(value, back);
      const previous = inFrame.at(inFrame.length - 1)?.position ?? null;
      if (previous !== null && position !== null && back * compare(position, previous) > 0)
        throw new InvalidValueError(
          `the sort key ${describeValue(value)} is not in the order of its time`,
          'Times in several spellings or zones sort as text. Sort by `timestamp(…)` of the column.',
        );
      let left = 0;
      for (let oldest = inFrame.at(0); oldest !== undefined; oldest = inFrame.at(0)) {
        const { position: old } = oldest;
        if (old !== null && bound !== null && back * compare(old, bound) <= 0) break;
        left += oldest.ties;
        inFrame.shift();
      }
      inFrame.push({ position, ties });
      return left;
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
    positionOf: (key) => countMicroseconds('window', key),
    move: (key, sign) => countMicroseconds('window', key, sign > 0 ? later : earlier),
  };
}

function compare(a: Position, b: Position): number {
  if (typeof a === 'number' && typeof b === 'number') return Number(a > b) - Number(a < b);
  return decimal(String(a)).compare(decimal(String(b)));
}
