// Loads into a Delta Lake table: on a disk, on a live cluster, in S3 and on Hadoop.
import { randomUUID } from 'node:crypto';
import { hadoopCluster, skipReason } from '@lisping/test-support/hadoop';
import { startProxy, startSeaweedFs } from '@lisping/test-support/seaweedfs';
import { csv, parquet, read, run, type RunOptions } from 'lisping';
import { expect, onTestFinished, test, vi } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';
import { AFTER, BEFORE, TABLE_JOBS } from '../support/table-jobs.ts';

const sandbox = useSandbox(TABLE_JOBS);

const LONG = { tags: ['long'] };
const SECOND_DAY = ['--overwrite-partitions', 'day=2026-03-02'];

/** Returns the commands of a test, with these variables. */
function commandsWith(env: Readonly<Record<string, string>> = {}) {
  const lisping = async (...args: string[]) =>
    parseJson(await sandbox.lispingWithEnv(env, ...args, '--json'));
  return {
    lisping,
    load: (file: string, table: string, ...flags: string[]) =>
      lisping('run', 'load.mjs', '--input', `feed=${file}`, '--output', table, ...flags),
    list: async (table: string) =>
      (
        await sandbox.lispingWithEnv(
          env,
          'run',
          'list.mjs',
          '--input',
          `sales=${table}`,
          '--output',
          '-',
        )
      ).stdout,
  };
}

const { lisping, load } = commandsWith();

// The programs of `TABLE_JOBS` as objects, which run without a process.
const schema = { id: 'int', price: 'decimal(9,2)?', day: 'day' } as const;
const feed = read('feed', csv({ header: true, schema }));
const sales = read('sales', parquet({ schema }));
const byDay = feed.write(parquet({ schema }), { partitionBy: ['day'] });

function loadHere(file: string, table: string, options: RunOptions = {}, program = byDay) {
  return run(program, { ...options, input: sandbox.file(file), output: sandbox.file(table) });
}

async function list(table: string): Promise<string> {
  let text = '';
  for await (const { id, price, day } of await run(sales.sortBy('id'), {
    input: sandbox.file(table),
  }))
    text += `${id},${price?.toFixed(2) ?? ''},${day}\n`;
  return text;
}

test('a named partition is replaced, a row for another changes nothing, and the old version stays', async () => {
  const secondDay = { overwritePartitions: ['day=2026-03-02'] };
  await loadHere('both.csv', 'named', { delta: true });
  const files = sandbox.listFiles();
  await expect(loadHere('both.csv', 'named', secondDay)).rejects.toMatchObject({
    code: 'LISPING_E_OTHER_PARTITION',
    message: expect.stringContaining('day=2026-03-01'),
  });
  expect(sandbox.listFiles()).toEqual(files);
  expect(await loadHere('second.csv', 'named', secondDay)).toMatchObject({
    commit: { version: '1', addedFiles: 1, removedFiles: 1, isDuplicate: false },
    partitions: { replaced: 1, kept: 1 },
  });
  expect([await list('named'), await list('named@0')]).toEqual([AFTER, BEFORE]);
});

test(
  "the paths of a table's files are ASCII, so that Spark's VACUUM recognizes them",
  LONG,
  async () => {
    const args = ['run', 'shops.mjs', '--input', 'shops.csv', '--output', 'shops', '--delta'];
    await lisping(...args);
    expect(await lisping(...args, '--overwrite-partitions', 'shop=München')).toMatchObject({
      commit: { version: '1', addedFiles: 1, removedFiles: 1 },
    });
    expect(sandbox.listFiles().filter((path) => /^shops\/.*parquet$/.test(path))).toEqual(
      Array(2).fill(expect.stringContaining('/shop=M%C3%BCnchen/')),
    );
    expect(await lisping('head', 'shops')).toMatchObject({ rows: [{ id: 1, shop: 'München' }] });
  },
);

test('no hint or output path loses rows without saying so', async () => {
  await loadHere('both.csv', 'flat', { delta: true }, feed.write(parquet({ schema })));
  await expect(
    loadHere('second.csv', 'flat', { overwritePartitions: 'written' }),
  ).rejects.toMatchObject({
    hint: expect.stringContaining('then deletes all rows of the table'),
  });
  await expect(loadHere('second.csv', 'flat@0')).rejects.toMatchObject({ code: 'LISPING_E_USAGE' });
  expect(await list('flat@0')).toBe(BEFORE);
});

