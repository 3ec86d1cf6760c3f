// The exact `countDistinct` and `quantile`. Their accumulators keep the values of a group, which
// must fit in memory.
import { compareStrings, describeValue, InvalidValueError, isDecimal } from '@lisping/core';
import type { Aggregate } from '../aggregate.ts';
import { KeyBuffer, textBytesOf } from '../encoding.ts';
import { canonicalScalar, type Getter } from '../keys.ts';

/**
 * The estimated memory per number, including the copies made while its array grows, is decoded or
 * is sorted.
 */
const NUMBER_BYTES = 40;
/**
 * Lists below this size keep their duplicates, because sorting them often would cost more than it
 * saves.
 */
const UNSORTED_BYTES_MAX = 64 * 1024;

/**
 * The accumulator of `countDistinct`. The two lists may have duplicates. `bytes` is their memory,
 * and `distinctBytes` was their memory when duplicates were last removed. The type is a tuple
 * because the shuffle would repeat an object's property names for every group.
 */
type Values = [numbers: number[], texts: string[], bytes: number, distinctBytes: number];
const BYTES = 2;

/**
 * Returns the aggregate that counts distinct values exactly. Values compare like keys, so 1 equals
 * 1n.
 */
export function countDistinct(select: Getter): Aggregate<Values> {
  const keys = new KeyBuffer();
  return {
    select,
    start: () => [[], [], 0, 0],
    add(total, selected) {
      const [numbers, texts] = total;
      const identity = identify(keys, selected);
      if (identity === null) return total;
      if (typeof identity === 'number') numbers.push(identity);
      else texts.push(identity);
      total[BYTES] += identityBytesOf(identity);
      return compacted(total);
    },
    merge(total, [otherNumbers, otherTexts, otherBytes]) {
      const [numbers, texts] = total;
      for (const number of otherNumbers) numbers.push(number);
      for (const text of otherTexts) texts.push(text);
      total[BYTES] += otherBytes;
      return compacted(total);
    },
    result(total) {
      const [numbers, texts] = withoutDuplicates(total);
      return numbers.length + texts.length;
    },
    bytesOf: (total) => total[BYTES],
    // Duplicates must not count against the memory limit. `compacted` lets them about double the
    // memory at most.
    groupBytesOf: ([, , , distinctBytes]) => distinctBytes,
  };
}

/** Stands for a value of `countDistinct`. Equal values have identities that are `===`. */
export type Identity = number | string;

function identify(keys: KeyBuffer, selected: unknown): Identity | null {
  const value = canonicalScalar(selected);
  const isOwnIdentity = value === null || (typeof value === 'number' && Number.isFinite(value));
  return isOwnIdentity ? value : keys.identify(value);
}

/** Returns a getter of the identity of the value that `select` gets, or of null. */
export function selectIdentity(select: Getter): Getter {
  const keys = new KeyBuffer();
  return (row) => identify(keys, select(row));
}

export function identityBytesOf(identity: Identity): number {
  return typeof identity === 'number' ? NUMBER_BYTES : textBytesOf(identity);
}

/** Removes the duplicates whenever the lists have doubled. */
function compacted(values: Values): Values {
  const [, , bytes, distinctBytes] = values;
  return bytes > 2 * distinctBytes + UNSORTED_BYTES_MAX ? withoutDuplicates(values) : values;
}

function withoutDuplicates([numbers, texts]: Values): Values {
  const isNew = <T>(value: T, at: number, all: ArrayLike<T>): boolean =>
    at === 0 || value !== all[at - 1];
  const distinctNumbers = Array.from(Float64Array.from(numbers).sort().filter(isNew));
  const distinctTexts = texts.sort(compareStrings).filter(isNew);
  let bytes = distinctNumbers.length * NUMBER_BYTES;
  for (const text of distinctTexts) bytes += textBytesOf(text);
  return [distinctNumbers, distinctTexts, bytes, bytes];
}

export function quantile(select: Getter, q: number): Aggregate<number[]> {
  const bytesOf = ({ length }: number[]): number => length * NUMBER_BYTES;
  return {
    select,
    start: () => [],
    add(values, selected) {
      const value = asMeasurement('quantile', selected);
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
    bytesOf,
    groupBytesOf: bytesOf,
  };
}

/**
 * Returns the quantile `q` of `count` values, or null if there are none. `valueAt` returns the
 * value with a zero-based rank. The formula is that of `quantile_cont` in DuckDB, and definition 7
 * of Hyndman and Fan (1996).
 */
export function interpolate(
  count: number,
  q: number,
  valueAt: (rank: number) => number,
): number | null {
  if (count === 0) return null;
  const position = (count - 1) * q;
  const below = valueAt(Math.floor(position));
  const above = valueAt(Math.ceil(position));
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
