// What an operator meets on a real cluster: lost files, closed ports, an impostor, a restored
// backup, and the recording of a run. Each test starts a cluster of its own.
import { once } from 'node:events';
import { copyFileSync, cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createClient, createPrimary, createReplica, type Machine } from '@lisping/core/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { createSandbox, useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster, type Daemon, type LiveCluster } from '../support/live-cluster.ts';

const POLL = { timeout: 120_000, interval: 50 };
const BLOCK = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0';

const sandbox = useSandbox({
  'in/1': 'a b c d\n',
  'in/2': 'a b c d\n',
  'in/3': 'a b c d\n',
  'count.ts': WORD_COUNT,
  'hangs.ts': jobFile(`map() { ${BLOCK}); },`),
  'hangs-once.ts': jobFile(
    `map(line, emit, context) { if (context.task === 0 && context.attempt === 0) ${BLOCK}); },`,
  ),
  'flaky.ts': jobFile(
    `map(line, emit, context) { if (context.attempt === 0) throw new Error('once'); ${BLOCK}, 1500); },`,
  ),
  'pipeline.ts': `import { job, keyValue, pipeline } from 'lisping';
    export default pipeline([
      job({ name: 'first', reduces: 2, map(line, emit) { for (const word of line.split(' ')) emit(word, 1); }, reduce(key, _, emit) { emit(key, 1); } }),
      job({ name: 'second', input: keyValue(), map([key], emit) { emit(key); } }),
    ]);`,
});

async function start(options: Parameters<typeof startLiveCluster>[0]): Promise<LiveCluster> {
  const cluster = await startLiveCluster(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}

let outputs = 0;
function startRun(cluster: LiveCluster, job: string, ...flags: string[]) {
  const output = `out-${outputs++}`;
  const args = [job, '--input', 'in', '--output', output, ...cluster.flags, ...flags];
  const started = sandbox.start('run', ...args);
  onTestFinished(() => void started.process.kill('SIGKILL'));
  let stderr = '';
  started.process.stderr?.on('data', (chunk: Buffer) => void (stderr += chunk.toString()));
  return { ...started, output, stderr: () => stderr };
}

async function logged(daemon: Daemon, event: string): Promise<Daemon['events'][number]> {
  const find = () => daemon.events.find((each) => each['event'] === event);
  await expect.poll(find, POLL).toBeDefined();
  return find()!;
}

async function statusOf({ primary, secretFile }: LiveCluster): Promise<string> {
  return (await sandbox.lisping('status', primary.address, '--secret-file', secretFile)).stdout;
}

test.each([
  ['is deleted', 'count.ts', 'lacks part-00001', (part: string) => rmSync(part)],
  ['is deleted between passes', 'pipeline.ts', 'lacks part-00001', (part: string) => rmSync(part)],
  [
    'is replaced by another of its size',
    'pipeline.ts',
    'differs from what the job committed',
    (part: string) => copyFileSync(part.replace(/1$/, '0'), part),
  ],
])('a job fails if a committed part %s', async (_what, job, message, change) => {
  const cluster = await start({ replicas: 0 });
  const flags = job === 'count.ts' ? ['--reduces', '2'] : [];
  const first = startRun(cluster, job, ...flags);
  const id = String((await logged(cluster.primary, 'job-submitted'))['job']);
  first.process.kill('SIGKILL');
  await cluster.addReplica();
  await logged(cluster.primary, 'job-ended');
  change(join(cluster.primary.dataDir, 'jobs', id, 'part-00001'));
  const attached = startRun(cluster, job, ...flags, '--attach', id, '--json');
  expect(parseJson(await attached.result)['error']).toMatchObject({
    code: 'LISPING_E_CLUSTER_CORRUPT',
    message: expect.stringContaining(message),
  });
  expect(existsSync(sandbox.file(attached.output))).toBe(false);
});

test('a run that has lost a replica succeeds, and names the replica', async () => {
  const cluster = await start({ replicas: 0, primary: { flags: ['--lease', '1'] } });
  const run = startRun(cluster, 'hangs-once.ts', '--json');
  const replica = await cluster.addReplica({ flags: ['--log-level', 'debug'] });
  await logged(replica, 'attempt-started');
  await replica.kill();
  await logged(cluster.primary, 'replica-lost');
  await cluster.addReplica();
  const result = await run.result;
  expect(result.code).toBe(0);
  expect(parseJson(result)['lostReplicas']).toContain(replica.address);
});

test('replicas that cannot reach each other are reported, and fail the job', async () => {
  const cluster = await start({ replicas: 0, primary: { flags: ['--shuffle-timeout', '6'] } });
  for (const host of [1, 2, 3]) {
    const replica = await cluster.addReplica({ flags: ['--advertise', `127.0.0.${host}:1`] });
    expect((await logged(replica, 'unreachable-endpoint'))['msg']).toContain('does not answer');
  }
  expect((await logged(cluster.primary, 'unreachable-endpoint'))['endpoint']).toBe('127.0.0.1:1');
  const { code, stderr } = await startRun(cluster, 'count.ts', '--reduces', '3').result;
  expect(stderr).toMatch(/cannot reach 127.0.0.\d:1.*Retrying on other replicas/);
  expect(stderr).toMatch(/no progress[^]*LISPING_E_SHUFFLE_STALLED[^]*--advertise/);
  expect(code).toBe(4);
});

test("replicas and clients outlast a process without the secret on the primary's port", async () => {
  const cluster = await start({ replicas: 1 });
  const replica = cluster.replicas[0]!;
  await logged(cluster.primary, 'replica-joined');
  replica.process.kill('SIGSTOP');
  const run = startRun(cluster, 'count.ts');
  await logged(cluster.primary, 'job-submitted');
  await cluster.primary.kill();
  const alert = Buffer.from([21, 3, 3, 0, 2, 2, 51]); // TLS: fatal, decrypt_error
  const impostor = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.end(alert));
  });
  await once(
    impostor.listen(Number(cluster.primary.address.split(':')[1]), '127.0.0.1'),
    'listening',
  );
  replica.process.kill('SIGCONT');
  await logged(replica, 'secret-refused');
  replica.events.length = 0;
  await replica.restart();
  await logged(replica, 'secret-refused');
  await expect.poll(run.stderr, POLL).toContain('does not have the same secret');
  await once(impostor.close(), 'close');
  await cluster.primary.start();
  expect(await run.result).toMatchObject({ code: 0 });
});

