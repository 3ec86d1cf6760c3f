// Creates the aggregates of `aggregate()`, and implements count, min, max, minBy, maxBy, first,
// collect and user-defined folds.
//
// Rows arrive in any order, and no result may depend on that order. For example, `collect` gives
// [1, 2, 3] for the values 3, 1 and 2. To that end, `collect` and `first` keep "sortable rows":
// strings that consist of a sort key and the encoded row, so that comparing them orders the rows
// and also breaks ties.
import {
  compareUtf8,
  detach,
  estimateBytes,
  ByteWriter,
  copyRow,
  InvalidValueError,
  isDate,
  isDecimal,
  numericTypesOf,
  WHOLE,
  type RowCodec,
} from '@lisping/core';
import type { Selector } from '../logical/expressions.ts';
import type { Aggregation, CustomFold, ExtremeBy } from '../logical/aggregations.ts';
import type { Aggregate, NumericPacking } from './aggregate.ts';
import { KeyBuffer, SEPARATOR_BYTE, SURROGATE, textBytesOf, textOf } from './encoding.ts';
import { assertOrdered, getterOf, type Getter } from './keys.ts';
import type { Operator } from './operator.ts';
import { pivot } from './pivot.ts';
import {
  createSortKey,
  rowOfSortable,
  writeAscending,
  writeSortable,
  type WriteSortKey,
} from './sort-keys.ts';
import { approxQuantile } from './statistics/dd-sketch.ts';
import { countDistinct, quantile } from './statistics/exact.ts';
import { approxCountDistinct } from './statistics/hyper-log-log.ts';
import { stddev } from './statistics/stddev.ts';
import { decimalSumOf, exactMeanAggregate, meanAggregate, sumAggregate, sumOf } from './sum.ts';

export function createAggregate(
  operator: Operator,
  codec: RowCodec,
  aggregation: Aggregation,
): Aggregate {
  switch (aggregation.kind) {
    case 'count':
      return count(
        aggregation.where === null ? null : createCountTest(operator, aggregation.where),
      );
    case 'sum':
      return sumAggregate(
        getterOf(operator, aggregation.value),
        aggregation.isDecimal ? decimalSumOf : sumOf,
      );
    case 'mean':
      return aggregation.places === null
        ? meanAggregate(getterOf(operator, aggregation.value))
        : exactMeanAggregate(getterOf(operator, aggregation.value), aggregation.places);
    case 'stddev':
      return stddev(getterOf(operator, aggregation.value));
    case 'collect':
      return collect(
        codec,
        getterOf(operator, aggregation.value),
        aggregation.order && createSortKey(operator, aggregation.order.columns),
      );
    case 'min':
      return extreme(getterOf(operator, aggregation.value), -1);
    case 'max':
      return extreme(getterOf(operator, aggregation.value), 1);
    case 'minBy':
    case 'maxBy':
      return extremeBy(operator, codec, aggregation);
    case 'countDistinct':
      return countDistinct(getterOf(operator, aggregation.value));
    case 'approxCountDistinct':
      return approxCountDistinct(getterOf(operator, aggregation.value));
    case 'quantile':
      return quantile(getterOf(operator, aggregation.value), aggregation.q);
    case 'approxQuantile':
      return approxQuantile(getterOf(operator, aggregation.value), aggregation.q);
    case 'first':
      return first(codec, aggregation.n, createSortKey(operator, aggregation.order.columns));
    case 'pivot':
      return pivot(
        getterOf(operator, aggregation.key),
        createAggregate(operator, codec, aggregation.inner),
      );
    case 'fold':
      return custom(operator, aggregation.fold);
  }
}

/** Returns the user's functions that an aggregate calls to start a group, or to add a row. */
export function userFunctionsOf(aggregation: Aggregation): object[] {
  return selectorsOf(aggregation).filter((selector) => typeof selector === 'function');
}

function selectorsOf(aggregation: Aggregation): unknown[] {
  if (aggregation.kind === 'fold') return [aggregation.unbound.start, aggregation.unbound.add];
  if (aggregation.kind === 'pivot') return [aggregation.key, ...selectorsOf(aggregation.inner)];
  if ('by' in aggregation) return [aggregation.by];
  if (aggregation.kind === 'count') return [aggregation.where];
  if (aggregation.kind === 'first')
    return aggregation.order.columns.map(({ selector }) => selector);
  const order = aggregation.kind === 'collect' ? (aggregation.order?.columns ?? []) : [];
  return [aggregation.value, ...order.map(({ selector }) => selector)];
}

function createCountTest(operator: Operator, where: Selector): Getter {
  const get = getterOf(operator, where);
  return typeof where === 'function' ? get : (row) => get(row) !== null;
}

export function count(where: Getter | null): Aggregate {
  return {
    select: where ?? (() => true),
    start: () => 0,
    add: (n: number, isCounted) => (isCounted ? n + 1 : n),
    merge: (left: number, right: number) => left + right,
    result: (n) => n,
    packing: COUNT_PACKING,
  };
}

/**
 * Packs an accumulator that is usually a number or null. NaN encodes null, so the accumulator must
 * never be NaN.
 */
