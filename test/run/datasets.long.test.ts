// Dataset programs in job files: their errors, inputs, parameters and results.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { BIN, parseJson, useSandbox } from '../support/lisping.ts';
import { SHOP_FILES, TABLES } from './support/shop-tables.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const { run } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const sandbox = useSandbox(SHOP_FILES);
let programs = 0;

/** Writes a job file that exports `exported` on line 6. */
function program(exported: string): string {
  const name = `program-${programs++}.ts`;
  const source = `import { csv, jsonLines, read } from 'lisping';\n${TABLES}\nexport default ${exported};`;
  writeFileSync(sandbox.file(name), source);
  return name;
}

const BOTH = 'sales.union(items)';
const NAMES = "The program's inputs are: sales, items";

// prettier-ignore
test.each<[program: string, code: string, message: string, { input?: string; line?: number | null }?]>([
  ['sales.map((row) => row.id + row.n.a.b)', 'JOB_THREW', `map() threw TypeError: Cannot read properties of undefined (reading 'b'), on {"id":1,"n":5}`],
  ['sales.filter(async () => { throw 7; })', 'ASYNC', 'The function of filter() returned a Promise'],
  ['async () => sales', 'JOB_SHAPE', 'exports an async function', { line: null }],
  ['sales.map(() => [new Map()])\n.distinct()', 'ROW', 'Invalid row in map(): a Map is not allowed in a row, at [0]'],
  ['items.join(large, "id", "id", { broadcast: true })', 'JOIN_MEMORY', 'join() cannot broadcast the input "sales"'],
  ['sales.iterate((rows) => rows, { maxIterations: 2, changes: (rows) => rows })', 'ITERATIONS', 'iterate() has not converged after 2 rounds: the last one had 1 change'],
  [BOTH, 'USAGE', `The input "items" is not bound. ${NAMES}`, { input: 'sales=other.csv', line: 4 }],
  [BOTH, 'USAGE', `Unknown input "sale". ${NAMES}`, { input: 'sale=other.csv', line: null }],
  [BOTH, 'USAGE', `Both twice/sales.csv and twice/sales.tsv could be the input "sales". ${NAMES}`, { input: 'twice', line: 3 }],
])('in a job file, %s fails with %s: %s', async (exported, code, message, { input = 'shop', line = 6 } = {}) => {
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

test('a task fails if its program differs from the one that was analyzed', async () => {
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
});

// prettier-ignore
test.each([
  ['a name overrides the directory, and may be repeated', BOTH, '--input shop --input sales=other.csv --input sales=shop/sales.csv', [6, 5, 7]],
  ['./ makes a path of a name', 'items', '--input ./id=2', [8]],
  ['a directory may hold unused inputs', 'items', '--input shop', [7]],
  ['an unused input may be bound', 'sales', '--input sales=other.csv --input items=nowhere', [6]],
  ['a directory binds each input, and a function gets the parameters', '((c) => sales.map(() => ({ n: +c.parameter("a") })).union(c.parameter("b") ? items : sales))', '--input shop --param a=2 --param b=yes', [2, 7]],
])('%s', async (_, exported, flags, expected) => {
  const args = [...flags.split(' '), '--output', '-', '--strict'];
  const { stdout, stderr } = await sandbox.lisping('run', program(exported), ...args);
  expect(stdout.match(/(?<="n":)\d+/g)?.map(Number), stderr).toEqual(expected);
});

// prettier-ignore
test.each([
  ['(sales.expectUnique("id"), sales)', ['EXPECTATION_UNUSED']],
  ['(sales.filter((sale) => sale.n > 0).expect("never", () => false), sales)', ['EXPECTATION_UNUSED']],
  ['(sales.antiJoin(items, "id", "id").expect("never", () => false), sales)', ['EXPECTATION_UNUSED']],
  ['(items.expectUnique("id"), sales)', []],
  ['(sales.expectUnique("id").write(jsonLines()), sales)', []],
  ['sales.expectUnique("id").expect("always", () => true)', []],
])('the file that exports %s warns of %j', async (exported, codes) => {
  const flags = ['--input', 'sales=shop/sales.csv', '--output', 'warned', '--overwrite', '--json'];
  expect(parseJson(await sandbox.lisping('run', program(exported), ...flags))).toMatchObject({
    warnings: codes.map((code) => ({ code: `LISPING_W_${code}` })),
  });
});

test('refuses to print partitions, whose directories would be lost', async () => {
  const file = program("sales.write(jsonLines(), { partitionBy: ['id'] })");
  const result = await sandbox.lisping('run', file, '--input', 'shop', '--output', '-');
  expect(result).toMatchObject({ code: 2, stdout: '' });
});

test('writes more partitions than it can have open files', () => {
  const rows = 'sales.flatMap(() => Array.from({ length: 600 }, (_, n) => ({ p: n % 300, n })))';
  const file = program(`${rows}.write(jsonLines(), { partitionBy: ['p'] })`);
  const command = [process.execPath, BIN, 'run', file, '--input', 'shop', '--output', 'many'];
  const limited = ['-c', 'ulimit -n 128 && exec "$@" --workers 1', 'sh', ...command];
  execFileSync('sh', limited, { cwd: sandbox.path, stdio: 'pipe' });
  const files = sandbox.readDirectory('many');
  expect(Object.keys(files).filter((name) => name.startsWith('p='))).toHaveLength(300);
  expect(files['p=7/part-00000']).toBe('{"n":7}\n{"n":307}\n');
});

test('run() yields the rows of a job file with their types', async () => {
  const file = program(`(c) => items.map((r) => [BigInt(r.id), new Date(r.n), c.parameter('p')])`);
  const options = { input: { items: sandbox.file('shop/items') }, parameters: { p: '~m1' } };
  expect(await Array.fromAsync(await run(sandbox.file(file), options))).toEqual([
    [1n, new Date(7), '~m1'],
  ]);
});

test('the rows of a hot join key spill, and leave no file', async () => {
  const joined = 'items.union(items).join(large, "id", "id")';
  const file = program(`${joined}.aggregate((a) => ({ n: a.sum(([, { text }]) => text.length) }))`);
  const before = sandbox.listFiles();
  const flags = ['--input=shop', '--output=-', '--workers=1', '--max-memory=4', '--no-optimize'];
  const { stdout, stderr } = await sandbox.lisping('run', file, ...flags);
  expect(stdout, stderr).toBe('{"n":10000000}\n');
  expect(sandbox.listFiles()).toEqual(before);
});

test.each([
  ['mixed', [{ code: 'LISPING_W_MIXED_INPUT' }]],
  ['sales=mixed', []],
])('--input %s warns of %j', async (input, warnings) => {
  const flags = ['--input', input, '--output', 'warned', '--overwrite', '--json'];
  flags.push('--allow', 'LISPING_W_MIXED_INPUT');
  expect(parseJson(await sandbox.lisping('run', program('sales'), ...flags))).toMatchObject({
    warnings,
  });
});
