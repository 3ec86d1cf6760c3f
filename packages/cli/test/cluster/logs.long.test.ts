// `lisping logs`, and the printed lines in a task's error, against a real cluster.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const sandbox = createSandbox({
  'one.txt': 'a\n',
  'twelve.txt': 'a\n'.repeat(12),
  'prints.ts': `import { writeSync } from 'node:fs';
import { job, pipeline } from 'lisping';
export default pipeline([
  job({
    map: (line, emit) => emit(line, 1),
    mapCleanup(emit, { task }) {
      if (task % 2 === 1) return void writeSync(task === 1 ? 1 : 2, 'direct ' + task);
      console.log('out', task);
      console.error('err', task);
      process.stdout.write('unfinished ' + task);
    },
    reduce(key, values, emit) { console.log('\\x1b[2Jkey\\t' + key); emit(key, 1); },
  }),
  job({ map() { console.log('second pass'); } }),
]);`,
  'fails.ts': `import { job } from 'lisping';
export default job({
  map(line, emit, context) {
    for (let i = 0; i < 20_000; i++) console.log('line', i);
    console.error('\\x1b[31mconfidential', context.attempt);
    if (context.parameter('by') === 'heap') for (const all = []; ; ) all.push(new Array(100_000).fill(1));
    if (context.parameter('by') === 'long') console.log('\\0'.repeat(3_000_000) + 'end');
    throw new Error('bad record');
  },
});`,
});

let cluster: LiveCluster;
let runs = 0;
let printingJob: string;

beforeAll(async () => {
  cluster = await startLiveCluster({ replicas: 1, replica: { flags: ['--task-memory', '64'] } });
  const result = await run('prints.ts', '--input=twelve.txt', '--split-bytes=2', '--json');
  printingJob = String(parseJson(result)['jobId']);
}, 300_000);
afterAll(async () => {
  await cluster.stop();
  sandbox.remove();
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
