// The `a` of `aggregate()` and the `w` of `window()`. Their methods only describe columns.
import { isDecimal, isPlainObject } from '@lisping/core';
import { callError, type MethodCall } from '../logical/call.ts';
import type { Aggregation, CustomFold, WindowColumn } from '../logical/expressions.ts';
import type { Aggregators } from './aggregate-types.ts';
import {
  asCount,
  asFraction,
  asFunction,
  asOrder,
  asSelector,
  expectArgument,
} from './arguments.ts';
import type { WindowFunctions } from './window-types.ts';

type Methods<Names extends string, Column> = Record<Names, (...args: unknown[]) => Column>;

/**
 * Calls the function that the user passed to `aggregate()`, and returns its aggregations by column
 * name.
 */
export function asAggregations(call: MethodCall, describe: unknown): Record<string, Aggregation> {
  const wording = { example: '(a) => ({ n: a.count() })', column: 'aggregate' };
  return describeColumns(call, describe, createAggregators(call), wording);
}

/**
 * Calls the function that the user passed to `window()`, and returns its window columns by name.
 */
export function asWindowColumns(call: MethodCall, describe: unknown): Record<string, WindowColumn> {
  const wording = { example: '(w) => ({ n: w.rowNumber() })', column: 'window function' };
  return describeColumns(call, describe, createWindowFunctions(call), wording);
}

/**
 * Calls `describe` with `methods`, and checks that it returns an object whose values those methods
 * created.
 */
function describeColumns<Column>(
  call: MethodCall,
  describe: unknown,
  methods: Methods<string, Column>,
  wording: { readonly example: string; readonly column: string },
): Record<string, Column> {
  const created = new Set<unknown>();
  const isColumn = (value: unknown): value is Column => created.has(value);
  const recording = Object.entries(methods).map(([name, method]) => {
    const record = (...args: unknown[]): Column => {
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
          hint: `Expected one of: ${Object.keys(known).join(', ')}.`,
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

function createAggregators(
  call: MethodCall,
): Methods<keyof Aggregators<unknown, never>, Aggregation> {
  const ofValue =
    (kind: 'min' | 'max' | 'stddev' | 'collect' | 'countDistinct' | 'approxCountDistinct') =>
    (value: unknown): Aggregation => ({ kind, value: asSelector(call, value) });
  const ofQuantile =
    (kind: 'quantile' | 'approxQuantile') =>
    (value: unknown, q: unknown): Aggregation => ({
      kind,
      value: asSelector(call, value),
      q: asFraction(call, q, 'a quantile'),
    });
  return {
    count: (where) => ({
      kind: 'count',
      where: where === undefined ? null : asFunction(call, where),
    }),
    sum: (value, zero) => asSum(call, value, zero),
    mean: (value, places) => ({
      kind: 'mean',
      value: asSelector(call, value),
      places:
        places === undefined ? null : asCount(call, places, 'the places of mean() as an integer'),
    }),
    stddev: ofValue('stddev'),
    collect: ofValue('collect'),
    min: ofValue('min'),
    max: ofValue('max'),
    countDistinct: ofValue('countDistinct'),
    approxCountDistinct: ofValue('approxCountDistinct'),
    quantile: ofQuantile('quantile'),
    approxQuantile: ofQuantile('approxQuantile'),
    first: (n, ...order) => ({ kind: 'first', n: asCount(call, n), order: asOrder(call, order) }),
    fold: (fold) => asFold(call, fold),
  };
}

function createWindowFunctions(
  call: MethodCall,
): Methods<keyof WindowFunctions<unknown>, WindowColumn> {
  const ofOtherRow =
    (kind: 'lag' | 'lead') =>
    (value: unknown, offset: unknown = 1): WindowColumn => ({
      kind,
      value: asSelector(call, value),
      offset: asCount(call, offset),
    });
  return {
    rowNumber: () => ({ kind: 'rowNumber' }),
    rank: () => ({ kind: 'rank' }),
    denseRank: () => ({ kind: 'denseRank' }),
    lag: ofOtherRow('lag'),
    lead: ofOtherRow('lead'),
    sum: (value, zero) => asSum(call, value, zero),
  };
}

function asSum(call: MethodCall, value: unknown, zero: unknown): Aggregation & WindowColumn {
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
