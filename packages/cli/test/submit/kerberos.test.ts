// Jobs and delegation tokens on a kerberized cluster, from a client that has a ticket but no Java.
// The NameNode is reached through a proxy that records every token and cookie.
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type SecureCluster,
} from '@lisping/test-support/hadoop';
import { poll } from '../support/failures/fixture.ts';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { createSandbox, parseJson, type ProcessResult, type Sandbox } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';

const FILES = {
  'in/a': 'one\none two\n',
  'in/b': 'two three\n'.repeat(50_000), // more than a pipe holds
  'count.ts': WORD_COUNT,
  'bad.ts': jobFile(`map(line) { if (line === 'one two') throw new Error('not for us'); },`),
  'pipeline.ts': `import { job, keyValue, pipeline, sum } from 'lisping';
import count from './count.ts';
export default pipeline([count, job({
  input: keyValue(),
  map([, times], emit) { emit(String(times), 1); },
  reduce(times, ones, emit) { emit(times, sum(ones)); },
})]);`,
};
const REJECTED_TOKEN = {
  code: 'LISPING_E_HDFS_DENIED',
  message: expect.stringContaining('the delegation token was canceled, has expired or is invalid'),
  hint: expect.stringContaining('Run `kinit`'),
};

describe.skipIf(skipReason({ secure: true }) !== null)(
  'with Kerberos',
  { timeout: 300_000 },
  () => {
    const home = `/user/ann/tokens-${process.pid}`;
    const remote = ['--input', `hdfs://${home}/in`];
    let cluster: SecureCluster;
    let sandbox: Sandbox;
    let environment: Record<string, string>;
    /** What the NameNode has sent on each connection during this test. */
    let responses: { text: string }[] = [];
    const proxy = createServer((client) => {
      const server = connect(Number(new URL(cluster.nameNode).port), 'localhost');
      const received = { text: '' };
      responses.push(received);
      server.on('data', (chunk: Buffer) => void (received.text += chunk.toString('latin1')));
      client.on('error', () => server.destroy()).pipe(server);
      server.on('error', () => client.destroy()).pipe(client);
    });

    beforeAll(async () => {
      cluster = await hadoopCluster({ secure: true });
      sandbox = createSandbox(FILES);
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      environment = {
        ...cluster.env,
        LISPING_NAMENODE: `http://localhost:${(proxy.address() as AddressInfo).port}`,
        LISPING_DEBUG: '1',
        PATH: sandbox.path,
        JAVA_HOME: '',
        HADOOP_HOME: '',
      };
      await succeed('hdfs', 'mkdir', `${home}/in`);
      await succeed('hdfs', 'put', 'in/a', 'in/b', `${home}/in`);
      await succeed('run', 'count.ts', '--input', 'in', '--output', 'expected');
    }, STARTING_MS);

    beforeEach(() => void (responses = []));

    afterAll(async () => {
      await succeed('hdfs', 'rm', home, '--recursive');
      proxy.close();
      sandbox.remove();
    });

    // The pipeline below starts with the same job.
    if (RUNS_ALL_CASES)
      test('a word count gives the bytes of a local run', async () => {
        const result = await submit('count.ts', 'in', 'counts', '--fetch', 'counts');
        expect(parseJson(result)).toMatchObject({ via: 'http', warnings: [] });
        expect(sandbox.readDirectory('counts')).toEqual(sandbox.readDirectory('expected'));
        await expectCanceledByYarn(2);
      });

    test('a pipeline gives the bytes of a local run, with a token for each pass', async () => {
      const result = await submit('pipeline.ts', 'in/a', 'piped', '--fetch', 'piped');
      expect(parseJson(result)).toMatchObject({ via: 'http', warnings: [] });
      await succeed('run', 'pipeline.ts', '--input', 'in/a', '--output', 'piped-locally');
      expect(sandbox.readDirectory('piped')).toEqual(sandbox.readDirectory('piped-locally'));
      await expectCanceledByYarn(3);
    });

    test('explains a mapper that throws', async () => {
      const oneAttempt = ['--property', 'mapreduce.map.maxattempts=1'];
      expect(parseJson(await submit('bad.ts', 'in/a', 'bad', ...oneAttempt))).toMatchObject({
        error: {
          code: 'LISPING_E_JOB_THREW',
          where: { file: 'bad.ts', line: 4 },
          record: { input: `${home}/in/a`, offset: 4, text: 'one two' },
        },
      });
      await expectCanceledByYarn(2);
    });

    test('cancels the token of an application that YARN rejects', async () => {
      const renewer = ['--property', 'yarn.resourcemanager.principal=bob'];
      expect(parseJson(await submit('count.ts', 'in', 'rejected', ...renewer))).toMatchObject({
        error: { code: 'LISPING_E_YARN', hint: expect.stringContaining('could not renew') },
      });
      expect(await validity()).toEqual([false, false]);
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

      const withToken = { ...environment, LISPING_HDFS_TOKEN: tokens()[0]! };
      const listed = await sandbox.lispingWithEnv(withToken, 'hdfs', 'ls', home, '--json');
      expect(parseJson(listed)).toMatchObject({ error: REJECTED_TOKEN });
      expectNoSecrets(listed.stdout + listed.stderr);
    });

    test('a DataNode that is unreachable is reported without its URL', async () => {
      const hosts = { ...environment, LISPING_HDFS_HOSTS: 'localhost=localhost:1' };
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

    function start(...args: string[]): ReturnType<Sandbox['start']> {
      return sandbox.startWithEnv(environment, ...args);
    }

    /** Runs a command, and checks that it prints no secrets. */
    async function lisping(...args: string[]): Promise<ProcessResult> {
      const result = await start(...args).result;
      expectNoSecrets(result.stdout + result.stderr);
      return result;
    }

    async function succeed(...args: string[]): Promise<void> {
      const { code, stdout, stderr } = await lisping(...args);
      expect(code, stdout + stderr).toBe(0);
    }

    function submit(
      job: string,
      input: string,
      output: string,
      ...flags: string[]
    ): Promise<ProcessResult> {
      const paths = ['--input', `${home}/${input}`, '--output', `${home}/${output}`];
      const at = ['--resource-manager', cluster.resourceManager];
      return lisping('submit', job, ...at, ...paths, '--json', ...flags);
    }

    /** Starts a primary. Replicas that are added to it have no ticket. */
    async function startLive(): Promise<LiveCluster> {
      const noTicket = { ...cluster.env, KRB5CCNAME: `FILE:${sandbox.file('no-ticket')}` };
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

    function recorded(pattern: RegExp): string[] {
      const matches = responses.flatMap(({ text }) => [...text.matchAll(pattern)]);
      return [...new Set(matches.map((match) => match[1]!))];
    }

    /** The tokens that the NameNode has issued during this test. */
    function tokens(): string[] {
      return recorded(/(?:delegation=|"urlString":")([\w-]+)/g);
    }

    /** Whether the NameNode accepts each of them. */
    function validity(): Promise<boolean[]> {
      const url = `${cluster.nameNode}/webhdfs/v1/?op=GETFILESTATUS&delegation=`;
      return Promise.all(tokens().map(async (token) => (await fetch(url + token)).ok));
    }

    /** One of the tokens is the client's own. YARN cancels the others a few seconds after the end. */
    async function expectCanceledByYarn(count: number): Promise<void> {
      expect(tokens()).toHaveLength(count);
      await expect.poll(validity, { timeout: 120_000, interval: 500 }).not.toContain(true);
    }

    function expectNoSecrets(text: string): void {
      const joined = text.replaceAll(/\s+/g, ''); // messages are wrapped
      const signatures = recorded(/hadoop\.auth="[^"]*&s=([^"]+)/g);
      for (const secret of [...tokens(), ...signatures]) expect(joined).not.toContain(secret);
      expect(joined).not.toMatch(/hadoop\.auth|&s=|delegation=|namenoderpcaddress/);
    }
  },
);
