// The types and the exactness of sums, in any order of the rows and any division into tasks.
import { decimal, RowCodec, type Decimal } from '@lisping/core';
import { lines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { fromRows, read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

type Term = number | bigint | Decimal | null;
const MAX = Number.MAX_SAFE_INTEGER;
const codec = new RowCodec();
const ENCODED = {
  openOutput: () => ({ header: '', format: (row: unknown) => `${codec.toText(row)}\n` }),
};

/** Runs the aggregate with all values in one task, reversed, and with a task for each value. */
function runsOf(method: 'sum' | 'mean', terms: readonly Term[]): (() => Promise<unknown>)[] {
  const program = read('terms', lines())
    .aggregate((a) => ({ result: a[method as 'sum']((line) => codec.fromText(line) as Term) }))
    .map(({ result }) => result)
    .write(ENCODED);
  const texts = terms.map((term) => `${codec.toText(term)}\n`);
  return [[texts.join('')], [texts.toReversed().join('')], texts].map((files) => async () => {
    const { parts } = await runInMemory(program, { terms: files });
    return codec.fromText(Object.values(parts).join('').trimEnd());
  });
}

test.each<[string, Term[], Term]>([
  ['Decimals', [decimal('0.1'), null, decimal('0.20')], decimal('0.3')],
  ['Decimals that cancel', [decimal('0.1'), decimal('-0.1')], decimal(0)],
  ['bigints', [2n ** 64n, 1n], 2n ** 64n + 1n],
  ['nulls', [null, null], 0],
  ['bigints and safe integers', [MAX, 2, 0n], 2n ** 53n + 1n],
  ['all three types', [1, 2n, decimal('0.5')], decimal('3.5')],
  ['integers whose partial sum is not safe', [MAX, 2, -MAX], 2],
  ['integers whose total is a double', [MAX, 3], 2 ** 53 + 2],
  ['fractions, which is rounded', [MAX, 1.5, 0.5], 2 ** 53],
  ['large doubles, which is rounded', [1e300, 1], 1e300],
])('the sum of %s', async (_, terms, total) => {
  for (const run of runsOf('sum', terms)) expect(await run()).toStrictEqual(total);
});

test.each<['sum' | 'mean', Term[], string, string]>([
  ['sum', [MAX, 1, 1], 'LISPING_E_SUM', 'is 9007199254740993, which'],
  ['sum', [-MAX, -2], 'LISPING_E_SUM', 'is -9007199254740993, which'],
  ['sum', [decimal(1), 0.5, 0.5], 'LISPING_E_VALUE', 'both Decimals and a number'],
  ['sum', [1n, 2 ** 53], 'LISPING_E_VALUE', 'both bigints and a number'],
  ['mean', [1, decimal('1.5')], 'LISPING_E_VALUE', 'got the Decimal 1.5'],
])('the %s of %o is an error', async (method, terms, code, text) => {
  for (const run of runsOf(method, terms))
    await expect(run()).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
});

test('a mean of integers may be rounded', async () => {
  for (const run of runsOf('mean', [MAX, 2])) expect(await run()).toBe(2 ** 52);
});

test('an operator on a Decimal fails with the hint to use its methods', async () => {
  const program = fromRows([{ price: decimal(1) }]).filter(({ price }) => Number(price) > 5);
  await expect(runInMemory(program)).rejects.toMatchObject({
    message: expect.stringContaining('on {"price":"decimal(1)"}'),
    hint: expect.stringContaining('a.compare(b)'),
  });
});

test('with decimal(0), a sum of no values is a Decimal', async () => {
  const tips = fromRows([
    { id: 1, tip: null },
    { id: 2, tip: decimal('0.5') },
  ]);
  const zero = decimal(0);
  const sums = [
    tips.filter(() => false).aggregate((a) => ({ sum: a.sum('tip', zero) })),
    tips
      .groupBy('id')
      .aggregate((a) => ({ sum: a.sum('tip', zero) }))
      .select('sum'),
    tips
      .groupBy('id')
      .sortBy('id')
      .window((w) => ({ sum: w.sum('tip', zero) }))
      .select('sum'),
  ].reduce((all, each) => all.union(each));
  const { parts } = await runInMemory(sums.map(({ sum }) => sum.plus(1)).sortBy((sum) => sum));
  expect(Object.values(parts).join('')).toBe('1\n1\n1\n1.5\n1.5\n');
  expect(() => tips.aggregate((a) => ({ sum: a.sum('tip', decimal(1)) }))).toThrow('decimal(0)');
});
