// The task processes of a live cluster: what they can do, when attempts share one, and what becomes
// of their failures and their printed output. The tests share one cluster.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ENVIRONMENT_JOB } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';
import { isRunning, startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';
import { CONFINED_FILES, PRINTING_FILES, REUSE_FILES } from './support/task-jobs.ts';

let cluster: LiveCluster;
let runs = 0;

beforeAll(async () => {
  const replica = { flags: ['--task-memory', '64'], environment: { PRIVATE: 'value' } };
  cluster = await startLiveCluster({ replicas: 1, replica });
});
afterAll(() => cluster.stop());

describe('a task process', () => {
  const sandbox = useSandbox(CONFINED_FILES);

  async function run(...args: string[]): Promise<Record<string, unknown>> {
    return parseJson(await sandbox.lisping('run', ...args, '--output', `out-${runs++}`, '--json'));
  }

  async function errorOf(
    action: string,
    phase: string,
    flags: readonly string[],
  ): Promise<unknown> {
    const parameters = ['--param', `do=${action}`, '--param', `in=${phase}`];
    return (await run('fails.ts', '--input', 'in.txt', ...parameters, ...flags))['error'];
  }

  const SECOND_LINE = { input: 'in.txt', offset: 6, text: 'second' };

  test('a task is confined to its scratch directory', async () => {
    const { dataDir } = cluster.replicas[0]!;
    const other = join(dataDir, 'attempts', 'other', 'scratch');
    mkdirSync(other, { recursive: true });
    onTestFinished(() => rmSync(dirname(other), { recursive: true }));
    writeFileSync(join(other, 'data'), 'private');
    const parameters = [
      '--param',
      `secret=${cluster.secretFile}`,
      '--param',
      `other=${other}/data`,
      // The client has these files.
      '--allow=LISPING_W_UNBUNDLED',
    ];
    const { output } = await run('probe.ts', '--input', 'in.txt', ...parameters, ...cluster.flags);
    const denied = [
      'secret',
      'link',
      'other',
      'siblings',
      'bundle',
      'parent',
      'spawn',
      'worker',
      'signal',
    ];
    expect(readFileSync(sandbox.file(`${String(output)}/part-00000`), 'utf8')).toBe(
      `${denied.map((name) => `${name}\tERR_ACCESS_DENIED\n`).join('')}network\tfalse\nscratch\tworks\nenvironment\tTZ\n`,
    );
  });

  test('a task gets the passed environment, and its warnings reach the client', async () => {
    const { machine, flags, output, warnings } = ENVIRONMENT_JOB;
    const args = ['job.ts', '--input', 'ab.txt', '--split-bytes', '2', '--output', 'env', '--json'];
    const result = await sandbox.lispingWithEnv(
      machine,
      'run',
      ...args,
      ...flags,
      '--allow=LISPING_W_ENVIRONMENT',
      ...cluster.flags,
    );
    expect(parseJson(result)).toMatchObject({ warnings });
    expect(sandbox.readDirectory('env')['part-00000']).toBe(output);
  });

  test.each([
    ['structuredClone(process.env).RATE', 'reads RATE from the environment at default.mjs:3'],
    ["existsSync('in.txt')", 'default.mjs:3 looks for in.txt'],
    ["attempt(() => process.loadEnvFile('in.txt'))", 'default.mjs:3 looks for in.txt'],
  ])('a task stops at %s, which only the client has', async (expression, message) => {
    const source = `import { existsSync } from 'node:fs'; import { job } from 'lisping';
const attempt = (action) => { try { action(); } catch {} };
export default job({ map: (_, emit) => emit(String(${expression})) });`;
    writeFileSync(sandbox.file('default.mjs'), source);
    const args = ['default.mjs', '--input', 'in.txt', '--output', `out-${runs++}`, '--json'];
    const result = await sandbox.lispingWithEnv({ RATE: '5' }, 'run', ...args, ...cluster.flags);
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_STOPPED', message: expect.stringContaining(message) as unknown },
    });
  });

  test('attempts, random numbers, counters and long records are as in the local engine', async () => {
    const args = ['retries.ts', '--input', 'long.txt', '--split-bytes', '300000'];
    const [{ parts, counters }, live] = await Promise.all([
      run(...args),
      run(...args, ...cluster.flags),
    ]);
    expect(counters).toMatchObject({ lines: 2 });
    expect(live).toMatchObject({ parts, counters });
  });

  test('an exception is reported as by the local engine', async () => {
    const [local, live] = await Promise.all([
      errorOf('throws', 'map', []),
      errorOf('throws', 'map', cluster.flags),
    ]);
    expect(live).toMatchObject({ record: SECOND_LINE, where: { file: 'fails.ts', line: 4 } });
    expect(live).toEqual(local);
  });

  test('process.exit() is reported with its line and key', async () => {
    expect(await errorOf('exits', 'reduce', cluster.flags)).toMatchObject({
      code: 'LISPING_E_TASK_DIED',
      message: 'The job called process.exit(3) (reduce task 0 failed 4 times)',
      record: { input: 'reduce-0', text: 'second' },
      where: { file: 'fails.ts', line: 5 },
    });
  });

  test('an import of node:sqlite explains the sandbox', async () => {
    const program = `import 'node:sqlite';
import { job } from 'lisping';
export default job({ map: (line, emit) => emit(line, 1) });`;
    writeFileSync(sandbox.file('sqlite.mjs'), program);
    expect((await run('sqlite.mjs', '--input', 'in.txt', ...cluster.flags))['error']).toMatchObject(
      {
        message: expect.stringContaining('The task sandbox denies access to node:sqlite'),
        hint: expect.stringContaining('--file'),
      },
    );
  });

  test('a denied access explains the sandbox', async () => {
    expect(await errorOf('reads', 'map', cluster.flags)).toMatchObject({
      message: expect.stringContaining(
        'The task sandbox denies access to /etc/hosts (map task 0 failed 4 times)',
      ),
      hint: expect.stringContaining('working directory'),
      record: SECOND_LINE,
      where: { file: 'fails.ts', line: 6 },
    });
  });

  test('a missing relative path explains the sandbox', async () => {
    expect(await errorOf('misses', 'map', cluster.flags)).toMatchObject({
      message: expect.stringContaining('ENOENT'),
      hint: expect.stringContaining('working directory'),
    });
  });

  test('heap exhaustion names the record', async () => {
    expect(await errorOf('grows', 'map', cluster.flags)).toMatchObject({
      message: expect.stringContaining('The job ran out of memory'),
      hint: expect.stringContaining('--task-memory'),
      record: SECOND_LINE,
    });
  });

  test('a forged result fails the task', async () => {
    expect(await errorOf('forges', 'map', cluster.flags)).toMatchObject({
      message: expect.stringContaining('invalid result'),
    });
  });

  test('a task that hangs times out, and names the record', async () => {
    // A busy machine may exceed this timeout, so the other tests cannot use it.
    const shortTimeout = await startLiveCluster({
      replicas: 1,
      replica: { flags: ['--task-timeout', '2'] },
    });
    onTestFinished(() => shortTimeout.stop());
    expect(await errorOf('hangs', 'map', shortTimeout.flags)).toMatchObject({
      code: 'LISPING_E_TASK_STUCK',
      record: SECOND_LINE,
    });
  });

  test('the tasks of every pass can read the side files, which keep their suffix', async () => {
    const files = ['--file=full=in.txt', '--file=empty=empty.txt'];
    const args = ['side.ts', '--input=in.txt', '--output=-', ...files, ...cluster.flags];
    expect(await sandbox.lisping('run', ...args)).toMatchObject({
      code: 0,
      stdout: '19\t0 .txt\n',
    });
  });

  test('every split of a CSV file receives the header', async () => {
    const rows = Array.from({ length: 30 }, (_, n) => `${n},${n % 2 === 0 ? 'even' : 'odd'}\n`);
    writeFileSync(sandbox.file('numbers.csv'), `n,kind\n${rows.join('')}"truncated\n`);
    writeFileSync(
      sandbox.file('by-kind.mjs'),
      `import { csv, job, sum } from 'lisping';
    export default job({
      input: csv({ header: true, quotedNewlines: false, malformed: 'skip' }),
      map: (row, emit) => emit(row.kind, Number(row.n)),
      reduce: (kind, numbers, emit) => emit(kind, sum(numbers)),
    });`,
    );
    const flags = ['--input=numbers.csv', '--output=kinds', '--split-bytes=80', ...cluster.flags];
    const result = await sandbox.lisping('run', 'by-kind.mjs', ...flags, '--json');
    expect(parseJson(result)).toMatchObject({ counters: { 'lisping.malformed_records': 1 } });
    expect(readFileSync(sandbox.file('kinds/part-00000'), 'utf8')).toBe('even\t210\nodd\t225\n');
  });
});