test('an upsert may create its table, and a rewrite may not drop a column', async () => {
  const output = sandbox.file('merged');
  const into = { input: output, output, delta: true, overwritePartitions: 'all' } as const;
  const upsert = sales
    .antiJoin(feed, 'id', 'id')
    .union(feed)
    .write(parquet({ schema }), { partitionBy: ['day'] });
  for (const file of ['both.csv', 'second.csv'])
    await run(upsert, { ...into, input: { feed: sandbox.file(file), sales: output } });
  const dropPrice = sales.select('id', 'day').write(parquet({ schema: { id: 'int', day: 'day' } }));
  await expect(run(dropPrice, into)).rejects.toMatchObject({
    code: 'LISPING_E_TABLE_MISMATCH',
    message: expect.stringContaining('would lose the values of its column "price"'),
  });
  await expect(run(dropPrice, { ...into, overwriteSchema: true })).rejects.toMatchObject({
    code: 'LISPING_E_USAGE',
  });
  expect(await list('merged')).toBe(AFTER);
});

test(
  'a client that attaches reads the version of the first, and so sees a conflict',
  LONG,
  async () => {
    const cluster = await startLiveCluster({ replicas: 0 });
    onTestFinished(() => cluster.stop());
    await load('both.csv', 'attached', '--delta');
    const args = [
      'run',
      'upsert.mjs',
      '--input=feed=second.csv',
      '--input=sales=attached',
      '--output=attached',
      '--overwrite-partitions=all',
      ...cluster.flags,
    ];
    const first = sandbox.start(...args);
    let printed = '';
    first.process.stderr?.on('data', (chunk: Buffer) => void (printed += chunk.toString()));
    await vi.waitFor(() => expect(printed).toContain('Waiting for a replica'), { timeout: 60_000 });
    first.process.kill('SIGKILL');
    await load('second.csv', 'attached', '--append', 'meanwhile');
    await cluster.addReplica();
    const [, job = ''] = /as job\s+(\S+)/.exec(printed) ?? [];
    expect(await lisping(...args, '--attach', job)).toMatchObject({
      error: { code: 'LISPING_E_OUTPUT_TAKEN' },
    });
  },
);

test(
  'a daily load into S3 needs a server that can create a file exclusively',
  { tags: ['long', 'needs-seaweedfs'] },
  async () => {
    const server = await startSeaweedFs();
    onTestFinished(() => server.stop());
    const inS3 = commandsWith(server.env);
    await inS3.load('both.csv', 's3://lake/sales', '--delta');
    const { env } = await startProxy(server, async ({ line, response }, forward) => {
      const reply = await forward();
      if (!line.includes('.lisping-probe') || reply.statusCode !== 412) return reply;
      reply.resume();
      response.end();
      return null;
    });
    expect(
      await commandsWith(env).load('second.csv', 's3://lake/sales', ...SECOND_DAY),
    ).toMatchObject({
      error: { message: expect.stringContaining('ignores the header If-None-Match') },
    });
    expect(await inS3.load('second.csv', 's3://lake/sales', ...SECOND_DAY)).toMatchObject({
      commit: { version: '1' },
    });
    expect(await inS3.list('s3://lake/sales')).toBe(AFTER);
    expect(await server.pending('sales/')).toEqual([]);
  },
);

test.skipIf(skipReason() !== null)(
  'a daily load through `submit` writes the files of a local run into HDFS',
  LONG,
  async () => {
    const cluster = await hadoopCluster();
    const onHadoop = commandsWith({
      HADOOP_CONF_DIR: cluster.conf,
      HADOOP_USER_NAME: cluster.user,
    });
    const home = `tables-${randomUUID()}`;
    await onHadoop.lisping('hdfs', 'mkdir', home);
    onTestFinished(async () => {
      await onHadoop.lisping('hdfs', 'rm', '--recursive', home);
    });
    await onHadoop.lisping('hdfs', 'put', 'second.csv', home);
    const table = `hdfs:///user/${cluster.user}/${home}/sales`;
    await onHadoop.load('both.csv', table, '--delta');
    const flags = [
      '--via=http',
      '--local-bytes=0',
      `--input=feed=${home}/second.csv`,
      `--output=${home}/sales`,
      ...SECOND_DAY,
    ];
    const { parts } = await load('second.csv', 'local', '--delta');
    expect(await onHadoop.lisping('submit', 'load.mjs', ...flags)).toMatchObject({
      parts,
      passes: [{ ranOn: 'yarn' }],
      commit: { version: '1', addedFiles: 1, removedFiles: 1 },
    });
    expect(await onHadoop.list(table)).toBe(AFTER);
  },
);
