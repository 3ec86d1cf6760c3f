// One quick test for each feature whose other tests are long, so that `npm cit` exercises every feature.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import type * as Testing from 'lisping/testing';
import { expect, onTestFinished, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { lines, read } = require('lisping') as typeof Lisping;
const { matchers } = require('lisping/testing') as typeof Testing;
expect.extend(matchers);

const SALES = `import { csv, read } from 'lisping';
const format = csv({ header: true, schema: { day: 'int', sold: 'int' } });
export default read('sales', format)`;

const sandbox = useSandbox({
  'words.txt': 'b\noops\nb\n',
  'first.csv': 'day,sold\n1,10\n2,20\n',
  'next.csv': 'day,sold\n2,21\n',
  'count.ts': WORD_COUNT,
  'prints.ts': jobFile(`map(line, emit) { console.log('saw', line); emit(line); },`),
  'throws.ts': jobFile(`map(line) { if (line === 'oops') throw new Error('bad'); }, reduce() {},`),
  'load.ts': `${SALES}.write(format, { partitionBy: ['day'] });`,
  'misspelled.ts': `${SALES}.filter((sale) => sale.solt > 0);`,
});

const json = async (line: string, ...args: readonly string[]) =>
  parseJson(await sandbox.lisping(...line.split(' '), ...args, '--json'));
const textOf = (name: string): string => readFileSync(sandbox.file(name), 'utf8');

test('a usage error suggests the nearest flag', async () => {
  expect(await json('sim --replica 3')).toMatchObject({
    error: { code: 'LISPING_E_USAGE', hint: expect.stringContaining('"--replicas"') },
  });
});

test('init writes a project', async () => {
  expect(await json('init project')).toMatchObject({ template: 'dataset' });
  expect(sandbox.listFiles()).toEqual(
    expect.arrayContaining(['project/job.ts', 'project/vendor/lisping.tgz']),
  );
});

test('check finds a misspelled column with the compiler', async () => {
  expect(await json('check misspelled.ts --input first.csv --time-limit 5m')).toMatchObject({
    error: { code: 'LISPING_E_TYPES', message: expect.stringContaining('solt') },
  });
});

test('run replaces only the partitions that it writes, and leaves nothing to repair', async () => {
  await json('run load.ts --input first.csv --output table');
  await json('run load.ts --input next.csv --output table --overwrite-partitions written');
  expect(sandbox.readDirectory('table')).toMatchObject({
    'day=1/part-00000': 'sold\n10\n',
    'day=2/part-00000': 'sold\n21\n',
  });
  expect(await json('repair table')).toMatchObject({ recovery: 'nothing' });
});

test('run reads standard input and writes standard output', async () => {
  const { process, result } = sandbox.start('run', 'count.ts', '--input=-', '--output=-');
  process.stdin?.end('b a b\n');
  expect(await result).toMatchObject({ code: 0, stdout: 'a\t1\nb\t2\n' });
});

test('sim minimizes and reports a failure, and replay turns it into a test', async () => {
  const flags = '--input words.txt --replicas 3 --seed s --trace trace.json --report sim.html';
  const failed = await json(`sim throws.ts ${flags}`);
  expect(failed).toMatchObject({ verdict: 'failed', shrunk: { input: { lines: 1 } } });
  expect(JSON.parse(textOf('trace.json'))).toHaveProperty('traceEvents');
  expect(textOf('sim.html')).toMatch(/^<!doctype html>/i);

  const replayed = await json(
    'replay --as-test bug.test.ts',
    String(failed['replay']),
    'throws.ts',
  );
  expect(replayed).toMatchObject({ verdict: 'failed', traceHash: failed['traceHash'] });
  expect(textOf('bug.test.ts')).toContain('throws.ts');
});

test('the matchers simulate and check a dataset', async () => {
  const options = { input: { lines: ['b', 'a', 'b'] }, seed: 's' };
  await expect(read('t', lines()).distinct()).toSurviveFaults({ ...options, schedules: 2 });
  await expect(read('t', lines()).map(() => Math.random())).not.toPassCheck(options);
});

test('a live cluster runs a job, and answers status, logs and cancel', async () => {
  const cluster = await startLiveCluster({ replicas: 1 });
  onTestFinished(() => cluster.stop());
  const ran = await json('run prints.ts --input words.txt --output live', ...cluster.flags);
  expect(textOf('live/part-00000')).toBe('b\noops\nb\n');

  const [status, logs, cancel] = await Promise.all([
    json('status --secret-file', cluster.secretFile, cluster.primary.address),
    sandbox.lisping('logs', String(ran['jobId']), ...cluster.flags),
    json('cancel 0123456789-0123456789abcdef', ...cluster.flags),
  ]);
  expect(status).toMatchObject({ jobs: [{ status: 'succeeded' }] });
  expect(logs.stdout).toContain('saw oops');
  expect(cancel).toMatchObject({ error: { code: 'LISPING_E_JOB_UNKNOWN' } });
});

test('head shows the rows of a file, and explain the passes of a program', async () => {
  expect(await json('head next.csv')).toMatchObject({ rows: [{ day: '2', sold: '21' }] });
  expect(await json('explain count.ts')).toMatchObject({ passes: [{ name: 'word-count' }] });
});

test('version prints a version', async () => {
  expect((await sandbox.lisping('version')).stdout).toMatch(/\d+\.\d+\.\d+/);
});

test.each(['doctor', 'hdfs ls /', 'submit count.ts --input in --output out'])(
  '%s asks for a cluster',
  async (line) => {
    const nowhere = {
      HADOOP_CONF_DIR: '',
      HADOOP_HOME: '',
      PATH: '/nowhere',
      LISPING_NAMENODE: '',
    };
    const result = await sandbox.lispingWithEnv(nowhere, ...line.split(' '), '--json');
    expect(parseJson(result)).toMatchObject({
      error: { hint: expect.stringMatching(/--namenode|--resource-manager/) },
    });
  },
);
