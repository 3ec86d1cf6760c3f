// The upkeep of a Delta Lake table on a disk: new columns, several tables, history, ranges, restore
// and vacuum.
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { duckdb } from '../support/duckdb.ts';
import { fromRows, outputs, parquet, read, run, vacuumTable, type Schema } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { keepTable, load, NOW, rowsOf, rowsWith, schema } from '../support/upkeep.ts';

const sandbox = useSandbox({});

test('Delta Lake on a disk', () => keepTable(sandbox.file('lake'), sandbox.file('lake/good')));

test('a second checkpoint still has what only the deleted commits said', async () => {
  const table = sandbox.file('checkpoints');
  const log = `${table}/_delta_log`;
  await load(table, 0);
  const foreign = [
    { txn: { appId: 'stream', version: 42 } },
    { domainMetadata: { domain: 'other', configuration: '{}', removed: false } },
    { remove: { path: 'recent%20file', deletionTimestamp: Date.now() } },
    { remove: { path: 'expired', deletionTimestamp: 1 } },
  ];
  for (const action of foreign)
    appendFileSync(`${log}/${'0'.repeat(20)}.json`, `${JSON.stringify(action)}\n`);
  for (let id = 1; id <= 20; id++) await load(table, id);
  const checkpoint = `${'20'.padStart(20, '0')}.checkpoint.parquet`;
  for (const name of readdirSync(log)) if (name !== checkpoint) rmSync(`${log}/${name}`);
  expect(await rowsOf(table)).toHaveLength(21);
  const kept =
    'min(txn.version)::INT, max(domainMetadata.domain), string_agg(remove.path), count(add.stats)::INT';
  expect(await duckdb(`SELECT ${kept} FROM '${log}/${checkpoint}'`)).toEqual([
    [42, 'other', 'recent%20file', 21],
  ]);
  writeFileSync(`${table}/recent file`, 'rows');
  expect(await vacuumTable(table)).toMatchObject({ files: [] });
  expect(await vacuumTable(table, NOW)).toMatchObject({ files: [`${table}/recent file`] });
});

test("a vacuum leaves what is not the table's, and a current file that it sees under another name", async () => {
  const table = sandbox.file('strangers');
  const { parts } = await load(table, 1);
  const own = `${table}/${readdirSync(table).find((name) => name.startsWith('lisping-'))}`;
  const strangers = [
    'notes.txt',
    '_state/a.parquet',
    'inner/a.parquet',
    'inner/_delta_log/0.json',
    '../cold/a.parquet',
  ];
  for (const path of [...strangers, 'day=1/orphan.parquet'].map((name) => `${table}/${name}`)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'old');
    utimesSync(path, 0, 0);
  }
  symlinkSync('../cold', `${table}/day=2`);
  utimesSync(`${own}/${parts[0]?.name}`, 0, 0);
  renameSync(own, `${table}/moved`);
  await expect(vacuumTable(table)).rejects.toThrow('the vacuum has deleted nothing');
  symlinkSync('moved', own);
  const otherTable = `${table}/metadata/v1.metadata.json`;
  mkdirSync(dirname(otherTable));
  writeFileSync(otherTable, '{}');
  expect(await vacuumTable(table)).toMatchObject({ files: [], otherTable });
  rmSync(otherTable);
  expect(await vacuumTable(table)).toMatchObject({ files: [`${table}/day=1/orphan.parquet`] });
  expect(await rowsOf(table)).toEqual([{ id: 1 }]);
});

test('no member commits if another has a row for a partition that is not named', async () => {
  const output = sandbox.file('members');
  const loadDay = (id: number, named: number) => {
    const rows = rowsWith(id);
    const members = outputs({
      all: rows.write(parquet({ schema })),
      days: rows.write(parquet({ schema }), { partitionBy: ['id'] }),
    });
    return run(members, { output, delta: true, overwritePartitions: [`days/id=${named}`, 'all/'] });
  };
  await expect(loadDay(1, 2)).rejects.toThrow('belongs to the partition days/id=1');
  expect(existsSync(output)).toBe(false);
  for (const id of [1, 2, 2]) await loadDay(id, id);
  expect(await rowsOf(`${output}/days`)).toEqual([{ id: 1 }, { id: 2 }]);
  expect(await rowsOf(`${output}/all`)).toEqual([{ id: 2 }]);
  const copy = outputs({ all: read('t', parquet({ schema })).write(parquet({ schema })) });
  await expect(run(copy, { input: `${output}/all`, output, append: 'a' })).rejects.toThrow(
    'cannot read one of them',
  );
});

test.each<[Schema, string]>([
  [{ note: 'string' }, 'allow null'],
  [{ ID: 'int?' }, 'Spell it "id"'],
  [{ at: 'datetime?' }, "as 'timestamp?'"],
])('the column %j cannot be added', async (added, hint) => {
  const output = sandbox.file('misfits');
  await load(output, 1);
  const columns: Schema = { ...schema, ...added };
  await expect(
    run(fromRows<never>([]).write(parquet({ schema: columns })), {
      output,
      append: 'a',
      addColumns: true,
    }),
  ).rejects.toMatchObject({ hint: expect.stringContaining(hint) });
});

test('the commands print the commit of each member, the version read and the versions kept', async () => {
  const table = sandbox.file('printed/good');
  writeFileSync(
    sandbox.file('members.mjs'),
    `import { fromRows, outputs, parquet } from 'lisping';
    const table = fromRows([{ id: 1 }]).write(parquet({ schema: { id: 'int' } }));
    export default outputs({ good: table, bad: table });`,
  );
  const append = (name: string) =>
    sandbox.lisping('run', 'members.mjs', '--output', 'printed', '--delta', '--append', name);
  const { stdout } = await append('first');
  for (const member of ['bad', 'good'])
    expect(stdout).toContain(`Commit  ${member} | version 0 | 1 file added | 0 removed`);
  for (const name of ['second', 'third']) await append(name);
  const ids = read('t', parquet({ schema: { id: 'int' } }));
  expect(await run(ids, { input: table, output: sandbox.file('printed-ids') })).toMatchObject({
    tables: [{ version: '2' }],
  });
  expect((await sandbox.lisping('table', 'vacuum', table)).stdout).toContain(
    'Kept  2 versions, back to 0: within the retention',
  );
});
