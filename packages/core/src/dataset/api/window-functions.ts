// The `w` of `window()`. Its methods only describe columns.
import type { Aggregation } from '../logical/aggregations.ts';
import type { MethodCall } from '../logical/call.ts';
import type { Order } from '../logical/expressions.ts';
import type { WindowColumn } from '../logical/window-columns.ts';
import { asCount, asFunction, asSelector, expectArgument } from './arguments.ts';
import { asSum, createAggregators, describeColumns, type Methods } from './columns.ts';
import { asFrame } from './frames.ts';
import type { WindowFunctions } from './window-types.ts';

/**
 * Calls the function that the user passed to `window()`, and returns its window columns by name.
 */
export function asWindowColumns(
  call: MethodCall,
  describe: unknown,
  order: Order | undefined,
): Record<string, WindowColumn> {
  const wording = { example: '(w) => ({ n: w.rowNumber() })', column: 'window function' };
  return describeColumns(call, describe, createWindowFunctions(call, order), wording);
}

function createWindowFunctions(
  call: MethodCall,
  order: Order | undefined,
): Methods<keyof WindowFunctions<unknown>, WindowColumn> {
  const ofOtherRow =
    (kind: 'lag' | 'lead') =>
    (value: unknown, offset: unknown): WindowColumn => ({
      kind,
      value: asSelector(call, value),
      offset: offset === undefined ? 1 : asCount(call, offset),
    });
  const over = (aggregation: Aggregation, frame?: unknown): WindowColumn => ({
    kind: 'aggregate',
    aggregation,
    frame: asFrame(call, frame, order),
  });
  return {
    rowNumber: () => ({ kind: 'rowNumber' }),
    rank: () => ({ kind: 'rank' }),
    denseRank: () => ({ kind: 'denseRank' }),
    percentRank: () => ({ kind: 'percentRank' }),
    ntile(n) {
      const isValid = typeof n === 'number' && Number.isSafeInteger(n) && n >= 1;
      expectArgument(call, isValid, 'the buckets of ntile() as an integer of at least 1', n);
      return { kind: 'ntile', n };
    },
    lag: ofOtherRow('lag'),
    lead: ofOtherRow('lead'),
    fill: (value) => ({ kind: 'fill', value: asSelector(call, value) }),
    sum: (value, zero) => over(asSum(call, value, zero)),
    aggregate(describe, frame) {
      const f = asFunction(call, describe, "a function such as `(a) => a.sum('n')` in aggregate()");
      const wording = {
        example: "(w) => ({ n: w.aggregate((a) => a.sum('n')) })",
        column: 'aggregate',
      };
      const describeOne = (a: unknown): object => ({ 'w.aggregate()': f(a) });
      const [aggregation] = Object.values(
        describeColumns(call, describeOne, createAggregators(call, order), wording),
      );
      return over(aggregation!, frame);
    },
  };
}
