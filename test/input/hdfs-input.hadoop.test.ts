// `lisping run` over a real HDFS produces the same parts as over a local copy that is split at the
// block boundaries.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { webHdfs, type Hdfs } from '@lisping/storage/hdfs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '../support/hadoop/index.ts';
import { jobFile } from '../support/jobs.ts';
import {
  BIN,
  parseJson,
  createSandbox,
  type ProcessResult,
  type Sandbox,
} from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';

/** The smallest block size that HDFS allows, so that many lines cross a block boundary. */
const BLOCK_BYTES = 512;
const JOB_TIMEOUT_MS = 300_000;

const LINE = (i: number): string => `${'é'.repeat(i % 37)}${i}`;
const lines = (count: number, end: string): string =>
  Array.from({ length: count }, (_, i) => LINE(i) + end).join('');

const TEXTS: Readonly<Record<string, string | Uint8Array>> = {
  // The first block ends with a CR, and the second begins with the LF that belongs to it.
  'crlf.txt': `${'x'.repeat(510)}\r\r\n${`${'y'.repeat(510)}\r\n`.repeat(4)}${lines(60, '\r\n')}`,
  'lf.txt': `\uFEFF${lines(100, '\n')}without an end`,
  'long.txt': `short\n${'long '.repeat(1000)}\nafter\n`,
  'empty.txt': '',
  'latin.txt': Buffer.from(lines(90, '\r'), 'latin1'),
};
const CSV = `name,text\n${Array.from({ length: 40 }, (_, i) => `n${i},"a ""quoted""\r\nline, ${LINE(i)}"\r\n`).join('')}`;
const PAIRS = Array.from({ length: 90 }, (_, i) => `k${i % 7}\t${LINE(i)}\n`).join('');
const JSON_LINES = Array.from({ length: 60 }, (_, i) => `${JSON.stringify({ i, s: LINE(i) })}\n`);

/** A job that emits each record's file name and offset. It omits the directory, which varies. */
const mapOnly = (input: string, shown: string): string =>
  jobFile(
    `input: ${input}, map(record, emit, context) {
      const { file, offset } = context.input;
      emit(file.slice(file.lastIndexOf('/') + 1), [offset, ${shown}]);
    },`,
    `import { jsonLines, wholeFiles } from 'lisping';`,
  );

const FORMATS: Readonly<Record<string, [string, Readonly<Record<string, string | Uint8Array>>]>> = {
  lines: ['lines()', TEXTS],
  bytes: ['bytes()', TEXTS],
  csv: ['csv({ header: true })', { 'a.csv': CSV, 'b.csv': CSV }],
  jsonLines: ['jsonLines()', { 'a.jsonl': JSON_LINES.join('') }],
  keyValue: ['keyValue()', { 'a.tsv': PAIRS, empty: '' }],
  wholeFiles: ['wholeFiles()', { 'a.csv': CSV, 'b.txt': 'b\r\n', empty: '' }],
};

