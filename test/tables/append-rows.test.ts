// Appends whose name is taken, and whose program or variables may differ from the first run's.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { csv, outputs, parquet, read, run, type RunOptions } from 'lisping';
import { describe, expect, onTestFinished, test } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import { createInput } from '../support/input-files.ts';
import { useSandbox } from '../support/lisping.ts';

serveCatalog(useSandbox({}).path);
const schema = { id: 'int', day: 'int' } as const;
const stored = parquet({ schema });
const [a, b] = [
  read('a', csv({ header: false, schema })),
  read('b', csv({ header: false, schema })),
];
const FILES = { a: '1,1\n2,1\n3,2\n4,2\n', b: '2,1\n' };

type Options = Omit<RunOptions, 'output'> & { readonly output?: string };

/** Returns what has become of an append with the name `daily`. */
function append(program: Parameters<typeof run>[0], options: Options = {}): Promise<string> {
  const { output = 'out', input = 'in/a' } = options;
  return run(program, { ...options, input, output, delta: output === 'out', append: 'daily' }).then(
    ({ parts, passes }) =>
      parts.length > 0 ? 'added' : passes.length > 0 ? 'compared' : 'skipped',
    (error: Error) =>
      /which had (other rows|other input)/.exec(error.message)?.[1] ?? error.message,
  );
}

/** Writes a job file that appends `rows`, and returns its path. */
function writeJob(rows: string): string {
  writeFileSync(
    'job.mjs',
    `import { csv, parquet, read } from 'lisping';
    const schema = ${JSON.stringify(schema)};
    const [a, b] = ['a', 'b'].map((name) => read(name, csv({ header: false, schema })));
    const start = ${rows.includes('start') ? 'Date.now()' : 0};
    export default ${rows}.write(parquet({ schema }));`,
  );
  return 'job.mjs';
}

describe.each(['Delta Lake', 'Iceberg'])('in %s', (kind) => {
  const byDay = (rows: typeof a) => rows.write(stored, { partitionBy: ['day'] });
  const asMember = (rows: typeof a) =>
    outputs({ all: byDay(a), none: byDay(a.filter(() => false)), some: byDay(rows) });
  const low = a.filter(({ id }) => id < 4);

  test.each([
    ['table', byDay, 'table://shop.sales'],
    ['member', asMember, 'table://lake'],
  ])("another program's rows are compared with those of a %s", async (_, write, table) => {
    createInput(FILES);
    const output = kind === 'Iceberg' ? table : 'out';
    expect(await append(write(low), { output })).toBe('added');
    const reordered = write(low.sortBy(({ id }) => -id));
    expect(await append(reordered, { output, parts: 3, splitBytes: 5 })).toBe('compared');
    expect(await append(write(a.filter(() => false)), { output })).toBe('compared');
    expect(await append(write(a), { output })).toBe('other rows');
    const moved = low.map(({ id, day }) => ({ id, day: day + 1 }));
    expect(await append(write(moved), { output })).toBe('other rows');
    rmSync('in/a');
    expect(await append(write(a), { output })).toBe('skipped');
  });
});

test('an input that was always empty is not taken for an archived one', async () => {
  createInput({ ...FILES, b: '' });
  const both = a.union(b);
  expect(await append(both.write(stored), { input: 'in' })).toBe('added');
  expect(await append(both.filter(({ id }) => id > 1).write(stored), { input: 'in' })).toBe(
    'other rows',
  );
});

test('a retry without rows passes `strict`', async () => {
  createInput(FILES);
  const program = a.antiJoin(read('own', stored), 'id', 'id').write(stored);
  const options = { input: { a: 'in/a', own: 'out' }, strict: true };
  expect(await append(program, options)).toBe('added');
  expect(await append(program, options)).toBe('compared');
});

test('only the same job file with the same inputs is skipped without a run', async () => {
  createInput(FILES);
  const job = writeJob("a.antiJoin(b, 'id', 'id')");
  expect(await append(job, { input: 'in' })).toBe('added');
  expect(await append(job, { input: 'in', parts: 2 })).toBe('skipped');
  expect(await append(job, { input: { a: 'in/b', b: 'in/a' } })).toBe('compared');
  expect(await append(writeJob("a.semiJoin(b, 'id', 'id')"), { input: 'in' })).toBe('other rows');
});

test('a variable counts only by the rows that it gives, and the clock does not count', async () => {
  const job = () =>
    writeJob('a.filter((row) => row.day == process.env.DAY).map((row) => ({ ...row, id: start }))');
  createInput(FILES);
  expect(await append(job(), { env: { DAY: '1', TOKEN: 'old' } })).toBe('added');
  expect(readFileSync(`out/_delta_log/${'0'.repeat(20)}.json`, 'utf8')).not.toContain('command=');
  expect(await append(job(), { env: { DAY: '1', TOKEN: 'new' } })).toBe('compared');
  expect(await append(job(), { env: { DAY: '2', TOKEN: 'old' } })).toBe('other rows');
});

test('so does a variable that was not passed', async () => {
  createInput(FILES);
  onTestFinished(() => {
    delete process.env['DAY'];
  });
  const job = writeJob('a.filter((row) => row.day == process.env.DAY)');
  process.env['DAY'] = '1';
  expect(await append(job)).toBe('added');
  process.env['DAY'] = '2';
  expect(await append(job)).toBe('other rows');
});
