// `lisping head`, and that the call it prints reads the file.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { runInThisContext } from 'node:vm';
import { gzipSync } from 'node:zlib';
import type * as Lisping from 'lisping';
import { beforeAll, expect, test } from 'vitest';
import { duckdb } from '../support/duckdb.ts';
import { head } from '../../packages/cli/src/handlers/head.ts';
import { PLAIN } from '../../packages/cli/src/render/terminal/output.ts';
import { NO_PROGRESS } from '../../packages/cli/src/render/terminal/progress.ts';
import { useSandbox } from '../support/lisping.ts';

const lisping = createRequire(import.meta.url)('lisping') as typeof Lisping;

const testdata = (name: string): Buffer =>
  readFileSync(new URL(`../../packages/core/testdata/formats/${name}`, import.meta.url));

const sandbox = useSandbox({
  'dirty.jsonl': `{"n":1}\n"unknown"\n{"n":\n${'{"n":1}\n'.repeat(19)}`,
  'report.csv': '# ----\n# Visits; May\n# ----\n\ncolor;n\n#f00;35\n',
  'comments.csv': '# May\nid,n\n# Monday\n1,35\n',
  'hash.csv': '# of items,name\n1,axe\n',
  'trailing.csv': 'id,name\n1,axe,\n2,saw,\n',
  'title.csv': '----\nVisits\n----\nid,n\n1,35\n',
  'uneven.csv': 'id\n1,35\n2,36\n',
  'array.json': '[\n{"a":1},\n{"a":2}\n]\n',
  'csv/year=2026/a.csv.gz': gzipSync(
    `zip;it's\\;__proto__;n;day\n007;1.5;true;;2026-03-02\n8;2;false;9007199254740993;2026-03-03\n`,
  ),
  'csv/year=__HIVE_DEFAULT_PARTITION__/b.csv': `zip;it's\\;__proto__;n;day\n`,
  'bare.tsv': '1\ta\n2\tb\n',
  'delays.csv': 'delay,gate\nNA,A\n-3,B\n',
  'regions.csv': 'id,region\n1,NA\n2,EU\n',
  'events.jsonl':
    '{"id":9007199254740993,"code":"12","tags":[],"any":1}\n{"id":1,"at":"2026-03-02T08:30:00Z","any":"x"}\n',
  'cut.jsonl': 'd":0}\n{"id":1}\n{"id":2}\n{"i\n{"id":3}\n',
  'avro/000000_0': '', // a task without rows
  'avro/b': testdata('avro/sales-snappy.avro'),
  'words.seq': testdata('sequence-file/words-block-gzip.seq'),
  'hive/000000_0': '"a"\x01\x012016-01-15T23:30:00\x01x\x031\x02y\x03\\N\nb\x01c\n',
  'hive.seq': testdata('hive/flat.seq'),
  'server.log': 'started\nready, at last\n',
  'times.orc': testdata('orc/hive-julian.orc'),
  'union.orc': testdata('orc/hive-union.orc'),
});
beforeAll(async () => {
  const query = `SELECT 7::BIGINT AS id, 1.25::DECIMAL(4,2) AS fare, NULL::TEXT AS note, [1] AS stops, 2::TINYINT AS seats`;
  await duckdb(`COPY (${query}) TO '${sandbox.file('trips.parquet')}'`);
});

/** Calls the command's handler, which needs no process. */
async function show(path: string) {
  const { json, text } = await head(
    sandbox.file(path),
    { rows: 10, nameNode: undefined, recursive: false },
    {
      json: false,
      stdout: PLAIN,
      stderr: PLAIN,
      progress: NO_PROGRESS,
      jobOutput: process.stderr,
      onInterrupt() {},
      useJsonLines() {},
    },
  );
  const fields: Record<string, unknown> = JSON.parse(JSON.stringify(json));
  return { fields, text };
}