describe('on a real HDFS', () => {
  let cluster: HadoopCluster;
  let hdfs: Hdfs;
  let sandbox: Sandbox;
  let web: string;
  const root = `/run-reads-${process.pid}`;

  beforeAll(async () => {
    cluster = await hadoopCluster();
    hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
    web = cluster.nameNode.replace('http:', 'webhdfs:');
    const jobs = Object.entries(FORMATS).map(([name, [input]]) => [
      `${name}.ts`,
      mapOnly(input, name === 'bytes' ? 'Buffer.from(record).toString("hex")' : 'record'),
    ]);
    const inputs = Object.entries(FORMATS).flatMap(([format, [, files]]) =>
      Object.entries(files).map(([name, content]) => [`${format}/${name}`, content]),
    );
    sandbox = createSandbox({
      ...Object.fromEntries([...jobs, ...inputs]),
      'where.ts': jobFile('map(line, emit, context) { emit(context.input.file, line); },'),
    });
    for (const [name, content] of inputs) await put(String(name), content ?? '');
  }, STARTING_MS);
  afterAll(async () => {
    await hdfs.delete(root, { recursive: true });
    await hdfs.close();
    sandbox.remove();
  });

  async function put(name: string, content: string | Uint8Array): Promise<void> {
    await hdfs.create(`${root}/${name}`, Buffer.from(content), { blockSize: BLOCK_BYTES });
  }

  async function run(
    job: string,
    inputs: readonly string[],
    ...more: string[]
  ): Promise<ProcessResult> {
    const environment = { HADOOP_USER_NAME: cluster.user, HADOOP_CONF_DIR: cluster.conf };
    const given = inputs.flatMap((input) => ['--input', input]);
    return await sandbox.lispingWithEnv(environment, 'run', job, ...given, '--json', ...more);
  }

  function partsIn(directory: string): (readonly [string, Buffer])[] {
    const names = readdirSync(sandbox.file(directory)).sort();
    return names.map((name) => [name, readFileSync(sandbox.file(`${directory}/${name}`))]);
  }

  test.each(Object.keys(FORMATS))(
    '%s input gives the same parts as a local copy with block-sized splits',
    async (format) => {
      const [there, here] = [`${format}-there`, `${format}-here`];
      const flags = ['--allow', 'LISPING_W_ENCODING', '--output'];
      const remote = await run(`${format}.ts`, [`${web}${root}/${format}`], ...flags, there);
      expect(remote).toMatchObject({ code: 0, stderr: '' });
      const split = ['--split-bytes', String(BLOCK_BYTES)];
      const local = await run(`${format}.ts`, [format], ...flags, here, ...split);
      expect(parseJson(remote)['counters']).toEqual(parseJson(local)['counters']);
      expect(parseJson(remote)['parts']).toEqual(parseJson(local)['parts']);
      expect(partsIn(there)).toEqual(partsIn(here));
    },
    JOB_TIMEOUT_MS,
  );

  test('the replicas of a live cluster read it directly, and notice a change', async () => {
    const live = await startLiveCluster({ replicas: 0 });
    onTestFinished(() => live.stop());
    await put('live/changes', 'old\n');
    const changing = run('where.ts', [`${web}${root}/live`], '--output', 'changed', ...live.flags);
    const isSubmitted = (): boolean =>
      live.primary.events.some(({ event }) => event === 'job-submitted');
    await expect.poll(isSubmitted, { timeout: JOB_TIMEOUT_MS }).toBe(true);
    await hdfs.delete(`${root}/live`, { recursive: true });
    await put('live/changes', 'new\n');
    await live.addReplica({ environment: { HADOOP_USER_NAME: cluster.user } });
    expect(parseJson(await changing)).toMatchObject({ error: { code: 'LISPING_E_INPUT_CHANGED' } });

    await put('live/[a] b*', lines(40, '\r\n'));
    await put('live/c.gz', gzipSync(lines(700, '\n')));
    const inputs = [`hdfs://${root}/live`, 'keyValue/a.tsv'];
    for (const flags of [['live-here'], ['live-there', ...live.flags]]) {
      const result = await run(
        'where.ts',
        inputs,
        '--namenode',
        cluster.nameNode,
        '--output',
        ...flags,
      );
      expect(result, result.stdout).toMatchObject({ code: 0 });
    }
    expect(partsIn('live-here').length).toBeGreaterThan(6);
    expect(partsIn('live-there')).toEqual(partsIn('live-here'));
  });

  test('expands directories, globs and comma-separated lists, mixed with local files', async () => {
    for (const name of ['d/b', 'd/a', 'd/_hidden', 'd/.hidden', 'e/1', 'e/2'])
      await put(name, `${name}\n`);
    const mixed = `lf.txt,${web}${root}/e/[2],hdfs://${root}/d`;
    await hdfs.create(`${root}/lf.txt`, Buffer.from('not this one\n'));
    const result = await run(
      'where.ts',
      [mixed.replace('lf.txt', 'lines/empty.txt'), `hdfs://${root}/{d,e}/[a1]`],
      '--output',
      'mixed',
    );
    expect(result).toMatchObject({ code: 0, stderr: '' });
    const printed = partsIn('mixed').flatMap(([, bytes]) => bytes.toString().split('\n'));
    const names = printed
      .filter(Boolean)
      .map((line) => line.split('\t')[0]?.slice(root.length + 1));
    // Both inputs reach d/a, which is read once.
    expect(names).toEqual(['e/2', 'd/a', 'd/b', 'e/1']);
  });

  test.each([
    ['a missing file', (at: string) => `${at}/nothing`, 'LISPING_E_INPUT_MISSING', 2],
    ['a glob without matches', (at: string) => `${at}/lines/*.md`, 'LISPING_E_INPUT_MISSING', 2],
    [
      'an unsupported compression format',
      (at: string) => `${at}/packed/a.lz4`,
      'LISPING_E_INPUT_COMPRESSED',
      2,
    ],
    ['an invalid gzip file', (at: string) => `${at}/packed/a.gz`, 'LISPING_E_INPUT_READ', 4],
    ['a nested directory', (at: string) => `${at}/nested`, 'LISPING_E_INPUT_IS_DIRECTORY', 2],
    [
      'a file without read permission',
      (at: string) => `${at}/private/a`,
      'LISPING_E_HDFS_DENIED',
      4,
    ],
    ['an unsupported scheme', () => 'gs://bucket/key', 'LISPING_E_USAGE', 2],
    ['a URI without a host', () => 'webhdfs:///a', 'LISPING_E_CONFIG', 2],
    ['an unreachable NameNode', () => 'webhdfs://127.0.0.1:1/a', 'LISPING_E_NETWORK', 4],
  ] as const)('%s fails without output', async (_, at, code, exit) => {
    await hdfs.mkdirs(`${root}/private`, '700');
    for (const name of ['packed/a.gz', 'packed/a.lz4', 'nested/in/a', 'private/a']) {
      await hdfs.create(`${root}/${name}`, Buffer.from('x\n'), { overwrite: true });
    }
    const before = sandbox.listFiles();
    const result = await sandbox.lispingWithEnv(
      { HADOOP_USER_NAME: 'other-user' },
      'run',
      'where.ts',
      '--input',
      at(web + root),
      '--output',
      'none',
      '--json',
    );
    expect(parseJson(result)).toMatchObject({ error: { code } });
    expect(result.code).toBe(exit);
    expect(sandbox.listFiles()).toEqual(before);
  });

  test('reads compressed input for wholeFiles()', async () => {
    const input = `${root}/whole/a.gz`;
    await hdfs.create(input, gzipSync('a\n'));
    const ran = await run('wholeFiles.ts', [`${web}${input}`], '--output', 'whole-here');
    expect(ran).toMatchObject({ code: 0, stderr: '' });
  });

  test('reads an HA nameservice through its live NameNode', async () => {
    await put('service/a', 'found\n');
    const properties = {
      'fs.defaultFS': 'hdfs://prod',
      'dfs.nameservices': 'prod',
      'dfs.ha.namenodes.prod': 'dead,living',
      'dfs.namenode.http-address.prod.dead': '127.0.0.1:1',
      'dfs.namenode.http-address.prod.living': new URL(cluster.nameNode).host,
    };
    const xml = Object.entries(properties).map(
      ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
    );
    const other = createSandbox({
      'conf/core-site.xml': `<configuration>${xml.join('\n')}</configuration>`,
      'where.ts': readFileSync(sandbox.file('where.ts')),
    });
    const environment = { HADOOP_USER_NAME: cluster.user, HADOOP_CONF_DIR: other.file('conf') };
    const path = `${root}/service/a`;
    for (const given of [path, `hdfs://prod${path}`]) {
      const printed = await other.lispingWithEnv(environment, 'hdfs', 'cat', given);
      expect(printed).toMatchObject({ code: 0, stdout: 'found\n' });
    }
    const input = ['--input', `hdfs://prod${root}/service`, '--output', 'out'];
    const ran = await other.lispingWithEnv(environment, 'run', 'where.ts', ...input);
    expect(ran).toMatchObject({ code: 0 });
    expect(readFileSync(other.file('out/part-00000'), 'utf8')).toBe(`${path}\tfound\n`);
    other.remove();
  });

  test('sim and check read HDFS, and run writes to it', async () => {
    await put('everywhere/a', 'one\ntwo\n');
    await put('side.txt', 'side');
    const map = `map(line, emit, { file }) { emit(line, readFileSync(file('side'), 'utf8')); },`;
    writeFileSync(
      sandbox.file('side.ts'),
      `import { readFileSync } from 'node:fs';\n${jobFile(map)}`,
    );
    const job = [
      'side.ts',
      `--input=${web}${root}/everywhere`,
      `--file=side=${web}${root}/side.txt`,
    ];
    const succeed = async (...args: string[]): Promise<void> => {
      const result = await sandbox.lispingWithEnv({ HADOOP_USER_NAME: cluster.user }, ...args);
      expect(result, result.stderr).toMatchObject({ code: 0 });
    };
    await succeed('check', ...job, '--no-types');
    await succeed('sim', ...job, '--output=simulated');
    await succeed('run', ...job, `--output=${web}${root}/written`);
    await succeed('hdfs', 'get', `${web}${root}/written`, 'written');
    for (const output of ['simulated', 'written'])
      expect(sandbox.readDirectory(output)).toEqual({
        _SUCCESS: '',
        'part-00000': 'one\tside\ntwo\tside\n',
      });
  });

  test.each([
    ['changes', ['put', 'changed', '--overwrite']],
    ['is deleted', ['rm']],
  ])(
    'a file that %s during the job fails it without output',
    async (what, [action = '', ...more]) => {
      const directory = `${root}/${what.replace(' ', '-')}`;
      await hdfs.create(`${directory}/a`, Buffer.from(lines(400, '\n')), {
        blockSize: BLOCK_BYTES,
      });
      // The job changes the file itself, at its first record.
      const [local, ...flags] = more;
      const paths = [...(local === undefined ? [] : [local]), `${web}${directory}/a`, ...flags];
      const job = jobFile(
        `map(line, emit) {
        if (existsSync('changed')) {
          execFileSync(process.execPath, ${JSON.stringify([BIN, 'hdfs', action, ...paths])});
          rmSync('changed');
        }
        emit(line, 1);
      },`,
        `import { execFileSync } from 'node:child_process'; import { existsSync, rmSync } from 'node:fs';`,
      );
      const other = createSandbox({ 'change.ts': job, changed: lines(400, '\r') });
      const given = ['--input', `${web}${directory}`, '--output', 'none', '--workers=1', '--json'];
      const who = { HADOOP_USER_NAME: cluster.user };
      const result = await other.lispingWithEnv(who, 'run', 'change.ts', ...given);
      expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_INPUT_CHANGED' } });
      expect(result.code).toBe(4);
      expect(other.listFiles()).toEqual(['change.ts']);
      other.remove();
    },
  );

  test('copies a side file from HDFS, and keeps its suffix', async () => {
    await hdfs.create(`${root}/table.json`, Buffer.from('[1]'));
    writeFileSync(
      sandbox.file('side.ts'),
      jobFile(
        `source: ['x'], map(line, emit, context) {
          emit(extname(context.file('table')), readFileSync(context.file('table'), 'utf8'));
        },`,
        `import { readFileSync } from 'node:fs'; import { extname } from 'node:path';`,
      ),
    );
    const file = `--file=table=${web}${root}/table.json`;
    const ran = await sandbox.lisping('run', 'side.ts', file, '--output=-');
    expect(ran).toMatchObject({ code: 0, stdout: '.json\t[1]\n' });
  });
});
