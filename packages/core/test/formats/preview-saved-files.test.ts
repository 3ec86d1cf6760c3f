// The calls that `lisping head` guesses for files as people save them.
import { expect, test } from 'vitest';
import { createSource, previewSources } from './support/preview.ts';

const ORDERS = 'id,city,units\n1,Leeds,3\n2,York,1200\n';
const SEMICOLONS = ORDERS.replaceAll(',', ';');
const SCHEMA = { id: 'int', city: 'string', units: 'int' };

async function guess(first: string | Buffer, ...others: string[]) {
  const sources = others.map((text, at) => createSource(text, `other-${at}`));
  const { notes, ...found } = await previewSources(createSource(first), ...sources);
  return { ...found, notes: notes.join('\n') };
}

test.each([
  ['a padded title', `Orders for March,,\n,,\n${ORDERS}`, {}],
  ['a title with a comma', `Orders, March\n\n${SEMICOLONS}`, { delimiter: ';' }],
  ['several titles', `Orders\nExported by;Ann;\n${SEMICOLONS}`, { delimiter: ';' }],
  ['a `sep=` line', `sep=;\n${SEMICOLONS}`, { delimiter: ';' }],
  ['a very long title', `"a\nb"\n${'a b\n'.repeat(29)}\n${ORDERS}`, { skipLines: 32 }],
  ['blank rows', `${ORDERS},,\n  \n`, {}],
  ['a repeated header', `${ORDERS}\uFEFFid,city,units\n`, {}],
  ['spaces', 'id, city, units\n1, "Leeds, UK", 3\n2, York, 1200\n', { trim: true }],
  ['one space in text', ORDERS.replace('York', ' York'), {}],
  ['a proven total', `${ORDERS}Total,,1203\n\nPrinted today\n\n`, { footerLines: 3 }],
])('reads only the rows of a file with %s', async (_, text, options) => {
  const found = await guess(text);
  expect(found.options).toEqual({ header: true, ...options, schema: SCHEMA });
  expect([found.checked?.records, found.maxRejected]).toEqual([2, undefined]);
});

test('lets the reader find a title and a delimiter that differ between files', async () => {
  const { options, checked } = await guess(ORDERS, `All orders\n${SEMICOLONS}`);
  expect([options, checked?.records]).toEqual([{ header: true, schema: SCHEMA }, 4]);
});

test.each([
  ['Staff list\nname;city\nAnn;Leeds\n', ['name', 'city']],
  ['tags\na;b\nc;d\n', ['tags']],
  [',a,b\nx,Leeds,none\ny,York,3\nz,Hull,4\n', ['', 'a', 'b']],
  ['a,b\n1,2\n3,4\n5,6\nx,y,z\n7,8,9\n', ['a', 'b']],
  ['lamp;19,99\ndesk;5,5\n', ['column1', 'column2']],
  ['1,yes\n2,no\n3,yes\n', ['column1', 'column2']],
  ['land,01/03/2026,02/03/2026\nPeru,1,2\n', ['land', '01/03/2026', '02/03/2026']],
])('finds the header of %j', async (text, columns) => {
  expect((await guess(text)).columns).toEqual(columns);
});