test('a queued job and a retried task say why they wait', async () => {
  const cluster = await start({ replicas: 1 });
  const hog = startRun(cluster, 'hangs.ts');
  const id = String((await logged(cluster.primary, 'job-submitted'))['job']);
  const run = startRun(cluster, 'flaky.ts');
  await expect.poll(run.stderr, POLL).toContain(`Queued behind job ${id}`);
  expect(await statusOf(cluster)).toContain(`Queued behind job ${id}`);
  hog.process.kill('SIGINT');
  const { code, stderr } = await run.result;
  expect(stderr).toMatch(/Retrying map task \d after LISPING_E_JOB_THREW: .*once/);
  expect(code).toBe(0);
});

test('a primary that was restored from a backup asks for a restart of the replicas', async () => {
  const cluster = await start({ replicas: 1 });
  const [{ primary }, replica] = [cluster, cluster.replicas[0]!];
  await logged(primary, 'replica-joined');
  await primary.kill('SIGTERM');
  cpSync(primary.dataDir, `${primary.dataDir}-backup`, { recursive: true });
  for (let restarts = 0; restarts < 2; restarts++) {
    await primary.start();
    await expect.poll(() => statusOf(cluster), POLL).toContain('idle');
    await primary.kill('SIGTERM');
  }
  rmSync(primary.dataDir, { recursive: true });
  renameSync(`${primary.dataDir}-backup`, primary.dataDir);
  await primary.start();
  const run = startRun(cluster, 'count.ts');
  await expect.poll(run.stderr, POLL).toContain(`${replica.address} follow a newer epoch`);
  expect(await statusOf(cluster)).toMatch(new RegExp(`${replica.address} +newer-epoch`));
  await logged(primary, 'newer-epoch');
  await replica.restart();
  expect(await run.result).toMatchObject({ code: 0 });
});

interface Call {
  readonly method: string;
  readonly args: readonly unknown[];
  readonly effects: readonly unknown[];
}

const CREATE = { primary: createPrimary, replica: createReplica, client: createClient };

test('the inputs recorded from a live run give the same effects on fresh state machines', async () => {
  const recordings = createSandbox({});
  onTestFinished(() => recordings.remove());
  const environment = { LISPING_RECORD: recordings.path };
  const cluster = await start({ replicas: 2, primary: { environment }, replica: { environment } });
  const args = [
    'run',
    'pipeline.ts',
    '--input=in',
    '--output=recorded',
    '--overwrite',
    ...cluster.flags,
  ];
  expect(await sandbox.lispingWithEnv(environment, ...args)).toMatchObject({ code: 0 });
  // A restart adds recovery from the journal, and registration in a new epoch.
  await cluster.primary.restart();
  expect(await sandbox.lispingWithEnv(environment, ...args)).toMatchObject({
    code: 0,
  });
  await Promise.all([cluster.primary, ...cluster.replicas].map((daemon) => daemon.kill()));

  const kinds = new Set<string>();
  for (const file of recordings.listFiles()) {
    // The last line is empty, or was cut by the kill.
    const lines = readFileSync(recordings.file(file), 'utf8').split('\n').slice(0, -1);
    const [header, ...calls] = lines.map((line): unknown => JSON.parse(line));
    const { role, options } = header as { role: keyof typeof CREATE; options: never };
    const machine: Machine = CREATE[role](options);
    for (const [index, { method, args, effects }] of (calls as Call[]).entries()) {
      Reflect.apply(Reflect.get(machine, method) as () => void, machine, args);
      const replayed = machine.effects.splice(0);
      expect(JSON.parse(JSON.stringify(replayed)), `${file}, call ${index}`).toEqual(effects);
      for (const { kind } of replayed) kinds.add(kind);
    }
  }
  expect([...kinds]).toEqual(
    expect.arrayContaining(['plan', 'journal-read', 'run-map', 'run-reduce', 'job-completed']),
  );
});
