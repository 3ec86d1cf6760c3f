// A load tells a day without rows from an export that has failed, and the table keeps that apart.
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { compactTable, csv, fromRows, parquet, read, run, type Dataset } from 'lisping';
import { describe, expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const HEADER = 'id,day,shop\n';
const sandbox = useSandbox({
  '1.csv': `${HEADER}1,2026-03-01,a\n`,
  '2.csv': HEADER,
  'null.csv': `${HEADER},2026-03-01,a\n`,
});
const schema = { id: 'int?', day: 'day', shop: 'string' } as const;
type Row = { id: number | null; day: string; shop: string };
const format = parquet({ schema });
const feed = read('feed', csv({ header: true, schema }));
const table = read('table', format);
const write = (rows: Dataset<Row>) => rows.write(format, { partitionBy: ['day', 'shop'] });
let paths = 0;
const newPath = (): string => sandbox.file(`path-${paths++}`);

describe('an empty file beside another', () => {
  // This is what `gzip us.csv` makes of an empty file: its header has the name.
  const namedGzip = Buffer.concat([
    gzipSync('').subarray(0, 10).with(3, 8),
    Buffer.from('us.csv\0'),
    gzipSync('').subarray(10),
  ]);
  const load = (files: Record<string, string | Buffer>, options = {}) => {
    const input = newPath();
    mkdirSync(input);
    for (const [name, content] of Object.entries({
      'eu.csv': `${HEADER}1,2026-03-01,a\n`,
      ...files,
    }))
      writeFileSync(`${input}/${name}`, content);
    return run(feed, { input, output: newPath(), ...options });
  };

  test.each([
    { 'us.csv': '' },
    { 'us.csv.gz': namedGzip },
    { 'us.csv': '\uFEFF' },
    { 'us.csv.gz': gzipSync('\uFEFF') },
  ])('stops the run', async (files) => {
    await expect(load(files)).rejects.toMatchObject({
      message: expect.stringMatching(/us\.csv.* is empty/),
      hint: expect.stringContaining('--allow LISPING_W_EMPTY_INPUT.file'),
    });
    const allowed = await load(files, { allow: ['LISPING_W_EMPTY_INPUT.file'] });
    expect(allowed.inputRecords).toBe(1);
  });

  test.each([
    { 'part-00001': '' },
    { '000001_0': '' },
    { 'us.csv': '', _SUCCESS: '' },
    { 'eu.done': '' },
  ])('is complete as %j', async (files) => {
    expect((await load(files)).warnings).toEqual([]);
  });
});

describe.each([
  ['a directory', {}],
  ['a Delta Lake table', { delta: true }],
])('%s', (_, options) => {
  async function create(): Promise<string> {
    const output = newPath();
    for (const day of [1, 2]) {
      const overwritePartitions = [`day=2026-03-0${day}`];
      const input = sandbox.file(`${day}.csv`);
      await run(write(feed), { input, output, overwritePartitions, ...options });
    }
    return output;
  }
  const report = (input: string, day: string) =>
    run(
      table.filter((row) => row.day === day),
      { input, output: newPath() },
    );

  test('keeps an empty day through an update, and loses the day that it empties', async () => {
    const output = await create();
    const deleted = table.deleteWhere((row) => row.day < '2026-04-01');
    await run(write(deleted), { input: output, output, update: true, allowShrink: true });
    expect(await report(output, '2026-03-02')).toMatchObject({ inputRecords: 0 });
    await expect(report(output, '2026-03-01')).rejects.toThrow('has no partition');
  });

  test.each([
    ['antiJoin', table.union(feed.antiJoin(table, 'id', 'id'))],
    [
      'antiJoin and a filter',
      table.union(feed.antiJoin(table, 'id', 'id').filter((row) => row.shop !== 'z')),
    ],
    ['deleteMatching', table.deleteMatching(feed, 'id', 'id').union(feed)],
  ])('refuses a null in the key of a row that an update adds after %s', async (_, rows) => {
    const output = await create();
    const input = { table: output, feed: sandbox.file('null.csv') };
    await expect(run(write(rows), { input, output, update: true })).rejects.toThrow('has a null');
    await run(write(rows), { input, output: newPath() });
  });
});

test('a compaction keeps an empty day that has several files', async () => {
  const output = newPath();
  const overwritePartitions = ['day=2026-03-02/shop=a'];
  await run(write(feed), {
    input: sandbox.file('2.csv'),
    output,
    overwritePartitions,
    delta: true,
  });
  const log = `${output}/_delta_log`;
  const lines = readFileSync(`${log}/${'0'.repeat(20)}.json`, 'utf8').split('\n');
  const { add } = JSON.parse(lines.find((line) => line.startsWith('{"add"')) ?? '');
  const copy = { add: { ...add, path: 'copy.parquet' } };
  writeFileSync(`${output}/copy.parquet`, readFileSync(`${output}/${decodeURI(add.path)}`));
  writeFileSync(`${log}/${'1'.padStart(20, '0')}.json`, JSON.stringify(copy));
  expect(await compactTable(output)).toMatchObject({ files: [] });
});

test("a new commit and its checkpoint are no more readable than the log's other files", async () => {
  const output = newPath();
  const log = `${output}/_delta_log`;
  const rows = fromRows([{ id: 1, day: '2026-03-01', shop: 'a' }]).write(format);
  await run(rows, { output, delta: true, append: 'first' });
  for (const name of readdirSync(log)) chmodSync(`${log}/${name}`, 0o600);
  for (let at = 0; at < 10; at++) await run(rows, { output, append: String(at) });
  const names = readdirSync(log).filter((name) => /^\d/.test(name));
  expect(names.join()).toContain('checkpoint');
  expect(names.filter((name) => (statSync(`${log}/${name}`).mode & 0o077) !== 0)).toEqual([]);
});
