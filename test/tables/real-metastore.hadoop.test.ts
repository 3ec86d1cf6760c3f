// Reads and loads tables by name, against Hive's own metastore: without security, with Kerberos,
// and with encryption.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/cli.ts';
import { hadoopCluster, hiveMetastore } from '../support/hadoop/index.ts';
import { clientVariables, createShop, type Shop } from '../support/shop.ts';
import { createDatabase, type TestDatabase } from '../support/warehouse.ts';
import { fromRows, hive, read, run, type RunOptions, type Schema } from 'lisping';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const FORMATS = ['avro', 'orc', 'parquet', 'seq', 'txt'] as const;
const FLAT_COLUMNS = {
  id: 'bigint',
  name: 'string',
  amount: 'decimal(9,2)',
  since: 'date',
  seen: 'timestamp',
  ok: 'boolean',
};
const IDS_BY_DAY = { columns: { id: 'int' }, partitionBy: ['dt'] };

const sandbox = useSandbox({
  ...Object.fromEntries(
    FORMATS.map((format) => [
      `plain/mixed/kind=${format}/000000_0`,
      readFileSync(join(ROOT, `packages/core/testdata/formats/hive/flat.${format}`)),
    ]),
  ),
  'plain/delimited/dt=1/000000_0': 'a\\|b|x;y\nNULL|z\n',
  'plain/delimited/dt=2/000000_0': 'c|d\tv:w\n',
  'plain/moved/dt=dropped/000000_0': '1\n',
  'plain/moved/dt=relocated/000000_0': '2\n',
  'plain/moved/dt=usual/000000_0': '3\n',
  'archive/000000_0': '20\n',
  'daily.ts': `import { hive, read } from 'lisping';
export default read('sales', hive({ schema: { shop: 'string', amount: 'decimal(9,2)', dt: 'string' } }))
  .filter((sale) => sale.dt === '2026-03-01')
  .groupBy('shop', 'dt')
  .aggregate((a) => ({ total: a.sum('amount') }))
  .write(hive({ schema: { shop: 'string', total: 'decimal(18,2)' } }), { partitionBy: ['dt'] });`,
});

/** A metastore may outlive a test run, so each database gets a new name. */
const createName = (): string => `test_${randomBytes(4).toString('hex')}`;

/** Returns the function that restores the environment. */
function useVariables(variables: Readonly<Record<string, string>>): () => void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  return () => vi.unstubAllEnvs();
}

/** Returns the rows as sorted lines, with spaces between the values. */
async function readLines(
  input: string,
  schema: Schema,
  allow: RunOptions['allow'] = [],
): Promise<string[]> {
  const table = read('t', hive({ schema, timeZone: 'America/New_York' }));
  const lines: string[] = [];
  for await (const row of await run(table, { input, allow }))
    lines.push(
      Object.keys(schema)
        .map((name) => row[name])
        .map(String)
        .join(' '),
    );
  return lines.sort();
}

/** Replaces one partition, adds one whose name needs an escape, and empties a third. */
async function expectLoadsToRegister(database: TestDatabase): Promise<void> {
  const table = await database.createTable('loaded', { ...IDS_BY_DAY, format: 'parquet' });
  await table.addPartition(['a'], { properties: { numRows: '7', steward: 'ann' } });
  const load = (
    rows: { id: number; dt: string }[],
    overwritePartitions: 'written' | 'all' | string[],
  ) =>
    run(fromRows(rows).write(hive({ schema: { id: 'int32' } }), { partitionBy: ['dt'] }), {
      output: table.url,
      overwritePartitions,
      allowShrink: true,
    });
  await load(
    [
      { id: 1, dt: 'a' },
      { id: 2, dt: 'b/c' },
      { id: 3, dt: 'd' },
    ],
    'written',
  );
  await load([{ id: 10, dt: 'a' }], ['dt=a', 'dt=d']);

  const partitions = await table.listPartitions();
  expect(partitions).toMatchObject([
    { values: ['a'], properties: { steward: 'ann' } },
    { values: ['b/c'], location: expect.stringMatching(/\/loaded\/dt=b%2Fc$/) },
    { values: ['d'] },
  ]);
  expect(partitions[0]?.properties).not.toHaveProperty('numRows');
  expect(await readLines(table.url, { dt: 'string', id: 'int' })).toEqual(['a 10', 'b/c 2']);

  await load([{ id: 10, dt: 'a' }], 'all');
  expect(await table.listPartitions()).toMatchObject([{ values: ['a'] }]);
}

