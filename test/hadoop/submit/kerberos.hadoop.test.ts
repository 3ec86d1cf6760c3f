// A job on YARN, and the delegation tokens of other commands, on a cluster with Kerberos.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { poll } from '../support/failures/fixture.ts';
import { parseJson, type Sandbox } from '../../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../../support/live-cluster.ts';
import { useTokenRecorder } from '../support/token-recorder.ts';

const REJECTED_TOKEN = {
  code: 'LISPING_E_HDFS_DENIED',
  message: expect.stringContaining('the delegation token was canceled, has expired or is invalid'),
  hint: expect.stringContaining('Run `kinit`'),
};

const {
  home,
  sandbox,
  environment,
  start,
  lisping,
  succeed,
  submit,
  tokens,
  validity,
  expectCanceledByYarn,
  expectNoSecrets,
} = useTokenRecorder('tokens');
const remote = ['--input', `hdfs://${home}/in`];

test('a word count gives the bytes of a local run', async () => {
  const result = await submit('count.ts', 'in', 'counts', '--fetch', 'counts');
  expect(parseJson(result)).toMatchObject({ via: 'http', warnings: [] });
  expect(sandbox.readDirectory('counts')).toEqual(sandbox.readDirectory('expected'));
  await expectCanceledByYarn(2);
});

test('a local run reads with one token, and cancels it even if the job fails', async () => {
  await succeed('run', 'count.ts', ...remote, '--split-bytes', '100000', '--output', 'local');
  expect(sandbox.readDirectory('local')).toEqual(sandbox.readDirectory('expected'));
  expect(await validity()).toEqual([false]);
  expect((await lisping('run', 'bad.ts', ...remote, '--output', 'failed')).code).toBe(1);
  expect(await validity()).toEqual([false, false]);
});

test('Ctrl-C cancels the token of `hdfs cat`, and using it then is a clear error', async () => {
  const { process: child, result } = start('hdfs', 'cat', `${home}/in/b`);
  child.stdout!.pause();
  await poll(() => child.stdout!.readableLength > 0 || undefined);
  expect(await validity()).toEqual([true]);
  child.kill('SIGINT');
  await poll(async () => !(await validity())[0] || undefined);
  child.stdout!.resume();
  expect((await result).code).toBe(130);

  const withToken = { ...environment(), LISPING_HDFS_TOKEN: tokens()[0]! };
  const listed = await sandbox.lispingWithEnv(withToken, 'hdfs', 'ls', home, '--json');
  expect(parseJson(listed)).toMatchObject({ error: REJECTED_TOKEN });
  expectNoSecrets(listed.stdout + listed.stderr);
});

test('a DataNode that is unreachable is reported without its URL', async () => {
  const hosts = { ...environment(), LISPING_HDFS_HOSTS: 'localhost=localhost:1' };
  const failed = await sandbox.lispingWithEnv(hosts, 'hdfs', 'get', `${home}/in/a`, 'copy');
  expect(failed.stderr).toContain('The DataNode is unreachable');
  expectNoSecrets(failed.stdout + failed.stderr);
  expect(await validity()).toEqual([false]);
});

test('replicas without a ticket finish a job whose client and primary were killed', async () => {
  const live = await startLive();
  const command = ['run', 'count.ts', ...remote, ...live.flags, '--output', 'live'];
  const interrupted = await startWaiting(command);
  interrupted.process.kill('SIGINT');
  expect((await interrupted.result).code).toBe(130);
  expect(await validity()).toEqual([false]);

  const detached = await startWaiting(command);
  detached.process.kill('SIGKILL');
  const [, job] = /as job (\S+)/.exec((await detached.result).stderr)!;
  await live.primary.restart();
  expect(await validity()).toEqual([false, true]);
  const file = join(live.primary.dataDir, 'credentials', job!);
  expect(statSync(file).mode & 0o777).toBe(0o600);

  await live.addReplica();
  await succeed(...command, '--attach', job!);
  expect(sandbox.readDirectory('live')).toEqual(sandbox.readDirectory('expected'));
  expect(await validity()).toEqual([false, false]);
  await succeed('status', live.primary.address, '--secret-file', live.secretFile, '--json');
  for (const daemon of [live.primary, ...live.replicas]) {
    const { stdout, stderr } = (await daemon.kill())!;
    expectNoSecrets(JSON.stringify(daemon.events) + stdout + stderr);
    for (const entry of readdirSync(daemon.dataDir, { recursive: true, withFileTypes: true })) {
      if (!entry.isFile()) continue;
      const text = readFileSync(join(entry.parentPath, entry.name), 'latin1');
      expect(tokens().filter((token) => text.includes(token))).toEqual([]);
    }
  }
});

/** Starts a primary. Replicas that are added to it have no ticket. */
async function startLive(): Promise<LiveCluster> {
  const { env } = await hadoopCluster({ secure: true });
  const noTicket = { ...env, KRB5CCNAME: `FILE:${sandbox.file('no-ticket')}` };
  const live = await startLiveCluster({ replicas: 0, replica: { environment: noTicket } });
  onTestFinished(() => live.stop());
  return live;
}

/** Starts `run --on`, and resolves once the primary has its job. */
async function startWaiting(command: string[]): Promise<ReturnType<Sandbox['start']>> {
  const running = start(...command);
  let stderr = '';
  running.process.stderr!.on('data', (chunk: Buffer) => void (stderr += chunk.toString()));
  await poll(() => /Waiting for a replica|^error/m.test(stderr) || undefined);
  expect(stderr).toContain('Waiting for a replica');
  return running;
}