const SCALAR_PACKING: Omit<NumericPacking, 'tryAdd'> = {
  width: 1,
  pack(total, numbers, at) {
    numbers[at] = typeof total === 'number' ? total : Number.NaN;
    return typeof total === 'number' || total === null;
  },
  unpack: (numbers, at) => (Number.isNaN(numbers[at]) ? null : numbers[at]),
};

const COUNT_PACKING: NumericPacking = {
  ...SCALAR_PACKING,
  tryAdd(numbers, at, isCounted) {
    if (isCounted) numbers[at]!++;
    return true;
  },
};

// A packed minimum or maximum is NaN until it gets a value. Every comparison with NaN is false, so
// the negated tests below also accept the first value. Adding 0 turns -0 into 0, so that it does
// not matter which of them comes first.

export const MIN_PACKING: NumericPacking = {
  ...SCALAR_PACKING,
  tryAdd(numbers, at, value) {
    if (typeof value !== 'number' || Number.isNaN(value)) return value === null;
    if (!(numbers[at]! <= value)) numbers[at] = value + 0;
    return true;
  },
};

const MAX_PACKING: NumericPacking = {
  ...SCALAR_PACKING,
  tryAdd(numbers, at, value) {
    if (typeof value !== 'number' || Number.isNaN(value)) return value === null;
    if (!(numbers[at]! >= value)) numbers[at] = value + 0;
    return true;
  },
};

/** Returns the aggregate `max` if `sign` is 1, or `min` if it is -1. */
function extreme(select: Getter, sign: 1 | -1): Aggregate {
  const keys = new KeyBuffer();
  /**
   * Returns true if `value` should replace `best`.
   *
   * @throws `LISPING_E_VALUE` if `value` is not a valid key.
   */
  const beats = (value: unknown, best: unknown): boolean => {
    const alike = best === null ? null : compareAlike(value, best);
    if (alike !== null) return sign * alike > 0;
    assertOrdered(value);
    const key = keys.encode(value);
    if (best === null) return true;
    const order = sign * compareUtf8(textOf(key), textOf(keys.encode(best)));
    // Among equal values, prefer a number to a bigint, and a bigint to a Decimal, regardless of row
    // order.
    return order > 0 || (order === 0 && numericTypesOf(value) < numericTypesOf(best));
  };
  const merge = (best: unknown, value: unknown): unknown => {
    if (value === null) return best;
    if (typeof value === 'number' && !Number.isNaN(value)) {
      if (best === null) return value + 0;
      if (typeof best === 'number')
        return (sign > 0 ? value > best : value < best) ? value + 0 : best;
    }
    return beats(value, best) ? retained(value) : best;
  };
  return {
    select,
    start: () => null,
    add: merge,
    merge,
    result: (best) => best,
    bytesOf: extremeBytesOf,
    packing: sign > 0 ? MAX_PACKING : MIN_PACKING,
  };
}

function extremeBytesOf(best: unknown): number {
  if (typeof best === 'string') return textBytesOf(best);
  return typeof best === 'bigint' || Array.isArray(best) ? estimateBytes(best) : 0;
}

/**
 * Returns a copy of a value that shares no memory with its row, so that an accumulator can keep it.
 */
function retained(value: unknown): unknown {
  if (typeof value === 'string') return detach(value);
  if (Array.isArray(value)) return value.map(retained);
  return value === 0 ? 0 : copyRow(value, WHOLE);
}

/**
 * Compares two strings, Decimals or Dates without encoding them. Returns null for any other values.
 */
function compareAlike(value: unknown, best: unknown): number | null {
  if (typeof value === 'string' && typeof best === 'string')
    return SURROGATE.test(value) ? null : compareUtf8(value, best);
  if (isDecimal(value) && isDecimal(best)) return value.compare(best);
  const difference = isDate(value) && isDate(best) ? value.getTime() - best.getTime() : Number.NaN;
  return Number.isNaN(difference) ? null : difference;
}

/**
 * The accumulator of `first`. `rows` holds up to 2n sortable rows, and `bytes` is their memory.
 * `bound` was the nth row when `rows` was last sorted, so any row that sorts after it can be
 * dropped.
 */
type First = [rows: string[], bound: string | null, bytes: number];
const FIRST_BYTES = 2;

/** Returns the aggregate that keeps the first `n` rows in the order of `sortKey`. */
export function first(codec: RowCodec, n: number, sortKey: WriteSortKey): Aggregate<First> {
  const writer = codec.createWriter();
  const out = new ByteWriter();
  const trimmed = (rows: string[]): First => {
    const kept = rows.sort(compareUtf8).slice(0, n);
    return [kept, kept[n - 1] ?? null, kept.reduce((bytes, row) => bytes + textBytesOf(row), 0)];
  };
  return {
    select: (row) => row,
    start: () => [[], null, 0],
    add(total, row) {
      const [rows, bound] = total;
      out.length = 0;
      sortKey(out, row);
      if (bound !== null && isAfter(out, bound)) return total;
      out.writeByte(SEPARATOR_BYTE);
      writer.write(out, row);
      const sortable = textOf(out);
      total[FIRST_BYTES] += textBytesOf(sortable);
      return rows.push(sortable) > 2 * n ? trimmed(rows) : total;
    },
    merge: ([left], [right]) => trimmed(left.concat(right)),
    result: ([rows]) => trimmed(rows)[0].map((row) => rowOfSortable(codec, row)),
    bytesOf: ([, , bytes]) => bytes,
  };
}

