// Paths that would read too few or too many files, and the right paths that look alike.
import { existsSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { csv, outputs, parquet, read, run, type ErrorReport, type RunOptions } from 'lisping';
import { expect, test } from 'vitest';
import { createTable, days as rowsOfDays } from '../support/hive-table.ts';
import { createInput, type Files } from '../support/input-files.ts';

type Program = Parameters<typeof run>[0];
type Options = Omit<RunOptions, 'output'> & { readonly output?: string };

const schema = { id: 'int' } as const;
const format = csv({ header: true, schema });
const ids = read('t', format).write(format);
const days = read('t', csv({ header: true, schema: { ...schema, day: 'int' } }));
const dayTwo = days.filter((row) => row.day === 2);
const ROWS = 'id\n1\n';
const ZIPPED = gzipSync(ROWS);

/** Returns the message with which the run fails, or null if it succeeds. */
function findFailure(program: Program, options: Options): Promise<string | null> {
  return run(program, { output: 'out', ...options }).then(
    () => null,
    (error: ErrorReport) => error.message,
  );
}

const matching = (text: string | null): unknown => text && expect.stringContaining(text);

// prettier-ignore
test.each<[string, Files, string | null, Program?]>([
  ['in/{a,b}.csv', { 'a.csv': ROWS }, 'Input not found: in/b.csv'],
  ['in/{a,b}', { 'a/f': ROWS, 'b/': '' }, 'in/b has no files'],
  ['in/{a,b}', { 'a/f': ROWS, 'b/_SUCCESS': '' }, null],
  ['in/{a,b}/*.csv', { 'a/f.csv': ROWS, 'b/f.txt': ROWS }, 'No input matches the pattern in/b/*.csv'],
  ['in/*/{a,b}', { 'x/a': ROWS, 'y/b': ROWS }, null],
  ['in/*.{csv,csv.gz}', { 'a.csv': ROWS }, null],
  ['in/day={1,2}/*', { 'day=1/f': ROWS, 'day=2/f': ROWS }, null, dayTwo],
  ['in/{a,b}', { 'a/day=1/f': ROWS, 'b/day=2/f': ROWS }, null, dayTwo],
  ['in/{a,b}/day=2', { 'a/day=2/f': ROWS, 'b/day=2/': '' }, 'in/b/day=2 has no files', dayTwo],
  ['in', { a: ROWS, 'b.filepart': ROWS }, 'in/b.filepart, whose name'],
  ['in', { 'b._COPYING_': ROWS }, 'in/b._COPYING_, whose name'],
  ['in/*', { a: ROWS, 'b._COPYING_': ROWS }, 'in/b._COPYING_, whose name'],
  ['in/**', { a: ROWS, 'd._COPYING_/b': ROWS }, 'in/d._COPYING_/b, whose name'],
  ['in', { 'day=1/a._COPYING_': ROWS, 'day=2/a': ROWS }, null, dayTwo],
  ['in', { 'a.csv': ROWS, 'a.csv.gz': ZIPPED }, 'both in/a.csv and in/a.csv.gz'],
  ['in/*.csv', { 'a.csv': ROWS, 'a.csv.gz': ZIPPED }, null],
  ['in', { 'a.csv': '', 'a.csv.gz': ZIPPED, _SUCCESS: '' }, null],
  ['in/*', { 'x/a.csv': ROWS, 'y/a.csv.gz': ZIPPED }, null],
])('--input %s with %j fails with: %s', async (input, files, failure, program = ids) => {
  createInput(files);
  expect(await findFailure(program, { input })).toEqual(matching(failure));
});

test('an upload that is allowed is not read', async () => {
  createInput({ a: ROWS, 'b._COPYING_': ROWS });
  const allow = ['LISPING_W_TEMPORARY_FILE'] as const;
  const { warnings } = await run(ids, { input: 'in', output: 'out', allow });
  expect(warnings).toMatchObject([{ code: allow[0], input: 't' }]);
  expect(readFileSync('out/part-00000', 'utf8')).toBe(ROWS);
});

test.each(['u.csv.filepart', 'u.csv._COPYING_'])('%s is not bound by its name', async (name) => {
  createInput({ 't.csv': ROWS, [name]: ROWS });
  const both = read('t', format).union(read('u', format));
  expect(await findFailure(both, { input: 'in' })).toContain(`in/${name}, whose name`);
});

test('an upload into a Hive table stops a run that reads it', async () => {
  const { load, put, query } = createTable();
  await load(rowsOfDays({ a: 1 }));
  put('dt=a/more._COPYING_', '2');
  await expect(query()).rejects.toThrow('more._COPYING_, whose name');
});

const asParquet = read('t', format).write(parquet({ schema }));
const byId = days.write(format, { partitionBy: ['day'] });

// prettier-ignore
test.each<[input: string, output: string, stops: boolean, Program?, Options?]>([
  ['in/**', 'in/out', true],
  ['in/*', 'in/out', true],
  ['in/*', 'in/run=1', true],
  ['in/d', 'in/_link/out', true, ids, { recursive: true }],
  ['in/d', 'in/d/out', false],
  ['in/**', 'in/_out', false],
  ['in/**', 'input', false],
  ['in/**/*.parquet,in/d', 'in/out', false],
  ['in/**/*.parquet', 'in/out', true, asParquet],
  ['in/*/*', 'in/out', true, outputs({ ids })],
  ['_t/*/day=2*', '_t/out', true, byId],
  ['_t/a', '_t/a/day=3', false, ids, { recursive: true }],
  ['_t/a/day=*', '_t/a/day=3', false],
])('--input %s --output %s stops: %s', async (input, output, stops, program = ids, options = {}) => {
  createInput({ 'd/a.parquet': ROWS, _link: '-> d', '../_t/a/day=21/f': ROWS });
  const failure = await findFailure(program, { input, output, ...options });
  expect(failure).toEqual(matching(stops ? 'is inside the input' : null));
  expect(existsSync(output)).toBe(!stops);
});

test("a pattern that matches the names of the output's files stops a load", async () => {
  createInput({ 'new/a.csv': ROWS, 'all/a.csv': ROWS });
  const options = { input: 'in/*/*.csv', output: 'in/all', overwritePartitions: 'all' } as const;
  expect(await findFailure(ids, options)).toContain('is inside the input');
});

test('braces may name the table that the run updates, also before it exists', async () => {
  createInput({ 'new/a': ROWS });
  const options = { input: 'in/{all,new}', output: 'in/all', update: true };
  await run(ids, options);
  const { parts } = await run(ids, options);
  expect(parts.reduce((sum, { records }) => sum + records, 0)).toBe(2);
});
