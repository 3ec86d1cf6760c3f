// The columns that `write(csv({ header: true }))` takes from the plan.
import { csv, jsonLines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const format = csv({ header: true, schema: { shop: 'string', id: 'int', n: 'int?' } });
const INPUTS = { sales: ['id,n,shop,unused\n1,2,a,\n2,,b,\n'], bad: ['shop,id,n\na,x,1\n'] };
const sales = read('sales', format);
const shops = fromRows([
  { shop: 'a', city: 'Rome' },
  { city: 'Oslo', shop: 'b' },
]);
const opaque = sales.map((sale) => Object.assign({ big: true }, sale));
const mapped = sales.map((sale) => ({ ...sale, big: true }));

test.each<[string, Dataset<unknown>, columns: string]>([
  ['a schema', sales.sortBy('id').limit(5), 'shop,id,n'],
  ['no rows', sales.filter(() => false), 'shop,id,n'],
  ['a map', mapped.distinct(), 'shop,id,n,big'],
  [
    'a map that moves a column',
    sales.map((sale) => ({ twice: 2, id: 0, ...(sale as object) })),
    'twice,id,shop,n',
  ],
  [
    'a map of pairs',
    sales.join(shops, 'shop', 'shop').map(([sale, { city }]) => ({ city, ...sale })),
    'city,shop,id,n',
  ],
  ['select', mapped.select('big', 'id'), 'big,id'],
  ['drop', sales.drop('id'), 'shop,n'],
  ['an aggregate', mapped.groupBy('shop').aggregate((a) => ({ k: a.count() })), 'shop,k'],
  ['a lookup', sales.lookup(shops, 'shop', 'shop', ['city']), 'shop,id,n,city'],
  ['a union', sales.union(sales.select('n', 'id', 'shop')).distinct(), 'shop,id,n'],
  ['fromRows', shops, 'shop,city'],
  ['accepted rows', tryRead('sales', format, { maxRejected: 0 }).rows, 'shop,id,n'],
  ['rejected records', tryRead('bad', format).rejected, 'file,offset,text,reason'],
  ['rejected rows', sales.tryMap(({ shop }) => BigInt(shop)).rejected, 'file,offset,row,reason'],
])('%s gives the same bytes as listed columns', async (_, rows, columns) => {
  const options = { header: true, delimiter: ';' } as const;
  const listed = await runInMemory(
    outputs({ a: rows.write(csv({ ...options, columns: columns.split(',') })) }),
    INPUTS,
  );
  for (const optimize of [false, true]) {
    const found = await runInMemory(outputs({ a: rows.write(csv(options)) }), INPUTS, {
      optimize,
      hasAnalyzer: true,
    });
    expect(found.parts).toEqual(listed.parts);
  }
});

test('the header leaves out the columns of partitionBy', async () => {
  const program = sales.write(csv({ header: true }), { partitionBy: ['shop'] });
  const { parts } = await runInMemory(program, INPUTS);
  expect(parts).toEqual({ 'shop=a/part-00000': 'id,n\n1,2\n', 'shop=b/part-00000': 'id,n\n2,\n' });
});

test.each<[Dataset<unknown>, reason: string]>([
  [opaque.distinct(), 'a function of map() decides them'],
  [opaque.lookup(shops, 'shop', 'shop', ['city']), 'a function of map() decides them'],
  [sales.groupBy(({ id }) => ({ id })).aggregate((a) => ({ k: a.count() })), 'a function of'],
  [read('sales', jsonLines()), 'read() of "sales" has no schema'],
  [
    read<object>('sales', jsonLines()).map((sale) => ({ ...sale })),
    'read() of "sales" has no schema',
  ],
  [sales.join(shops, 'shop', 'shop').distinct(), 'the rows of join() are pairs'],
  [(sales as Dataset<unknown>).union(shops), 'the datasets of union() have different columns'],
  [fromRows([{ a: 1 }, { a: 1, b: 2 }]), 'the rows of fromRows() are not objects with the same'],
])('write() says why it cannot tell the columns: %#', async (rows, reason) => {
  const run = runInMemory(rows.write(csv({ header: true })), INPUTS, { optimize: true });
  await expect(run).rejects.toThrow(`for the CSV header, since ${reason}`);
});

test('a row that lacks a column of the header fails the run', async () => {
  const rows = sales.map(({ id }) => ({ id, ...(id > 1 && { big: true }) }));
  const run = runInMemory(rows.write(csv({ header: true })), INPUTS, { optimize: true });
  await expect(run).rejects.toThrow('expected 2 fields, got 1');
});
