// Dataset programs with `lisping run` and `run()`: their errors, inputs, parameters and results.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { runInThisContext } from 'node:vm';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { BIN, useSandbox, parseJson } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const lisping = createRequire(import.meta.url)('lisping') as typeof Lisping;
const { csv, decimal, fromRows, job, read, run } = lisping;

const sandbox = useSandbox({
  'shop/sales.csv': 'id,n\n1,5\n',
  'shop/items/id=1/part-0': 'n\n7\n',
  'other.csv': 'id,n\n1,6\n',
  'twice/sales.csv': '',
  'twice/sales.tsv': '',
  'mixed/sales.csv': 'id,n\n1,1\n',
  'mixed/returns.csv': 'id,n\n1,2\n',
  'id=2/a.csv': 'n\n8\n',
});

const TABLES = `const format = csv({ header: true, schema: { id: 'int', n: 'int' } });
const sales = read('sales', format);
const items = read('items', format);
const large = sales.flatMap(() => Array.from({ length: 40 }, () => ({ id: 1, text: 'x'.repeat(125_000) })));`;
let programs = 0;

/** Writes a job file that exports `exported` on line 6. */
function program(exported: string): string {
  const name = `program-${programs++}.ts`;
  const source = `import { csv, jsonLines, read } from 'lisping';\n${TABLES}\nexport default ${exported};`;
  writeFileSync(sandbox.file(name), source);
  return name;
}

/** Runs the same program as an object, which needs no process. `exported` is on line 6 of program.js. */
async function runInProcess(exported: string) {
  const source = `({ csv, read }) => {\n${TABLES}\nreturn ${exported}; }`;
  const dataset: Lisping.Dataset<unknown> = runInThisContext(source, 'program.js')(lisping);
  const input = sandbox.file(exported.includes('items') ? 'shop' : 'shop/sales.csv');
  return await run(dataset, { input, output: sandbox.file('result'), overwrite: true });
}

const BOTH = 'sales.union(items)';
const NAMES = "The program's inputs are: sales, items";

