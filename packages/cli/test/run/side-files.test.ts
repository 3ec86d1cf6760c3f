// The side files of a dataset program. The conformance suite has one on every engine.
import { lines, read, run, sideFile } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const program = (body: string): string => `import { lines, read, sideFile } from 'lisping';
const names = sideFile('names', (bytes) => (console.error('parsing'), JSON.parse(String(bytes))));
export default read('ids', lines()).${body};`;

const sandbox = useSandbox({
  'ids.txt': '0\n1\n0\n',
  'names.json': '["ann", "bob"]',
  'lookup.mjs': program(
    'map((id, context) => names.get(context)[id]).filter((name, context) => names.get(context).includes(name))',
  ),
  'geo.mmdb': Uint8Array.of(0xff, 0xfe, 0),
  'binary.mjs':
    "import { fromRows } from 'lisping';\nimport geo from './geo.mmdb' with { type: 'bytes' };\nexport default fromRows([geo.length]);",
});

const BOUND = '--file=names=names.json';

test(
  'a task parses a side file once, however many functions use it',
  { tags: 'long' },
  async () => {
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
  },
);

test('`check` passes it', { tags: 'long' }, async () => {
  expect(
    await sandbox.lisping('check', 'lookup.mjs', '--input=ids.txt', BOUND, '--strict'),
  ).toMatchObject({ code: 0 });
});

const ids = read('ids', lines());
const names = sideFile('names', (bytes): unknown => JSON.parse(String(bytes)));
const lookup = ids.map((_, context) => names.get(context));
const inKey = ids
  // @ts-expect-error The function of a key gets no context.
  .groupBy((_, context) => String(names.get(context)))
  .aggregate((a) => ({ n: a.count() }));
// @ts-expect-error Only the context of a job has this method.
const asInJob = ids.map((_, context) => context.file('names'));

test('an unbound name is explained before any task', { tags: 'long' }, async () => {
  const { stdout } = await sandbox.lisping(
    'run',
    'lookup.mjs',
    '--input=ids.txt',
    '--output=out',
    '--json',
  );
  expect(stdout).toMatch(/declares the side file \\"names.*--file names=PATH/s);
});

test.each([
  [
    'a file that cannot be parsed',
    lookup,
    'ids.txt',
    /parses the side file "names" threw SyntaxError/,
  ],
  ['a function without a context', inKey, 'names.json', /needs the context of a row/],
  ['context.file()', asInJob, 'names.json', /sideFile\('names'/],
])('it explains %s', async (_, dataset, file, expected) => {
  const options = { input: sandbox.file('ids.txt'), files: { names: sandbox.file(file) } };
  await expect(run(dataset, options)).rejects.toSatisfy(({ message, hint }) =>
    expected.test(`${message} ${hint}`),
  );
});

test('a file that is imported as bytes need not be UTF-8', { tags: 'long' }, async () => {
  expect(await sandbox.lisping('run', 'binary.mjs', '--output=-', '--strict')).toMatchObject({
    code: 0,
    stdout: '3\n',
  });
});
