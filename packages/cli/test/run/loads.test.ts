// Loads into a table that exists, through `run()` and the command line. @lisping/io tests the rules.
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'merge.mjs': `import { csv, read } from 'lisping';
const format = csv({ header: true, schema: { id: 'int', day: 'int' } });
export default read('table', format).union(read('feed', format)).distinct().write(format, { partitionBy: ['day'] });`,
  'ids.mjs': `import { csv, lines, read } from 'lisping';
export default read('table', csv({ header: true })).map((row) => row.id).write(lines());`,
  'bare/part-00000': 'id,note\n1,a\n',
  'two/day=1/a.csv': 'id\n1\n',
  'two/day=1/b.csv': 'id\n3\n',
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

test(
  'a merge keeps the names of a table that another program has written',
  { tags: 'long' },
  async () => {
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
  },
);

test(
  'a rewrite deletes neither columns nor files that it has not read',
  { tags: 'long' },
  async () => {
    const rewrite = ['--input=bare', '--output=bare', '--overwrite-partitions=all'];
    const asLines = await sandbox.lisping('run', 'ids.mjs', ...rewrite);
    expect([asLines.code, asLines.stderr]).toEqual([
      2,
      expect.stringContaining('has columns, but'),
    ]);
    const inputs = ['--input=table=two/day=1/a.csv', '--input=feed=lake/feed.csv'];
    const partial = await sandbox.lisping(
      'run',
      'merge.mjs',
      ...inputs,
      '--output=two',
      '--overwrite-partitions=written',
    );
    expect([partial.code, partial.stderr]).toEqual([
      2,
      expect.stringContaining('does not read its file'),
    ]);
  },
);

test('only the table that a load creates may be missing', { tags: 'long' }, async () => {
  const run = async (input: string, flag: string): Promise<number | null> => {
    const paths = ['--input=feed=lake/feed.csv', `--input=${input}`, '--output=lake/table'];
    return (await sandbox.lisping('run', 'merge.mjs', ...paths, flag, '--strict')).code;
  };
  expect(await run('table=lake/table', '--overwrite')).toBe(2);
  expect(await run('table=lake/tabel', '--overwrite-partitions=written')).toBe(2);
  expect(await run('lake', '--overwrite-partitions=all')).toBe(0);
  expect(await run('table=lake/table/day=2', '--overwrite-partitions=written')).toBe(2);
  expect(await run('table=lake/table/day=1', '--overwrite-partitions=written')).toBe(0);
  expect(sandbox.readDirectory('lake/table')).toEqual({
    _SUCCESS: '',
    'day=1/part-00000': 'id\n2\n',
  });
});

test.each([
  [['--overwrite-partitions=writen'], 'a partition such as day=2026-03-01, written or all'],
  [['--overwrite-partitions=day=1', '--overwrite-partitions=all'], 'Cannot combine'],
  [['--overwrite-partitions=written', '--overwrite-schema'], 'requires --overwrite-partitions all'],
])('refuses %j', { tags: 'long' }, async (flags, message) => {
  const result = await sandbox.lisping(...merge('unused', ...flags));
  expect([result.code, result.stdout]).toEqual([2, expect.stringContaining(message)]);
});

test.each([
  ['.lisping-file-', 0],
  ['map-0.data', 4],
])('a failed deletion of %s is no bug, and exits with %i', { tags: 'long' }, async (name, code) => {
  const table = `eio-${code}`;
  await sandbox.lisping(...merge(table, '--overwrite-partitions=written'));
  const environment = { NODE_OPTIONS: `--require ${sandbox.file('eio.cjs')}`, FAILING: name };
  const result = await sandbox.lispingWithEnv(
    environment,
    ...merge(table, '--overwrite-partitions=written'),
  );
  expect(result.code, result.stdout).toBe(code);
});
