// The `a` of `aggregate()`, whose methods only describe columns, and the checks that it shares with
// the `w` of `window()`.
import { isDecimal, isPlainObject, isStruct } from '@lisping/core';
import { callError, type MethodCall } from '../logical/call.ts';
import type { Order } from '../logical/expressions.ts';
import type { Aggregation, CustomFold } from '../logical/aggregations.ts';
import type { Aggregators } from './aggregate-types.ts';
import {
  asCount,
  asFraction,
  asFunction,
  asOrder,
  asSelector,
  expectArgument,
  expectNoSurplus,
} from './arguments.ts';
import { FRAME_HINT } from './frames.ts';

/** A parameter must have no default, because a method's `length` limits its arguments. */
export type Methods<Names extends string, Column> = Record<Names, (...args: unknown[]) => Column>;

/**
 * The columns that each set of methods has created. A pivot shares the methods of its aggregate, so
 * its function may also use the outer `a`.
 */
const createdColumns = new WeakMap<object, Set<unknown>>();

/**
 * Calls the function that the user passed to `aggregate()`, and returns its aggregations by column
 * name. `order` is that of the rows in each group.
 */
export function asAggregations(
  call: MethodCall,
  describe: unknown,
  order?: Order,
): Record<string, Aggregation> {
  const wording = { example: '(a) => ({ n: a.count() })', column: 'aggregate' };
  return describeColumns(call, describe, createAggregators(call, order), wording);
}

/**
 * Calls `describe` with `methods`, and checks that it returns an object whose values those methods
 * created.
 */
export function describeColumns<Column>(
  call: MethodCall,
  describe: unknown,
  methods: Methods<string, Column>,
  wording: { readonly example: string; readonly column: string },
): Record<string, Column> {
  const created = createdColumns.getOrInsertComputed(methods, () => new Set());
  const isColumn = (value: unknown): value is Column => created.has(value);
  const recording = Object.entries(methods).map(([name, method]) => {
    const record = (...args: unknown[]): Column => {
      if (name !== 'aggregate' && args.slice(1).some(isFrame))
        throw callError(call, 'LISPING_E_JOB_SHAPE', `${name}() takes no frame`, {
          hint: FRAME_HINT,
        });
      // Only `first` is variadic.
      if (name !== 'first') expectNoSurplus(call, name, method.length, args.slice(method.length));
      const column = method(...args);
      created.add(column);
      return column;
    };
    return [name, record] as const;
  });
  const builder = new Proxy(Object.fromEntries(recording), {
    get(known, name): unknown {
      if (typeof name === 'symbol' || name in known) return Reflect.get(known, name);
      return () => {
        throw callError(call, 'LISPING_E_JOB_SHAPE', `Unknown ${wording.column} "${name}"`, {
          hint: `Expected one of: ${Object.keys(known).join(', ')}.${'aggregate' in known ? ` ${FRAME_HINT}` : ''}`,
        });
      };
    },
  });
  const columns = asFunction(call, describe)(builder);
  const expected = `a function such as \`${wording.example}\``;
  const isObject = typeof columns === 'object' && columns !== null && isPlainObject(columns);
  const hasColumns = isObject && !created.has(columns);
  expectArgument(call, hasColumns, `${expected}, which returns an object`, columns);
  const entries = Object.entries<unknown>({ ...columns }).map(([name, each]) => {
    expectArgument(
      call,
      isColumn(each),
      `${expected}, with one ${wording.column} in "${name}"`,
      each,
    );
    return [name, each] as const;
  });
  return Object.fromEntries(entries);
}

function isFrame(value: unknown): boolean {
  return isStruct(value) && ('rows' in value || 'range' in value);
}

export function createAggregators(
  call: MethodCall,
  groupOrder: Order | undefined,
): Methods<keyof Aggregators<unknown, never>, Aggregation> {
  const ofValue =
    (kind: 'min' | 'max' | 'stddev' | 'countDistinct' | 'approxCountDistinct') =>
    (value: unknown): Aggregation => ({ kind, value: asSelector(call, value) });
  const ofQuantile =
    (kind: 'quantile' | 'approxQuantile') =>
    (value: unknown, q: unknown): Aggregation => ({
      kind,
      value: asSelector(call, value),
      q: asFraction(call, q, 'a quantile'),
    });
  const ofExtremeRow =
    (kind: 'minBy' | 'maxBy') =>
    (value: unknown, by: unknown): Aggregation => ({
      kind,
      value: asSelector(call, value),
      by: asSelector(call, by),
    });
  const methods: Methods<keyof Aggregators<unknown, never>, Aggregation> = {
    count: (where) => ({
      kind: 'count',
      where: where === undefined ? null : asSelector(call, where),
    }),
    sum: (value, zero) => asSum(call, value, zero),
    mean: (value, places) => ({
      kind: 'mean',
      value: asSelector(call, value),
      places:
        places === undefined ? null : asCount(call, places, 'the places of mean() as an integer'),
    }),
    stddev: ofValue('stddev'),
    collect: (value) => ({
      kind: 'collect',
      value: asSelector(call, value),
      order: groupOrder ?? null,
    }),
    min: ofValue('min'),
    max: ofValue('max'),
    minBy: ofExtremeRow('minBy'),
    maxBy: ofExtremeRow('maxBy'),
    countDistinct: ofValue('countDistinct'),
    approxCountDistinct: ofValue('approxCountDistinct'),
    quantile: ofQuantile('quantile'),
    approxQuantile: ofQuantile('approxQuantile'),
    first: (n, ...order) => ({
      kind: 'first',
      n: asCount(call, n),
      order: (order.length === 0 ? groupOrder : undefined) ?? asOrder(call, order),
    }),
    pivot(key, describe) {
      const f = asFunction(call, describe, 'a function such as `(a) => a.count()` in pivot()');
      const example = "(a) => ({ n: a.pivot('item', (a) => a.count()) })";
      const describeOne = (a: unknown): object => ({ 'a.pivot()': f(a) });
      const [inner] = Object.values(
        describeColumns(call, describeOne, methods, { example, column: 'aggregate' }),
      );
      return { kind: 'pivot', key: asSelector(call, key), inner: inner! };
    },
    fold: (fold) => asFold(call, fold),
  };
  return methods;
}

export function asSum(call: MethodCall, value: unknown, zero: unknown): Aggregation {
  const isDecimalZero = isDecimal(zero) && zero.compare(0) === 0;
  expectArgument(
    call,
    zero === undefined || isDecimalZero,
    'decimal(0) as the second argument of sum()',
    zero,
  );
  return { kind: 'sum', value: asSelector(call, value), isDecimal: isDecimalZero };
}

function asFold(call: MethodCall, given: unknown): Aggregation {
  const method = (name: keyof CustomFold) =>
    asFunction(call, Reflect.get(Object(given), name), `a fold whose ${name} is a function`);
  const unbound = { start: method('start'), add: method('add'), merge: method('merge') };
  const { start, add, merge } = unbound;
  const fold = { start: start.bind(given), add: add.bind(given), merge: merge.bind(given) };
  return { kind: 'fold', fold, unbound };
}
