// New columns, several tables, history, ranges, restore and vacuum, through the public functions. The same story runs on
// each format and file system.
import { randomUUID } from 'node:crypto';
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
import { duckdb } from '@lisping/test-support/duckdb';
import { hadoopCluster, skipReason } from '@lisping/test-support/hadoop';
import { startLakePeers } from '@lisping/test-support/lake';
import { startSeaweedFs } from '@lisping/test-support/seaweedfs';
import {
  fromRows,
  outputs,
  parquet,
  read,
  restoreTable,
  run,
  tableHistory,
  vacuumTable,
  type RunOptions,
  type Schema,
} from 'lisping';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});
afterEach(() => {
  vi.unstubAllEnvs();
});

const NOW = { retain: '0s', force: true };
const schema = { id: 'int', points: [{ x: 'int' }] } as const;
const wider = { id: 'int', points: [{ x: 'int', y: 'int?' }], note: 'string?' } as const;
const rowsWith = (...ids: number[]) => fromRows(ids.map((id) => ({ id, points: [{ x: id }] })));

async function rowsOf(input: string, columns: Schema = { id: 'int' }): Promise<unknown[]> {
  const rows: unknown[] = [];
  for await (const row of await run(
    read('t', parquet({ schema: columns })).sortBy((each) => Number(each['id'])),
    { input },
  ))
    rows.push(row);
  return rows;
}

function load(output: string, id: number, options: RunOptions = { append: `${id}` }) {
  const delta = !output.startsWith('table://');
  return run(rowsWith(id).write(parquet({ schema })), { ...options, output, delta });
}

function useVariables(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

/** `table` is the member `good` of the output `lake`. */
async function keepTable(lake: string, table: string): Promise<void> {
  const both = outputs({
    good: rowsWith(1).write(parquet({ schema })),
    bad: rowsWith(0).write(parquet({ schema })),
  });
  const first = { output: lake, delta: !lake.startsWith('table://'), append: '1' };
  const start = (await run(both, first)).commits?.['good']?.version ?? expect.unreachable();
  expect(await run(both, first)).toMatchObject({
    passes: [],
    commits: { bad: { isDuplicate: true } },
  });

  const row = { id: 2, points: [{ x: 2, y: 3 }], note: 'new' };
  const widening = fromRows([row]).write(parquet({ schema: wider }));
  await expect(run(widening, { output: table, append: '2' })).rejects.toMatchObject({
    hint: expect.stringContaining('--add-columns'),
  });
  await run(widening, { output: table, append: '2', addColumns: true });
  expect(await rowsOf(table, wider)).toEqual([
    { id: 1, points: [{ x: 1, y: null }], note: null },
    row,
  ]);
  expect(await rowsOf(`${table}@${start}..`)).toEqual([{ id: 2 }]);

  await load(table, 3, { overwrite: true });
  await expect(rowsOf(`${table}@${start}..`)).rejects.toMatchObject({
    code: 'LISPING_E_NOT_APPENDED',
  });
  await restoreTable(table, start);
  const { versions } = await tableHistory(table);
  expect(versions.map((each) => `${each.mode} +${each.addedRows} -${each.removedRows}`)).toEqual([
    'restore +1 -1',
    'overwrite +1 -2',
    'append +1 -0',
    'append +1 -0',
  ]);
  expect(await rowsOf(`${table}@${versions[1]?.time}`)).toEqual([{ id: 3 }]);
  for (const id of [1, 2]) await load(table, id);

  expect(await vacuumTable(table)).toMatchObject({ deletedFiles: 0, youngOrphans: 0 });
  await expect(vacuumTable(table, { retain: '0s' })).rejects.toThrow('less than the 7d');
  const planned = await vacuumTable(table, { ...NOW, dryRun: true });
  expect(planned.files.filter((file) => file.endsWith('.parquet'))).toHaveLength(2);
  expect(await vacuumTable(table, NOW)).toEqual(planned);
  await expect(restoreTable(table, versions[1]?.version ?? '')).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_MISSING',
  });
  expect(await rowsOf(table)).toEqual([{ id: 1 }, { id: 2 }]);
}

test('Delta Lake on a disk', () => keepTable(sandbox.file('lake'), sandbox.file('lake/good')));

test('Iceberg', { tags: ['long', 'needs-lake-peers'] }, async () => {
  const peers = await startLakePeers(sandbox.path);
  onTestFinished(() => peers.stop());
  useVariables(peers.env);
  await keepTable('table://shop', 'table://shop.good');
  expect(
    await peers.run(
      "result = catalog.load_table('shop.good').scan('id = 1').to_arrow().to_pylist()",
    ),
  ).toEqual([{ id: 1, points: [{ x: 1, y: null }], note: null }]);
});

test('Delta Lake in S3', { tags: ['long', 'needs-seaweedfs'] }, async () => {
  const server = await startSeaweedFs();
  onTestFinished(() => server.stop());
  useVariables(server.env);
  await keepTable('s3://lake/kept', 's3://lake/kept/good');
});

test.skipIf(skipReason() !== null)('Delta Lake in HDFS', async () => {
  const { conf, user } = await hadoopCluster();
  useVariables({ HADOOP_CONF_DIR: conf, HADOOP_USER_NAME: user });
  const lake = `hdfs:///user/${user}/upkeep-${randomUUID()}`;
  onTestFinished(async () => {
    await sandbox.lispingWithEnv(
      { HADOOP_CONF_DIR: conf, HADOOP_USER_NAME: user },
      'hdfs',
      'rm',
      '--recursive',
      lake,
    );
  });
  await keepTable(lake, `${lake}/good`);
});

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
    'max(txn.version)::INT, max(domainMetadata.domain), string_agg(remove.path), count(add.stats)::INT';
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
    return run(members, { output, delta: true, overwritePartitions: [`days/id=${named}`] });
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
