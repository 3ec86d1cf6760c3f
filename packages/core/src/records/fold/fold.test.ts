import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { count } from './count.ts';
import { exactSum } from './exact-sum.ts';
import { max, min } from './min-max.ts';
import { type Fold, isFold } from './fold.ts';
import { sum } from './sum.ts';

const whole = fc.integer({ min: -1e9, max: 1e9 });
const finite = fc.double({ noNaN: true, noDefaultInfinity: true, max: 1e300, min: -1e300 });

const CASES: readonly [string, Fold<number, unknown>, fc.Arbitrary<number>][] = [
  ['sum', sum as Fold<number, unknown>, whole],
  ['min', min as Fold<number, unknown>, finite],
  ['max', max as Fold<number, unknown>, finite],
  ['exactSum', exactSum as Fold<number, unknown>, finite],
];

describe.each(CASES)('%s', (_name, fold, value) => {
  test('is independent of the order and grouping of values', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(value, fc.nat(), fc.nat(3)), { minLength: 1 }), (entries) => {
        const values = entries.map(([v]) => v);
        const groups = new Map<number, unknown>();
        for (const [v, , group] of entries.toSorted((a, b) => a[1] - b[1])) {
          groups.set(group, fold.add(groups.has(group) ? groups.get(group) : fold.start(), v));
        }
        const roundTripped = [...groups.values()].map(
          (a) => JSON.parse(JSON.stringify(a)) as unknown,
        );
        expect(fold(roundTripped)).toBe(fold(values));
        const merged = roundTripped.reduce((a, b) => fold.merge(a, b));
        expect(fold([merged])).toBe(fold(values));
      }),
    );
  });
});

test('sum, min, max and count aggregate values and normalize -0', () => {
  expect([sum([1, 2, 3]), min([3, 1, 2]), max([3, 1, 2]), count([1, 1, 1])]).toEqual([6, 1, 3, 3]);
  expect(Object.is(sum([-0]), 0) && Object.is(min([-0]), 0) && Object.is(max([0, -0]), 0)).toBe(
    true,
  );
});

test('sum rejects a fraction, a string, and a total above 2^53 - 1', () => {
  expect(() => sum([0.5])).toThrow(
    expect.objectContaining({ code: 'LISPING_E_SUM', hint: expect.stringContaining('exactSum') }),
  );
  expect(() => sum(['1' as never])).toThrow(expect.objectContaining({ code: 'LISPING_E_VALUE' }));
  expect(() => sum([NaN])).toThrow(expect.objectContaining({ code: 'LISPING_E_VALUE' }));
  const most = Number.MAX_SAFE_INTEGER;
  expect(sum([most])).toBe(most);
  expect(() => sum([most, 1])).toThrow(
    expect.objectContaining({ code: 'LISPING_E_SUM', hint: expect.stringContaining('2^53') }),
  );
});

test('isFold recognizes custom folds and built-in folds from another copy of the module', () => {
  const other = Object.assign(() => 0, { start: () => 0, [Symbol.for('lisping.fold')]: true });
  expect([sum, min, max, exactSum, other].every(isFold)).toBe(true);
  expect(isFold({ start: () => 0, add: () => 0, merge: () => 0 })).toBe(true);
  expect([count, () => 0, {}, { start: 1 }, null].some(isFold)).toBe(false);
});
