// The output of jobs that are submitted over HTTP: into a table, with side files, and compressed.
// Each job takes at least 30 seconds, so extend one of them rather than adding another.
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type * as Lisping from 'lisping';
import { expect, onTestFinished, test, vi } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { parseJson, useSandbox } from '../../support/lisping.ts';
import { useSubmitter } from '../support/submitter.ts';

// A job file needs the built package, whereas vitest would resolve an import to the sources.
const { submit } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const EXAMPLES = join(import.meta.dirname, '../../../examples');

const sandbox = useSandbox({});
const { fixture, environmentOf, expectNoLeftovers } = useSubmitter('output');

test(
  'merges into a named partition of a table that another program has written',
  async () => {
    const { cluster, hdfs, directory: root } = fixture();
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
    await expectNoLeftovers();
  },
  JOB_TIMEOUT_MS,
);

test(
  'submit() passes side files and variables to the tasks, and reads and writes CSV with a header',
  async () => {
    const { cluster, hdfs, directory: root } = fixture();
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
    vi.stubEnv('HADOOP_USER_NAME', fixture().user);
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
    await expectNoLeftovers();
  },
  JOB_TIMEOUT_MS,
);

test(
  'reads compressed input, including an empty file, and compresses the output',
  async () => {
    const { cluster, hdfs, directory: root } = fixture();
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
    await expectNoLeftovers();
  },
  JOB_TIMEOUT_MS,
);

test(
  'a guard stops a task, and the error has its line',
  async () => {
    const { cluster, hdfs, directory } = fixture();
    await hdfs.create(`${directory}/gusts.csv`, Buffer.from('id,gust\n1,\n'));
    const program = `import { csv, read } from 'lisping';
const isCalm = (row) => row.gust < 5;
export default read('t', csv({ header: true, schema: { id: 'int', gust: 'int?' } })).filter(isCalm);`;
    writeFileSync(sandbox.file('calm.mjs'), program);
    const paths = ['--input', `${directory}/gusts.csv`, '--output', `${directory}/calm`];
    const flags = [
      '--resource-manager',
      cluster.resourceManager,
      '--property',
      'mapreduce.map.maxattempts=1',
      '--json',
    ];
    const result = await sandbox.lispingWithEnv(
      environmentOf('http'),
      'submit',
      'calm.mjs',
      ...paths,
      ...flags,
    );
    expect(parseJson(result)['error']).toMatchObject({
      code: 'LISPING_E_STOPPED',
      message: expect.stringContaining('calm.mjs:2 applies < to null and 5'),
      where: { line: 2 },
    });
  },
  JOB_TIMEOUT_MS,
);

test(
  'windows and times in a zone have the bytes of a local run',
  async () => {
    const { cluster, hdfs, directory } = fixture();
    const times = Array.from({ length: 300 }, (_, n) =>
      new Date(Date.UTC(2026, 2, 5, n)).toISOString(),
    );
    const csv = ['site,at,n', ...times.map((at, n) => `${n % 3},${at},${n % 7 || ''}`)].join('\n');
    writeFileSync(sandbox.file('readings.csv'), csv);
    await hdfs.create(`${directory}/readings.csv`, Buffer.from(csv));
    const program = `import { csv, read, startOf } from 'lisping';
export default read('t', csv({ header: true, schema: { site: 'int', at: 'timestamp', n: 'int?' } }))
  .groupBy('site').sortBy('at')
  .window((w) => ({ mean: w.aggregate((a) => a.mean('n'), { range: { days: 2 } }), all: w.aggregate((a) => a.count('n'), 'all'), last: w.fill('n') }))
  .map((row) => ({ ...row, at: startOf(row.at, 'day', { zone: 'America/New_York' }) }));`;
    writeFileSync(sandbox.file('frames.mjs'), program);
    const local = await sandbox.lisping(
      'run',
      'frames.mjs',
      '--input=readings.csv',
      '--output=frames',
      '--reduces=2',
      '--json',
    );
    const remote = await sandbox.lispingWithEnv(
      environmentOf('http'),
      'submit',
      'frames.mjs',
      `--input=${directory}/readings.csv`,
      `--output=${directory}/frames`,
      `--resource-manager=${cluster.resourceManager}`,
      '--reduces=2',
      '--json',
    );
    expect(parseJson(local)['parts']).toHaveLength(2);
    expect(parseJson(remote)['parts']).toEqual(parseJson(local)['parts']);
  },
  JOB_TIMEOUT_MS,
);
