// SPNEGO against a real KDC and a cluster with Kerberos. These tests submit no job.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Lisping from 'lisping';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  freePorts,
  hadoopCluster,
  STARTING_MS,
  type SecureCluster,
} from '../../support/hadoop/index.ts';
import { WORD_COUNT } from '../../support/jobs.ts';
import { listen } from '../../support/listen.ts';
import { useSandbox, parseJson, type ProcessResult } from '../../support/lisping.ts';

type Environment = Readonly<Record<string, string>>;

/** Each environment leaves only one way to authenticate. */
const GSSAPI = { PATH: '' };
const CURL = { NODE_OPTIONS: '--no-addons' };

const sandbox = useSandbox({ a: 'first\n', b: 'second\n', 'word.ts': WORD_COUNT });

/** Forwards connections to the port of `url`, and records what the clients send. */
async function recordingProxy(url: string): Promise<{ port: number; sent: () => string }> {
  let sent = '';
  const proxy = createServer((client) => {
    const server = connect(Number(new URL(url).port), '127.0.0.1');
    client.on('data', (chunk) => (sent += chunk.toString('latin1')));
    client.on('error', () => server.destroy()).pipe(server);
    server.on('error', () => client.destroy()).pipe(client);
  });
  return { port: await listen(proxy), sent: () => sent };
}

function expectError(result: ProcessResult, message: string, command: string): void {
  expect(parseJson(result)['error']).toMatchObject({
    code: 'LISPING_E_KERBEROS',
    message: expect.stringContaining(message),
    hint: expect.stringContaining(command),
  });
  expect(result).toMatchObject({ code: 4, stderr: '' });
}

