// When the attempts of a job share a task process, and that they cannot tell.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSandbox, parseJson } from '../support/lisping.ts';
import { isRunning, startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const sandbox = createSandbox({
  'three.txt': 'a\nb\nc\n',
  'many.txt': 'a\n'.repeat(102),
  // Each map is sent more read-ahead than it needs.
  'wide.txt': Array.from({ length: 30_000 }, (_, line) => `${line}\n`).join(''),
  'node_modules/counter/index.js': 'let count = 0;\nexports.next = () => ++count;',
  // Each map reports the state in which it finds its process. The first one then changes it.
  'job.ts': `import { pbkdf2 } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { next } from 'counter';
import { job } from 'lisping';
let count = 0;
const actions = {
  nothing() {},
  globals() { globalThis.left = 1; process.env.LEFT = 1; process.on('left', () => {}); },
  callback() { Promise.resolve().then(() => pbkdf2('', '', 1, 1, 'sha1', () => {})); },
  throws(context) { if (context.attempt === 0) { console.log(process.pid); throw new Error('once'); } },
  timer() { setTimeout(() => {}, 600_000).unref(); },
  interval() { Promise.resolve().then(() => setInterval(() => {}, 600_000)); },
  server() { Promise.resolve().then(() => createServer().listen(0, '127.0.0.1').unref()); },
  file() { fs.writeFileSync('left', ''); },
  prototype() { Object.defineProperty(Array.prototype, 'left', { value: 1 }); },
  console() { console.log = console.error; },
  directory() { process.chdir('..'); },
  removal() { fs.rmdirSync(process.cwd()); },
};
export default job({
  map() {},
  mapCleanup(emit, context) {
    const left = [globalThis.left, process.env.LEFT, process.listeners('left')[0], ...fs.readdirSync('.')];
    emit(process.pid, JSON.stringify([++count, next(), left.filter(Boolean).length]));
    if (context.task === 0) actions[context.parameter('do')](context);
  },
});`,
  'sum.ts': `import { job, sum } from 'lisping';
export default job({
  map(line, emit) { emit(String(line.length), Number(line)); },
  reduce(key, values, emit) { emit(key, sum(values)); },
});`,
  'late.ts': `import { job } from 'lisping';
export default job({
  map(line, emit) {
    if (line === 'c') Promise.resolve().then(() => emit(line, 1));
  },
});`,
  'environment.ts': `import { job } from 'lisping';
export default job({
  map(line) {
    if (line === 'a') process.env.ONLY_HERE = 'assigned';
    if (line === 'b' && process.env.ONLY_HERE) throw new Error('inherited');
  },
});`,
  // Attacks every name that the replica uses, in the directory that the process can only read.
  'tamper.ts': `import * as fs from 'node:fs';
import { job } from 'lisping';
export default job({
  map(line, emit) { emit(line, 1); },
  reduce(key, _values, emit) {
    const results = new Set();
    const attempt = (action) => { try { action(); results.add('allowed'); } catch (error) { results.add(error.code); } };
    const names = fs.readdirSync('..').filter((name) => name !== 'scratch');
    for (const name of [...names, 'record']) {
      attempt(() => fs.writeFileSync('../' + name, ''));
      attempt(() => fs.unlinkSync('../' + name));
      attempt(() => fs.renameSync('../' + name, 'mine'));
      attempt(() => fs.linkSync('../' + name, 'mine'));
      attempt(() => fs.symlinkSync('.', '../' + name));
    }
    if (key === 'a') emit(names.join(), [...results].join());
  },
});`,
});

let cluster: LiveCluster;
let runs = 0;

beforeAll(async () => {
  cluster = await startLiveCluster({ replicas: 1 });
});
afterAll(async () => {
  await cluster.stop();
  sandbox.remove();
});

async function run(...args: string[]): Promise<Record<string, unknown>> {
  const flags = ['--output', `out-${runs++}`, '--json'];
  return parseJson(await sandbox.lispingWithEnv({ ONLY_HERE: 'client' }, 'run', ...args, ...flags));
}

/** Runs a map per line, checks that each found a clean process, and returns their process ids. */
async function processesOf(action: string, input = 'three.txt'): Promise<number[]> {
  const flags = [`--input=${input}`, '--split-bytes=2', `--param=do=${action}`, ...cluster.flags];
  const result = await run('job.ts', ...flags);
  expect(result['error']).toBeUndefined();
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

test.each(['timer', 'interval', 'server', 'file', 'prototype', 'console', 'directory', 'removal'])(
  'a process is not reused after the action "%s"',
  async (action) => {
    const [first, second, third] = await processesOf(action);
    expect(second).not.toBe(first);
    expect(third).toBe(second);
  },
);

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
  expect(result['warnings']).toContainEqual(
    expect.objectContaining({
      message: expect.stringContaining('ONLY_HERE from the environment at environment.ts:5'),
    }),
  );
});

test('a process cannot change, replace or link the files that its replica uses', async () => {
  const { output } = await run('tamper.ts', '--input=three.txt', ...cluster.flags);
  expect(readFileSync(sandbox.file(`${String(output)}/part-00000`), 'utf8')).toBe(
    'fetched,host.mjs,job.mjs\tERR_ACCESS_DENIED\n',
  );
});
