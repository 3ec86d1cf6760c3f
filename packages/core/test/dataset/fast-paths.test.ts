// Compares the shortcuts of aggregates with the plain computation. `FC_RUNS=100000` runs more
// cases.
import { decimal, exactSum, packedCodec, RowCodec } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { fromRows } from '../../src/dataset/index.ts';
import { currentCall } from '../../src/dataset/logical/call.ts';
import type { GroupKey } from '../../src/dataset/logical/expressions.ts';
import { textOf } from '../../src/dataset/operators/encoding.ts';
import { createGrouping } from '../../src/dataset/operators/grouping.ts';
import { TypedKey } from '../../src/dataset/operators/hashing/typed-key.ts';
import { Operator } from '../../src/dataset/operators/operator.ts';
import {
  addToSum,
  emptySum,
  mergeSums,
  SUM_PACKING,
  sumOf,
  type Sum,
} from '../../src/dataset/operators/sum.ts';
import { runInMemory } from './support/run-in-memory.ts';

const numRuns = caseCount(300);

const finite = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer().map((cents) => cents / 100),
  fc.maxSafeInteger(),
  fc.constantFrom(1e300, -1e300, Number.MAX_VALUE, -Number.MAX_VALUE, 5e-324, -0, 31, 32),
);

function outcomeOf(compute: () => unknown): unknown {
  try {
    return compute();
  } catch (error) {
    return String(error);
  }
}

test('a sum equals exactSum, however it is divided and shuffled', async () => {
  const codec = packedCodec(SUM_PACKING, new RowCodec().forValues());
  const shuffled = (sum: Sum): Sum => codec.decode(Buffer.from(codec.encode(sum))) as Sum;
  const property = fc.property(fc.array(fc.array(finite)), (generated) => {
    const tasks = [...generated, [0.5]]; // a sum of only integers may refuse to round
    const sums = tasks.map((values) => shuffled(values.reduce<Sum>(addToSum, emptySum())));
    const total = sums.reduce(mergeSums, emptySum());
    expect(outcomeOf(() => sumOf(total))).toBe(outcomeOf(() => exactSum(tasks.flat())));
  });
  await fc.assert(property, { numRuns });
});

test('group keys have the same words if and only if they have the same encoding and form', async () => {
  const scalar = fc.constantFrom<unknown>(
    0,
    -0,
    1,
    1n,
    '1',
    'a',
    null,
    true,
    new Date(1),
    Number.NaN,
    -1,
    decimal(1),
    '',
    '\0',
    '\ud800',
  );
  const part = fc.oneof(
    scalar,
    fc.array(fc.oneof(scalar, fc.array(scalar, { maxLength: 1 })), { maxLength: 2 }),
  );
  const key = fc.oneof(part, fc.dictionary(fc.constantFrom('a', '1', 'b'), part, { maxKeys: 2 }));
  const operator = new Operator(currentCall('groupBy'));
  const rows = fc.array(fc.record({ a: key, b: part }), { minLength: 10 });
  const selectors = fc.constantFrom<GroupKey['by']>(['a', 'b'], ({ a }: { a: unknown }) => a);
  const property = fc.property(selectors, rows, (by, all) => {
    const grouping = createGrouping(operator, by);
    const words = new TypedKey({ forms: 'distinct' });
    const encodings = all.map((row) =>
      outcomeOf(() => {
        const { key: bytes, form } = grouping.encode(grouping.keyOf(row));
        return JSON.stringify([textOf(bytes), form]);
      }),
    );
    const identities = all.map((row) =>
      outcomeOf(() => {
        words.clear();
        grouping.identify(grouping.keyOf(row), words);
        return words.words.view().join();
      }),
    );
    // Of two faults in one key, the two paths may report different ones.
    const firstOfEach = (list: unknown[]): number[] => {
      const kinds = list.map((each) =>
        String(each).startsWith('LispingError') ? 'invalid' : each,
      );
      return kinds.map((each) => kinds.indexOf(each));
    };
    expect(firstOfEach(identities)).toEqual(firstOfEach(encodings));
  });
  await fc.assert(property, { numRuns });
});

// Each group is one case.
test.each([6e6, 1e9])('many groups that recur are exact within %d bytes', async (memoryBytes) => {
  // Three of these neither overflow nor give a sum of integers that would be rounded.
  const moderate = finite.filter(
    (value) => Math.abs(value) < (Number.isSafeInteger(value) ? 2 ** 51 : 1e305),
  );
  const values = fc.array(fc.option(moderate, { freq: 3 }), { minLength: 3, maxLength: 3 });
  const groups = await fc.sample(values, { numRuns: caseCount(10_000, { quick: 300 }) });
  const rows = [0, 1, 2].flatMap((at) => groups.map((group, k) => ({ k, v: group[at] ?? null })));
  const totals = fromRows([rows])
    .flatMap((all) => all)
    .groupBy('k')
    .aggregate((a) => ({
      sum: a.sum('v'),
      min: a.min('v'),
      // A string cannot be packed, so a group may need a second accumulator.
      text: a.max(({ v }) => (v === 31 || v === 32 ? String(v) : null)),
      n: a.count(),
    }));
  const expected = groups.map((group, k) => {
    const numbers = group.filter((v) => v !== null);
    const min = numbers.length === 0 ? null : Math.min(...numbers);
    const text = [32, 31].find((v) => numbers.includes(v))?.toString() ?? null;
    return JSON.stringify({ k, sum: exactSum(numbers), min, text, n: 3 });
  });
  const { parts } = await runInMemory(totals, {}, { memoryBytes, reduces: 1 });
  const actual = parts['part-00000']?.split('\n') ?? [];
  const wrong = expected.find((line, at) => line !== actual[at]);
  expect([wrong, actual.length]).toEqual([undefined, groups.length + 1]);
});
