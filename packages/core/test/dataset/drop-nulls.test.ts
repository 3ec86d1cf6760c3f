// Tests what the random programs cannot show of `dropNulls`.
import { compileProgram } from '@lisping/core';
import { csv, jsonLines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { nodesOfKind, rewrite } from './support/plans.ts';
import { analyzer, HOST_WITHOUT_FILES, runInMemory } from './support/run-in-memory.ts';

const schema = { id: 'int', 'tip "€"': 'int?', note: 'string?' } as const;
const sales = read('sales', csv({ header: true, schema }));

test('drops null and absent values, and keeps other falsy ones', async () => {
  const kept = '{"v":0}\n{"v":""}\n{"v":false}\n';
  const rows = read('t', jsonLines<{ v?: unknown }>()).dropNulls('v');
  const { parts } = await runInMemory(rows, { t: [`{"v":null}\n{}\n${kept}`] });
  expect(Object.values(parts).join('')).toBe(kept);
});

test('other columns are still pruned', () => {
  const plan = rewrite(sales.dropNulls('tip "€"').map(({ id }) => id));
  expect(nodesOfKind(plan, 'read')).toMatchObject([{ columns: ['id', 'tip "€"'] }]);
});

test('a misspelled column is reported', () => {
  // @ts-expect-error There is no such column.
  const { facts } = compileProgram(sales.dropNulls('nots'), { ...HOST_WITHOUT_FILES, analyzer });
  expect(facts.warnings).toMatchObject([{ message: expect.stringMatching(/^dropNulls.*"nots"/) }]);
});

test('needs a name, and rows that have columns', () => {
  // @ts-expect-error It needs a name.
  expect(() => sales.dropNulls()).toThrow('expects the names');
  // @ts-expect-error A pair has no columns.
  expect(() => sales.leftJoin(sales, 'id', 'id').dropNulls('note')).toThrow('are pairs');
});
