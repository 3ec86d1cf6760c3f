// Input that would be parsed wrongly, read twice or dropped, and correct input that looks alike.
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { csv, job, read, run } from 'lisping';
import { expect, test } from 'vitest';
import { createInput, type Files } from '../support/input-files.ts';

type Row = Record<string, string>;

async function outcome(program: Parameters<typeof run>[0], input = 'in', output = 'out') {
  const { parts, warnings } = await run(program, { input, output, recursive: true });
  const text = parts.map(({ name }) => readFileSync(join(output, name), 'utf8')).join('');
  return {
    lines: text.split('\n').slice(0, -1).sort(),
    warnings: warnings.map(({ code, message }) => `${code.slice('LISPING_W_'.length)}: ${message}`),
  };
}

const table = (use: (row: Row, file: () => string) => unknown, options = {}) =>
  job({
    input: csv({ header: true, ...options }),
    map: (row, emit, context) => emit(JSON.stringify(use(row, () => context.input.file) ?? null)),
  });
const whole = table((row) => row);
const stops = table((row) => row['stop']);
const joined = table((row, file) => row[file().endsWith('a') ? 'name' : 'item']);
const arrays = job({ input: csv(), map: (row, emit) => emit(row.join()) });
const dataset = read('in', csv({ header: true })).map((row) => row['stop'] ?? '');
const byLine = { quotedNewlines: false };
const [JAN, SHOP] = ['stop,n\nQuay,1\n', { a: 'id,name\n1,Ada\n', b: 'id,item\n1,axe\n' }];

