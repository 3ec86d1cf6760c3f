// What a task process can do, and how its failures are reported.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ENVIRONMENT_JOB } from '../support/jobs.ts';
import { createSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const sandbox = createSandbox({
  'job.ts': ENVIRONMENT_JOB.source,
  'ab.txt': 'a\nb\n',
  'in.txt': 'first\nsecond\nthird\n',
  'empty.txt': '',
  'side.ts': `import { readFileSync } from 'node:fs';
import { job, pipeline } from 'lisping';
const size = (context, name) => readFileSync(context.file(name)).length;
export default pipeline([
  job({ map() {}, mapCleanup: (emit, context) => emit('map', size(context, 'full')) }),
  job({
    map: (line, emit) => emit('key', 1),
    reduce() {},
    reduceCleanup: (emit, context) => emit(size(context, 'full'), \`\${size(context, 'empty')} \${context.file('empty').slice(-4)}\`),
  }),
]);`,
  'probe.ts': `import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { Worker } from 'node:worker_threads';
import { job } from 'lisping';
export default job({
  map(line, emit, context) {
    if (line !== 'first') return;
    const [secret, other] = [context.parameter('secret'), context.parameter('other')];
    const probes = {
      secret: () => fs.readFileSync(secret),
      link: () => fs.symlinkSync(secret, 'link'),
      other: () => fs.readFileSync(other),
      siblings: () => fs.readdirSync('../..'),
      bundle: () => fs.appendFileSync(process.argv[1], ''),
      parent: () => fs.readFileSync('/proc/' + process.ppid + '/environ'),
      spawn: () => spawnSync('true'),
      worker: () => new Worker('', { eval: true }),
      signal: () => process.kill(process.ppid, 0),
      scratch: () => (fs.writeFileSync('mine', 'works'), fs.readFileSync('mine', 'utf8')),
      // macOS adds a variable to every process.
      environment: () => Object.keys(process.env).filter((name) => !name.startsWith('__CF')).join(),
    };
    for (const [name, probe] of Object.entries(probes)) {
      try { emit(name, String(probe())); } catch (error) { emit(name, error.code); }
    }
  },
});`,
  'fails.ts': `import * as fs from 'node:fs';
import { job } from 'lisping';
const actions = {
  throws: () => { throw new TypeError('bad record'); },
  exits: () => process.exit(3),
  reads: () => fs.readFileSync('/etc/hosts'),
  loops: () => { for (;;); },
  grows: () => { for (const all = []; ; ) all.push(new Array(100_000).fill(1)); },
  misses: () => fs.readFileSync('in.txt'),
  forges: () => fs.writeSync(3, '{"kind":"mapped","segments":[],"counters":{}}\\n'),
};
const act = (phase, record, context) => {
  if (record === 'second' && context.parameter('in') === phase) actions[context.parameter('do')]();
};
export default job({
  map(line, emit, context) { act('map', line, context); emit(line, 1); },
  reduce(key, _values, _emit, context) { act('reduce', key, context); },
});`,
  'retries.ts': `import { job } from 'lisping';
export default job({
  map(line, emit, context) {
    if (context.attempt < 2) throw new Error('not yet');
    context.counter('lines');
    emit(line.slice(0, 9), line.length + ' ' + context.attempt + ' ' + context.random());
  },
  reduce(key, values, emit, context) { for (const value of values) emit(key, value + ' ' + context.random()); },
});`,
  // The first split's only record ends far beyond the split and its read-ahead.
  'long.txt': `${'x'.repeat(500_000)}\nlast\n`,
});

let cluster: LiveCluster;
/** Its timeout is so short that a busy machine may exceed it, so most tests cannot use it. */
let shortTimeout: LiveCluster;
let runs = 0;

beforeAll(async () => {
  const environment = { PRIVATE: 'value' };
  [cluster, shortTimeout] = await Promise.all([
    startLiveCluster({ replicas: 1, replica: { flags: ['--task-memory', '64'], environment } }),
    startLiveCluster({ replicas: 1, replica: { flags: ['--task-timeout', '2'] } }),
  ]);
});
afterAll(async () => {
  await Promise.all([cluster.stop(), shortTimeout.stop()]);
  sandbox.remove();
});

async function run(...args: string[]): Promise<Record<string, unknown>> {
  return parseJson(await sandbox.lisping('run', ...args, '--output', `out-${runs++}`, '--json'));
}

async function errorOf(action: string, phase: string, flags: readonly string[]): Promise<unknown> {
  const parameters = ['--param', `do=${action}`, '--param', `in=${phase}`];
  return (await run('fails.ts', '--input', 'in.txt', ...parameters, ...flags))['error'];
}

const SECOND_LINE = { input: 'in.txt', offset: 6, text: 'second' };

test('a task is confined to its scratch directory', async () => {
  const { dataDir } = cluster.replicas[0]!;
  const other = join(dataDir, 'attempts', 'other', 'scratch');
  mkdirSync(other, { recursive: true });
  writeFileSync(join(other, 'data'), 'private');
  const parameters = ['--param', `secret=${cluster.secretFile}`, '--param', `other=${other}/data`];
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
    `${denied.map((name) => `${name}\tERR_ACCESS_DENIED\n`).join('')}scratch\tworks\nenvironment\tTZ\n`,
  );
});

test('a task gets the passed environment, and its warnings reach the client', async () => {
  const { machine, flags, output, warnings } = ENVIRONMENT_JOB;
  const args = ['job.ts', '--input', 'ab.txt', '--split-bytes', '2', '--output', 'env', '--json'];
  const result = await sandbox.lispingWithEnv(machine, 'run', ...args, ...flags, ...cluster.flags);
  expect(parseJson(result)).toMatchObject({ warnings });
  expect(sandbox.readDirectory('env')['part-00000']).toBe(output);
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

test('an endless loop times out and names the record', async () => {
  expect(await errorOf('loops', 'map', shortTimeout.flags)).toMatchObject({
    code: 'LISPING_E_TASK_STUCK',
    record: SECOND_LINE,
  });
});

test('the tasks of every pass can read the side files, which keep their suffix', async () => {
  const files = ['--file=full=in.txt', '--file=empty=empty.txt'];
  const args = ['side.ts', '--input=in.txt', '--output=-', ...files, ...cluster.flags];
  expect(await sandbox.lisping('run', ...args)).toMatchObject({ code: 0, stdout: '19\t0 .txt\n' });
});