describe('on a cluster with Kerberos', () => {
  let cluster: SecureCluster;
  let expired: Environment;
  beforeAll(async () => {
    cluster = await hadoopCluster({ secure: true });
    expired = await cluster.kerberos.logIn('ann', '2s');
  }, STARTING_MS);

  const start = (environment: Environment, ...args: string[]): ReturnType<typeof sandbox.start> =>
    sandbox.startWithEnv(
      {
        ...cluster.env,
        LISPING_NAMENODE: cluster.nameNode,
        HADOOP_USER_NAME: 'ignored',
        ...environment,
      },
      ...args,
      ...(args[0] === 'hdfs' ? [] : ['--resource-manager', cluster.resourceManager]),
    );
  const lisping = async (environment: Environment, ...args: string[]): Promise<ProcessResult> =>
    await start(environment, ...args).result;
  const ls = (environment: Environment): Promise<ProcessResult> =>
    lisping(environment, 'hdfs', 'ls', '/', '--json');
  const noTicket = { KRB5CCNAME: sandbox.file('no-ticket') };

  /** A new login, which has no service ticket yet and looks for the KDC at `port`. */
  async function withKdcAt(port: number | undefined): Promise<Environment> {
    const { config, kdc } = cluster.kerberos;
    const KRB5_CONFIG = sandbox.file(`krb5-${port}.conf`);
    writeFileSync(KRB5_CONFIG, readFileSync(config, 'utf8').replace(kdc, `127.0.0.1:${port}`));
    return { ...(await cluster.kerberos.logIn('ann')), KRB5_CONFIG };
  }

  describe.each([
    ['GSSAPI', GSSAPI],
    ['curl', CURL],
  ])('through %s', (name, way) => {
    test("files round-trip in the Kerberos user's home directory", async () => {
      const directory = `${name}-${process.pid}`;
      const hdfs = (...args: string[]): Promise<ProcessResult> => lisping(way, 'hdfs', ...args);
      expect(parseJson(await hdfs('put', 'a', directory, '--json'))['files']).toMatchObject([
        { to: `/user/ann/${directory}` },
      ]);
      expect(await hdfs('cat', directory)).toMatchObject({ code: 0, stdout: 'first\n' });
      expect(await hdfs('rm', directory)).toMatchObject({ code: 0, stderr: '' });
    });

    test('explains a missing ticket', async () => {
      expectError(await ls({ ...way, ...noTicket }), 'you have no ticket', 'kinit');
    });

    test('explains an expired ticket', async () => {
      const klist = (): unknown =>
        spawnSync('klist', ['-s'], { env: { ...process.env, ...expired } }).status;
      await expect.poll(klist, { timeout: 20_000 }).toBe(1);
      // klist calls a ticket expired in its last second, in which the library still uses it.
      await sleep(1000);
      expectError(await ls({ ...way, ...expired }), 'your ticket has expired', 'kinit');
    });

    test('explains an unreachable KDC', async () => {
      const [closed] = await freePorts(1);
      const result = await ls({ ...way, ...(await withKdcAt(closed)) });
      expectError(result, 'the KDC is unreachable (Cannot contact', 'kvno HTTP/localhost');
    });

    test('explains an unknown service principal', async () => {
      const LISPING_NAMENODE = cluster.nameNode.replace('localhost', '127.0.0.1');
      const result = await ls({ ...way, LISPING_NAMENODE });
      expectError(result, 'does not know the service principal HTTP/127.0.0.1', 'kvno');
    });
  });

  test('says what to install if there is no way to authenticate', async () => {
    expectError(await ls({ ...GSSAPI, ...CURL }), 'curl is not installed', 'npm install koffi');
  });

  test('does not fall back to curl if the GSSAPI process crashes', async () => {
    const NODE_OPTIONS = '--import=data:text/javascript,process.send&&process.kill(process.pid,9)';
    expectError(await ls({ NODE_OPTIONS }), 'GSSAPI process crashed (SIGKILL)', 'KRB5_TRACE');
  });

  test('each call of run() and submit() authenticates as the user at that time', async () => {
    const { run, submit } = createRequire(import.meta.url)('lisping') as typeof Lisping;
    onTestFinished(() => void vi.unstubAllEnvs());
    const file = sandbox.file('word.ts');
    const { nameNode, resourceManager } = cluster;
    // The input is missing, so no job runs. The error of submit() names the home directory.
    const errorsWith = (login: Environment): Promise<unknown[]> => {
      for (const [name, value] of Object.entries(login)) vi.stubEnv(name, value);
      const calls = [
        run(file, { input: 'hdfs:///missing', nameNode }),
        submit(file, { input: 'missing', output: 'out', nameNode, resourceManager }),
      ];
      return Promise.all(calls.map((call) => call.catch(String)));
    };
    const [ann, bob] = [await cluster.kerberos.logIn('ann'), await cluster.kerberos.logIn('bob')];
    const [asAnn, asBob] = await Promise.all([errorsWith(ann), errorsWith(bob)]);
    expect(asAnn).toEqual([
      expect.stringContaining('/missing'),
      expect.stringContaining('/user/ann'),
    ]);
    expect(asBob).toEqual([
      expect.stringContaining('/missing'),
      expect.stringContaining('/user/bob'),
    ]);
    const withoutTicket = expect.stringContaining('you have no ticket');
    expect(await errorsWith(noTicket)).toEqual([withoutTicket, withoutTicket]);
  });

  test('accepts a real token, but not a truncated one', async () => {
    const url = `${cluster.nameNode}/webhdfs/v1/?op=GETDELEGATIONTOKEN`;
    const { stdout } = spawnSync('curl', ['-s', '--negotiate', '-u', ':', url], {
      env: { ...process.env, ...cluster.env },
      encoding: 'utf8',
    });
    const token = /"urlString":"(.*?)"/.exec(stdout)![1]!;
    expect(await ls({ ...noTicket, LISPING_HDFS_TOKEN: token })).toMatchObject({ code: 0 });
    const truncated = await ls({ LISPING_HDFS_TOKEN: token.slice(0, -4) });
    expect(truncated.stdout).toContain('LISPING_HDFS_TOKEN is malformed or truncated');
  });

  test('reports a denied permission as such, also in the response to a token', async () => {
    const bob = await cluster.kerberos.logIn('bob');
    const result = await lisping(bob, 'hdfs', 'mkdir', '/user/ann/from-bob', '--json');
    expect(parseJson(result)['error']).toMatchObject({ code: 'LISPING_E_HDFS_DENIED' });
  });

  test('negotiates once with the NameNode, and sends a DataNode no token or cookie', async () => {
    const path = `/user/ann/once-${process.pid}`;
    await lisping({}, 'hdfs', 'put', 'a', path);
    const located = `${cluster.nameNode}/webhdfs/v1${path}?op=OPEN`;
    const curl = ['-s', '--negotiate', '-u', ':', '-w', '%{redirect_url}', '-o', 'body', located];
    const { stdout: redirect } = spawnSync('curl', curl, {
      cwd: sandbox.path,
      env: { ...process.env, ...cluster.env },
      encoding: 'utf8',
    });
    const nameNode = await recordingProxy(cluster.nameNode);
    const dataNode = await recordingProxy(redirect);
    const proxied = {
      LISPING_NAMENODE: `http://localhost:${nameNode.port}`,
      LISPING_HDFS_HOSTS: `${new URL(redirect).host}=localhost:${dataNode.port}`,
    };
    expect((await lisping(proxied, 'hdfs', 'put', 'b', path, '--overwrite')).code).toBe(0);
    expect(nameNode.sent().match(/^Authorization:/gm)).toHaveLength(1);
    expect(dataNode.sent()).toContain('second');
    expect(dataNode.sent()).not.toMatch(/^(Authorization|Cookie):/m);
    await lisping({}, 'hdfs', 'rm', path);
  });

  test.each([
    ['sends no reply token', 200, 'Negotiate', 'did not prove that it is HTTP/localhost'],
    // "Accept completed", with no proof.
    ['forges its reply token', 200, 'Negotiate oRQwEqADCgEAoQsGCSqGSIb3EgECAg==', 'did not prove'],
    ['rejects the token', 403, 'Negotiate', 'it rejected your ticket'],
  ])('fails if a server %s', async (_, status, reply, message) => {
    const server = createHttpServer(({ headers }, response) => {
      const isFirst = headers.authorization === undefined;
      response.writeHead(isFirst ? 401 : status, {
        'WWW-Authenticate': isFirst ? 'Negotiate' : reply,
      });
      response.end('{"boolean":true}');
    });
    const LISPING_NAMENODE = `http://localhost:${await listen(server)}`;
    expectError(await lisping({ LISPING_NAMENODE }, 'hdfs', 'mkdir', '/a', '--json'), message, '');
  });

  test.each([
    ['hdfs', 'mkdir', 'a'],
    ['doctor'],
    ['submit', 'word.ts', '--input', 'a', '--output', 'b'],
  ])('Ctrl-C ends %s and its wait for a silent KDC', async (...args) => {
    const kdc = createServer();
    const connected = new Promise<Socket>((resolve) => kdc.once('connection', resolve));
    const { process: child, result } = start(await withKdcAt(await listen(kdc)), ...args);
    const closed = once((await connected).resume(), 'close');
    child.kill('SIGINT');
    expect(await result).toMatchObject({ code: 130 });
    expect((await result).stderr).not.toContain('may remain');
    await closed;
  });

  test('doctor passes its checks as the Kerberos user', async () => {
    const result = await lisping({}, 'doctor', 'word.ts', '--no-trial');
    expect(result).toMatchObject({ code: 0, stderr: '' });
    expect(result.stdout).toMatch(/kerberos +Authenticated as ann@LISPING\.TEST/);
    expect(result.stdout).toContain('ann can write to /user/ann');
  });

  test('doctor reports a missing ticket once', async () => {
    const result = await lisping(noTicket, 'doctor', '--json');
    expectError(result, 'you have no ticket', 'kinit');
    expect(result.stdout.match(/"state": "failed"/g)).toHaveLength(1);
    expect(parseJson(result)['checks']).toContainEqual(
      expect.objectContaining({ name: 'kerberos', state: 'failed' }),
    );
  });
});
