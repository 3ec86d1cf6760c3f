// ResourceManager failover, against loopback servers that answer as Hadoop 3.4.2 does.
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { checkResourceManager } from '../src/doctor/yarn-checks.ts';
import { killWithRetry, waitUntilEnded } from '../src/submit/http/poll.ts';
import { submitApplication } from '../src/submit/http/submit-application.ts';
import { findRoute } from '../src/submit/route.ts';
import { createResourceManager } from '../src/yarn/resource-manager.ts';
import { skipSleeps } from './support/stub-server.ts';

const ID = 'application_1_1';
const APPS = '/ws/v1/cluster/apps';
const JOB = {
  state: 'RUNNING',
  mapsCompleted: 1,
  mapsTotal: 2,
  reducesCompleted: 0,
  reducesTotal: 0,
};

/** Two ResourceManagers with a shared state store. The first is active. */
async function startPair() {
  skipSleeps();
  const pair = {
    urls: [] as string[],
    active: 0 as number | null,
    /** The saved state of the application. */
    state: null as string | null,
    /** The index of the receiver of each submission. */
    submissions: [] as number[],
    /** Runs before the active one replies to a submission or a kill. */
    onWrite: (_index: number): void => undefined,
    crash: (index: number, successor: number | null): void => {
      servers[index]!.close().closeAllConnections();
      pair.active = successor;
    },
  };
  const conf = (isActive: boolean) =>
    Object.entries({
      'fs.defaultFS': 'hdfs://ns',
      'yarn.resourcemanager.ha.rm-ids': 'a,b',
      'yarn.resourcemanager.webapp.address.a': new URL(pair.urls[0]!).host,
      'yarn.resourcemanager.webapp.address.b': new URL(pair.urls[1]!).host,
      ...(isActive && {
        'dfs.ha.namenodes.ns': 'a,b',
        'dfs.namenode.http-address.ns.a': '127.0.0.1:1',
        'dfs.namenode.http-address.ns.b': '127.0.0.1:2',
      }),
    }).map(([key, value]) => ({ key, value }));
  const answer = (index: number, path: string): [status: number, body?: object] => {
    const isActive = pair.active === index;
    if (path === '/conf') return [200, { properties: conf(isActive) }];
    const clusterInfo = { hadoopVersion: '3.4.2', haState: isActive ? 'ACTIVE' : 'STANDBY' };
    if (path.endsWith('/info')) return [200, { clusterInfo }];
    if (path.startsWith('/proxy/')) return isActive ? [200, { job: JOB }] : [500];
    if (!isActive) return [307];
    if (path.endsWith('/new-application')) {
      return [200, { 'application-id': ID, 'maximum-resource-capability': { memory: 1 } }];
    }
    if (path === APPS) pair.submissions.push(index);
    if (path === APPS || path.endsWith('/state')) {
      pair.onWrite(index);
      return [pair.state === 'KILLED' ? 200 : 202];
    }
    const app = { state: pair.state, finalStatus: 'UNDEFINED', queue: 'default' };
    return pair.state === null ? [404] : [200, { app }];
  };
  const servers = [0, 1].map((index) =>
    http.createServer(({ url = '' }, response) => {
      const [status, body] = answer(index, new URL(url, 'http://here').pathname);
      if (status === 307 && pair.active !== null) {
        response.setHeader('Location', pair.urls[pair.active] + url);
      }
      response.writeHead(status).end(JSON.stringify(body));
    }),
  );
  for (const server of servers) {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    pair.urls.push(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    onTestFinished(() => server.close().closeAllConnections());
  }
  return pair;
}

/** Connects to the first ResourceManager only, and learns the other from it. */
async function track(urls: readonly string[], onWait?: (note: string) => void) {
  const resourceManager = createResourceManager({ resourceManager: urls[0]!, user: 'ann', onWait });
  await resourceManager.configuration();
  return {
    resourceManager,
    history: { readEnding: async () => null },
    application: ID,
    onProgress: () => undefined,
    onNote: () => undefined,
  };
}

const ROUTE = { via: 'http', nameNodes: [], user: 'ann', properties: {}, environment: {} } as const;

test('reads the HDFS settings from the active one when a standby is named', async () => {
  const { urls } = await startPair();
  const options = { ...ROUTE, resourceManager: urls[1]! };
  expect((await findRoute(options)).nameNodes).toEqual([
    'http://127.0.0.1:1',
    'http://127.0.0.1:2',
  ]);
  const named = await findRoute({ ...options, nameNodes: ['http://127.0.0.1:2'] });
  expect(named.nameNodes).toEqual(['http://127.0.0.1:2', 'http://127.0.0.1:1']);
});

test('follows a redirect without having read the configuration', async () => {
  const { urls } = await startPair();
  const yarn = createResourceManager({ resourceManager: urls[1]!, user: 'ann' });
  expect(await yarn.newApplication()).toMatchObject({ id: ID });
  expect(yarn.service.url).toBe(urls[0]);
});

test('skips a dead one in the list, and fails at once if all are dead', async () => {
  const pair = await startPair();
  const options = { ...ROUTE, resourceManager: pair.urls.join(',') };
  pair.crash(0, 1);
  expect(await findRoute(options)).toMatchObject({ application: { id: ID } });
  pair.crash(1, null);
  await expect(findRoute(options)).rejects.toThrow(/is unreachable .*, .* is unreachable/);
});

test('the wait for an active one ends with a timeout or an interruption', async () => {
  const pair = await startPair();
  pair.crash(0, null);
  const options = { ...ROUTE, resourceManager: pair.urls[1]! };
  await expect(findRoute({ ...options, failoverTimeoutMs: 50 })).rejects.toThrow(
    `No ResourceManager is active: ${pair.urls[1]} is in standby, ${pair.urls[0]} is unreachable (ECONNREFUSED)`,
  );
  const stop = new AbortController();
  await expect(
    findRoute({ ...options, stop: stop.signal, onWait: () => stop.abort() }),
  ).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED' });
});

test('reports progress again after a failover', async () => {
  const pair = await startPair();
  pair.state = 'RUNNING';
  const notes: string[] = [];
  const tracked = await track(pair.urls, (note) => {
    notes.push(note);
    pair.active = 1;
  });
  const onProgress = (): void => {
    if (pair.active === 0) pair.crash(0, null);
    else pair.state = 'FINISHED';
  };
  expect(await waitUntilEnded({ ...tracked, onProgress })).toMatchObject({ state: 'FINISHED' });
  expect(notes).toEqual([
    expect.stringMatching(/^No ResourceManager is active: .* Waiting up to 120 s for a failover$/),
    `Continuing with ${pair.urls[1]}`,
  ]);
});

for (const given of [
  { isSaved: true, isAnswered: false, isRecoverable: true, submissions: [0] },
  { isSaved: false, isAnswered: false, isRecoverable: true, submissions: [0, 1] },
  { isSaved: false, isAnswered: true, isRecoverable: true, submissions: [0, 1] },
  { isSaved: false, isAnswered: true, isRecoverable: false, submissions: [0] },
]) {
  const { isSaved, isAnswered, isRecoverable, submissions } = given;

  test(`a failover during the submission: ${JSON.stringify(given)}`, async () => {
    const pair = await startPair();
    pair.onWrite = (index) => {
      if (index === 1 || isSaved) pair.state = 'ACCEPTED';
      if (index === 0 && !isAnswered) pair.crash(0, 1);
      pair.active = 1;
    };
    const options = { isRecoverable, isKilled: () => false, onReceived: () => Promise.resolve() };
    const outcome = await submitApplication(await track(pair.urls), {}, options);
    expect(outcome).toMatchObject(
      isRecoverable ? { state: 'ACCEPTED' } : { code: 'LISPING_E_YARN' },
    );
    expect(pair.submissions).toEqual(submissions);
  });
}

test('repeats a kill that was accepted but lost in a failover', async () => {
  const pair = await startPair();
  pair.onWrite = (index) => {
    if (index === 1) pair.state = 'KILLED';
    pair.active = 1;
  };
  await killWithRetry(await track(pair.urls), () => false);
  expect(pair.state).toBe('KILLED');
});

test('the doctor names the active one, and warns if the other is down', async () => {
  const pair = await startPair();
  const [first, second] = pair.urls;
  const check = () =>
    checkResourceManager(createResourceManager({ resourceManager: second!, user: 'ann' }));
  expect(await check()).toBe(`${first}, Hadoop 3.4.2; ${second} is standby`);
  pair.crash(0, 1);
  expect(await check()).toMatchObject({
    message: `${second}, Hadoop 3.4.2; ${first} is unavailable`,
  });
});