// prettier-ignore
test.each<[string, Parameters<typeof run>[0], Files, RegExp[]]>([
  ['an added column, compressed', whole, { a: JAN, 'b.gz': gzipSync('stop,n,x\nMill,2,3\n') }, [/^HEADER_MISMATCH: .*in.a lacks "x"/]],
  ['a renamed column, in a job that labels rows', table((_, file) => file()), { a: JAN, b: 'stop,N\nMill,2\n' }, [/^HEADER_MISMATCH/]],
  ['reordered columns', stops, { a: JAN, b: 'n,stop\n2,Mill\n', 'part-00001': '' }, []],
  ['an optional column', table((row) => row['x'], { optional: ['x'] }), { a: JAN, b: 'stop,n,x\nMill,2,3\n' }, []],
  ['a join', joined, SHOP, []],
  ['a column that is tested first', table((row) => ['x' in row, row['x'] ?? 1]), { a: JAN }, []],
  ['a short row', table((row) => row['n'], { relaxColumnCount: true }), { a: 'stop,n\nQuay\n' }, []],
  ['a row that is cloned and tested', table((row) => [structuredClone(row), 'x' in row]), { a: JAN }, []],
  ['a dataset that shuffles its rows', read('in', csv({ header: true })).distinct(), { a: JAN }, []],
  ['a header that is read by position', table((row) => row, { header: false, columns: ['stop', 'n'] }), { a: JAN }, [/^HEADER_ROW: .*in.a at byte 0/]],
  ['a field that equals its name', stops, { a: `${JAN}stop,2\nMill,n\n` }, []],
  ['semicolons', whole, { a: 'stop;n\nQuay;1\n' }, [/^DELIMITER: in.a .*";"/]],
  ['tabs without a header', arrays, { a: 'Quay\t1\nMill\t2\n' }, [/^DELIMITER: .*"\\t"/]],
  ['commas', table((row) => row, { delimiter: '|' }), { a: JAN }, [/^DELIMITER: .*","/]],
  ['one column with semicolons', whole, { a: 'note\na;b\nc;d\n' }, []],
  ['a blank row', stops, { a: 'stop\nQuay\n\nMill\n' }, [/^BLANK_ROW: .*byte 10 /]],
  ['a blank row with CRLF', arrays, { a: 'Quay\r\n\r\nMill\r\n' }, [/^BLANK_ROW: .*byte 6 /]],
  ['a blank row for csv-parse', table((row) => row, { ...byLine, trim: true }), { a: 'stop\n\nQuay\n' }, [/^BLANK_ROW: .*byte 5 /]],
  ['no blank row', stops, { a: '\r\nstop\r\nQuay\r\n""\r\n', b: 'stop\nMill' }, []],
  ['a blank line among two columns', stops, { a: `${JAN}\nMill,2\n\n` }, []],
])('CSV: %s', async (_, program, files, expected) => {
  createInput(files);
  const { warnings } = await outcome(program);
  expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

test.each([
  [`Boardings\n${JAN}`, stops, 'skipLines'],
  [`Boardings,,\n${JAN}`, stops, 'skipLines'],
  ['stop;fare\nQuay;1,5\n', stops, 'delimiter: ";"'],
  ['"stop";"n"\n"Quay";"1"\n', stops, 'delimiter: ";"'],
])('the error for %j names the remedy', async (a, program, remedy) => {
  createInput({ a });
  await expect(outcome(program)).rejects.toMatchObject({ hint: expect.stringContaining(remedy) });
});

const names = job({ map: (_line, emit, context) => emit(context.input.file) });
const SKIPPED = /^DUPLICATE_INPUT: Skipped/;

// prettier-ignore
test.each<[string, Files, string, string[], RegExp?]>([
  ['a partition with an underscore', { 'a=1/_b=2/f': 'x', '_tmp/f': 'x', '.c=3/f': 'x' }, 'in', ['in/a=1/_b=2/f']],
  ['the same, in a glob', { '_b=2/f': 'x', '_tmp/f': 'x' }, 'in/*/f', ['in/_b=2/f']],
  ['the same, by name', { '_b=2/f': 'x' }, 'in/_b=2', ['in/_b=2/f']],
  ['an upload that a pattern leaves out', { f: 'x', 'f._COPYING_': 'x' }, 'in/?', ['in/f']],
  ['the upload of a hidden file', { f: 'x', '_f._COPYING_': 'x', COPYING: 'x' }, 'in', ['in/COPYING', 'in/f']],
  ['a link to a sibling', { 'day/f': 'x', latest: '-> day' }, 'in', ['in/day/f'], SKIPPED],
  ['a link before its file', { a: '-> b', b: 'x' }, 'in', ['in/b'], SKIPPED],
  ['two links to one file', { _f: 'x', a: '-> _f', b: '-> _f' }, 'in/a,in/b', ['in/a'], SKIPPED],
  ['one link, and an equal file', { _f: 'x', a: '-> _f', b: 'x' }, 'in', ['in/a', 'in/b']],
  ['a path that is given twice', { f: 'x' }, 'in,in/f', ['in/f'], /more than once/],
  ['patterns that overlap', { ab: 'x', ac: 'x', db: 'x' }, 'in/a*,in/{a,d,a}b', ['in/ab', 'in/ac', 'in/db'], /more than once/],
  ['the files of a desktop and an editor', { f: 'x', 'f~': 'x', 'desktop.ini': 'x' }, 'in', ['in/f'], /^DESKTOP_FILE: Skipped in.desktop/],
  ['the same, in a glob', { f: 'x', 'f~': 'x', 'f:Zone.Identifier': 'x' }, 'in/f*', ['in/f'], /^DESKTOP_FILE/],
  ['the same, by name', { 'desktop.ini': 'x' }, 'in/desktop.ini', ['in/desktop.ini']],
  ['suffixes that a glob spells', { 'f~': 'x', 'd/f.tmp': 'x' }, 'in/**/*{~,.tmp}', ['in/d/f.tmp', 'in/f~']],
  ['directories with such suffixes', { 'p=a~/f': 'x', 'p=a.tmp/f': 'x' }, 'in', ['in/p=a.tmp/f', 'in/p=a~/f']],
  ['a valid name with U+FFFD', { '\uFFFD': 'x' }, 'in', ['in/\uFFFD']],
])('paths: %s', async (_, files, input, lines, warning) => {
  createInput(files);
  const warnings = warning ? [expect.stringMatching(warning)] : [];
  expect(await outcome(names, input)).toEqual({ lines, warnings });
});

test.each(['in', 'in/*/f', 'in/**/f'])(
  '%s refuses a name that is not UTF-8',
  { tags: 'needs-byte-names' },
  async (input) => {
    createInput({ 'd/f': 'x' });
    mkdirSync(Buffer.from('in/caf\xe9', 'latin1'));
    await expect(outcome(names, input)).rejects.toThrow(/in.caf\uFFFD.* is not valid UTF-8/);
  },
);

const rare = table((row) => (row['n'] === '2' ? row['item2'] : null));
const sales = { id: 'int', coupon: 'string?' } as const;
const coupons = read('in', csv({ header: true, schema: sales }));

// prettier-ignore
test.each<[string, Parameters<typeof run>[0], Files, hint: string]>([
  ['a misspelled column', stops, { a: 'sotp,n\nQuay,1\n' }, 'Did you mean "sotp"?'],
  ['a renamed column, with a fallback', dataset, { a: JAN, b: 'halt,n\nMill,2\n' }, "optional: ['stop']"],
  ['an optional column in another case', table((row) => row['stop'], { optional: ['stop'] }), { a: 'Stop,n\nQuay,1\n' }, 'Did you mean "Stop"?'],
  ['a read in a rare row', rare, { a: `item1,n\n${'a,1\n'.repeat(1500)}a,2\n` }, "optional: ['item2']"],
  ['a misspelled ? column', coupons, { a: 'id,cupon\n1,A\n' }, 'Did you mean "cupon"?'],
  ['a renamed ? column', coupons, { a: 'id,voucher\n1,A\n' }, "optional: ['coupon']"],
])('CSV: %s stops the run', async (_, program, files, hint) => {
  createInput(files);
  await expect(outcome(program)).rejects.toMatchObject({
    code: 'LISPING_E_STOPPED',
    message: expect.stringContaining('LISPING_W_MISSING_COLUMN'),
    hint: expect.stringContaining(hint),
  });
});
