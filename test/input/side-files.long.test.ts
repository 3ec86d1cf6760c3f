// The side files and the imported bytes of a dataset in a job file.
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

test('an unbound name is explained before any task', async () => {
  const { stdout } = await sandbox.lisping(
    'run',
    'lookup.mjs',
    '--input=ids.txt',
    '--output=out',
    '--json',
  );
  expect(stdout).toMatch(/declares the side file \\"names.*--file names=PATH/s);
});

test('a file that is imported as bytes need not be UTF-8', async () => {
  expect(await sandbox.lisping('run', 'binary.mjs', '--output=-', '--strict')).toMatchObject({
    code: 0,
    stdout: '3\n',
  });
});
