// A client of the cluster with Kerberos that has a ticket but no Java. It reaches the NameNode
// through a proxy that records every token and cookie.
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { hadoopCluster, STARTING_MS, type SecureCluster } from '../../support/hadoop/index.ts';
import { jobFile, WORD_COUNT } from '../../support/jobs.ts';
import { useSandbox, type ProcessResult, type Sandbox } from '../../support/lisping.ts';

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

/**
 * Sets up the client for the tests of a file, with the sandbox's directory `in` copied to `home` in
 * HDFS.
 */
export function useTokenRecorder(name: string) {
  const home = `/user/ann/${name}-${process.pid}`;
  const sandbox = useSandbox(FILES);
  let cluster: SecureCluster;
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
  });

  return {
    home,
    sandbox,
    environment: () => environment,
    start,
    lisping,
    succeed,
    submit,
    tokens,
    validity,
    expectCanceledByYarn,
    expectNoSecrets,
  };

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

  function recorded(pattern: RegExp): string[] {
    const matches = responses.flatMap(({ text }) => [...text.matchAll(pattern)]);
    return [...new Set(matches.map((match) => match[1]!))];
  }

  /** The delegation tokens that the NameNode has issued during this test. */
  function tokens(): string[] {
    return recorded(/(?:delegation=|"Token":{"urlString":")([\w-]+)/g);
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
}
