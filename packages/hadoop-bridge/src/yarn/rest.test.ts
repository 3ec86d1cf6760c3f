// Every YARN request must carry `user.name`, because a cluster may reject anonymous requests.
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { PROGRESS_COUNTER } from '../streaming/reporter.ts';
import { fetchLog, historyServerAt } from './container-log.ts';
import { fetchProgress } from './mapreduce-job.ts';
import { createResourceManager } from './resource-manager.ts';
import { request } from './rest.ts';
import { waitForContainerExit } from './running-container.ts';

const COUNTER = { name: 'n', totalCounterValue: 3, mapCounterValue: 1, reduceCounterValue: 2 };
const RUNNING_JOB = {
  mapsCompleted: 1,
  mapsRunning: 1,
  mapsTotal: 2,
  mapProgress: 80,
  reducesCompleted: 0,
  reducesTotal: 3,
  reduceProgress: 10,
};
const RESPONSES: Readonly<Record<string, unknown>> = {
  '/ws/v1/node/containers/c/logs/stderr': 'LogContents:\nwhy\nEnd of LogType:stderr',
  '/ws/v1/node/containers/c': { container: { state: 'DONE' } },
  '/proxy/application_1_1/ws/v1/mapreduce/jobs/job_1_1': {
    job: { state: 'RUNNING', mapsCompleted: 1, mapsTotal: 2, reducesCompleted: 0, reducesTotal: 3 },
  },
  '/proxy/application_1_2/ws/v1/mapreduce/jobs/job_1_2': { job: RUNNING_JOB },
  '/proxy/application_1_2/ws/v1/mapreduce/jobs/job_1_2/counters': { jobCounters: {} },
  '/proxy/application_1_3/ws/v1/mapreduce/jobs/job_1_3': { job: RUNNING_JOB },
  // Hadoop 3.5 writes a list of one as a bare object.
  '/proxy/application_1_3/ws/v1/mapreduce/jobs/job_1_3/counters': {
    jobCounters: {
      counterGroup: {
        counterGroupName: PROGRESS_COUNTER.group,
        counter: { ...COUNTER, name: PROGRESS_COUNTER.name, totalCounterValue: 120 },
      },
    },
  },
};

/** One stub that serves as every server of the cluster. */
const server = http.createServer(({ url = '' }, response) => {
  const { pathname, searchParams } = new URL(url, 'http://here');
  if (searchParams.get('user.name') !== 'ann & co') return response.writeHead(401).end();
  const body = RESPONSES[pathname];
  return response.end(typeof body === 'string' ? body : JSON.stringify(body));
});
let here = '';

async function listening(one: http.Server): Promise<string> {
  await new Promise<void>((resolve) => one.listen(0, '127.0.0.1', resolve));
  // The cast is safe: a TCP server always has an AddressInfo.
  const { port } = one.address() as AddressInfo;
  return `http://127.0.0.1:${port}`;
}

beforeAll(async () => void (here = await listening(server)));
afterAll(() => {
  server.close();
  server.closeAllConnections();
});

test('sends the user name to the NodeManagers', async () => {
  const service = historyServerAt(here, 'ann & co');
  const container = { node: new URL(here).host, container: 'c' };
  expect(await fetchLog(container, 'stderr', service)).toEqual(['why']);
  await waitForContainerExit(container, service);
});

test('reaches the application master through the ResourceManager', async () => {
  const { service } = createResourceManager({ resourceManager: here, user: 'ann & co' });
  const progress = await fetchProgress(service, 'application_1_1');
  expect(progress).toMatchObject({ maps: { done: 1, total: 2 }, reduces: { done: 0, total: 3 } });
});

test.each([
  ["Hadoop's figure", '1_2', 0.8],
  ['the counter of mappers that read their own splits', '1_3', 0.6],
])('takes the progress of running tasks from %s', async (_, id, fraction) => {
  const { service } = createResourceManager({ resourceManager: here, user: 'ann & co' });
  const progress = await fetchProgress(service, `application_${id}`);
  expect(progress).toMatchObject({ maps: { fraction }, reduces: { fraction: 0.1 } });
});

test('sends the user and the password of a URL as Basic authentication', async () => {
  const proxy = http.createServer(({ headers }, response) => response.end(headers.authorization));
  onTestFinished(() => void proxy.close());
  const url = (await listening(proxy)).replace('//', '//ann:p%40w@');
  const { text } = await request(historyServerAt(url, 'ann'), { path: '/' });
  expect(text).toBe(`Basic ${btoa('ann:p@w')}`);
});