describe('without security', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    const variables = { LISPING_CATALOG: (await hiveMetastore()).uri };
    database = await createDatabase(variables, createName(), `file:${sandbox.file('plain')}`);
    return useVariables(variables);
  });

  test('each partition has its own format', async () => {
    const table = await database.createTable('mixed', {
      format: 'txt',
      columns: FLAT_COLUMNS,
      partitionBy: ['kind'],
    });
    for (const format of FORMATS) await table.addPartition([format], { format });
    const rows = [
      '1 2016-01-15T23:30:00.000000 plain',
      '2 2016-07-15T23:30:00.123000 "Best" of C:\\new',
      '4 null null',
      '9007199254740993 1965-06-01T12:00:00.000000 ',
    ];
    expect(
      await readLines(table.url, {
        kind: 'string',
        id: 'bigint',
        seen: 'datetime?',
        name: 'string?',
      }),
    ).toEqual(FORMATS.flatMap((format) => rows.map((row) => `${format} ${row}`)));
  });

  test('each partition has its own delimiters', async () => {
    const table = await database.createTable('delimited', {
      format: 'txt',
      columns: { name: 'string', tags: 'array<string>' },
      partitionBy: ['dt'],
      serdeProperties: {
        'field.delim': '|',
        'collection.delim': ';',
        'escape.delim': '\\',
        'serialization.null.format': 'NULL',
      },
    });
    await table.addPartition(['1']);
    await table.addPartition(['2'], {
      serdeProperties: { 'field.delim': '\t', 'collection.delim': ':' },
    });
    expect(await readLines(table.url, { name: 'string?', tags: ['string'] })).toEqual([
      'a|b x,y',
      'c|d v,w',
      'null z',
    ]);
  });

  test('a dropped partition is not read, and a relocated one is read if that is allowed', async () => {
    const table = await database.createTable('moved', { ...IDS_BY_DAY, format: 'txt' });
    await table.addPartition(['dropped']);
    await table.addPartition(['relocated'], { location: `file:${sandbox.file('archive')}` });
    await table.addPartition(['usual']);
    await table.dropPartition(['dropped']);
    const schema = { dt: 'string', id: 'int' } as const;
    await expect(readLines(table.url, schema)).rejects.toMatchObject({ code: 'LISPING_E_STOPPED' });
    expect(await readLines(table.url, schema, ['LISPING_W_OUTSIDE_TABLE'])).toEqual([
      'relocated 20',
      'usual 3',
    ]);
  });

  test.each(['default.missing', 'missing.sales'])('%s is a missing input', async (name) => {
    await expect(readLines(`table://${name}`, { id: 'int' })).rejects.toMatchObject({
      code: 'LISPING_E_INPUT_MISSING',
    });
  });

  test('loads add, replace and drop partitions', () => expectLoadsToRegister(database));
});

describe('with Kerberos, in HDFS', () => {
  let shop: Shop;
  beforeAll(async () => {
    const cluster = await hadoopCluster({ secure: true });
    const metastore = await hiveMetastore({ secure: true });
    shop = await createShop(cluster, metastore, createName());
    return useVariables(clientVariables(cluster, metastore));
  });

  test('run loads one day of a table into another', async () => {
    const flags = [
      '--input',
      shop.sales.url,
      '--output',
      shop.totals.url,
      '--overwrite-partitions=dt=2026-03-01',
    ];
    expect(await sandbox.lisping('run', 'daily.ts', ...flags, '--strict')).toMatchObject({
      code: 0,
    });
    expect(
      await readLines(shop.totals.url, { dt: 'string', shop: 'string', total: 'decimal(18,2)' }),
    ).toEqual(['2026-03-01 north 19.75', '2026-03-01 south 3.2', '2026-03-01 west 40']);
  });

  test.each([
    ['head', /north +7\.25 +2026-03-01[^]*hive\(/],
    ['explain daily.ts --input', /1 partition read \| 2 skipped/],
    ['check daily.ts --seed=1 --input', /4 records/],
    ['sim daily.ts --seed=1 --replicas=3 --input', /✓ Output equals the sequential run/],
  ])('%s takes the name of a table', async (command, expected) => {
    const result = await sandbox.lisping(...command.split(' '), shop.sales.url);
    expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(expected) });
  });

  test('a user without a ticket is told to log in', async () => {
    const result = await sandbox.lispingWithEnv(
      { KRB5CCNAME: sandbox.file('no-ticket') },
      'head',
      shop.sales.url,
    );
    expect(result).toMatchObject({ code: 4, stderr: expect.stringContaining('kinit') });
  });
});

describe('with Kerberos and encryption', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    const { env } = await hadoopCluster({ secure: true });
    const { uri, principal = '' } = await hiveMetastore({ secure: true, privacy: true });
    const variables = { ...env, LISPING_CATALOG: uri, LISPING_CATALOG_PRINCIPAL: principal };
    database = await createDatabase(variables, createName());
    return useVariables(variables);
  });

  test('loads add, replace and drop partitions', () => expectLoadsToRegister(database));
});