describe('the reuse of a process', () => {
  const sandbox = useSandbox(REUSE_FILES);

  async function run(...args: string[]): Promise<Record<string, unknown>> {
    const flags = ['--output', `out-${runs++}`, '--json'];
    return parseJson(
      await sandbox.lispingWithEnv({ ONLY_HERE: 'client' }, 'run', ...args, ...flags),
    );
  }

  /** Runs a map per line, checks that each found a clean process, and returns their process ids. */
  async function processesOf(action: string, input = 'three.txt'): Promise<number[]> {
    const flags = [`--input=${input}`, '--split-bytes=2', `--param=do=${action}`, ...cluster.flags];
    const result = await run('job.ts', ...flags);
    expect(result['error'], JSON.stringify(result)).toBeUndefined();
    const lines = Object.values(sandbox.readDirectory(String(result['output'])))
      .join('')
      .trim()
      .split('\n');
    expect(new Set(lines.map((line) => line.split('\t')[1]))).toEqual(new Set(['[1,1,0]']));
    return lines.map((line) => Number.parseInt(line, 10));
  }

  test.each(['nothing', 'globals', 'callback'])(
    'after an attempt that leaves %s, the next one gets a fresh module in the same process',
    async (action) => {
      const [first, ...others] = await processesOf(action);
      expect(others).toEqual([first, first]);
    },
  );

  test.each([
    'timer',
    'interval',
    'watcher',
    'file',
    'prototype',
    'console',
    'directory',
    'removal',
  ])('a process is not reused after the action "%s"', async (action) => {
    const [first, second, third] = await processesOf(action);
    expect(second).not.toBe(first);
    expect(third).toBe(second);
  });

  test('a process is not reused after a failure', async () => {
    const processes = await processesOf('throws');
    const job = cluster.primary.events.findLast(({ event }) => event === 'job-submitted')?.['job'];
    const logs = parseJson(await sandbox.lisping('logs', String(job), ...cluster.flags, '--json'));
    const [failed] = logs['attempts'] as { text: string }[];
    expect(failed?.text).toMatch(/^\d+\n$/);
    expect(processes).not.toContain(Number(failed?.text));
  });

  test('a process runs at most 100 attempts, and ends with its directory once it is idle', async () => {
    const processes = await processesOf('nothing', 'many.txt');
    expect(processes.lastIndexOf(processes[0]!)).toBe(99);
    await expect
      .poll(() => processes.filter((pid, at) => at >= 99 && isRunning(pid)), { timeout: 120_000 })
      .toEqual([]);
    const attempts = join(cluster.replicas[0]!.dataDir, 'attempts');
    await expect.poll(() => readdirSync(attempts), { timeout: 120_000 }).toEqual([]);
  });

  test('two jobs with the same code share no process', async () => {
    const [one, other] = await Promise.all([processesOf('nothing'), processesOf('nothing')]);
    expect(one.filter((pid) => other.includes(pid))).toEqual([]);
  });

  test('input that one map did not need does not reach the next', async () => {
    const args = ['sum.ts', '--input=wide.txt', '--split-bytes=9000', '--reduces=3'];
    const [{ parts, counters }, live] = await Promise.all([
      run(...args),
      run(...args, ...cluster.flags),
    ]);
    expect(parts).toHaveLength(3);
    expect(live).toMatchObject({ parts, counters });
  });

  test('a late emit in a reused process fails its own task, at its line', async () => {
    expect(
      await run('late.ts', '--input=three.txt', '--split-bytes=2', ...cluster.flags),
    ).toMatchObject({
      error: { code: 'LISPING_E_ASYNC', where: { file: 'late.ts', line: 4 } },
    });
  });

  test("one attempt's assignment to a variable does not hide another's read", async () => {
    const result = await run(
      'environment.ts',
      '--input=three.txt',
      '--split-bytes=1',
      ...cluster.flags,
    );
    expect(result['error']).toMatchObject({
      code: 'LISPING_E_STOPPED',
      message: expect.stringContaining('ONLY_HERE from the environment at environment.ts:5'),
    });
  });

  test('a process cannot change, replace or link the files that its replica uses', async () => {
    const { output } = await run('tamper.ts', '--input=three.txt', ...cluster.flags);
    expect(readFileSync(sandbox.file(`${String(output)}/part-00000`), 'utf8')).toBe(
      'fetched,host.mjs,job.mjs\tERR_ACCESS_DENIED\n',
    );
  });
});

