// The wording of the type errors for common mistakes. Each must be a single error, which names the
// mistake.
import { beforeAll, expect, test } from 'vitest';
import type ts from 'typescript';
import { createProgram, errorsIn } from './type-check.ts';

const PRELUDE = `import { csv, parquet, read } from 'lisping';
const format = parquet({ schema: { id: 'int', price: 'decimal(9,2)' } });
const sales = read('sales', format);
`;

const MISTAKES = [
  ["sales.lookup(sales, 'id', 'id', ['prize'])", `Type '"prize"' is not assignable to type`],
  ["sales.lookup(sales, 'id', 'id', { id: 'price' })", "as in { other: 'price' }"],
  [
    "csv({ header: true, schema: { id: 'integer' } })",
    'The column id has the unknown type integer: use string, int,',
  ],
  [
    "sales.join(sales, 'id', 'id').join(sales, 'id', 'id')",
    'The rows are pairs, which have no columns: use lookup()',
  ],
  [
    "sales.lookup(sales, 'id', 'id', ['price'])",
    'The row already has the column \\"price\\": give the new one another name',
  ],
  [
    "sales.aggregate((a) => ({ n: a.mean('price') }))",
    "price holds Decimals or bigints: pass the places, as in a.mean('price', 2)",
  ],
  [
    "sales.aggregate((a) => ({ n: a.quantile('price', 0.5) }))",
    'price holds Decimals or bigints: convert them, as in (row) => row.price.toNumber()',
  ],
  [
    'sales.aggregate((a) => ({ n: a.count((sale) => (sale.id > 1 ? sale.id : null)) }))',
    'count() takes a test: write (row) => row.paid && row.points !== null',
  ],
  [
    'sales.aggregate((a) => ({ n: a.countDistinct((sale) => sale.id > 1 && sale.price) }))',
    'false would count as a value: write (row) => (row.paid ? row.user : null)',
  ],
  ['sales.map((sale) => ({ ...sale, extra: 1 })).write(format)', 'extra'],
  [
    "sales.map(({ id }) => ({ agent: { vendor: ['a'].at(id) } }))",
    'row.agent.vendor may be undefined: use ?? null',
  ],
  ['sales.map(({ id }) => [1].at(id))', 'row may be undefined: use ?? null'],
  ['sales.map(async (sale) => sale)', 'row is a promise: the function must be synchronous'],
  [
    'sales.tryMap(({ id }) => ({ ids: new Set([id]) }))',
    'row.ids is a Set or a Map: use [...value]',
  ],
  ["sales.tryMap(() => ({ page: new URL('a:b') }))", 'row.page has methods: use a plain object'],
] as const;

let program: ts.Program;
beforeAll(() => {
  program = createProgram(
    new Map(MISTAKES.map(([source], at) => [`mistake-${at}`, PRELUDE + source])),
  );
}, 120_000);

test.each(MISTAKES.map(([source, wording], at) => ({ source, wording, at })))(
  '$source',
  ({ wording, at }) => {
    expect(errorsIn(program, `mistake-${at}`)).toEqual([expect.stringContaining(wording)]);
  },
);
