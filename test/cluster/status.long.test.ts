// `lisping status` against a real cluster.
import { spawn, type ChildProcess } from 'node:child_process';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { BIN, useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const POLL = { timeout: 120_000, interval: 100 };

const sandbox = useSandbox({
  'in.txt': 'a b\nb\n',
  'count.ts': WORD_COUNT,
  'throws.ts': jobFile(String.raw`name: 'throws', map() { throw new Error('\x1b[2Jbad'); },`),
  wrong: 'x'.repeat(64),
});
let cluster: LiveCluster;
let status: readonly string[];

beforeAll(async () => {
  cluster = await startLiveCluster({ replicas: 0 });
  status = ['status', cluster.primary.address, '--secret-file', cluster.secretFile];
}, 120_000);

afterAll(async () => {
  await cluster?.stop();
});

/** Returns a function that gives the process's output so far. */
function follow(child: ChildProcess, stream: 'stdout' | 'stderr' = 'stdout'): () => string {
  let output = '';
  child[stream]?.on('data', (chunk: Buffer) => void (output += chunk.toString()));
  onTestFinished(() => void child.kill('SIGKILL'));
  return () => output;
}

test('says how to add a replica to an empty cluster', async () => {
  const { code, stdout } = await sandbox.lisping(...status);
  expect(stdout).toMatch(/No jobs\.[^]*No replicas\.[^]*lisping replica --join 127/);
  expect(code).toBe(0);
});

test('shows replicas, jobs and failures, as tables and as JSON', async () => {
  const { address } = await cluster.addReplica();
  const run = (job: string) =>
    sandbox.lisping('run', `${job}.ts`, ...cluster.flags, '--input', 'in.txt', '--output', job);
  expect(await run('count')).toMatchObject({ code: 0 });
  expect(await run('throws')).toMatchObject({ code: 1 });

  const { stdout } = await sandbox.lisping(...status);
  expect(stdout).toMatch(/^\S+ +word-count +succeeded +100% 1\/1 +100% 1\/1$/m);
  expect(stdout).toMatch(new RegExp(`^[0-9a-f]+ +${address} +idle +0/1 `, 'm'));
  expect(stdout).toMatch(/RECENT FAILURES[^]*\\x1b\[2Jbad[^]*throws\.ts:4/);
  expect(stdout).not.toContain('\u001B');

  const id: unknown = expect.any(String);
  expect(parseJson(await sandbox.lisping(...status, '--json'))).toMatchObject({
    replicas: [{ id, address, state: 'idle', slots: 1, running: 0 }],
    jobs: [
      { id, name: 'throws', status: 'failed', error: { where: { line: 4 } } },
      { id, name: 'word-count', status: 'succeeded', progress: { maps: 1, mapsDone: 1 } },
    ],
  });
});

test("explains a replica's address, and --on", async () => {
  const { address } = cluster.replicas[0] ?? (await cluster.addReplica());
  const replica = await sandbox.lisping('status', address, ...status.slice(2));
  expect(replica.stderr).toContain('belongs to a replica');
  const flag = await sandbox.lisping('status', ...cluster.flags);
  expect(flag.stderr).toContain('The address is an argument');
});

test('says that it is waiting for a primary that hangs', async () => {
  cluster.primary.process.kill('SIGSTOP');
  onTestFinished(() => void cluster.primary.process.kill('SIGCONT'));
  const watched = follow(sandbox.start(...status, '--watch', '--json').process);
  const once = sandbox.start(...status).process;
  const notices = follow(once, 'stderr');
  await expect.poll(notices, POLL).toContain('Waiting for the primary');
  await expect.poll(watched, POLL).toContain('has not responded for 5s');
});

test('--watch ends at once on a wrong secret, and --web on a port in use', async () => {
  const port = cluster.primary.address.split(':')[1]!;
  const wrong = await sandbox.lisping(...status.slice(0, 3), 'wrong', '--watch', '--json');
  expect(parseJson(wrong)).toMatchObject({ error: { code: 'LISPING_E_CLUSTER_SECRET' } });
  const taken = await sandbox.lisping(...status, '--web', port, '--json');
  expect(parseJson(taken)).toMatchObject({ error: { code: 'LISPING_E_PORT_IN_USE' } });
});

test('--watch ends when the reader of its output exits', async () => {
  const watch = sandbox.start(...status, '--watch', '--json');
  onTestFinished(() => void watch.process.kill('SIGKILL'));
  watch.process.stdout?.once('data', () => watch.process.stdout?.destroy());
  expect(await watch.result).toMatchObject({ code: 0, stderr: '' });
});

test('--watch redraws within the terminal', { tags: 'needs-util-linux' }, async () => {
  const command = `stty rows 4 cols 80; exec ${[process.execPath, BIN, ...status].join(' ')} --watch`;
  const output = follow(spawn('script', ['-qec', command, '/dev/null']));
  const frames = (): string[] => output().split('\u001B[H');
  await vi.waitUntil(() => frames().length > 3, POLL);
  expect(frames()[2]).toMatch(/^.*lisping status.*\r\n.*\r\n.*… and \d+ more lines.*\r\n.*$/);
});

test('--watch and --web survive a restart of the primary', async () => {
  const watch = sandbox.start(...status, '--watch', '--web', '0', '--json');
  const output = follow(watch.process);
  const objects = () =>
    output()
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  const printed = (object: object) =>
    vi.waitFor(() => expect(objects().at(-1)).toMatchObject(object), POLL);
  const metrics = async () => await (await fetch(`${String(objects()[0]?.['url'])}metrics`)).text();

  await printed({ epoch: 1 });
  expect(await metrics()).toContain('lisping_up 1');
  await cluster.primary.kill();
  await printed({ error: { code: 'LISPING_E_CLUSTER_UNREACHABLE' } });
  expect(await metrics()).toContain('lisping_up 0');
  await cluster.primary.start();
  await printed({ epoch: 2 });
  expect(await metrics()).toContain('lisping_primary_epoch 2');

  watch.process.kill('SIGINT');
  expect(await watch.result).toMatchObject({ code: 130 });
  await printed({ error: { code: 'LISPING_E_INTERRUPTED' } });
});