test.each([
  ['4 Mar 2026', '2026/03/05', 'day', {}],
  ['2026-03-04 00:00:00', '2026-03-05 00:00:00', 'day', {}],
  ['2026-03-04 00:00:00', '2026-03-05 2:05 PM', 'datetime', {}],
  ['04/03/2026', '15/02/2026', 'day', { dateOrder: 'dmy' }],
  ['15.03.2026', '16.03.2026', 'day', { dateOrder: 'dmy' }],
  ['−8.4', '3', 'number', {}],
  ['" 1,020.25 "', '" 3.50 "', 'number', { decimalMark: '.' }],
  ['1’020.25', '3', 'number', { decimalMark: '.' }],
  ['1.2.3', '15.1.2507', 'string', {}],
  ['Yes', 'No', 'boolean', {}],
  ['1.200', '19,99', 'number', { decimalMark: ',' }],
  ['1,200', '1,200,000', 'int', { decimalMark: '.' }],
  ['1.200', '0.125', 'number', {}],
  ['NO', 'NO', 'string', {}],
  ['2026.1.2', '2026.2.1', 'string', {}],
  ['7.13.2000', '7.14.2000', 'string', {}],
  ['192.168.100.200', '192.168.100.201', 'string', {}],
  ['1,2', '1,2,3', 'string', {}],
])('guesses %s and %s as %s', async (first, second, type, spelling) => {
  const { options, maxRejected } = await guess(`id;a\n1;${first}\n2;${second}\n`);
  const schema = { id: 'int', a: type };
  expect(options).toEqual({ header: true, delimiter: ';', ...spelling, schema });
  expect(maxRejected).toBeUndefined();
});

test.each([
  ['id;a\n1;1.200\n', "1200 with `decimalMark: ','`, and 1.2 with `decimalMark: '.'`"],
  ['id,a\n1,12\n2,1.200\n', 'decimalMark'],
  ['id,a\n1,"1,200"\n', 'decimalMark'],
  ['a;b;c\n1.200;1,5;1.5\n', 'decimalMark'],
  ['id,a\n1,03/04/2026\n', "2026-04-03 with `dateOrder: 'dmy'`, and 2026-03-04 with"],
  ['a,b\n15/03/2026,03/15/2026\n', 'dateOrder'],
  ['{"a":"03/04/2026"}\n', 'dateOrder'],
  ['id,a\n1,03/04/26\n', 'four digits'],
  ['id,a\n1,2\n2,#DIV/0!\n3,4\n', '"#DIV/0!"'],
  ['id,a\nName,pcs\nAnn,2\nBob,4\n', '`skipLines: 2`'],
  ['id,a\n,n/a\n1,2\n2,4\n', '`nulls`'],
  ['{"a":"19,99"}\n', 'in quotes'],
  ['id,a\n1,+3\n2,-2\n', 'plus sign'],
  ['id,a\n1,(4.50)\n2,(3.00)\n3,7.00\n', 'minus sign'],
  ['id,a\n1,45.90-\n', 'minus sign'],
  ['id,a\n1,$19.99\n', '"$19.99"'],
])('leaves a column of %j as text, and says why', async (text, note) => {
  const { options, notes } = await guess(text);
  expect(options.schema?.['a']).toBe('string');
  expect(notes).toContain(note);
});

test('has no note on codes, or on text with a few numbers', async () => {
  expect((await guess('zip,name\n01234,Ann\n12345,7\n23456,Bob\n')).notes).not.toContain('is text');
});

test('proves the order of days in JSON by another field', async () => {
  const { options } = await guess('{"a":"04/03/2026","b":{"c":"15/03/2026"}}\n');
  expect(options).toEqual({ dateOrder: 'dmy', schema: { a: 'day', b: { c: 'day' } } });
});

test.each([
  ['without a label', [`${ORDERS},,1203\n`]],
  ['with another sum', [`${ORDERS}Total,,9\n`]],
  ['that another file lacks', [`${ORDERS}Total,,1203\n`, ORDERS]],
  ['beyond the sample', [`${ORDERS}${`3,${'x'.repeat(9000)},4\n`.repeat(500)}Total,,3203\n`]],
])('names footerLines for a total %s, but drops no row', async (_, [first = '', ...others]) => {
  const { options, notes, maxRejected } = await guess(first, ...others);
  expect([options.schema, options['footerLines'], maxRejected]).toEqual([
    SCHEMA,
    undefined,
    undefined,
  ]);
  expect(notes).toContain('add `footerLines: 1`');
});

