// Decides which rows are in a frame such as `{ range: { days: 6 } }`, by their sort keys. As in
// SQL, a row without a key is at no distance from the others without one, and infinitely far from
// the rest.
//
// Each bound of the frame is the number of a row. It moves on from where it was for the previous
// row, so it passes each row about once.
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
import { isDescending, unwrapSortKey } from '../../logical/expressions.ts';
import { isMeasured, type RangeExtent, type RangeFrame } from '../../logical/window-columns.ts';
import { getterOf } from '../keys.ts';
import type { Operator } from '../operator.ts';
import type { Bounds, BoundsFinder, Framing, ReadRows, SortedRow } from './bounds.ts';

/** A sort key as a number. A time is its microseconds since 1970. */
type Position = number | Decimal;

/** Measures sort keys of one kind. */
interface Scale {
  positionOf(key: unknown): Position;
  /** Returns the position that lies the extent above (1) or below (-1) a key. */
  move(key: unknown, sign: 1 | -1): Position;
  /**
   * How far the bound of a later frame may lie behind that of an earlier one. A month before March
   * 30 at 23:00 is February 28 at 23:00, but a month before March 31 at 01:00 is that day at 01:00.
   */
  readonly slack: number;
}

/** A sort key. The rows that have it share one object. */
interface Key {
  readonly encoded: string;
  readonly value: unknown;
  /** Null if the value is null, or if no extent is measured. */
  readonly position: Position | null;
  /** 1 if the later rows have greater positions, and otherwise -1. */
  readonly direction: 1 | -1;
}

/** One side of a frame: the scale of its extent, or how far it reaches without one. */
type Side = Scale | 'ties' | 'unbounded';

interface Range {
  readonly before: Side;
  readonly after: Side;
  readonly onlyGrows: boolean;
  /** True if a bound may lie before that of the previous row. See `Scale.slack`. */
  readonly movesBack: boolean;
  readonly readKey: (row: SortedRow) => Key;
}

const DAY_MICROSECONDS = 86_400e6;

export function createRangeFraming(operator: Operator, frame: RangeFrame): Framing {
  const before = createSide(frame.before);
  const after = createSide(frame.after);
  const scale = [before, after].find((side) => typeof side === 'object');
  const get = frame.key && getterOf(operator, frame.key.selector);
  const readKey = ({ row, sortKey }: SortedRow): Key => {
    const selected = get?.(row) ?? null;
    const value = unwrapSortKey(selected);
    const position = value === null ? null : scale!.positionOf(value);
    const direction = frame.key?.isDescending === isDescending(selected) ? 1 : -1;
    return { encoded: sortKey, value, position, direction };
  };
  const movesBack = slackOf(before) + slackOf(after) > 0;
  const onlyGrows = before === 'unbounded' && !movesBack;
  const range = { before, after, onlyGrows, movesBack, readKey };
  return { onlyGrows, open: () => new RangeFinder(range) };
}

class RangeFinder implements BoundsFinder {
  readonly #range: Range;
  /** The key of each row that has been read, from the row with the number `#first` on. */
  readonly #keys = new Queue<Key>();
  #first = 0;
  #latest: Key | undefined;
  #bounds: Bounds = { start: 0, end: 0, firstNeeded: 0 };

  constructor(range: Range) {
    this.#range = range;
  }

  add(row: SortedRow): void {
    const previous = this.#latest;
    const key = previous?.encoded === row.sortKey ? previous : this.#range.readKey(row);
    const earlier = previous?.position ?? null;
    if (
      earlier !== null &&
      key.position !== null &&
      key.direction * compare(key.position, earlier) < 0
    )
      throw new InvalidValueError(
        `the sort key ${describeValue(key.value)} is not in the order of its time`,
        'Times in several spellings or zones sort as text. Sort by `timestamp(…)` of the column.',
      );
    this.#keys.push(key);
    this.#latest = key;
  }

  find(current: number, read: ReadRows): Bounds {
    const { before, after, onlyGrows } = this.#range;
    let { start, end, firstNeeded } = this.#bounds;
    if (before !== 'unbounded') {
      const slack = slackOf(before);
      start = this.#seek(start, current, read, before, -1);
      firstNeeded = slack === 0 ? start : this.#seek(firstNeeded, current, read, before, -1, slack);
    }
    end = after === 'unbounded' ? read(Infinity) : this.#seek(end, current, read, after, 1);
    end = Math.max(start, end);
    if (onlyGrows) firstNeeded = end;
    for (; this.#first < Math.min(firstNeeded, current); this.#first++) this.#keys.shift();
    this.#bounds = { start, end, firstNeeded };
    return this.#bounds;
  }

  /**
   * Returns the start (`sign` is -1) or the end (1) of the current row's frame, searching from the
   * row `from`. `margin` widens the extent.
   */
  #seek(
    from: number,
    current: number,
    read: ReadRows,
    side: Exclude<Side, 'unbounded'>,
    sign: 1 | -1,
    margin = 0,
  ): number {
    const own = this.#keys.at(current - this.#first)!;
    const outward = sign === own.direction ? 1 : -1;
    const moved = side === 'ties' || own.position === null ? null : side.move(own.value, outward);
    const bound = typeof moved === 'number' ? moved + outward * margin : moved;
    const isBeforeBound = (row: number): boolean => {
      const key = this.#keys.at(row - this.#first)!;
      let order = key === own ? 0 : row - current;
      if (bound !== null && key.position !== null)
        order = own.direction * compare(key.position, bound);
      // A row at the bound is in the frame, so it is before the end, but not before the start.
      return order < 0 || (order === 0 && sign > 0);
    };
    let row = from;
    if (this.#range.movesBack)
      while (row > this.#bounds.firstNeeded && !isBeforeBound(row - 1)) row--;
    while (read(row + 1) > row && isBeforeBound(row)) row++;
    return row;
  }
}

function createSide(extent: RangeExtent): Side {
  if (!isMeasured(extent)) return extent === null ? 'unbounded' : 'ties';
  return typeof extent === 'string' ? createNumberScale(extent) : createTimeScale(extent);
}

function slackOf(side: Side): number {
  return typeof side === 'object' ? side.slack : 0;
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
