// Which runs with the name of an earlier append count as its retry.
import { rmSync, writeFileSync } from 'node:fs';
import { csv, fromRows, outputs, parquet, read, run, type RunOptions } from 'lisping';
import { expect, test } from 'vitest';
import { createInput } from '../support/input-files.ts';

const schema = { id: 'int', day: 'int' } as const;
const stored = parquet({ schema });
const [a, b] = [
  read('a', csv({ header: false, schema })),
  read('b', csv({ header: false, schema })),
];
const [source, own] = [read('source', stored), read('own', stored)];

/** Returns what has become of an append with the name `daily`. */
function append(program: Parameters<typeof run>[0], input: RunOptions['input']): Promise<string> {
  return run(program, { input, output: 'out', delta: true, append: 'daily' }).then(
    ({ parts, warnings }) => warnings[0]?.code ?? (parts.length > 0 ? 'added' : 'skipped'),
    (error: Error) =>
      error.message.includes('LISPING_W_APPEND_SKIPPED') ? 'stopped' : error.message,
  );
}

/** Appends a row to the table `source`. */
async function grow(id: number, day: number): Promise<void> {
  const rows = fromRows([{ id, day }]).write(stored, { partitionBy: ['day'] });
  await run(rows, { output: 'source', delta: true, append: String(id) });
}

const archive = (path: string) => () => rmSync(path, { recursive: true });
const rewrite = (path: string, text: string) => () => writeFileSync(path, text);

test.each([
  ['a file is downloaded again', 'skipped', rewrite('in/a/f', '1,1\n')],
  ['an empty file is added', 'skipped', rewrite('in/a/g', '')],
  ['a file is emptied', 'skipped', rewrite('in/a/f', '')],
  ["a directory's files are archived", 'skipped', archive('in/a/f')],
  ['a directory is archived', 'skipped', archive('in/a')],
  ['a file has other content of the same size', 'stopped', rewrite('in/a/f', '3,1\n')],
  ['a file is added', 'stopped', rewrite('in/b/g', '3,1\n')],
  [
    'one input is archived, and the other has changed',
    'stopped',
    () => [archive('in/a/f')(), rewrite('in/b/f', '3,1\n')()],
  ],
])('if %s, the run is %s', async (_, outcome, change) => {
  const rows = a.union(b);
  const withEmptyMember = outputs({
    good: rows.write(stored),
    bad: rows.filter(({ id }) => id < 0).write(stored),
  });
  for (const program of [rows.write(stored), withEmptyMember]) {
    createInput({ 'a/f': '1,1\n', 'b/f': '2,1\n' });
    expect(await append(program, 'in')).toBe('added');
    change();
    expect(await append(program, 'in')).toBe(outcome);
  }
});

test.each([
  ['in/day=1/f', 'skipped'],
  ['in/day=2/f', 'stopped'],
  ['in/other', 'stopped'],
])('if one path is missing, and the other is %s, the run is %s', async (path, outcome) => {
  createInput({ a: '1,1\n', 'day=1/f': '2\n', 'day=2/f': '2\n', other: '3,1\n' });
  const program = a.union(b).write(stored);
  expect(await append(program, { a: 'in/a', b: 'in/day=1/f' })).toBe('added');
  expect(await append(program, { a: 'in/gone', b: path })).toBe(outcome);
});

const dayOne = source.filter(({ day }) => day === 1);
const known = a.semiJoin(source, 'id', 'id');
const enriched = source.semiJoin(read('lookup', stored), 'id', 'id');
const FEED = 'a=in/f';

// prettier-ignore
test.each([
  ['a lookup table', 'skipped', known, [FEED, 'source=source'], undefined],
  ['a lookup table that now has a match', 'skipped', known, ['a=in/g', 'source=source'], undefined],
  ['a lookup table beside a range', 'skipped', enriched, ['source=source@0..1', 'lookup=source'], undefined],
  ['a partition that the filters skip', 'skipped', dayOne, ['source'], undefined],
  ['a table with a spelled version', 'skipped', source, ['source@1'], undefined],
  ['the only input', 'stopped', source, ['source'], undefined],
  ['an open range', 'skipped', source, ['source@0..'], undefined],
  ['a range with another start', 'stopped', source, ['source@0..'], ['source@1..']],
  ['a range with another end and the same rows', 'skipped', dayOne, ['source@0..1'], ['source@0..2']],
  ['a table with another spelled version', 'stopped', known, [FEED, 'source=source@1'], [FEED, 'source=source@2']],
])('after a commit to %s, the run is %s', async (_, outcome, rows, input, next) => {
  createInput({ f: '1,1\n', g: '1,1\n3,1\n' });
  await grow(1, 1);
  await grow(2, 1);
  expect(await append(rows.write(stored), input)).toBe('added');
  await grow(3, 2);
  expect(await append(rows.write(stored), next ?? input)).toBe(outcome);
});

test('the output table is no part of the input', async () => {
  createInput({});
  await grow(1, 1);
  const program = source.antiJoin(own, 'id', 'id').write(stored);
  expect(await append(program, { source: 'source', own: 'out' })).toBe('added');
  expect(await append(program, { source: 'source', own: 'out' })).toBe('skipped');
});
