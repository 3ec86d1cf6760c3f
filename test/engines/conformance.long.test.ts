// Checks every plan on the local engine against answers that were worked out by hand. Six plans
// must give the same files, counters and warnings in the simulator and on a live cluster.
import { expect, test } from 'vitest';
import { duckdb } from '../support/duckdb.ts';
import { ALL_PLANS, BASIC_PLANS, useConformance, type Plan } from './conformance.ts';
import { measureWithTsc } from './monorepo.ts';
import { DELETED_TRIPS, INPUTS, TRIPS, TYPED_COLUMNS } from './plans.ts';

const { sandbox, local, expectFailedRule, compareInSimulator, compareOnLiveCluster } =
  useConformance(ALL_PLANS);

/** The first run of each plan is the local one. */
const localOutput = (plan: Plan): string => sandbox.file(`local-${plan}`);

test('the local engine gives the right answers', async () => {
  const written = `'${localOutput('parquet.mjs')}/*/*.parquet'`;
  const columns = 'SELECT id, half, name FROM';
  expect(await duckdb(`${columns} ${written} ORDER BY id`)).toEqual(
    await duckdb(`${columns} (${TRIPS}) WHERE checked = 1`),
  );
  const grouped = `'${localOutput('types.mjs')}/*.parquet'`;
  const typed = Object.keys(TYPED_COLUMNS).map((name) => `"${name}", typeof("${name}")`);
  expect(await duckdb(`SELECT half, ${typed.join()}, total FROM ${grouped} ORDER BY half`)).toEqual(
    await duckdb(
      `SELECT half, ${typed.join()}, sum(price) FROM (${TRIPS}) GROUP BY ALL ORDER BY half`,
    ),
  );
  const empty = `'${localOutput('empty.mjs')}/part-00000.parquet'`;
  expect(await duckdb(`SELECT count(*), typeof(max(price)) FROM ${empty}`)).toEqual([
    ['0', 'DECIMAL(9,2)'],
  ]);
  expect(local.get('empty.mjs')!.passes[0]!.counters).toMatchObject({
    'batch file day path shop path': 1,
    'day second batch other shop path': 1,
  });
  expect(local.get('partitions.mjs')!.files).toEqual({
    _SUCCESS: '',
    'visits/part-00000': '235\n',
  });
  expect(local.get('partitions.mjs')!.passes[0]!.counters).toMatchObject({
    'lisping.map_input_records': 4,
    'a.csv': 5,
    'c.csv.gz': 30,
    'd.csv': 200,
    offsets: 4 + 2 + 2,
    'lisping.reduce_input_records': 2, // from one task for all files, and from the seed
  });
  const [onePass, diamond, dataset] = ALL_PLANS.map((plan) => local.get(plan)!);
  expect(onePass!.files).toEqual({
    _SUCCESS: '',
    'half=1/part-00000': 'key,value\nann,oslo 99\nbob,bern 101\n',
    'half=1/part-00001': 'key,value\ncy,oslo 102\n',
    'half=2/rest/part-00001': 'key,value\npam,lima 103\ntom,rome 104\nzoe,bern 103\n',
  });
  expect(onePass!.passes[0]!.counters).toMatchObject({
    'lisping.map_input_records': 21,
    'refunds in the split at 0': 2,
  });
  const share = (key: string, total: number, pass = 2): string =>
    `${key},${total} in pass-${pass}/part-00000 of all\t612\n`;
  expect(diamond!.files).toEqual({
    _SUCCESS: '',
    'shares/half=1/part-00000': `key,value\n${share('all', 612, 3)}${share('bern', 204)}${share('lima', 103)}`,
    'shares/half=2/rest/part-00000': `key,value\n${share('oslo', 201)}${share('rome', 104)}`,
  });
  expect(diamond!.warnings).toEqual([
    { code: 'LISPING_W_MALFORMED_RECORD', count: 1, pass: { index: 0, name: 'join' } },
    { code: 'LISPING_W_UNUSED_OPTION', count: 1 },
  ]);
  const part = (city: string, task: number): string =>
    `day=1970-01-01/city=${city}%2F../part-0000${task}`;
  expect(dataset!.files).toEqual({
    _SUCCESS: '',
    [part('bern', 0)]: 'user,total\n,104\n',
    [part('bern', 1)]: 'user,total\ncy,100\n',
    [part('lima', 1)]: 'user,total\ntom,102\n',
    [part('oslo', 1)]: 'user,total\npam,101\n',
    [part('rome', 1)]: 'user,total\nzoe,103\n',
  });
});

test('the local engine names a rejected record by its file within the input', () => {
  const lines = Object.values(local.get('rejected.mjs')!.files).join('').split('\n').slice(0, -1);
  expect(lines.sort()).toEqual([
    '{"file":"day=1/a.jsonl","offset":144,"row":{"tags":1,"day":"1"},"reason":"A value is not iterable"}',
    '{"file":"day=1/a.jsonl","offset":155,"text":"{\\"tags","reason":"Invalid JSON"}',
    '{"file":"day=2/b.jsonl.gz","offset":12,"text":"{","reason":"Invalid JSON"}',
    '{"file":"orders.csv","offset":94,"text":"\\"truncated","reason":"Invalid CSV: a quoted field is not closed before the end of the line"}',
  ]);
});

