// Submits a job to YARN with the hadoop command, and compares its output with that of
// `lisping run`.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { submittedApplications } from '../../support/hadoop/index.ts';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { parseJson, useSandbox } from '../../support/lisping.ts';
import { useSubmitter } from '../support/submitter.ts';

// A job file needs the built package, whereas vitest would resolve an import to the sources.
const { withHdfsCopy } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const EXAMPLES = join(import.meta.dirname, '../../../examples');

const sandbox = useSandbox({});
const { fixture, environmentOf, expectNoLeftovers } = useSubmitter('command');

/** Checks that a job has the same result through the hadoop command as under `lisping run`. */
async function expectSameResult(
  example: string,
  inputs: readonly string[],
  ...flags: readonly string[]
): Promise<void> {
  const { cluster, directory: root } = fixture();
  const [local, fetched, output] = [example, `${example}-fetched`, `${root}/${example}-out`];
  const job = (origin: string): string[] => [
    join(EXAMPLES, example),
    ...inputs.map((path) => `--input=${origin}${root}/${path}`),
    '--reduces=2',
    '--json',
    ...flags,
  ];
  const web = cluster.nameNode.replace('http:', 'webhdfs:');
  const ran = await sandbox.lisping('run', ...job(web), '--output', local);
  expect(ran.code, ran.stdout).toBe(0);
  const there = ['--output', output, '--fetch', fetched];
  const site = ['--via', 'cli', '--resource-manager', cluster.resourceManager];
  const submitted = await sandbox.lispingWithEnv(
    environmentOf('cli'),
    'submit',
    ...job(''),
    ...there,
    ...site,
  );
  expect(submitted.code, submitted.stdout).toBe(0);
  const [expected, actual] = [parseJson(ran), parseJson(submitted)];
  for (const field of ['job', 'parts', 'counters']) expect(actual[field]).toEqual(expected[field]);
  expect(actual).toMatchObject({ via: 'cli', output });
  expect(sandbox.readDirectory(fetched)).toEqual(sandbox.readDirectory(local));
}

// Only the hadoop command expands paths itself. Over HTTP, Lisping writes the splits.
test(
  'reads nested input through the hadoop command',
  async () => {
    const { hdfs, directory: root } = fixture();
    const files = {
      'table/day=1/part': 'oak\n',
      'table/day=2/hour=3/a[1],b': 'elm\n',
      'table/day=2/_temporary/part': 'hidden\n',
      'logs/2026/01/a.log': 'oak\n',
      'logs/.staging/b.log': 'hidden\n',
    };
    for (const [name, text] of Object.entries(files)) {
      await hdfs.create(`${root}/nested/${name}`, Buffer.from(text));
    }
    const inputs = ['nested/table', 'nested/logs/**/*.log'];
    await hdfs.mkdirs(`${root}/word-count-out`, '777');
    await hdfs.create(`${root}/word-count-out/part-00009`, Buffer.from('old\t1\n'));
    const earlier = submittedApplications().length;
    await expectSameResult('word-count', inputs, '--recursive', '--overwrite');
    // The budget of applications depends on the wording of Hadoop's log.
    expect(submittedApplications().length).toBeGreaterThan(earlier);
    expect(await hdfs.list(`${root}/word-count-out`)).toHaveLength(3);
    const text = Object.values(sandbox.readDirectory('word-count-fetched')).join('');
    expect(text.trim().split('\n').toSorted()).toEqual(['elm\t1', 'oak\t2']);
    await expectNoLeftovers();
  },
  JOB_TIMEOUT_MS,
);

test('withHdfsCopy() uploads a directory, and deletes it after success and failure', async () => {
  const { cluster, hdfs } = fixture();
  const input = join(EXAMPLES, 'pagerank/input');
  const options = { nameNode: cluster.nameNode };
  const directories: string[] = [];
  const list = (directory: string) => {
    directories.push(directory);
    return hdfs.list(`${directory}/input`);
  };
  const files = await withHdfsCopy(input, list, options);
  expect(files).toMatchObject([{ length: readFileSync(join(input, 'links.csv')).length }]);
  const error = new Error('from the callback');
  const fail = (directory: string) => list(directory).then(() => Promise.reject(error));
  await expect(withHdfsCopy(input, fail, options)).rejects.toBe(error);
  const left = (await hdfs.list('/tmp')).map(({ path }) => path);
  for (const directory of directories) expect(left).not.toContain(directory);
});

test(
  'runs and submits with the npm package webhdfs',
  async () => {
    const { cluster, hdfs, directory: root } = fixture();
    await hdfs.create(`${root}/npm/at=10%3A00/a`, Buffer.from('oak elm oak\n'));
    const environment = {
      ...environmentOf('http'),
      LISPING_NAMENODE: cluster.nameNode,
      LISPING_WEBHDFS_CLIENT: 'webhdfs',
    };
    const commands = { run: [], submit: ['--resource-manager', cluster.resourceManager] };
    for (const [command, flags] of Object.entries(commands)) {
      const output = `${root}/npm-${command}`;
      const paths = [`--input=hdfs://${root}/npm/*/a`, `--output=hdfs://${output}`];
      const job = [join(EXAMPLES, 'word-count'), ...paths, ...flags];
      const { code, stderr } = await sandbox.lispingWithEnv(environment, command, ...job);
      expect(code, stderr).toBe(0);
      const part = `${output}/part-00000`;
      const { stdout } = await sandbox.lispingWithEnv(environment, 'hdfs', 'cat', part);
      expect(stdout).toBe('elm\t1\noak\t2\n');
    }
    await expectNoLeftovers();
  },
  JOB_TIMEOUT_MS,
);
