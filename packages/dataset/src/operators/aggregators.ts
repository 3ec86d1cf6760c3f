// The aggregates. Each is a fold whose accumulator is a valid row, so that it can cross the shuffle.
import {
  describeValue,
  encodeOrderedValue,
  exactSum,
  InvalidValueError,
  numericTypesOf,
  type ExactTotal,
} from '@lisping/core';
import {
  compareUtf8,
  getterOf,
  orderingOf,
  rowOf,
  sortable,
  type Getter,
  type Ordering,
} from './keys.ts';
import type { Operator, RowFunction } from './operator.ts';

export interface Aggregate<A = unknown> {
  start(): A;
  add(total: A, row: unknown): A;
  merge(left: A, right: A): A;
  result(total: A): unknown;
  /** See `Accumulation`. */
  readonly isBounded: boolean;
  /** It has no order of its own, so a user may expect it to follow an earlier `sortBy`. */
  readonly wantsOrder?: boolean;
}

/** Returns the implementation of `Aggregators`, and a test for its results. */
export function aggregatorsOf(operator: Operator): {
  a: object;
  isAggregate: (value: unknown) => value is Aggregate;
} {
  const factories = {
    count: (where?: unknown) =>
      count(where === undefined ? null : getterOf(operator, asFunction(operator, where))),
    sum: (value: unknown) => sum(getterOf(operator, value), (total) => total),
    mean: (value: unknown) =>
      sum(getterOf(operator, value), (total, n) => (n === 0 ? null : total / n)),
    min: (value: unknown) => extreme(getterOf(operator, value), -1),
    max: (value: unknown) => extreme(getterOf(operator, value), 1),
    first: (n: unknown, ...order: unknown[]) =>
      first(asCount(operator, n), orderingOf(operator, order)),
    fold: (fold: Partial<Record<'start' | 'add' | 'merge', unknown>> | undefined) =>
      custom(operator, fold),
  };
  const made = new Set<unknown>();
  const entries = Object.entries<(...args: never[]) => unknown>(factories).map(([name, create]) => [
    name,
    (...args: never[]) => {
      const aggregate = create(...args);
      made.add(aggregate);
      return aggregate;
    },
  ]);
  return {
    a: Object.fromEntries(entries) as object,
    isAggregate: (value): value is Aggregate => made.has(value),
  };
}

export function asFunction(operator: Operator, f: unknown): RowFunction {
  operator.expect(typeof f === 'function', 'a function', f);
  return f as RowFunction;
}

export function asCount(operator: Operator, n: unknown): number {
  operator.expect(Number.isSafeInteger(n) && Number(n) >= 0, 'an integer of at least 0', n);
  return Number(n);
}

function count(where: Getter | null): Aggregate<number> {
  return {
    start: () => 0,
    add: (n, row) => (where === null || where(row) ? n + 1 : n),
    merge: (left, right) => left + right,
    result: (n) => n,
    isBounded: true,
  };
}

/** The number of values, the sum of the integers while that is exact, and the sum of the others. */
type Sum = [count: number, whole: number, rest: ExactTotal | null];

function sum(get: Getter, result: (sum: number, count: number) => unknown): Aggregate<Sum> {
  const addNumber = (total: Sum, value: number): void => {
    if (Number.isSafeInteger(value) && Number.isSafeInteger(total[1] + value)) total[1] += value;
    else exactSum.add((total[2] ??= exactSum.start()), value);
  };
  return {
    start: () => [0, 0, null],
    add(total, row) {
      const value = get(row);
      if (value === null) return total;
      if (typeof value !== 'number' || !Number.isFinite(value)) {
        const problem = `sum() and mean() take finite numbers or null, got ${describeValue(value)}`;
        throw new InvalidValueError(
          problem,
          typeof value === 'bigint'
            ? 'Add bigints with a.fold(), since Number() rounds them from 2^53 on.'
            : 'Convert the value with Number(), or replace it with null.',
        );
      }
      total[0]++;
      addNumber(total, value);
      return total;
    },
    merge(left, [count, whole, rest]) {
      left[0] += count;
      addNumber(left, whole);
      if (rest !== null) exactSum.merge((left[2] ??= exactSum.start()), rest);
      return left;
    },
    result: ([n, whole, rest]) => result(rest === null ? whole : exactSum([whole, rest]), n),
    isBounded: true,
  };
}

function extreme(get: Getter, sign: 1 | -1): Aggregate {
  const merge = (best: unknown, value: unknown): unknown => {
    if (value === null) return best;
    if (typeof value === 'number' && typeof best === 'number' && !Number.isNaN(value))
      return (sign > 0 ? value > best : value < best) ? value + 0 : best;
    const key = encodeOrderedValue(value); // also rejects what has no order
    const order = best === null ? 1 : sign * compareUtf8(key, encodeOrderedValue(best));
    // Of a number and a bigint that are equal, the number wins, whichever comes first.
    const wins = order > 0 || (order === 0 && numericTypesOf(value) < numericTypesOf(best));
    return wins ? (value === 0 ? 0 : value) : best;
  };
  return {
    start: () => null,
    add: (best, row) => merge(best, get(row)),
    merge,
    result: (best) => best,
    isBounded: true,
  };
}

/** Up to 2n sortable rows, and the last of the first n when they were last sorted. */
type First = [rows: string[], bound: string | null];

export function first(n: number, { keyOf, text }: Ordering): Aggregate<First> {
  const trimmed = (rows: string[]): First => {
    const kept = rows.sort(compareUtf8).slice(0, n);
    return [kept, kept[n - 1] ?? null];
  };
  return {
    start: () => [[], null],
    add(total, row) {
      const [rows, bound] = total;
      const key = keyOf(row);
      if (bound !== null && compareUtf8(key, bound) > 0) return total;
      return rows.push(sortable(key, row)) > 2 * n ? trimmed(rows) : total;
    },
    merge: ([left], [right]) => trimmed(left.concat(right)),
    result: ([rows]) => trimmed(rows)[0].map(rowOf),
    isBounded: false,
    wantsOrder: text === '',
  };
}

function custom(
  operator: Operator,
  fold: Partial<Record<'start' | 'add' | 'merge', unknown>> = {},
): Aggregate {
  const [start, add, merge] = (['start', 'add', 'merge'] as const).map((name) => {
    const f = fold[name];
    operator.expect(typeof f === 'function', `a fold whose ${name} is a function`, f);
    return (f as (...args: unknown[]) => unknown).bind(fold);
  });
  const checked = (total: unknown): unknown => {
    if (total !== undefined) return total;
    throw new InvalidValueError(
      'the fold returned undefined',
      'Return the accumulator from start(), add() and merge().',
    );
  };
  return {
    start: () => checked(operator.callOnce(() => start!())),
    add: (total, row) => checked(operator.callOnce(() => add!(total, row), row)),
    merge: (left, right) => checked(operator.callOnce(() => merge!(left, right))),
    result: (total) => total,
    isBounded: false,
    wantsOrder: true,
  };
}
