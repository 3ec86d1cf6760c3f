// A replica as a process: joining, restarting, draining and dying.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { useSandbox, parseJson, type ProcessResult } from '../support/lisping.ts';
import {
  isRunning,
  startLiveCluster,
  type Daemon,
  type LiveCluster,
} from '../support/live-cluster.ts';

const sandbox = useSandbox({
  'in.txt': 'aaa\nbbb\n',
  // The first attempt of the task that the parameter names spins until the test creates a file.
  'job.ts': `import { existsSync } from 'node:fs';
import { job, sum } from 'lisping';
function wait(phase, context) {
  if (context.parameter('waits') !== phase + '-' + context.task || context.attempt > 0) return;
  console.log(JSON.stringify({ pid: process.pid, directory: process.cwd() }));
  for (const end = Date.now() + 300_000; !existsSync('go') && Date.now() < end; );
}
export default job({
  map(line, emit, context) { wait('map', context); emit(line, 1); },
  reduce(key, values, emit, context) { wait('reduce', context); emit(key, sum(values)); },
});`,
});

let cluster: LiveCluster;
let replica: Daemon;

beforeAll(async () => {
  const flags = ['--drain-timeout', '300', '--log-level', 'debug'];
  cluster = await startLiveCluster({ replicas: 1, replica: { flags } });
  replica = cluster.replicas[0]!;
});
afterAll(async () => {
  await cluster.stop();
});

const WAIT = { timeout: 120_000 };

function eventsOf(name: string): Daemon['events'] {
  return replica.events.filter(({ event }) => event === name);
}

async function waitFor(name: string): Promise<Daemon['events'][number]> {
  return await vi.waitUntil(() => eventsOf(name)[0], WAIT);
}

/** Starts a job with three maps, and resolves once its task `waits` is spinning. */
async function startJob(
  waits: string,
): Promise<{ job: ReturnType<typeof sandbox.start>; pid: number; directory: string }> {
  replica.events.length = 0;
  const flags = ['--input', 'in.txt', '--split-bytes', '3', '--output', 'out', '--overwrite'];
  const job = sandbox.start(
    'run',
    'job.ts',
    ...flags,
    '--param',
    `waits=${waits}`,
    ...cluster.flags,
  );
  const id = String((await waitFor('attempt-started'))['job']);
  const { text } = await vi.waitUntil(async () => {
    const { attempts } = parseJson(await sandbox.lisping('logs', id, ...cluster.flags, '--json'));
    return (attempts as { state: string; text: string }[]).find(({ state }) => state === 'running');
  }, WAIT);
  return { job, ...(JSON.parse(text) as { pid: number; directory: string }) };
}

async function expectSuccess(result: Promise<ProcessResult>): Promise<void> {
  expect(await result).toMatchObject({ code: 0 });
  expect(readFileSync(sandbox.file('out/part-00000'), 'utf8')).toBe('aaa\t1\nbbb\t1\n');
}

function finishedMaps(): unknown[] {
  return eventsOf('attempt-finished')
    .map(({ attempt }) => attempt)
    .filter((name) => String(name).startsWith('map'));
}

test('kill -9 ends a spinning task, and a restart keeps the map outputs', async () => {
  const { job, pid } = await startJob('reduce-0');
  const maps = finishedMaps();
  expect(isRunning(pid)).toBe(true);
  await replica.kill();
  await vi.waitUntil(() => !isRunning(pid), WAIT);
  await replica.start();
  expect(eventsOf('listening')).toMatchObject([{ mapOutputs: 3 }]);
  await expectSuccess(job.result);
  expect(finishedMaps()).toEqual(maps);
  const leftovers = (): string[] =>
    ['attempts', 'map-outputs'].flatMap((name) => readdirSync(join(replica.dataDir, name)));
  await expect.poll(leftovers, WAIT).toEqual([]);
});

test('canceling a job kills its task', async () => {
  const { job, pid } = await startJob('map-0');
  job.process.kill('SIGINT');
  await job.result;
  await vi.waitUntil(() => !isRunning(pid), WAIT);
});

test('SIGTERM lets the running attempt finish, takes no new one, and exits with 0', async () => {
  const { job, directory } = await startJob('map-0');
  const exited = replica.kill('SIGTERM');
  await waitFor('draining');
  writeFileSync(join(directory, 'go'), '');
  expect(await exited).toMatchObject({ code: 0 });
  expect(finishedMaps()).toEqual(['map-0/1.0']);
  await replica.start();
  await expectSuccess(job.result);
});

test('a replica waits for its primary', async () => {
  await Promise.all([cluster.primary.kill(), replica.kill()]);
  replica.events.length = 0;
  await replica.start();
  await waitFor('primary-unreachable');
  await cluster.primary.start();
  await waitFor('connected');
});
