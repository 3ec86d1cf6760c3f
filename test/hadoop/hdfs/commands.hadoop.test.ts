// The `lisping hdfs` subcommands against a real HDFS.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { request } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { createHdfsResolver, webHdfs } from '@lisping/storage/hdfs';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '../../support/hadoop/index.ts';
import { jobFile } from '../../support/jobs.ts';
import {
  BIN,
  parseJson,
  createSandbox,
  type ProcessResult,
  type Sandbox,
} from '../../support/lisping.ts';

describe('on a real HDFS', () => {
  let cluster: HadoopCluster;
  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  let sandbox: Sandbox;
  const dir = `/cli-${process.pid}`;
  const hdfs = async (...args: string[]): Promise<ProcessResult> =>
    await sandbox.lispingWithEnv({ LISPING_NAMENODE: cluster.nameNode }, 'hdfs', ...args);

  beforeEach(() => {
    sandbox = createSandbox({ a: 'first\n', 'b c': 'second\n', empty: '' });
  });
  afterEach(async () => {
    const { options } = createHdfsResolver({
      nameNode: cluster.nameNode,
      environment: process.env,
    })(dir);
    await webHdfs(options).delete(dir, { recursive: true });
    sandbox.remove();
  });

  test('files round-trip through put, ls, cat and get', async () => {
    expect((await hdfs('mkdir', dir)).code).toBe(0);
    const put = await hdfs('put', 'a', 'b c', 'empty', dir, '--json');
    expect(parseJson(put)['files']).toEqual([
      { from: 'a', to: `${dir}/a`, bytes: 6 },
      { from: 'b c', to: `${dir}/b c`, bytes: 7 },
      { from: 'empty', to: `${dir}/empty`, bytes: 0 },
    ]);
    expect((await hdfs('ls', dir)).stdout).toContain(`${dir}/b c`);
    expect((await hdfs('cat', `${dir}/a`, `${dir}/b c`)).stdout).toBe('first\nsecond\n');
    const web = cluster.nameNode.replace('http:', 'webhdfs:');
    expect((await sandbox.lisping('hdfs', 'get', `${web}${dir}/b c`, 'back')).code).toBe(0);
    expect(readFileSync(sandbox.file('back'), 'utf8')).toBe('second\n');
    expect(sandbox.listFiles()).toEqual(['a', 'b c', 'back', 'empty']);
  });

  test('a file that is still being written is refused until it is closed', async () => {
    const create = `${cluster.nameNode}/webhdfs/v1${dir}/open?op=CREATE&user.name=${cluster.user}`;
    const { headers } = await fetch(create, { method: 'PUT', redirect: 'manual' });
    const writer = request(headers.get('location')!, { method: 'PUT' });
    writer.write('12');
    await expect.poll(async () => (await hdfs('ls', `${dir}/open`)).code).toBe(0);

    writeFileSync(sandbox.file('copy.ts'), jobFile('map(line, emit) { emit(line); },'));
    const run = ['run', 'copy.ts', `--input=hdfs://${dir}`, '--output=out', '--json'];
    const refused = await sandbox.lispingWithEnv({ LISPING_NAMENODE: cluster.nameNode }, ...run);
    expect(parseJson(refused)['error']).toMatchObject({
      code: 'LISPING_E_INPUT_CHANGED',
      message: expect.stringContaining('is still open for writing'),
    });
    expect(await hdfs('cat', `${dir}/open`)).toMatchObject({ code: 4, stdout: '' });

    await once(writer.end('500\n'), 'response');
    writer.destroy();
    expect(await hdfs('cat', `${dir}/open`)).toMatchObject({ code: 0, stdout: '12500\n' });
  });

  test('put and get replace an existing file only with --overwrite', async () => {
    await hdfs('put', 'a', `${dir}/x`);
    expect(parseJson(await hdfs('put', 'b c', `${dir}/x`, '--json'))).toMatchObject({
      error: { code: 'LISPING_E_HDFS_EXISTS' },
    });
    const got = await hdfs('get', `${dir}/x`, 'b c', '--json');
    expect([got.code, parseJson(got)['error']]).toMatchObject([2, { code: 'LISPING_E_FILE' }]);
    expect(readFileSync(sandbox.file('b c'), 'utf8')).toBe('second\n');
    expect((await hdfs('get', `${dir}/x`, 'b c', '--overwrite')).code).toBe(0);
    expect(readFileSync(sandbox.file('b c'), 'utf8')).toBe('first\n');
  });

  test('get does not replace a named pipe or write below a regular file', async () => {
    await hdfs('put', 'a', `${dir}/x`);
    const pipe = sandbox.file('pipe');
    spawnSync('mkfifo', [pipe]);
    const onPipe = await hdfs('get', `${dir}/x`, 'pipe', '--overwrite', '--json');
    expect(parseJson(onPipe)['error']).toMatchObject({
      hint: expect.stringMatching(/hdfs cat \/cli-\d+\/x > pipe/),
    });
    expect(statSync(pipe).isFIFO()).toBe(true);
    const inside = await hdfs('get', `${dir}/x`, 'a/b', '--json');
    expect([inside.code, parseJson(inside)['error']]).toMatchObject([
      2,
      { code: 'LISPING_E_FILE', message: 'Cannot write a/b (ENOTDIR)' },
    ]);
  });

  test('run reads files in the order in which HDFS lists them', async () => {
    const names = ['z', 'é', 'a', '世', '|', 'ab', '🐘', 'ｱ', 'Z'];
    for (const name of names) writeFileSync(sandbox.file(name), `${name}\n`);
    writeFileSync(sandbox.file('names.ts'), jobFile('map(line, emit) { emit(line); },'));
    await hdfs('mkdir', `${dir}/in`);
    await hdfs('put', ...names, `${dir}/in`);
    const answer = await fetch(`${cluster.nameNode}/webhdfs/v1${dir}/in?op=LISTSTATUS`);
    const { FileStatuses } = (await answer.json()) as {
      FileStatuses: { FileStatus: { pathSuffix: string }[] };
    };
    const listed = FileStatuses.FileStatus.map(({ pathSuffix }) => pathSuffix);
    expect(listed.toSorted()).toEqual(names.toSorted());
    const input = `${cluster.nameNode.replace('http:', 'webhdfs:')}${dir}/in`;
    const ran = await sandbox.lisping('run', 'names.ts', '--input', input, '--output', 'out');
    expect(ran.code, ran.stderr).toBe(0);
    // Hadoop numbers the longest splits first, and breaks ties in listing order.
    const length = (name: string): number => Buffer.byteLength(name);
    const wanted = listed.toSorted((one, other) => length(other) - length(one));
    const parts = wanted.map((_, part) => sandbox.file(`out/part-0000${part}`));
    expect(parts.map((part) => readFileSync(part, 'utf8').trim())).toEqual(wanted);
  });

  test.each(['head -c 3', 'true'])('cat | %s exits without an error', async (reader) => {
    writeFileSync(sandbox.file('big'), Buffer.alloc(3_000_000, 'big\n'));
    await hdfs('put', 'big', `${dir}/big`);
    const line = `${process.execPath} ${BIN} hdfs cat ${dir}/big ${dir}/big | ${reader}; echo ":\${PIPESTATUS[0]}"`;
    const env = { ...process.env, LISPING_NAMENODE: cluster.nameNode };
    const { stdout, stderr } = spawnSync('bash', ['-c', line], { env, encoding: 'utf8' });
    expect([stdout, stderr]).toEqual([reader === 'true' ? ':0\n' : 'big:0\n', '']);
  });

  test('put and get copy a directory to a new path, or into an existing one', async () => {
    mkdirSync(sandbox.file('tree/day=1/none'), { recursive: true });
    writeFileSync(sandbox.file('tree/day=1/a'), 'first\n');
    writeFileSync(sandbox.file('tree/_SUCCESS'), '');
    expect(await hdfs('put', 'tree', `${dir}/out`)).toMatchObject({ code: 0 });
    const web = cluster.nameNode.replace('http:', 'webhdfs:');
    for (const copy of ['here', 'here/out']) {
      expect(await hdfs('get', `${web}${dir}/out`, 'here')).toMatchObject({ code: 0 });
      expect(sandbox.readDirectory(copy)).toEqual(sandbox.readDirectory('tree'));
      expect(sandbox.listFiles()).toContain(`${copy}/day=1/none`);
    }
    expect((await hdfs('get', `${dir}/out`, 'here')).code).toBe(2);
  });

  test('LISPING_WEBHDFS_CLIENT selects the npm package, which rejects some names', async () => {
    const environment = { LISPING_NAMENODE: cluster.nameNode, LISPING_WEBHDFS_CLIENT: 'webhdfs' };
    await hdfs('put', 'a', `${dir}/a%20b`);
    await hdfs('put', 'a', `${dir}/e\u0301`);
    const cat = (name: string) =>
      sandbox.lispingWithEnv(environment, 'hdfs', 'cat', `${dir}/${name}`);
    expect(await cat('a%20b')).toMatchObject({ code: 0, stdout: 'first\n' });
    expect((await cat('e\u0301')).stderr).toContain('LISPING_E_HDFS_UNSUPPORTED');
  });

  test('a glob is expanded unless a file has that literal name', async () => {
    await hdfs('mkdir', dir);
    await hdfs('put', 'a', 'empty', dir);
    await hdfs('put', 'a', `${dir}/*`);
    const pathsOf = async (pattern: string): Promise<unknown> =>
      parseJson(await hdfs('ls', `${dir}/${pattern}`, '--json'))['files'];
    expect(await pathsOf('{a,e*}')).toMatchObject([{ path: `${dir}/a` }, { path: `${dir}/empty` }]);
    expect((await hdfs('rm', `${dir}/*`)).stdout).toBe(`Deleted ${dir}/*\n`);
    expect((await hdfs('rm', `${dir}/*`)).stdout).toBe(`Deleted ${dir}/a\nDeleted ${dir}/empty\n`);
    expect((await hdfs('rm', `${dir}/*`)).stderr).toContain('The glob matches nothing');
  });

  test('the other paths are processed and reported if one fails', async () => {
    await hdfs('mkdir', dir);
    await hdfs('put', 'a', 'empty', dir);
    const paths = [`${dir}/a`, `${dir}/x`, `${dir}/y`, `${dir}/empty`];
    const error = {
      code: 'LISPING_E_HDFS_MISSING',
      message: expect.stringMatching(/x.*; 1 more failed$/),
    };
    const listed = await hdfs('ls', ...paths, '--json');
    expect(listed.code).toBe(2);
    expect(parseJson(listed)).toMatchObject({
      files: [{ path: paths[0] }, { path: paths[3] }],
      error,
    });
    const removed = await hdfs('rm', ...paths);
    expect([removed.code, removed.stdout]).toEqual([
      2,
      `Deleted ${paths[0]}\nDeleted ${paths[3]}\n`,
    ]);
    expect(removed.stderr).toContain('1 more failed');
  });

  test(
    'Ctrl-C removes the partial file and reports the completed ones',
    { timeout: 120_000 },
    async () => {
      await hdfs('mkdir', dir);
      // Sparse, and too large to finish uploading.
      truncateSync(sandbox.file('empty'), 10_000_000_000);
      const list = `${cluster.nameNode}/webhdfs/v1${dir}?op=LISTSTATUS`;
      const put = await interruptedWhen(['put', 'a', 'empty', dir], async () =>
        /"a".*[.]lisping|[.]lisping.*"a"/s.test(await (await fetch(list)).text()),
      );
      expect(put).toMatchObject({ code: 130, stdout: `a → ${dir}/a  6 B\n` });
      expect(put.stderr).toContain('Interrupted after 1 of 2 paths');
      expect(await (await fetch(list)).text()).not.toContain('.lisping');

      truncateSync(sandbox.file('empty'), 300_000_000);
      expect((await hdfs('put', 'empty', dir)).code).toBe(0);
      mkdirSync(sandbox.file('got'));
      const get = await interruptedWhen(['get', `${dir}/a`, `${dir}/empty`, 'got'], () =>
        Promise.resolve(readdirSync(sandbox.file('got')).length === 2),
      );
      expect(get).toMatchObject({ code: 130, stdout: `${dir}/a → got/a  6 B\n` });
      expect(readdirSync(sandbox.file('got'))).toEqual(['a']);
    },
  );

  async function interruptedWhen(
    args: string[],
    isReady: () => Promise<boolean>,
  ): Promise<ProcessResult> {
    const environment = { LISPING_NAMENODE: cluster.nameNode };
    const { process: child, result } = sandbox.startWithEnv(environment, 'hdfs', ...args);
    while (child.exitCode === null && !(await isReady())) await setTimeout(5);
    child.kill('SIGINT');
    return await result;
  }

  test('copying several files requires an existing target directory', async () => {
    const put = await hdfs('put', 'a', 'b c', `${dir}/new`, '--json');
    expect([put.code, parseJson(put)['error']]).toMatchObject([
      2,
      { code: 'LISPING_E_HDFS_MISSING', hint: `Create it with \`lisping hdfs mkdir ${dir}/new\`.` },
    ]);
    expect((await hdfs('put', 'a', `${dir}/new/`)).code).toBe(2);
    expect((await hdfs('ls', dir)).code).toBe(2);
    await hdfs('mkdir', `${dir}/new`);
    expect((await hdfs('put', 'a', 'b c', `${dir}/new`)).code).toBe(0);
    const got = await hdfs('get', `${dir}/new/a`, `${dir}/new/b c`, 'none', '--json');
    expect([got.code, parseJson(got)['error']]).toMatchObject([
      2,
      { hint: 'Create it with `mkdir -p none`.' },
    ]);
    expect(sandbox.listFiles()).toEqual(['a', 'b c', 'empty']);
  });

  test.each([
    [['ls', '/no/such'], 2, 'LISPING_E_HDFS_MISSING'],
    [['rm', '/no/such'], 2, 'LISPING_E_HDFS_MISSING'],
    [['rm', '/', '--recursive'], 4, 'LISPING_E_HDFS'],
    [['put', 'none', '/x'], 2, 'LISPING_E_FILE'],
    [['put', 'a'], 2, 'LISPING_E_USAGE'],
    [['put', 'a', './a', '/', '--overwrite'], 2, 'LISPING_E_USAGE'],
    [['cat', '/x'], 2, 'LISPING_E_USAGE'],
    [['move', '/x'], 2, 'LISPING_E_USAGE'],
    [['ls', '/', '--namenode', 'nonsense'], 2, 'LISPING_E_CONFIG'],
    [['ls', '/', '--namenode', 'http://127.0.0.1:1'], 4, 'LISPING_E_NETWORK'],
  ] as const)('%j exits with %i and %s', async (args, code, error) => {
    const result = await hdfs(...args, '--json');
    expect([result.code, parseJson(result)['error']]).toMatchObject([code, { code: error }]);
  });
});
