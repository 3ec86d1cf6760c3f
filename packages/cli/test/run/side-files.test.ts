// The side files of a dataset program. The conformance suite has one on every engine.
import { afterAll, expect, test } from 'vitest';
import { createSandbox, parseJson } from '../support/lisping.ts';

const program = (body: string): string => `import { lines, read, sideFile } from 'lisping';
const names = sideFile('names', (bytes) => (console.error('parsing'), JSON.parse(String(bytes))));
export default read('ids', lines()).${body};`;

const sandbox = createSandbox({
  'ids.txt': '0\n1\n0\n',
  'names.json': '["ann", "bob"]',
  'lookup.mjs': program(
    'map((id, context) => names.get(context)[id]).filter((name, context) => names.get(context).includes(name))',
  ),
  'key.mjs': program(
    'groupBy((id, context) => names.get(context)[id]).aggregate((a) => ({ n: a.count() }))',
  ),
  'file.mjs': program("map((_, context) => context.file('names'))"),
  'geo.mmdb': Uint8Array.of(0xff, 0xfe, 0),
  'binary.mjs':
    "import { fromRows } from 'lisping';\nimport geo from './geo.mmdb' with { type: 'bytes' };\nexport default fromRows([geo.length]);",
});
afterAll(() => sandbox.remove());

const BOUND = '--file=names=names.json';

test('a task parses a side file once, however many functions use it', async () => {
  const { stdout, stderr } = await sandbox.lisping(
    'run',
    'lookup.mjs',
    '--input=ids.txt',
    BOUND,
    '--output=-',
    '--strict',
  );
  expect(stdout).toBe('"ann"\n"bob"\n"ann"\n');
  expect(stderr.match(/parsing/g)).toHaveLength(1);
});

test('`check` passes it', async () => {
  expect(
    await sandbox.lisping('check', 'lookup.mjs', '--input=ids.txt', BOUND, '--strict'),
  ).toMatchObject({ code: 0 });
});

test.each([
  [
    'an unbound name, before any task',
    'lookup.mjs',
    [],
    /declares the side file "names".*--file names=PATH/,
  ],
  [
    'a file that cannot be parsed',
    'lookup.mjs',
    ['--file=names=ids.txt'],
    /parses the side file "names" threw SyntaxError/,
  ],
  ['a function without a context', 'key.mjs', [BOUND], /needs the context of a row/],
  ['context.file()', 'file.mjs', [BOUND], /sideFile\('names'/],
])('it explains %s', async (_, job, flags, expected) => {
  const result = await sandbox.lisping(
    'run',
    job,
    '--input=ids.txt',
    '--output=out',
    '--json',
    ...flags,
  );
  const { message, hint } = parseJson(result)['error'] as { message: string; hint: string };
  expect(`${message} ${hint}`).toMatch(expected);
});

test('a file that is imported as bytes need not be UTF-8', async () => {
  expect(await sandbox.lisping('run', 'binary.mjs', '--output=-', '--strict')).toMatchObject({
    code: 0,
    stdout: '3\n',
  });
});
