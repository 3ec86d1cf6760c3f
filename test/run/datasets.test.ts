// Dataset programs as objects: their errors, warnings, inputs and results. datasets.long.test.ts
// has job files.
import { writeFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import {
  csv,
  decimal,
  fromRows,
  job,
  read,
  run,
  type Dataset,
  type Emit,
  type JobContext,
} from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { SHOP_FILES, TABLES } from './support/shop-tables.ts';

const sandbox = useSandbox(SHOP_FILES);

/** Runs the dataset `exported`, which is on line 6 of program.js. */
async function runInProcess(exported: string) {
  const source = `({ csv, read }) => {\n${TABLES}\nreturn ${exported}; }`;
  const dataset: Dataset<unknown> = runInThisContext(source, 'program.js')({ csv, read });
  const input = sandbox.file(exported.includes('items') ? 'shop' : 'shop/sales.csv');
  return await run(dataset, { input, output: sandbox.file('result'), overwrite: true });
}

// prettier-ignore
test.each([
  ['sales.groupBy("id").flatMapGroups(function* () { throw 7; })', 'JOB_THREW', 'flatMapGroups() threw 7, on {"id":1}'],
  ['sales.flatMap(async function* () {})', 'ASYNC', 'The function of flatMap() returned an async generator'],
  ['sales.aggregate(async (a) => ({ n: a.count() }))', 'JOB_SHAPE', 'which returns an object, got a Promise'],
  ['sales.map(({ id }) => ({ id, m: undefined })).sortBy("m")', 'ROW', 'the column "m", but its value is undefined'],
  ['sales.sortBy("m")', 'ROW', 'sortBy() needs the column "m", but the row is an object with id, n'],
  ['sales.select("m")', 'FORMAT', 'Cannot select "m": the schema of csv() has no such column'],
  ['sales.join(items, () => NaN, "id")', 'KEY', 'Invalid key in join(): NaN is not allowed in a key'],
  ['sales.join(items, "id", "id", "left")', 'JOB_SHAPE', 'since leftJoin() and others are methods'],
])('%s fails with %s: %s', async (exported, code, message) => {
  await expect(runInProcess(exported)).rejects.toMatchObject({
    code: `LISPING_E_${code}`,
    message: expect.stringContaining(message),
    stack: expect.stringContaining('program.js:6:'),
  });
});

test('run() analyzes a program that is an object, unless `optimize` is false', async () => {
  writeFileSync(sandbox.file('bad.csv'), 'id,n\n1,1\n2,x\n3,3\n');
  const table = read('t', csv({ header: true, schema: { id: 'int', n: 'int' } }));
  const [ids, input] = [table.map((row) => row.id), sandbox.file('bad.csv')];
  expect(await run(ids, { input })).toMatchObject({ inputRecords: 3 });
  await expect(run(ids, { input, optimize: false })).rejects.toThrow('must be an int');
});

// prettier-ignore
test.each([
  ['sales.sortBy("n").distinct()', ['SORT_IGNORED']],
  ['sales.sortBy("n").limit(1).groupBy("id").flatMapGroups((_, rows) => rows)', []],
  ['sales.fullJoin(items, "n", "n").fullJoin(items, () => null, "id")', []],
])('%s warns of %j', async (exported, codes) => {
  const { warnings } = await runInProcess(exported);
  expect(warnings.map(({ code }) => code)).toEqual(codes.map((code) => `LISPING_W_${code}`));
});

// prettier-ignore
test.each([
  ['sales.groupBy("id").sortBy("n").aggregate((a) => ({ n: a.fold({ start: () => 0, add: (n) => n + 1, merge: Math.max }) }))', 'SORT_IGNORED'],
  ['sales.leftJoin(items, "id", (item) => String(item.id))', 'JOIN_KEY_TYPES'],
  ['sales.antiJoin(items, (sale) => [1, sale.id], (item) => [1, String(item.id)], { broadcast: true })', 'JOIN_KEY_TYPES'],
])('%s stops with %s', async (exported, code) => {
  await expect(runInProcess(exported)).rejects.toMatchObject({
    code: 'LISPING_E_STOPPED',
    message: expect.stringContaining(`LISPING_W_${code}`),
  });
});

const table = csv({ header: true, schema: { id: 'bigint', n: 'int' } });

test('run() calls a function with the parameters, and yields its rows with their types', async () => {
  const dated = ({ parameter }: JobContext) =>
    read('items', table).map(({ id, n }) => [id, new Date(n), parameter('p')]);
  const options = { input: { items: sandbox.file('shop/items') }, parameters: { p: '~m1' } };
  expect(await Array.fromAsync(await run(dated, options))).toEqual([[1n, new Date(7), '~m1']]);
});

test('run() yields the values that neither JSON nor a structured clone holds', async () => {
  const given = [{ price: decimal('1.10'), raw: Uint8Array.of(255), ratio: Number.NaN }];
  const rows: unknown[] = [];
  for await (const row of await run(fromRows(given))) rows.push(row);
  expect(rows).toEqual(given);
});

test("a read() in one program does not change another's input", async () => {
  read('returns', table);
  const total = read('sales', table).aggregate((a) => ({ n: a.sum('n') }));
  const rows: unknown[] = [];
  const options = { input: sandbox.file('mixed'), allow: ['LISPING_W_MIXED_INPUT'] } as const;
  for await (const row of await run(total, options)) rows.push(row);
  expect(rows).toEqual([{ n: 3 }]);
});

test('a job() reads and writes with a schema, including the columns of directories', async () => {
  const doubling = job({
    input: table,
    output: table,
    map: ({ id, n }, emit: Emit<bigint, number>) => emit(id, 2 * n),
  });
  await run(doubling, { input: sandbox.file('shop/items'), output: sandbox.file('doubled') });
  expect(sandbox.readDirectory('doubled')['part-00000']).toBe('id,n\n1,14\n');
});

test('the hint for an unknown method lists the known ones', async () => {
  const rows = read('rows', table);
  const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(rows)).filter(
    (name) => !['constructor', 'asOutput'].includes(name),
  );
  for (const [call, names] of [
    ['where()', methods],
    ['aggregate((a) => a.avg())', ['mean']],
  ] as const) {
    const file = sandbox.file('unknown.mjs');
    writeFileSync(file, `import { fromRows } from 'lisping'; export default fromRows([]).${call};`);
    const hint = await run(file).then(String, (error: { hint: string }) => error.hint);
    expect(names.filter((name) => !hint.includes(name))).toEqual([]);
  }
});
