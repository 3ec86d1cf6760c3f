// Daily loads through the command line. @lisping/storage/io tests the commit itself.
import { DuckDBInstance } from '@duckdb/node-api';
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'load.ts': `import { csv, parquet, read } from 'lisping';
const schema = { day: 'int', sold: 'int' } as const;
export default read('sales', csv({ header: true, schema })).write(parquet({ schema }), { partitionBy: ['day'] });`,
  'first.csv': 'day,sold\n1,10\n2,20\n',
  'next.csv': 'day,sold\n2,21\n3,30\n',
  'last.csv': 'day,sold\n4,40\n',
  // Kills the process when it has published one of its partitions.
  'crash.cjs': `const fs = require('node:fs');
const { renameSync } = fs;
fs.renameSync = (from, to) => {
  renameSync(from, to);
  if (/^table.day=/.test(to)) process.kill(process.pid, 'SIGKILL');
};
require('node:module').syncBuiltinESMExports();`,
});

const load = (input: string, ...flags: string[]): string[] => [
  'run',
  'load.ts',
  '--input',
  input,
  '--output',
  'table',
  ...flags,
];
const WRITTEN = ['--overwrite-partitions', 'written'];

async function rowsInDuckDb(): Promise<unknown> {
  const connection = await (await DuckDBInstance.create()).connect();
  const query = `select day::int, sold::int from '${sandbox.file('table')}/**/*.parquet' order by 1`;
  return (await connection.runAndReadAll(query)).getRows();
}

test('keeps the earlier days through a refusal, a crash and a correction', async () => {
  expect((await sandbox.lisping(...load('first.csv'))).code).toBe(0);
  expect(
    parseJson(await sandbox.lisping(...load('next.csv', '--overwrite', '--json'))),
  ).toMatchObject({
    error: {
      hint: expect.stringMatching(
        /^To load one partition, name it: `--overwrite-partitions day=VALUE`/,
      ),
    },
  });

  const crash = { NODE_OPTIONS: `--require ${sandbox.file('crash.cjs')}` };
  expect((await sandbox.lispingWithEnv(crash, ...load('next.csv', ...WRITTEN))).signal).toBe(
    'SIGKILL',
  );
  expect(parseJson(await sandbox.lisping('head', 'table/day=1', '--json'))).toMatchObject({
    error: {
      code: 'LISPING_E_TABLE_INCOMPLETE',
      hint: expect.stringContaining('lisping repair'),
    },
  });

  const recovered = await sandbox.lisping(...load('last.csv', ...WRITTEN));
  expect(recovered.stderr).toContain('Undid an interrupted commit to table');
  expect(recovered.stdout).toContain('1 added | 0 replaced | 0 removed | 2 kept');
  expect(await rowsInDuckDb()).toEqual([
    [1, 10],
    [2, 20],
    [4, 40],
  ]);

  expect(parseJson(await sandbox.lisping(...load('next.csv', ...WRITTEN, '--json')))).toMatchObject(
    {
      partitions: { added: 1, replaced: 1, kept: 2, replacedDirectories: [{ directory: 'day=2' }] },
    },
  );
  expect(await rowsInDuckDb()).toEqual([
    [1, 10],
    [2, 21],
    [3, 30],
    [4, 40],
  ]);
  expect(parseJson(await sandbox.lisping('repair', 'table', '--json'))).toMatchObject({
    recovery: 'nothing',
  });
  expect(sandbox.listFiles().filter((path) => path.includes('lisping'))).toEqual([]);
});