test('the local engine abandons a trial, and broadcasts the other side', () => {
  const { files, passes } = local.get('joins.mjs')!;
  expect(passes).toMatchObject([
    { trial: 'abandoned' },
    { trial: 'collected' },
    { counters: { users: 6 } },
  ]);
  expect(Object.values(files).join('')).toContain('{"key":"oslo","total":1002}');
});

test('the local engine writes a small join without a shuffle, in the order of its input', () => {
  const { files = {}, passes = [] } = local.get('small-join.mjs') ?? {};
  expect(passes).toMatchObject([{ trial: 'collected' }, { trial: undefined }]);
  expect(passes[1]?.counters).not.toHaveProperty(['lisping.reduce_input_records']);
  const cities = ['oslo', 'bern', 'lima', 'rome', 'bern'];
  const [header, ...lines] = Object.values(files).join('').split('\n');
  expect(header).toBe('user,amount,city');
  expect(lines.slice(0, 5).sort()).toEqual(cities.map((city) => `ann,0,${city}`).sort());
});

test('the local engine filters a large side by the keys of the other, and keeps a quoted line break', () => {
  const { files = {}, passes = [] } = local.get('filtered.mjs') ?? {};
  expect(passes).toMatchObject([{ trial: 'collected' }, {}, { counters: {} }]);
  // Of 4,550 notes, only those of a user and the first of each task are shuffled.
  expect(passes[2]?.counters['lisping.map_output_records']).toBeLessThan(20);
  const text = Object.values(files).join('');
  expect(text).toContain(String.raw`{"id":"bob","note":"two lines:\nzoe,"}`);
  expect(text).toContain('{"id":"zoe","note":null}');
});

test('the local engine divides a CSV file at the first record after each multiple of the split size', async () => {
  const rowsOf = (name: string) =>
    duckdb(
      `SELECT parse_filename(filename, true), replace(note, '.', '') FROM read_parquet('${localOutput('converted.mjs')}/${name}/*.parquet', filename = true) ORDER BY id`,
    );
  expect(await rowsOf('edges')).toEqual([
    ['part-00000', '\n9,'],
    ['part-00001', 'all'],
    ['part-00001', '\n\r\n9,"c" '],
    ['part-00002', 'd'],
    ['part-00002', 'e\n'],
  ]);
  expect(await rowsOf('inner')).toEqual([
    ['part-00000', '\n'],
    ['part-00002', 'b\n9,'],
    ['part-00002', 'c'],
  ]);
});

test('the local engine reads a saved CSV file as a clean one, in several splits', () => {
  const { files = {} } = local.get('converted.mjs') ?? {};
  const parts = Object.entries(files).filter(([name]) => name.startsWith('saved/part-'));
  expect(
    parts
      .map(([, text]) => text)
      .join('')
      .replaceAll(/\.{2,}/g, ''),
  ).toBe('1,a,2026-02-15,1299.5\n2,b,2026-03-04,19.99\n');
});

test('the local engine reads a table with its current columns, and without its deleted rows', async () => {
  expect(
    await duckdb(
      `SELECT trip, name, day::TEXT FROM '${localOutput('table.mjs')}/*.parquet' ORDER BY trip`,
    ),
  ).toEqual(
    await duckdb(
      `SELECT range, NULL, '2026-03-02' FROM range(3000) WHERE range NOT IN (7, ${DELETED_TRIPS.join()})`,
    ),
  );
});

test('the local engine keeps odd values through every kind of shuffle', () => {
  const text = Object.values(local.get('values.mjs')?.files ?? {}).join('');
  expect(text.split('\n')).toHaveLength(5 + 5 * 6 + 1);
  for (const shown of [
    String.raw`value: [ '\x00\t\n\r\x0E\x10\x11\\N' ], total: decimal('0')`,
    String.raw`price: decimal('0.33'), 'zoe\n': 'lone \ud800', total: decimal('1.98')`,
    `decimal('1${'0'.repeat(40)}.5')`,
    '-1180591620717411303424n',
    'value: [ -0 ]',
  ])
    expect(text).toContain(shown);
});

test('the local engine keeps each row of a lookup once', () => {
  const lines = Object.values(local.get('lookup.mjs')?.files ?? {})
    .join('')
    .split('\n');
  expect(lines).toHaveLength(12 + 1);
  expect(lines.filter((line) => line === '{"user":"ann","after":null}')).toHaveLength(2);
  expect(lines.filter((line) => line === '{"user":"bob","after":"ann"}')).toHaveLength(2);
});

test('the local engine reports the failures that an expectation tolerates', () => {
  expect(local.get('lookup.mjs')?.tolerated).toEqual([6]);
});

test("the local engine gives the rows of a monorepo's functions as tsc compiles them", () => {
  const records = [...INPUTS['in/orders.csv'].matchAll(/^(\w+),(\d+)$/gm)];
  const orders = records.map(([, user, amount]) => ({ user, amount: Number(amount) }));
  const text = Object.values(local.get('monorepo.mjs')?.files ?? {}).join('');
  expect(text).toBe(measureWithTsc(sandbox.path, orders));
  expect(text).toContain(
    '{"key":"Order,sum,round,user,ann","size":"Large","cents":12500,"draft":null}',
  );
});

test.each(['run', 'sim'])('%s fails an expectation', async (command) => {
  await expectFailedRule([command, '--output=never']);
});

test.each(BASIC_PLANS)('%s in the simulator', (plan) => compareInSimulator(plan, 5));

test('the basic plans on a live cluster', () => compareOnLiveCluster(BASIC_PLANS));
