// Submits jobs over HTTP and with the hadoop command, and compares with `lisping run`. Each job takes
// at least 30 seconds, so extend one of them rather than adding another.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { webHdfs, type Hdfs } from '@lisping/hdfs';
import type * as Lisping from 'lisping';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

// A job file needs the built package, whereas vitest would resolve an import to the sources.
const { submit, withHdfsCopy } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const EXAMPLES = join(import.meta.dirname, '../../../../examples');
const JOB_TIMEOUT_MS = 300_000;

describe.skipIf(skipReason() !== null)('on a real cluster', () => {
  let cluster: HadoopCluster;
  let hdfs: Hdfs;
  let sandbox: Sandbox;
  const root = `/lisping-test-${process.pid}`;
  /** A user of its own, so that files left in the staging directory can only be ours. */
  const user = `lisping-${process.pid}-examples`;
  const home = `/tmp/hadoop-yarn/staging/${user}`;

  beforeAll(async () => {
    cluster = await hadoopCluster();
    hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
    sandbox = createSandbox({});
    await hdfs.mkdirs(root, '777');
  }, STARTING_MS);
  afterAll(async () => {
    for (const path of [root, home]) await hdfs.delete(path, { recursive: true });
    await hdfs.close();
    sandbox.remove();
  });

  /** Returns the environment for a submission method. `http` must work without Java. */
  function environmentOf(via: string): Record<string, string> {
    const [home] = cluster.command.split('/bin/');
    return via === 'http'
      ? { PATH: '/nowhere', JAVA_HOME: '', HADOOP_USER_NAME: user }
      : { HADOOP_HOME: home ?? '', HADOOP_CONF_DIR: cluster.conf, HADOOP_USER_NAME: user };
  }

  /** Checks that a job has the same result on the cluster as under `lisping run`. */
  async function expectSameResult(
    via: string,
    example: string,
    inputs: readonly string[],
    ...flags: readonly string[]
  ): Promise<void> {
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
    const site = ['--via', via, '--resource-manager', cluster.resourceManager];
    const submitted = await sandbox.lispingWithEnv(
      environmentOf(via),
      'submit',
      ...job(''),
      ...there,
      ...site,
    );
    expect(submitted.code, submitted.stdout).toBe(0);
    const [expected, actual] = [parseJson(ran), parseJson(submitted)];
    for (const field of ['job', 'parts', 'counters'])
      expect(actual[field]).toEqual(expected[field]);
    expect(actual).toMatchObject({ via, output });
    expect(sandbox.readDirectory(fetched)).toEqual(sandbox.readDirectory(local));
  }

  // The next test also commits into a table over HTTP.
  if (RUNS_ALL_CASES)
    test(
      'runs an example over HTTP, into a table that exists',
      async () => {
        const input = join(EXAMPLES, 'sessions/input');
        for (const name of readdirSync(input)) {
          await hdfs.create(`${root}/logs/${name}`, readFileSync(join(input, name)));
        }
        await hdfs.mkdirs(`${root}/sessions-out`, '777');
        await expectSameResult('http', 'sessions', ['logs'], '--overwrite-partitions=written');
      },
      JOB_TIMEOUT_MS,
    );

  test(
    'merges into a named partition of a table that another program has written',
    async () => {
      const table = `${root}/theirs`;
      await hdfs.mkdirs(table, '777');
      for (const day of ['01', '02']) {
        await hdfs.mkdirs(`${table}/day=${day}`, '777');
        await hdfs.create(`${table}/day=${day}/data_0.csv`, Buffer.from('id,note\n1,kept\n'));
      }
      const merge = async (columns: string): Promise<Record<string, unknown>> => {
        const program = `import { csv, read } from 'lisping';
const format = csv({ header: true, schema: { day: 'int', ${columns} } });
export default read('table', format).filter((row) => row.day === 1)
  .map((row) => ({ ...row, id: 2 })).write(format, { partitionBy: ['day'] });`;
        writeFileSync(sandbox.file('merge.mjs'), program);
        const paths = ['--input', table, '--output', table, '--overwrite-partitions', 'day=1'];
        const flags = ['--resource-manager', cluster.resourceManager, '--json'];
        return parseJson(
          await sandbox.lispingWithEnv(
            environmentOf('http'),
            'submit',
            'merge.mjs',
            ...paths,
            ...flags,
          ),
        );
      };
      expect(await merge("id: 'int'")).toMatchObject({
        error: { code: 'LISPING_E_TABLE_MISMATCH' },
      });
      expect(await merge("id: 'int', note: 'string'")).toMatchObject({
        parts: [{ name: 'day=01/part-00000.csv', records: 1 }],
        partitions: { replaced: 1, kept: 1 },
      });
      const left = [...(await hdfs.list(root)), ...(await hdfs.list(table))];
      expect(left.filter(({ path }) => path.includes('.lisping-'))).toEqual([]);
    },
    JOB_TIMEOUT_MS,
  );

  // Only the hadoop command expands paths itself. Over HTTP, Lisping writes the splits.
  test(
    'reads nested input through the hadoop command',
    async () => {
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
      await expectSameResult('cli', 'word-count', inputs, '--recursive', '--overwrite');
      expect(await hdfs.list(`${root}/word-count-out`)).toHaveLength(3);
      const text = Object.values(sandbox.readDirectory('word-count-fetched')).join('');
      expect(text.trim().split('\n').toSorted()).toEqual(['elm\t1', 'oak\t2']);
    },
    JOB_TIMEOUT_MS,
  );

  test(
    'submit() passes side files and variables to the tasks, and reads and writes CSV with a header',
    async () => {
      writeFileSync(sandbox.file('local.txt'), 'from here');
      writeFileSync(
        sandbox.file('side.mjs'),
        `import { readFileSync } from 'node:fs';
        import { extname } from 'node:path';
        import { csv, job, sum } from 'lisping';
        const read = (path) => extname(path) + ' ' + readFileSync(path, 'utf8');
        export default job({
          input: csv({ header: true, quotedNewlines: false }),
          output: csv({ columns: ['local', 'rest'], header: true }),
          map: (row, emit, context) => emit(read(context.file('local')), Number(row.n)),
          reduce(key, values, emit, context) {
            emit(key, [read(context.file('remote')), process.env.REGION, sum(values)].join('\\n'));
          },
        });`,
      );
      await hdfs.create(`${root}/remote.json`, Buffer.from('from HDFS'));
      await hdfs.create(`${root}/rows.csv`, Buffer.from('name,n\noak,1\nelm,20\nash,300\n'));
      vi.stubEnv('HADOOP_USER_NAME', user);
      onTestFinished(() => void vi.unstubAllEnvs());
      const progress: Lisping.SubmitProgress[] = [];
      const local = sandbox.file('local.txt');
      const result = await submit(sandbox.file('side.mjs'), {
        input: `${root}/rows.csv`,
        splitBytes: 15,
        files: { local, remote: `hdfs://${root}/remote.json`, spare: local },
        env: { REGION: 'north' },
        output: `${root}/side-out`,
        fetch: sandbox.file('side-fetched'),
        resourceManager: cluster.resourceManager,
        onProgress: (each) => progress.push(each),
      });
      expect(result).toMatchObject({
        via: 'http',
        parts: [{ records: 1 }],
        warnings: [{ code: 'LISPING_W_UNUSED_OPTION', message: expect.stringContaining('spare') }],
      });
      expect(sandbox.readDirectory('side-fetched')['part-00000']).toBe(
        'local,rest\n.txt from here,".json from HDFS\nnorth\n321"\n',
      );
      expect(progress.at(-1)).toMatchObject({
        job: result.job,
        application: result.applications[0],
        phaseFraction: expect.any(Number),
        fraction: expect.any(Number),
      });
    },
    JOB_TIMEOUT_MS,
  );

  test(
    'reads compressed input, including an empty file, and compresses the output',
    async () => {
      const input = `${root}/compressed`;
      await hdfs.create(`${input}/a.gz`, gzipSync('oak elm oak\n'));
      await hdfs.create(`${input}/empty.gz`, new Uint8Array(0));
      const submitted = await sandbox.lispingWithEnv(
        environmentOf('http'),
        'submit',
        join(EXAMPLES, 'word-count'),
        ...`--input ${input} --output ${input}-out --fetch compressed --reduces 1`.split(' '),
        ...`--compress gzip --json --via http --resource-manager ${cluster.resourceManager}`.split(
          ' ',
        ),
      );
      expect(submitted).toMatchObject({ code: 0, stderr: '' });
      expect(parseJson(submitted)).toMatchObject({
        parts: [{ name: 'part-00000.gz', records: 2 }],
      });
      const part = readFileSync(sandbox.file('compressed/part-00000.gz'));
      expect(gunzipSync(part).toString()).toBe('elm\t1\noak\t2\n');
    },
    JOB_TIMEOUT_MS,
  );

  test('withHdfsCopy() uploads a directory, and deletes it after success and failure', async () => {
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

  test('leaves only the output in HDFS', async () => {
    expect(await hdfs.list(`${home}/.staging`)).toEqual([]);
    const names = (await hdfs.list(root)).map(({ path }) => path.slice(root.length + 1));
    expect(names.filter((name) => name.startsWith('.'))).toEqual([]);
  });
});