test.each([
  ['Oak,1\nElm,2\nTotal,3\nSource: us,\n', 'add `footerLines: 2`'],
  ['Oak,1\nElm,2\nTotal,3\nAverage,1.5\n', 'add `footerLines: 2`'],
  ['Oak,1\nElm,2\nAverage,1.5\n', 'add `footerLines: 1`'],
  ['Total,3\nOak,1\nElm,2\n', 'filter()'],
])('names the total in %j', async (rows, note) => {
  expect((await guess(`farm,n\n${rows}`)).notes).toContain(note);
});

test('has no note on a last row with an empty field, or on a name that starts with Total', async () => {
  expect((await guess('farm,n\nTotal Oil,5\nElm,2\nAsh,\n')).notes).not.toContain('looks like a');
});

test('skips a row of dashes below the header', async () => {
  const { options, checked } = await guess(ORDERS.replace('\n', '\n--,----,-----\n'));
  expect([options, checked?.records]).toEqual([{ header: false, skipLines: 2, schema: SCHEMA }, 2]);
});

test.each([
  ['code,result\nS1,negative\n102,3.5\n103,4.5\n', 3, '`skipLines: 2`'],
  [',units,units\n,sum,max\nshop,,\nnorth,4,3\nsouth,14,9\n', 4, '`skipLines: 3`'],
  ['name,score,\nAnn,absent,ill\nBob,3,\nCy,4,\n', 3, '`skipLines: 1`'],
])('keeps the doubtful rows of %j, and says how to skip them', async (text, rows, option) => {
  const { checked, notes } = await guess(text);
  expect(checked?.records).toBe(rows);
  expect(notes).toContain(option);
});

test.each([
  ['"1,3"', '2', 'string'],
  ['"0,5"', '2', 'number'],
  ['"19,99"', '"4,50"', 'number'],
])('with commas as delimiters, guesses %s and %s as %s', async (first, second, type) => {
  expect((await guess(`id,a\n1,${first}\n2,${second}\n`)).options.schema?.['a']).toBe(type);
});

test('finds the header below blank rows if every column allows null', async () => {
  const { options, checked } = await guess(',,\n,id,n\n,1,2.5\n,,3\n,3,\n');
  expect([options['skipLines'], checked?.records]).toEqual([undefined, 3]);
});

test('names the row names of R, instead of dropping the last field', async () => {
  const { notes } = await guess('"id","n"\n"1",7,2\n"2",8,3\n');
  expect(notes).toMatch(/row name.*`skipLines: 1`/);
  expect(notes).not.toContain('relaxColumnCount');
});

test('does not take a last row for a total because its numbers add up', async () => {
  expect((await guess('id,city\n1,Leeds\n2,York\n3,\n')).notes).not.toContain('footerLines');
});

test.each([
  ['the cat sat on the mat\nthe dog sat\n', 'lines'],
  ['the cat sat, the dog ran\nthe sun set, the moon rose\n', 'lines'],
  ['Preface\n\nIt was a dark night.\nNobody came to the door.\n', 'lines'],
  ['2026-03-02 10:00:00,123 INFO started\n2026-03-02 10:00:01,124 WARN slow\n', 'lines'],
  ['He came in and said "it is\nfar too late", and left.\n"Why," she asked,\n', 'lines'],
  ['id,size\n1,"5" nail\n2,6" nail\n3,7" nail\n', 'csv'],
  ['comment\nthe lamp is very bright\nthe tent leaks a lot\n', 'csv'],
  ['name, home town\nAnn Lee, New York\n', 'csv'],
  ['What is your age in years\n31\n42\n', 'csv'],
])('reads %j with %s()', async (text, format) => {
  expect((await guess(text)).format).toBe(format);
});

test.each([
  ['another encoding', Buffer.from('id,a\n1,\x82\xa0\x81\x40\n', 'latin1')],
  ['one invalid byte', Buffer.concat([Buffer.from('id,a\n1,ééé'), Buffer.from([0xff])])],
])('shows a file with %s, and names the encodings to try', async (_, bytes) => {
  const { rows, notes } = await guess(bytes);
  expect(rows).toHaveLength(1);
  expect(notes).toContain("'shift_jis'");
});
