// The task processes of a live cluster: what they can do, when attempts share one, and what becomes
// of their failures and their printed output. The tests share one cluster.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ENVIRONMENT_JOB } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';
import { isRunning, startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';
import { CONFINED_FILES, PRINTING_FILES, REUSE_FILES } from './support/task-jobs.ts';
import { expectStop, processesOf, runJob, startTaskCluster } from './support/task-runs.ts';

let cluster: LiveCluster;
let runs = 0;

beforeAll(async () => {
  cluster = await startTaskCluster();
});
afterAll(() => cluster.stop());

describe('a task process', () => {
  const sandbox = useSandbox(CONFINED_FILES);

  const run = (...args: string[]) => runJob(sandbox, ...args);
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

  test('a task stops at a file that only the client has', () =>
    expectStop(sandbox, cluster, "existsSync('in.txt')", 'default.mjs:3 looks for in.txt'));

  test('attempts, random numbers, counters and long records are as in the local engine', async () => {
    const args = ['retries.ts', '--input', 'long.txt', '--split-bytes', '300000'];
    const { parts, counters } = await run(...args);
    expect(counters).toMatchObject({ lines: 2 });
    expect(await run(...args, ...cluster.flags)).toMatchObject({ parts, counters });
  });

  test('a denied access, a missing file, process.exit() and a forged result are explained', async () => {
    const failures = '--param=reduce=reads,misses,exits,forges';
    expect(await run('fails.ts', '--input=in.txt', failures, ...cluster.flags)).toMatchObject({
      error: { message: expect.stringContaining('(reduce task 0 failed 4 times)') },
    });
    const address = [cluster.primary.address, '--secret-file', cluster.secretFile];
    const status = parseJson(await sandbox.lisping('status', ...address, '--json'));
    const latest = (status['failures'] as { error: unknown }[]).slice(0, 4);
    expect(latest.map((failure) => failure.error).reverse()).toMatchObject([
      {
        message: expect.stringContaining('The task sandbox denies access to /etc/hosts'),
        hint: expect.stringContaining('working directory'),
        record: { text: 'second' },
        where: { file: 'fails.ts', line: 6 },
      },
      {
        message: expect.stringContaining('ENOENT'),
        hint: expect.stringContaining('working directory'),
      },
      {
        code: 'LISPING_E_TASK_DIED',
        message: 'The job called process.exit(3)',
        record: { input: 'reduce-0', text: 'second' },
        where: { file: 'fails.ts', line: 5 },
      },
      { message: expect.stringContaining('invalid result') },
    ]);
  });

  test('a task that hangs times out, and names the record', async () => {
    // A busy machine may exceed this timeout, so the other tests cannot use it.
    const shortTimeout = await startLiveCluster({
      replicas: 1,
      replica: { flags: ['--task-timeout', '2'] },
    });
    onTestFinished(() => shortTimeout.stop());
    const failures = '--param=map=throws,throws,hangs,hangs';
    expect(await run('fails.ts', '--input=in.txt', failures, ...shortTimeout.flags)).toMatchObject({
      error: { code: 'LISPING_E_TASK_STUCK', record: SECOND_LINE },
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
});

describe('the reuse of a process', () => {
  const sandbox = useSandbox(REUSE_FILES);

  const run = (...args: string[]) => runJob(sandbox, ...args);

  test('after an attempt that leaves nothing lasting, the next gets a fresh module in its process', async () => {
    const actions = ['nothing', 'globals', 'callback'];
    const [first, ...others] = await processesOf(sandbox, cluster, actions, 4);
    expect(others).toEqual([first, first, first]);
  });

  test('a process is not reused after an attempt that leaves something behind', async () => {
    const actions = 'timer interval watcher file prototype console directory removal'.split(' ');
    const processes = await processesOf(sandbox, cluster, actions, actions.length + 2);
    const reusedAfter = [...actions, 'nothing'].filter((_, i) => processes[i] === processes[i + 1]);
    expect(reusedAfter).toEqual(['nothing']);
  });

  test('a process is not reused after a failure', async () => {
    const processes = await processesOf(sandbox, cluster, ['throws'], 1);
    const job = cluster.primary.events.findLast(({ event }) => event === 'job-submitted')?.['job'];
    const logs = parseJson(await sandbox.lisping('logs', String(job), ...cluster.flags, '--json'));
    const [failed] = logs['attempts'] as { text: string }[];
    expect(failed?.text).toMatch(/^\d+\n$/);
    expect(processes).not.toContain(Number(failed?.text));
  });

  test('a process runs at most 100 attempts, and ends with its directory once it is idle', async () => {
    const processes = await processesOf(sandbox, cluster, ['nothing'], 102);
    expect(processes.lastIndexOf(processes[0]!)).toBe(99);
    await expect
      .poll(() => processes.filter((pid, at) => at >= 99 && isRunning(pid)), { timeout: 120_000 })
      .toEqual([]);
    const attempts = join(cluster.replicas[0]!.dataDir, 'attempts');
    await expect.poll(() => readdirSync(attempts), { timeout: 120_000 }).toEqual([]);
  });

  test('input that one map did not need does not reach the next', async () => {
    const args = ['sum.ts', '--input=wide.txt', '--split-bytes=9000', '--reduces=3'];
    const { parts, counters } = await run(...args);
    expect(parts).toHaveLength(3);
    expect(await run(...args, ...cluster.flags)).toMatchObject({ parts, counters });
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

  test('heap exhaustion names the record, and keeps the last lines', async () => {
    const result = await run('fails.ts', '--input=one.txt', '--param=by=heap', '--json');
    expect(parseJson(result)['error']).toMatchObject({
      message: expect.stringMatching(/The job ran out of memory.*map task 0 failed 4 times/),
      hint: expect.stringContaining('--task-memory'),
      record: { input: 'one.txt', offset: 0, text: 'a' },
      printed: expect.stringMatching(/\nline 19999\n.*confidential 3$/),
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
