// The exact statistics. Their accumulators keep the values of a group, so a group must fit in memory.
import {
  compareStrings,
  describeValue,
  encodeOrdered,
  InvalidValueError,
  isDecimal,
} from '@lisping/core';
import type { Aggregate } from '../aggregate.ts';
import { detached } from '../key-cache.ts';
import { canonicalScalar, type Getter } from '../keys.ts';

/** A value is held in an array, and in several copies while that grows, or is decoded or sorted. */
const NUMBER_BYTES = 40;
const TEXT_BYTES = 80;
/** A shorter list keeps its duplicates, since sorting it often would cost more than they do. */
const UNSORTED_MAX = 1024;

/**
 * The lists may have duplicates. `distinct` is their total length when those were last removed. It is a tuple
 * because the shuffle would repeat the property names of an object for every group.
 */
type Values = [numbers: number[], texts: string[], distinct: number];

/** Values are equal as keys are, so 1 equals 1n. */
export function countDistinct(get: Getter): Aggregate<Values> {
  return {
    start: () => [[], [], 0],
    add(total, row) {
      const [numbers, texts] = total;
      const value = canonicalScalar(get(row));
      if (typeof value === 'number' && Number.isFinite(value)) numbers.push(value);
      else if (value !== null) texts.push(detached(encodeOrdered(value)));
      return compacted(total);
    },
    merge(total, [otherNumbers, otherTexts]) {
      const [numbers, texts] = total;
      for (const number of otherNumbers) numbers.push(number);
      for (const text of otherTexts) texts.push(text);
      return compacted(total);
    },
    result(total) {
      const [numbers, texts] = withoutDuplicates(total);
      return numbers.length + texts.length;
    },
    isBounded: false,
    bytesOf([numbers, texts, distinct]) {
      // Measuring every text after each merge would take quadratic time.
      const textBytes = TEXT_BYTES + (texts[0]?.length ?? 0);
      const mean =
        (numbers.length * NUMBER_BYTES + texts.length * textBytes) /
        Math.max(1, numbers.length + texts.length);
      return distinct * mean;
    },
  };
}

/** Removes the duplicates whenever the lists have doubled. */
function compacted(values: Values): Values {
  const [numbers, texts, distinct] = values;
  const hasDoubled = numbers.length + texts.length > 2 * distinct + UNSORTED_MAX;
  return hasDoubled ? withoutDuplicates(values) : values;
}

function withoutDuplicates([numbers, texts]: Values): Values {
  const isNew = <T>(value: T, at: number, all: ArrayLike<T>): boolean =>
    at === 0 || value !== all[at - 1];
  const distinctNumbers = Array.from(Float64Array.from(numbers).sort().filter(isNew));
  const distinctTexts = texts.sort(compareStrings).filter(isNew);
  return [distinctNumbers, distinctTexts, distinctNumbers.length + distinctTexts.length];
}

export function quantile(get: Getter, q: number): Aggregate<number[]> {
  return {
    start: () => [],
    add(values, row) {
      const value = asMeasurement('quantile', get(row));
      if (value !== null) values.push(value);
      return values;
    },
    merge(values, others) {
      for (const value of others) values.push(value);
      return values;
    },
    result(values) {
      const sorted = Float64Array.from(values).sort();
      return interpolate(values.length, q, (rank) => sorted[rank] ?? Number.NaN);
    },
    isBounded: false,
    bytesOf: ({ length }) => length * NUMBER_BYTES,
  };
}

/**
 * Returns the quantile of `count` values, or null of none. `valueAt` takes a rank from 0. The formula is that of
 * `quantile_cont` in DuckDB, and definition 7 of Hyndman and Fan (1996).
 */
export function interpolate(
  count: number,
  q: number,
  valueAt: (rank: number) => number,
): number | null {
  if (count === 0) return null;
  const position = (count - 1) * q;
  const [below, above] = [valueAt(Math.floor(position)), valueAt(Math.ceil(position))];
  const weight = position - Math.floor(position);
  return below === above ? below : below * (1 - weight) + above * weight;
}

/** Returns a finite number or null, and 0 for -0. @throws `LISPING_E_VALUE` for any other value. */
export function asMeasurement(method: string, value: unknown): number | null {
  if (typeof value === 'number' && Number.isFinite(value)) return value + 0;
  if (value === null) return null;
  throw new InvalidValueError(
    `${method}() takes finite numbers or null, got ${describeValue(value)}`,
    isDecimal(value)
      ? `Convert the value, as in \`a.${method}((row) => row.price.toNumber(), 0.5)\`.`
      : 'Convert the value with Number(), or replace it with null.',
  );
}
