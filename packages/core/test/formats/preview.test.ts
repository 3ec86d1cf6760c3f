// The calls that `lisping head` guesses for CSV and JSON.
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createSource, previewSources } from './support/preview.ts';

const codes = Array.from({ length: 40 }, (_, at) => `{"a":{"sku${at}":1}}\n`).join('');

test.each([
  ['an array', '[{"a":1},{"a":"1"}]', 'json', { a: 'json' }],
  ['a document', '\uFEFF{\n"a": {},\n"b": null\n}', 'json', { a: 'json', b: 'string?' }],
  ['joined lines', '{"a":1}\n{"a":2}{"a":2.5}\n', 'json', { a: 'number' }],
  ['names that are data', codes, 'jsonLines', { a: ['map', 'string', 'int'] }],
  ['17 digits', '{"a":0.10000000000000001}', 'jsonLines', { a: 'number' }],
  ['a late zero', `a,b\n${'1,1\n'.repeat(1500)}07,\n`, 'csv', { a: 'string', b: 'int?' }],
  ['years', 'land,2025,2026\nPeru,7,9\n', 'csv', { land: 'string', 2025: 'int', 2026: 'int' }],
  ['one year', 'name,2025\nx,1\ny,2\n', 'csv', { name: 'string', 2025: 'int' }],
  ['an amount like a year', 'x,2025\ny,3100\nz,2\n', 'csv', { column1: 'string', column2: 'int' }],
  [
    'deep nesting',
    `[{"a":1},{"a":${'['.repeat(20_000)}${']'.repeat(20_000)}}]`,
    'json',
    { a: 'json' },
  ],
  ['no header', 'Ann,1990\nBen,1985\n', 'csv', { column1: 'string', column2: 'int' }],
  [
    'repeated names',
    '\na,a,7,"x\ny"\n1,2,3,4\n',
    'csv',
    { a: 'int', a_2: 'int', _7: 'int', 'x\ny': 'int' },
  ],
  ['short rows', 'a,b,c\n1,2\n1,2,3\n', 'csv', { a: 'int', b: 'int', c: 'int?' }],
  ['a stray quote', 'a,b\n1,5" nail\n', 'csv', { a: 'int', b: 'string' }],
  ['Latin-1', Buffer.from('é;b\n1;2\n', 'latin1'), 'csv', { é: 'int', b: 'int' }],
])('reads every record of a file with %s', async (_, content, format, schema) => {
  const found = await previewSources(createSource(content));
  expect([found.format, found.options.schema, found.maxRejected]).toEqual([
    format,
    schema,
    undefined,
  ]);
});

test('takes a last line that alone is short for a trailer', async () => {
  const { options, notes } = await previewSources(
    createSource('kind,id,cents\nD,1,5\nD,2,7\nT,12\n'),
  );
  expect(options).not.toHaveProperty('relaxColumnCount');
  expect(notes.join()).toMatch(/looks like a trailer.*`footerLines: 1`/);
});

test.each([
  ['a\n1\n', 'b,a\n2,1\n'],
  ['{"a":1}', '{"a":1,"b":2}'],
])('finds a column that only the last file after %j has', async (early, late) => {
  const sources = Array.from({ length: 70 }, () => createSource(early));
  const { options } = await previewSources(
    createSource(gzipSync(''), 'a.gz'),
    ...sources,
    createSource(late),
  );
  expect(options).toMatchObject({
    schema: { a: 'int', b: 'int?' },
    optional: ['b'],
    unknown: 'fail',
  });
});

test.each(['[{"a":2}]', '[\n{"a":2}\n]', '[]', '{\n"a":2}'])(
  'reads JSON Lines beside %j with json()',
  async (other) => {
    const found = await previewSources(createSource('{"a":1}\n'.repeat(9)), createSource(other));
    expect([found.format, found.options, found.maxRejected]).toEqual([
      'json',
      { schema: { a: 'int' } },
      undefined,
    ]);
  },
);

test('shows and explains JSON text', async () => {
  const { rows, notes } = await previewSources(createSource('[{"a":1e400},{"a":"x"}]'));
  expect(rows).toEqual([{ a: '1e400' }]);
  expect(notes.join()).toContain('in a are strings of JSON text');
});

test('does not show a rejected record', async () => {
  const { rows } = await previewSources(createSource('a,b\n3,4,5\n1,2\n6,7\n'));
  expect(rows).toEqual([{ a: '1', b: '2' }]);
});

test.each([
  [12, 12],
  [100, 64],
])('of %i small files, checks %i', async (count, files) => {
  const others = Array.from({ length: count - 1 }, () => createSource('a\n1\n'));
  expect((await previewSources(createSource('a\n1\n'), ...others)).checked?.files).toBe(files);
});

test('gives a schema for one wide record', async () => {
  const names = Array.from({ length: 40 }, (_, at) => `k${at}`);
  const text = `{${names.map((name) => `"${name}":1`).join()}}`;
  expect((await previewSources(createSource(text))).columns).toEqual(names);
});

test('says that the header may be a row, unless a column of numbers shows that it is not', async () => {
  const readNotes = async (text: string) => (await previewSources(createSource(text))).notes.join();
  expect(await readNotes('ada,oslo\nbob,rome\n')).toContain('set `header: false`');
  expect(await readNotes('name,age\nbob,7\n')).not.toContain('set `header: false`');
});

test.each([
  ['longer rows', 'a\tb\n1\t2\t\t\n3\t4\t\t\n', ['relaxColumnCount']],
  ['a log whose first misfit is short', 'up, ok\nslow\na, b, c\na, b, c, d\n', []],
  ['a log whose misfits are mostly short', 'up, ok\na, b, c\nslow\ndone\n', []],
  ['one longer row', `a,b\n${'1,2\n'.repeat(9)}1,2,3\n`, ['relaxColumnCount']],
  ['an unknown delimiter', 'a~b\n1~2\n3~4\n', ['delimiter']],
  ['an unknown delimiter, and commas', 'a#b\n1#x,y\n3#y,z\n', ['delimiter']],
  ['even rows', 'a,b\n1,2\n3,4\n', []],
])('names the option for a CSV file with %s', async (_, content, options) => {
  const { notes } = await previewSources(createSource(content));
  const isNamed = (option: string): boolean => notes.join().includes(`\`${option}: `);
  expect(['relaxColumnCount', 'delimiter'].filter(isNamed)).toEqual(options);
});
