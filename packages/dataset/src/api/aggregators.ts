// The `a` that the function of `aggregate()` receives. Its methods only describe the aggregates.
import { isPlainObject } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
import type { Aggregation, CustomFold } from '../logical/expressions.ts';
import type { Aggregators } from './aggregate-types.ts';
import { asCount, asFunction, asOrder, asSelector, expectArgument } from './arguments.ts';

type Methods = Record<keyof Aggregators<unknown, never>, (...args: unknown[]) => Aggregation>;

/** Calls `describe`, and returns the columns that it has asked for. */
export function asAggregations(call: MethodCall, describe: unknown): Record<string, Aggregation> {
  const created = new Set<unknown>();
  const isAggregation = (value: unknown): value is Aggregation => created.has(value);
  const a = createAggregators(call, (aggregation) => {
    created.add(aggregation);
    return aggregation;
  });
  const columns = asFunction(call, describe)(a);
  const expected = 'a function such as `(a) => ({ n: a.count() })`';
  const isObject = typeof columns === 'object' && columns !== null && isPlainObject(columns);
  const hasColumns = isObject && !created.has(columns);
  expectArgument(call, hasColumns, `${expected}, which returns an object`, columns);
  const entries = Object.entries<unknown>({ ...columns }).map(([name, each]) => {
    expectArgument(call, isAggregation(each), `${expected}, with one aggregate in "${name}"`, each);
    return [name, each] as const;
  });
  return Object.fromEntries(entries);
}

function createAggregators(call: MethodCall, add: (created: Aggregation) => Aggregation): Methods {
  return {
    count: (where) =>
      add({ kind: 'count', where: where === undefined ? null : asFunction(call, where) }),
    sum: (value) => add({ kind: 'sum', value: asSelector(call, value) }),
    mean: (value) => add({ kind: 'mean', value: asSelector(call, value) }),
    min: (value) => add({ kind: 'min', value: asSelector(call, value) }),
    max: (value) => add({ kind: 'max', value: asSelector(call, value) }),
    first: (n, ...order) =>
      add({ kind: 'first', n: asCount(call, n), order: asOrder(call, order) }),
    fold: (fold) => add({ kind: 'fold', fold: asFold(call, fold) }),
  };
}

function asFold(call: MethodCall, fold: unknown): CustomFold {
  const method = (name: keyof CustomFold) => {
    const f: unknown = Reflect.get(Object(fold), name);
    return asFunction(call, f, `a fold whose ${name} is a function`).bind(fold);
  };
  return { start: method('start'), add: method('add'), merge: method('merge') };
}