test.for([
  [
    'csv',
    {
      zip: 'string',
      "it's\\": 'number',
      ['__proto__']: 'boolean',
      n: 'bigint?',
      day: 'day',
      year: 'int?',
    },
    /the whole input: 2 records/,
    String.raw`{"zip":"007","it's\\":1.5,"__proto__":true,"n":null,"day":"2026-03-02","year":2026}`,
  ],
  ['delays.csv', { delay: 'int?', gate: 'string?' }, /a guess/, '{"delay":null,"gate":"A"}'],
  ['regions.csv', { id: 'int', region: 'string' }, /a guess/, '{"id":1,"region":"NA"}'],
  ['bare.tsv', { column1: 'int', column2: 'string' }, /a guess/, '{"column1":1,"column2":"a"}'],
  [
    'events.jsonl',
    {
      id: 'bigint',
      code: 'string?',
      tags: ['nullable', ['string?']],
      any: 'json',
      at: 'timestamp?',
    },
    /a guess/,
    '{"id":9007199254740993,"code":"12","tags":[],"any":"1","at":null}',
  ],
  [
    'avro',
    { id: 'bigint', shop: 'string?', day: 'day', tags: ['int32'] },
    /^Only one file/,
    '{"id":9007199254740992,"shop":null,"day":"2026-03-01","tags":[0,-1]}',
  ],
  [
    '*.parquet',
    { id: 'int', fare: 'decimal(4,2)', note: 'string?', stops: ['int32'], seats: 'int32' },
    /^A copy has the same values, but other types, in: seats \([^)]*\)\. It fails at a value that does not fit\.$/,
    '{"id":7,"fare":1.25,"note":null,"stops":[1],"seats":2}',
  ],
  [
    'times.orc',
    { day: 'day?', time: 'datetime?' },
    /in nanoseconds/,
    '{"day":"0001-01-01","time":"0001-01-01T00:00:00.000000"}',
  ],
  [
    'union.orc',
    { id: 'int32?', inner: ['nullable', { n: 'int32?' }] },
    /either \(it is a union\), inner.either \(it is a union\)\.$/,
    '{"id":1,"inner":{"n":2}}',
  ],
  ['dirty.jsonl', { n: 'int' }, /rejects 2 of 22 records/, '{"n":1}'],
  ['array.json', { a: 'int' }, /2 records/, '{"a":1}'],
  ['report.csv', { color: 'string', n: 'int' }, /a guess/, '{"color":"#f00","n":35}'],
  ['title.csv', { id: 'int', n: 'int' }, /3 lines above the header/, '{"id":1,"n":35}'],
  ['comments.csv', { id: 'int', n: 'int' }, /a guess/, '{"id":1,"n":35}'],
  ['hash.csv', { '# of items': 'int', name: 'string' }, /a guess/, '{"# of items":1,"name":"axe"}'],
  [
    'trailing.csv',
    { id: 'int', name: 'string', column3: 'string?' },
    /by position/,
    '{"id":1,"name":"axe","column3":null}',
  ],
  [
    'hive',
    {
      column1: 'string?',
      column2: 'string?',
      column3: 'string?',
      column4: ['nullable', ['map', 'string', 'int?']],
    },
    /DESCRIBE/,
    String.raw`{"column1":"\"a\"","column2":"","column3":"2016-01-15T23:30:00","column4":[["x",1],["y",null]]}`,
  ],
  [
    'hive.seq',
    {
      column1: 'bigint?',
      column2: 'string?',
      column3: 'number?',
      column4: 'day?',
      column5: 'datetime?',
      column6: 'boolean?',
    },
    /DESCRIBE/,
    '{"column1":1,"column2":"plain","column3":12.5,"column4":"2016-02-29","column5":"2016-01-15T23:30:00.000000","column6":true}',
  ],
  ['words.seq', undefined, /\[key, value\]/, String.raw`["é\n0",9007199254740992]`],
  ['server.log', undefined, /shown as lines/, '"started"'],
] as const)('the call for %s reads it', async ([path, schema, notes, firstRow]) => {
  const shown = (await show(path)).fields;
  expect((shown['options'] as { schema?: unknown }).schema).toEqual(schema);
  expect((shown['notes'] as string[]).join(' ')).toMatch(notes);
  const source = `({ mapOf, nullable, read, tryRead, ${String(shown['format'])} }) => ${String(shown['call'])}`;
  const rows: Lisping.Dataset<unknown> = runInThisContext(source)(lisping);
  const output = `${path.replace(/\W/g, '')}-out`;
  await lisping.run(rows, {
    input: sandbox.file(path),
    output: sandbox.file(output),
    strict: true,
  });
  const text = Buffer.from(
    Object.values(sandbox.readDirectory(output)).join(''),
    'latin1',
  ).toString();
  expect(text.split('\n')[0]).toBe(firstRow);
});

test('gives a schema for JSON Lines of which a few are cut', async () => {
  expect((await show('cut.jsonl')).fields).toMatchObject({
    format: 'jsonLines',
    options: { schema: { id: 'int' } },
    call: expect.stringMatching(/^tryRead/),
  });
});

test('shows a datetime without a zone, as a program reads it', async () => {
  await duckdb(`COPY (SELECT TIMESTAMP '2001-01-01 00:01' AS t) TO '${sandbox.file('t.parquet')}'`);
  const { rows } = (await show('t.parquet')).fields;
  expect(rows).toEqual([{ t: '2001-01-01T00:01:00.000000' }]);
});

test('names the options for uneven rows, and has no warnings about CSV for lines', async () => {
  expect((await show('uneven.csv')).fields).toMatchObject({
    format: 'lines',
    notes: [expect.stringContaining('`skipLines`')],
    warnings: [],
  });
});

test('a table has `int` in its nested columns, unless a value needs `bigint`', async () => {
  const { fromRows, mapOf, parquet, run } = lisping;
  const schema = { items: [{ n: 'int', id: 'bigint' }], votes: mapOf('bigint', 'int') } as const;
  const votes: [bigint, number][] = [[2n ** 60n, 2]];
  const rows = fromRows([{ items: [{ n: 1, id: 2n ** 60n }], votes }]);
  await run(rows.write(parquet({ schema })), { output: sandbox.file('delta'), delta: true });
  expect((await show('delta')).fields).toMatchObject({
    options: { schema },
    rows: [{ items: [{ n: 1 }] }],
  });
});
