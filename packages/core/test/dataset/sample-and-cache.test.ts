// Which rows `sample` keeps, and how often `cache` computes them. The random programs test the
// rest.
import { lines } from '@lisping/core/formats';
import { expect, test, vi } from 'vitest';
import { outputs, read, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const KEYS = 4000;
const inputs = { t: [Array.from({ length: KEYS }, (_, id) => `${id}\n`).join('')] };
const numbers = read('t', lines()).map((line) => ({ id: Number(line) }));

async function idsOf(rows: Dataset<{ id: number | bigint }>): Promise<string[]> {
  const { parts } = await runInMemory(
    rows.map(({ id }) => Number(id)),
    inputs,
  );
  return Object.values(parts).join('').split('\n').slice(0, -1);
}

test('a sample has about its fraction of the keys, and the same keys in any table', async () => {
  const tenth = await idsOf(numbers.sample(0.1, { by: 'id' }));
  expect(Math.abs(tenth.length - KEYS / 10)).toBeLessThan(60);
  const other = numbers.map(({ id }) => ({ id, key: BigInt(id) }));
  expect(await idsOf(other.sample(0.1, { by: (row) => row.key }))).toEqual(tenth);
  expect(await idsOf(numbers.sample(0.2, { by: 'id' }))).toEqual(expect.arrayContaining(tenth));
});

test('another seed chooses independently', async () => {
  const twice = numbers.sample(0.5, { by: 'id', seed: 1 }).sample(0.5, { by: 'id', seed: 2 });
  expect(Math.abs((await idsOf(twice)).length - KEYS / 4)).toBeLessThan(90);
});

test('a sample needs a key', () => {
  expect(() => numbers.sample(0.1, {} as never)).toThrow('a key in `by`');
});

test.each([
  [false, 2 * KEYS],
  [true, KEYS],
])('with a cache: %s, two uses call a function %i times', async (isCached, calls) => {
  const slow = vi.fn((row: { id: number }) => row);
  const rows = isCached ? numbers.map(slow).cache() : numbers.map(slow);
  await runInMemory(
    outputs({ all: rows, total: rows.aggregate((a) => ({ n: a.count() })) }),
    inputs,
  );
  expect(slow).toHaveBeenCalledTimes(calls);
});
