// What an operator meets on a real cluster: a damaged part, a closed port, a lost replica, an
// impostor, and the recording of a run. Each test starts a cluster of its own.
import { once } from 'node:events';
import { copyFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createClient, createPrimary, createReplica, type Machine } from '@lisping/core/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { createSandbox, useSandbox, parseJson } from '../support/lisping.ts';
import {
  expectCorruption,
  logged,
  OPERATIONS_FILES,
  POLL,
  start,
  startRun,
} from './support/operations.ts';

const sandbox = useSandbox(OPERATIONS_FILES);

test('a job fails if a committed part is replaced by another of its size', () =>
  expectCorruption(sandbox, 'pipeline.ts', 'differs from what the job committed', (part) =>
    copyFileSync(part.replace(/1$/, '0'), part),
  ));

test('a replica and its primary warn about an advertised address that does not answer', async () => {
  const cluster = await start({ replicas: 1, replica: { flags: ['--advertise', '127.0.0.1:1'] } });
  const warning = await logged(cluster.replicas[0]!, 'unreachable-endpoint');
  expect(warning['msg']).toContain('does not answer');
  expect((await logged(cluster.primary, 'unreachable-endpoint'))['endpoint']).toBe('127.0.0.1:1');
});

test('a run that has lost a replica succeeds, and names the replica', async () => {
  const cluster = await start({ replicas: 0, primary: { flags: ['--lease', '1'] } });
  const run = startRun(sandbox, cluster, 'hangs-once.ts', '--json');
  const replica = await cluster.addReplica({ flags: ['--log-level', 'debug'] });
  await logged(replica, 'attempt-started');
  await replica.kill();
  await logged(cluster.primary, 'replica-lost');
  await cluster.addReplica();
  const result = await run.result;
  expect(result.code).toBe(0);
  expect(parseJson(result)['lostReplicas']).toContain(replica.address);
});

test("replicas and clients outlast a process without the secret on the primary's port", async () => {
  const cluster = await start({ replicas: 1 });
  const replica = cluster.replicas[0]!;
  await logged(cluster.primary, 'replica-joined');
  replica.process.kill('SIGSTOP');
  const run = startRun(sandbox, cluster, 'count.ts');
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