/**
 * Returns the aggregate `minBy` or `maxBy`. Its accumulator is the best row so far, as a sortable
 * row. Which rows are the best for a while depends on the splits, so `value` gets only the final
 * one. Otherwise the splits could decide whether `value` fails.
 */
function extremeBy(
  operator: Operator,
  codec: RowCodec,
  { kind, value, by }: ExtremeBy,
): Aggregate<string | null> {
  const getValue = getterOf(operator, value);
  const getKey = getterOf(operator, by);
  const writer = codec.createWriter();
  const out = new ByteWriter();
  const merge = (best: string | null, other: string | null): string | null =>
    best === null || (other !== null && compareUtf8(other, best) < 0) ? other : best;
  return {
    select: (row) => row,
    start: () => null,
    add(best, row) {
      const key = getKey(row);
      if (key === null) return best;
      out.length = 0;
      writeAscending(out, kind === 'minBy' ? key : { descending: key });
      if (best !== null && isAfter(out, best)) return best;
      out.writeByte(SEPARATOR_BYTE);
      writer.write(out, row);
      return merge(best, textOf(out));
    },
    merge,
    result: (best) => (best === null ? null : getValue(rowOfSortable(codec, best))),
    bytesOf: extremeBytesOf,
  };
}

const COLLECT_FIELDS =
  "collect() sorts its values. To collect objects, give the rows an order, as in `groupBy('shop').sortBy('day').aggregate(…)`.";

/** The accumulator of `collect`: the values as sortable rows, and their memory. */
type Collected = [values: string[], bytes: number];

/**
 * Returns the aggregate that lists the values other than null. They are in the order of their rows
 * by `sortKey`, or else in their own ascending order.
 */
function collect(codec: RowCodec, get: Getter, sortKey: WriteSortKey | null): Aggregate<Collected> {
  const writer = codec.createWriter();
  const out = new ByteWriter();
  const bytesOf = ([, bytes]: Collected): number => bytes;
  return {
    select(row) {
      const value = get(row);
      if (value === null) return null;
      if (sortKey === null) {
        assertOrdered(value, COLLECT_FIELDS);
        writeSortable(out, writeAscending, writer, value);
      } else {
        // The row breaks ties, so that the lists of several columns agree in their order.
        writeSortable(out, sortKey, writer, row);
        out.writeByte(SEPARATOR_BYTE);
        writer.write(out, value);
      }
      return textOf(out);
    },
    start: () => [[], 0],
    add(total, sortable) {
      if (typeof sortable !== 'string') return total;
      total[0].push(sortable);
      total[1] += textBytesOf(sortable);
      return total;
    },
    merge([values, bytes], [others, otherBytes]) {
      for (const other of others) values.push(other);
      return [values, bytes + otherBytes];
    },
    result: ([values]) => values.sort(compareUtf8).map((value) => rowOfSortable(codec, value)),
    bytesOf,
    groupBytesOf: bytesOf,
  };
}

/** Returns whether every row with this sort key comes after the sortable row `bound`. */
function isAfter(key: ByteWriter, bound: string): boolean {
  const { bytes, length } = key;
  for (let at = 0; at < length; at++) {
    const unit = bound.charCodeAt(at);
    if (unit >= 0x80) return compareUtf8(textOf(key), bound) > 0;
    if (bytes[at] !== unit) return bytes[at]! > unit;
  }
  return false;
}

/** Returns the aggregate for `a.fold(…)`, whose three functions the user has written. */
function custom(operator: Operator, { start, add, merge }: CustomFold): Aggregate {
  const checked = (total: unknown): unknown => {
    if (total !== undefined) return total;
    throw new InvalidValueError(
      'the fold returned undefined',
      'Return the accumulator from start(), add() and merge().',
    );
  };
  const addRow = (total: unknown, row: unknown): unknown =>
    checked(operator.call(() => add(total, row), row));
  // `lisping check` tests `add` with extra calls, or "probes". `add` may modify its accumulator, so
  // a probe gets a new one, and leaves the group's real accumulator alone.
  const watch = operator.audit(add, {
    unit: 'row',
    isFold: true,
    source: 'a.fold(…)',
    probe({ row }, onResult) {
      // A plain call keeps `start` within the probe, so a clock that it reads is varied like one
      // that `add` reads.
      const total = checked(operator.call(() => start()));
      onResult(addRow(total, row));
    },
  });
  return {
    select: (row) => row,
    start: () => checked(operator.callWithoutRow(() => start())),
    add: watch === undefined ? addRow : (total, row) => watch({ row }, () => addRow(total, row)),
    merge: (left, right) => checked(operator.callWithoutRow(() => merge(left, right))),
    result: (total) => total,
    isCustom: true,
  };
}