describe('lisping logs', () => {
  const sandbox = useSandbox(PRINTING_FILES);
  let printingJob: string;

  beforeAll(async () => {
    const result = await run('prints.ts', '--input=twelve.txt', '--split-bytes=2', '--json');
    printingJob = String(parseJson(result)['jobId']);
  });

  function run(...args: string[]): ReturnType<typeof sandbox.lisping> {
    return sandbox.lisping('run', ...args, `--output=out-${runs++}`, ...cluster.flags);
  }

  function logs(...args: string[]): ReturnType<typeof sandbox.lisping> {
    return sandbox.lisping('logs', ...args, ...cluster.flags);
  }

  test('shows what each attempt of each pass printed, in order', async () => {
    const maps = Array.from({ length: 12 }, (_, task) => ({
      job: printingJob.replace(/-2$/, '-1'),
      task: `map-${task}`,
      attempt: 0,
      state: 'succeeded',
      replica: cluster.replicas[0]!.address,
      text: task % 2 === 1 ? `direct ${task}` : `out ${task}\nerr ${task}\nunfinished ${task}`,
      omittedBytes: 0,
    }));
    const { attempts, warnings } = parseJson(await logs(printingJob, '--json'));
    expect(warnings).toEqual([]);
    expect((attempts as unknown[]).slice(0, 14)).toMatchObject([
      ...maps,
      { task: 'reduce-0', text: '\x1b[2Jkey\ta\n' },
      { job: printingJob, task: 'map-0', text: 'second pass\n' },
    ]);
  });

  test('--task selects one task, and the text escapes control characters', async () => {
    const on = `on ${cluster.replicas[0]!.address} (succeeded)`;
    expect(await logs(printingJob, '--task=reduce-0')).toMatchObject({
      code: 0,
      stdout: `==> job 1, reduce-0, attempt 0 ${on} <==\n\\x1b[2Jkey\ta\n`,
      stderr: '',
    });
    const { attempts } = parseJson(await logs(printingJob, '--task=map-1', '--json'));
    expect(attempts).toMatchObject([{ text: 'direct 1' }]);
    expect(await logs(printingJob, '--task=map-99')).toMatchObject({
      code: 0,
      stdout: '',
      stderr: 'No printed output was found for task map-99.\n',
    });
  });

  test.each([
    [['0123456789-0123456789abcdef2-1'], 'has no record of job'],
    [['nonsense'], 'is not a job id'],
    [['0123456789-0123456789abcdef', '--task=3'], 'map-3 or reduce-0'],
  ])('%j is an error', async (args, text) => {
    const result = await logs(...args, '--json');
    expect(result.code).toBe(2);
    expect(JSON.stringify(parseJson(result)['error'])).toContain(text);
  });

  test("a task's error has its last lines, its log has both ends, and the daemons' logs have neither", async () => {
    const { stderr } = await run('fails.ts', '--input=one.txt', '--param=by=throw');
    expect(stderr).toMatch(
      / {2}printed line 19991\n( {10}line 1999\d\n){8} {10}\\x1b\[31mconfidential 3\n {2}hint/,
    );
    const [, job = ''] = /as job (\S+)/.exec(stderr) ?? [];
    const { attempts } = parseJson(await logs(job, '--json'));
    expect(attempts).toMatchObject(
      [0, 1, 2, 3].map((attempt) => ({
        attempt,
        state: 'failed',
        text: expect.stringMatching(
          /^line 0\n.*\nline \d+\n\[[\d,]+ bytes omitted\]\nline \d+\n.*confidential \d\n$/s,
        ),
      })),
    );
    const events = [cluster.primary, ...cluster.replicas].map((daemon) => daemon.events);
    expect(JSON.stringify(events)).toContain('bad record');
    expect(JSON.stringify(events)).not.toContain('confidential');
  });

  test.each([
    ['heap', /\nline 19999\n.*confidential 3$/],
    ['long', /^[^e]{1997}end$/],
  ])('the last lines survive a failure by %s', async (by, printed) => {
    expect(
      parseJson(await run('fails.ts', '--input=one.txt', `--param=by=${by}`, '--json')),
    ).toMatchObject({
      error: { printed: expect.stringMatching(printed) },
    });
  });

  test('a replica that is down is named, and has its logs again after a restart', async () => {
    const replica = cluster.replicas[0]!;
    const before = await logs(printingJob);
    await replica.kill();
    const { code, stdout, stderr } = await logs(printingJob);
    expect({ code, stdout }).toEqual({ code: 0, stdout: '' });
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`${replica.address} could not be asked`);
    await replica.start();
    expect(await logs(printingJob)).toMatchObject({ stdout: before.stdout, stderr: '' });
  });
});