// prettier-ignore
test.each([
  ['sales.groupBy("id").flatMapGroups(function* () { throw 7; })', 'JOB_THREW', 'flatMapGroups() threw 7, on {"id":1}'],
  ['sales.flatMap(async function* () {})', 'ASYNC', 'The function of flatMap() returned an async generator'],
  ['sales.aggregate(async (a) => ({ n: a.count() }))', 'JOB_SHAPE', 'which returns an object, got a Promise'],
  ['sales.map(({ id, m }) => ({ id, m })).sortBy("m")', 'ROW', 'the column "m", but its value is undefined'],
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

// prettier-ignore
test.each<[program: string, code: string, message: string, { input?: string; line?: number | null }?]>([
  ['sales.map((row) => row.a.b)', 'JOB_THREW', `map() threw TypeError: Cannot read properties of undefined (reading 'b'), on {"id":1,"n":5}`],
  ['sales.filter(async () => { throw 7; })', 'ASYNC', 'The function of filter() returned a Promise'],
  ['async () => sales', 'JOB_SHAPE', 'exports an async function', { line: null }],
  ['sales.map(() => [new Map()])\n.distinct()', 'ROW', 'Invalid row in map(): a Map is not allowed in a row'],
  ['items.join(large, "id", "id", { broadcast: true })', 'JOIN_MEMORY', 'join() cannot broadcast the input "sales"'],
  ['sales.iterate((rows) => rows, { maxIterations: 2, changes: (rows) => rows })', 'ITERATIONS', 'iterate() has not converged after 2 rounds: the last one had 1 change'],
  [BOTH, 'USAGE', `The input "items" is not bound. ${NAMES}`, { input: 'sales=other.csv', line: 4 }],
  [BOTH, 'USAGE', `Unknown input "sale". ${NAMES}`, { input: 'sale=other.csv', line: null }],
  [BOTH, 'USAGE', `Both twice/sales.csv and twice/sales.tsv could be the input "sales". ${NAMES}`, { input: 'twice', line: 3 }],
])('in a job file, %s fails with %s: %s', { tags: 'long' }, async (exported, code, message, { input = 'shop', line = 6 } = {}) => {
  const file = program(exported);
  const before = sandbox.listFiles();
  const flags = ['--input', input, '--output', 'out', '--workers', '1', '--max-memory', '4'];
  const { error } = parseJson(await sandbox.lisping('run', file, ...flags, '--json'));
  expect(error).not.toMatchObject({ message: expect.stringContaining('failed 4 times') });
  expect(error).toMatchObject({
    code: `LISPING_E_${code}`,
    message: expect.stringContaining(message),
    ...(line !== null && { where: { file, line } }),
    ...(code === 'JOIN_MEMORY' && { hint: expect.stringContaining('raise --max-memory') }),
  });
  expect(sandbox.listFiles()).toEqual(before);
});

test('the rows of a hot join key spill, and leave no file', { tags: 'long' }, async () => {
  const joined = 'items.union(items).join(large, "id", "id")';
  const file = program(`${joined}.aggregate((a) => ({ n: a.sum(([, { text }]) => text.length) }))`);
  const before = sandbox.listFiles();
  const flags = ['--input=shop', '--output=-', '--workers=1', '--max-memory=4', '--no-optimize'];
  const { stdout, stderr } = await sandbox.lisping('run', file, ...flags);
  expect(stdout, stderr).toBe('{"n":10000000}\n');
  expect(sandbox.listFiles()).toEqual(before);
});

test(
  'a task fails if its program differs from the one that was analyzed',
  { tags: 'long' },
  async () => {
    const loads = '(process.loads = (process.loads ?? 0) + 1)';
    const file = program(`sales.map(${loads} === 1 ? (row) => row.id : (row) => row.n).distinct()`);
    const { stderr } = await sandbox.lisping(
      'run',
      file,
      '--input=shop',
      '--output=-',
      '--workers=1',
    );
    expect(stderr).toContain('The job file describes other datasets in this task');
  },
);

test('run() analyzes a program that is an object, unless `optimize` is false', async () => {
  writeFileSync(sandbox.file('bad.csv'), 'id,n\n1,x\n');
  const table = read('t', csv({ header: true, schema: { id: 'int', n: 'int' } }));
  const [ids, input] = [table.map((row) => row.id), sandbox.file('bad.csv')];
  expect(await run(ids, { input })).toMatchObject({ inputRecords: 1 });
  await expect(run(ids, { input, optimize: false })).rejects.toThrow('must be an int');
});

// prettier-ignore
test.each([
  ['a name overrides the directory, and may be repeated', BOTH, '--input shop --input sales=other.csv --input sales=shop/sales.csv', [6, 5, 7]],
  ['./ makes a path of a name', 'items', '--input ./id=2', [8]],
  ['a directory may hold unused inputs', 'items', '--input shop', [7]],
  ['an unused input may be bound', 'sales', '--input sales=other.csv --input items=nowhere', [6]],
  ['a directory binds each input, and a function gets the parameters', '((c) => sales.map(() => ({ n: +c.parameter("a") })).union(c.parameter("b") ? items : sales))', '--input shop --param a=2 --param b=yes', [2, 7]],
])('%s', { tags: 'long' }, async (_, exported, flags, expected) => {
  const args = [...flags.split(' '), '--output', '-', '--strict'];
  const { stdout, stderr } = await sandbox.lisping('run', program(exported), ...args);
  expect(stdout.match(/(?<="n":)\d+/g)?.map(Number), stderr).toEqual(expected);
});

// prettier-ignore
test.each([
  ['sales.sortBy("n").groupBy("id").flatMapGroups((_, rows) => rows)', ['SORT_IGNORED']],
  ['sales.groupBy("id").sortBy("n").aggregate((a) => ({ top: a.first(1) }))', ['SORT_IGNORED']],
  ['sales.sortBy("n").limit(1).groupBy("id").flatMapGroups((_, rows) => rows)', []],
  ['sales.leftJoin(items, "id", (item) => String(item.id))', ['JOIN_KEY_TYPES']],
  ['sales.antiJoin(items, (sale) => [1, sale.id], (item) => [1, String(item.id)], { broadcast: true })', ['JOIN_KEY_TYPES']],
  ['sales.fullJoin(items, "n", "n").fullJoin(items, () => null, "id")', []],
])('%s warns of %j', async (exported, codes) => {
  const { warnings } = await runInProcess(exported);
  expect(warnings.map(({ code }) => code)).toEqual(codes.map((code) => `LISPING_W_${code}`));
});

// prettier-ignore
test.each([
  ['(sales.expectUnique("id"), sales)', ['EXPECTATION_UNUSED']],
  ['(sales.filter((sale) => sale.n > 0).expect("never", () => false), sales)', ['EXPECTATION_UNUSED']],
  ['(sales.antiJoin(items, "id", "id").expect("never", () => false), sales)', ['EXPECTATION_UNUSED']],
  ['(items.expectUnique("id"), sales)', []],
  ['(sales.expectUnique("id").write(jsonLines()), sales)', []],
  ['sales.expectUnique("id").expect("always", () => true)', []],
])('the file that exports %s warns of %j', { tags: 'long' }, async (exported, codes) => {
  const flags = ['--input', 'sales=shop/sales.csv', '--output', 'warned', '--overwrite', '--json'];
  expect(parseJson(await sandbox.lisping('run', program(exported), ...flags))).toMatchObject({
    warnings: codes.map((code) => ({ code: `LISPING_W_${code}` })),
  });
});

test.each([
  ['mixed', [{ code: 'LISPING_W_MIXED_INPUT' }]],
  ['sales=mixed', []],
])('--input %s warns of %j', { tags: 'long' }, async (input, warnings) => {
  const flags = ['--input', input, '--output', 'warned', '--overwrite', '--json'];
  expect(parseJson(await sandbox.lisping('run', program('sales'), ...flags))).toMatchObject({
    warnings,
  });
});

test('refuses to print partitions, whose directories would be lost', { tags: 'long' }, async () => {
  const file = program("sales.write(jsonLines(), { partitionBy: ['id'] })");
  const result = await sandbox.lisping('run', file, '--input', 'shop', '--output', '-');
  expect(result).toMatchObject({ code: 2, stdout: '' });
});

test('writes more partitions than it can have open files', { tags: 'long' }, () => {
  const rows = 'sales.flatMap(() => Array.from({ length: 600 }, (_, n) => ({ p: n % 300, n })))';
  const file = program(`${rows}.write(jsonLines(), { partitionBy: ['p'] })`);
  const command = [process.execPath, BIN, 'run', file, '--input', 'shop', '--output', 'many'];
  const limited = ['-c', 'ulimit -n 128 && exec "$@" --workers 1', 'sh', ...command];
  execFileSync('sh', limited, { cwd: sandbox.path, stdio: 'pipe' });
  const files = sandbox.readDirectory('many');
  expect(Object.keys(files).filter((name) => name.startsWith('p='))).toHaveLength(300);
  expect(files['p=7/part-00000']).toBe('{"n":7}\n{"n":307}\n');
});

const table = csv({ header: true, schema: { id: 'bigint', n: 'int' } });

test(
  'run() yields rows with their types, from a file or from a function',
  { tags: 'long' },
  async () => {
    const dated = ({ parameter }: Lisping.JobContext) =>
      read('items', table).map(({ id, n }) => [id, new Date(n), parameter('p')]);
    const file = program(
      `(c) => items.map((r) => [BigInt(r.id), new Date(r.n), c.parameter('p')])`,
    );
    const options = { input: { items: sandbox.file('shop/items') }, parameters: { p: '~m1' } };
    for (const results of [await run(dated, options), await run(sandbox.file(file), options)]) {
      const rows: unknown[] = [];
      for await (const row of results) rows.push(row);
      expect(rows).toEqual([[1n, new Date(7), '~m1']]);
    }
  },
);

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
  for await (const row of await run(total, { input: sandbox.file('mixed') })) rows.push(row);
  expect(rows).toEqual([{ n: 3 }]);
});

test('a job() reads and writes with a schema, including the columns of directories', async () => {
  const doubling = job({
    input: table,
    output: table,
    map: ({ id, n }, emit: Lisping.Emit<bigint, number>) => emit(id, 2 * n),
  });
  await run(doubling, { input: sandbox.file('shop/items'), output: sandbox.file('doubled') });
  expect(sandbox.readDirectory('doubled')['part-00000']).toBe('id,n\n1,14\n');
});
