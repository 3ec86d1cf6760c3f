// Loads into a Delta Lake table with commands: on a disk, on a live cluster and in S3.
import { startProxy, startSeaweedFs } from '../support/seaweedfs.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';
import { SECOND_DAY, tableCommands } from '../support/table-commands.ts';
import { AFTER, TABLE_JOBS } from '../support/table-jobs.ts';

const sandbox = useSandbox(TABLE_JOBS);
const { lisping, load } = tableCommands(sandbox);

test("the paths of a table's files are ASCII, so that Spark's VACUUM recognizes them", async () => {
  const args = ['run', 'shops.mjs', '--input', 'shops.csv', '--output', 'shops', '--delta'];
  await lisping(...args);
  expect(await lisping(...args, '--overwrite-partitions', 'shop=München')).toMatchObject({
    commit: { version: '1', addedFiles: 1, removedFiles: 1 },
  });
  expect(sandbox.listFiles().filter((path) => /^shops\/.*parquet$/.test(path))).toEqual(
    Array(2).fill(expect.stringContaining('/shop=M%C3%BCnchen/')),
  );
  expect(await lisping('head', 'shops')).toMatchObject({ rows: [{ id: 1, shop: 'München' }] });
});

test('a client that attaches reads the version of the first, and so sees a conflict', async () => {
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
});

test(
  'a daily load into S3 needs a server that can create a file exclusively',
  { tags: ['needs-seaweedfs'] },
  async () => {
    const server = await startSeaweedFs();
    onTestFinished(() => server.stop());
    const inS3 = tableCommands(sandbox, server.env);
    await inS3.load('both.csv', 's3://lake/sales', '--delta');
    const { env } = await startProxy(server, async ({ line, response }, forward) => {
      const reply = await forward();
      if (!line.includes('.lisping-probe') || reply.statusCode !== 412) return reply;
      reply.resume();
      response.end();
      return null;
    });
    expect(
      await tableCommands(sandbox, env).load('second.csv', 's3://lake/sales', ...SECOND_DAY),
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
