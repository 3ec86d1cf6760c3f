// Gets columns and keys from rows. A "selector" is the name of a column, or a user's function of
// the row.
import {
  checkNesting,
  describeValue,
  InvalidValueError,
  isDecimal,
  isPlainObject,
  isStruct,
  roundingErrorSign,
  scaleOf,
  unscaledOf,
  type ByteWriter,
} from '@lisping/core';
import { specialize } from '@lisping/core/formats';
import type { JoinKey, Selector } from '../logical/expressions.ts';
import { KeyBuffer } from './encoding.ts';
import type { Operator } from './operator.ts';

export type Getter = (row: unknown) => unknown;

/** Only this many getters of an operator get their own code, since compiling each takes time. */
const SPECIALIZED_GETTERS_MAX = 256;
const getterCounts = new WeakMap<Operator, number>();

/**
 * Returns a function that evaluates a selector on a row. A missing column is a `LISPING_E_ROW`
 * error.
 */
export function getterOf(operator: Operator, selector: Selector): Getter {
  if (typeof selector === 'function') return operator.bind(selector);
  const name = selector;
  const fail: Getter = (row) => {
    throw columnError(operator, name, row);
  };
  const generic =
    (column: string, otherwise: Getter): Getter =>
    (row) => {
      if (typeof row !== 'object' || row === null) return otherwise(row);
      const value = (row as Record<string, unknown>)[column];
      return value === undefined || typeof value === 'function' ? otherwise(row) : value;
    };
  const count = (getterCounts.get(operator) ?? 0) + 1;
  getterCounts.set(operator, count);
  const createGetter = count <= SPECIALIZED_GETTERS_MAX ? specialize(name, generic) : generic;
  return createGetter(name, fail);
}

/**
 * The error for a row that lacks the column `name`, with a hint that depends on what the row is.
 */
export function columnError(operator: Operator, name: string, row: unknown): Error {
  const error = (problem: string, hint: string): Error =>
    operator.error(
      'LISPING_E_ROW',
      `${operator.name}() needs the column "${name}", but ${problem}`,
      hint,
    );
  const hint =
    'Correct the name; with `--no-optimize`, this message lists unused columns too. A function that changes a row must return all its columns, as in `{ ...row, n: 1 }`. If some input rows lack the column, add it first, as in `map((row) => ({ name: null, ...row }))`.';
  if (Array.isArray(row))
    return error(
      `the row is ${describeValue(row)}`,
      `The rows of a join are pairs. Say which side you mean, as in \`([left, right]) => left.${name}\`, or first pick columns with map().`,
    );
  if (typeof row !== 'object' || row === null || !isPlainObject(row))
    return error(`the row is ${describeValue(row)}`, hint);
  if (Object.hasOwn(row, name))
    return error(
      `its value is ${describeValue(Reflect.get(row, name))}`,
      'Use null for a missing value: add `?? null` where the column is computed.',
    );
  const columns = Object.keys(row).join(', ');
  return error(`the row is an object ${columns === '' ? 'without it' : `with ${columns}`}`, hint);
}

/** Like `getterOf`, but also accepts a list of selectors, for which the getter returns an array. */
export function keyGetterOf(operator: Operator, key: JoinKey): Getter {
  if (typeof key !== 'object') return getterOf(operator, key);
  const getters = key.map((each) => getterOf(operator, each));
  return (row) => getters.map((get) => get(row));
}

/** Returns `KeyBuffer.encode`, with errors that name the operator. */
export function createKeyEncoder(
  operator: Operator,
): (key: unknown, prefix?: string) => ByteWriter {
  const buffer = new KeyBuffer();
  return (key, prefix) => {
    try {
      return buffer.encode(key, prefix);
    } catch (error) {
      throw operator.invalid('key', error);
    }
  };
}

/**
 * Normalizes a scalar so that equal values have one representation. -0 becomes 0, and a numeric
 * value gets the first of number, bigint and Decimal that holds it exactly.
 */
export function canonicalScalar(value: unknown): unknown {
  if (isDecimal(value)) {
    if (roundingErrorSign(value) === 0) return value.toNumber();
    return scaleOf(value) === 0 ? BigInt(unscaledOf(value)) : value;
  }
  if (typeof value !== 'bigint') return value === 0 ? 0 : value;
  const nearest = Number(value);
  return Number.isFinite(nearest) && BigInt(nearest) === value ? nearest : value;
}

const SORT_BY_FIELDS =
  'Use one of its fields. To sort by several, list them, as in `(row) => [row.date.year, row.date.month]`.';

/**
 * Checks that a key can be sorted. Structs are equal whatever the order of their fields, so they
 * could only sort by the fields' names, and `{ year, month }` would sort by month.
 *
 * @throws `LISPING_E_VALUE` with `hint`, if the key is or contains a struct.
 */
export function assertOrdered(key: unknown, hint: string = SORT_BY_FIELDS, depth = 0): void {
  if (Array.isArray(key)) {
    checkNesting(key, depth);
    for (const part of key) assertOrdered(part, hint, depth + 1);
  }
  if (isStruct(key)) throw new InvalidValueError('an object has no order', hint);
}
