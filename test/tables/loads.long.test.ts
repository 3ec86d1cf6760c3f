// Loads into a table that exists, through the command line. @lisping/storage/io tests the rules.
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'merge.mjs': `import { csv, read } from 'lisping';
const format = csv({ header: true, schema: { id: 'int', day: 'int' } });
export default read('table', format).union(read('feed', format)).distinct().write(format, { partitionBy: ['day'] });`,
  'lake/feed.csv': 'id,day\n2,1\n',
  'theirs/day=01/data_0.csv': 'id\n1\n',
  // Makes every deletion of a temporary file fail, as a dying disk would.
  'eio.cjs': `const fs = require('node:fs');
const { rmSync } = fs;
fs.rmSync = (path, options) => {
  if (!path.includes(process.env.FAILING)) return rmSync(path, options);
  throw Object.assign(new Error('EIO: i/o error, unlink'), { code: 'EIO', syscall: 'unlink' });
};
require('node:module').syncBuiltinESMExports();`,
});

function merge(table: string, ...flags: string[]): string[] {
  const inputs = [`--input=table=${table}`, '--input=feed=lake/feed.csv'];
  return ['run', 'merge.mjs', ...inputs, '--output', table, '--json', ...flags];
}

test('a merge keeps the names of a table that another program has written', async () => {
  const stray = await sandbox.lisping(...merge('theirs', '--overwrite-partitions=day=2'));
  expect([stray.code, parseJson(stray)['error']]).toMatchObject([
    1,
    { message: expect.stringMatching(/^The row \d belongs to the partition day=01,/) },
  ]);
  const merged = await sandbox.lisping(...merge('theirs', '--overwrite-partitions=day=1'));
  expect(parseJson(merged)).toMatchObject({
    parts: [{ name: 'day=01/part-00000.csv', records: 2 }],
  });
  expect(Object.keys(sandbox.readDirectory('theirs'))).toEqual([
    '_SUCCESS',
    'day=01/part-00000.csv',
  ]);
});

test.each([
  [['--overwrite-partitions=writen'], 'no such member of outputs()'],
  [['--overwrite-partitions=day=1', '--overwrite-partitions=all'], 'Cannot combine'],
  [['--overwrite-partitions=written', '--overwrite-schema'], 'requires --overwrite-partitions all'],
])('refuses %j', async (flags, message) => {
  const result = await sandbox.lisping(...merge('unused', ...flags));
  expect([result.code, result.stdout]).toEqual([2, expect.stringContaining(message)]);
});

test.each([
  ['.lisping-file-', 0],
  ['map-0.data', 4],
])('a failed deletion of %s is no bug, and exits with %i', async (name, code) => {
  const table = `eio-${code}`;
  await sandbox.lisping(...merge(table, '--overwrite-partitions=day=1'));
  const environment = { NODE_OPTIONS: `--require ${sandbox.file('eio.cjs')}`, FAILING: name };
  const result = await sandbox.lispingWithEnv(
    environment,
    ...merge(table, '--overwrite-partitions=day=1'),
  );
  expect(result.code, result.stdout).toBe(code);
});
