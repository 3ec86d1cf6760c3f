// The clients of the ResourceManager, the NodeManagers and the history server, against scripted
// answers. Optional members are left out, as some versions and schedulers do.
import { describe, expect, test } from 'vitest';
import {
  serveStub,
  skipSleeps,
  type StubReply,
  type StubRequest,
} from '../../test/support/stub-server.ts';
import { fetchLog } from './container-log.ts';
import { Failover } from './failover.ts';
import { fetchProgress } from './mapreduce-job.ts';
import { createResourceManager } from './resource-manager.ts';
import { waitForContainerExit } from './running-container.ts';

/** Starts a server that gives each reply in turn, and then repeats the last. */
async function answering(...replies: StubReply[]) {
  const requests: StubRequest[] = [];
  const url = await serveStub((request) => {
    requests.push(request);
    return replies[requests.length - 1] ?? replies.at(-1)!;
  });
  const yarn = createResourceManager({ resourceManager: `${url}/`, user: 'ann' });
  return { yarn, requests, node: new URL(url).host };
}

describe('the ResourceManager', () => {
  test('gets a submission as JSON, with the header that CSRF protection requires', async () => {
    const { yarn, requests } = await answering([202]);
    expect(await yarn.submit({ name: 'é' })).toBeNull();
    expect(requests).toMatchObject([
      {
        method: 'POST',
        target: '/ws/v1/cluster/apps?user.name=ann',
        body: Buffer.from('{"name":"é"}'),
        headers: {
          accept: 'application/json',
          'content-type': 'application/json',
          'x-xsrf-header': expect.any(String),
        },
      },
    ]);
  });

  test('has rejected a submission after a 4xx, but may have it after any other answer', async () => {
    const rejection = { RemoteException: { message: 'No\n  queue' } };
    const { yarn } = await answering([400, rejection], [499], [500], [200]);
    expect((await yarn.submit({}))?.message).toMatch(
      /rejected the application: HTTP 400 No queue$/,
    );
    expect(await yarn.submit({})).toMatchObject({ code: 'LISPING_E_YARN' });
    await expect(yarn.submit({})).rejects.toThrow('HTTP 500');
    await expect(yarn.submit({})).rejects.toThrow('HTTP 200');
  });

  test.each([401, 403, 404, 405, 500])(
    'suggests --via cli unless %i is its own fault',
    async (status) => {
      const { yarn } = await answering([status]);
      const hint = status === 500 ? expect.not : expect;
      await expect(yarn.newApplication()).rejects.toMatchObject({
        hint: hint.stringContaining('--via cli'),
      });
    },
  );

  test('does not know an application only if it says so', async () => {
    const app = { state: 'NEW', finalStatus: 'UNDEFINED', queue: 'a' };
    const { yarn } = await answering([200, { app }], [404], [403], [200, '<html>']);
    expect(await yarn.application('a')).toEqual({ ...app, diagnostics: '' });
    expect(await yarn.application('a')).toBeNull();
    await expect(yarn.application('a')).rejects.toThrow('HTTP 403');
    await expect(yarn.application('a')).rejects.toThrow('HTTP 200');
  });

  test('confirms a kill with 200, and only accepts it with 202', async () => {
    const { yarn } = await answering([202], [200], [403]);
    expect([await yarn.kill('a'), await yarn.kill('a')]).toEqual([false, true]);
    await expect(yarn.kill('a')).rejects.toThrow('did not kill a');
  });

  test('lists the leaves of its queues, if its scheduler has any', async () => {
    const leaf = { queueName: 'b', queuePath: 'root.a.b', state: 'DRAINING', queues: null };
    const queue = [{ queueName: 'a', queues: { queue: leaf } }, { queueName: 'c' }];
    const scheduler = (schedulerInfo: object): StubReply => [200, { scheduler: { schedulerInfo } }];
    const { yarn } = await answering(scheduler({ queues: { queue } }), scheduler({}), [403]);
    expect(await yarn.queues()).toEqual([
      { name: 'b', path: 'root.a.b', isRunning: false },
      { name: 'c', path: 'c', isRunning: true },
    ]);
    expect([await yarn.queues(), await yarn.queues()]).toEqual([[], null]);
  });

  test('lists the containers of the application masters, also those that never started', async () => {
    const appAttempt = [{ nodeHttpAddress: 'nm:1', containerId: 'c' }, {}];
    const { yarn } = await answering([200, { appAttempts: { appAttempt } }], [404]);
    expect(await yarn.masters('a')).toEqual([
      { node: 'nm:1', container: 'c' },
      { node: '', container: '' },
    ]);
    expect(await yarn.masters('a')).toEqual([]);
  });

  test('is in standby if it says that none is active', async () => {
    skipSleeps();
    const { yarn } = await answering([200, 'There is no active RM right now.'], [200]);
    expect((await yarn.request({ path: '/' })).text).toBe('');
  });

  test('is left for a peer after a lost reply, except by a submission, which may have arrived', async () => {
    const urls = [await serveStub(() => 'cut'), await serveStub(() => [202])];
    const yarn = createResourceManager({ resourceManager: urls.join(), user: 'ann' });
    await expect(yarn.submit({})).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
    expect(await yarn.kill('a')).toBe(false);
    expect([yarn.service, ...yarn.peers].map(({ url }) => url)).toEqual(urls.toReversed());
  });

  test('that has TLS gets no peer without it', () => {
    const failover = new Failover({ resourceManager: 'https://a', user: 'ann' });
    expect([failover.learn('http://b'), failover.learn('https://c')]).toEqual([false, true]);
    expect(failover.peers).toMatchObject([{ url: 'https://c' }]);
  });
});

describe('the history server', () => {
  test('has the end of a log that the NodeManager no longer has', async () => {
    const log = 'LogType:stderr\nLogContents:\nfirst \n\n\tsecond\nEnd of LogType:stderr\n***';
    const { yarn, node, requests } = await answering([307], [200, log], 'cut');
    const fetch = () => fetchLog({ node, container: 'c' }, 'stderr', yarn.service);
    expect(await fetch()).toEqual(['first', '\tsecond']);
    expect(requests.map(({ target }) => target)).toEqual([
      '/ws/v1/node/containers/c/logs/stderr?size=-65536&user.name=ann',
      '/ws/v1/history/containerlogs/c/stderr?size=-65536&user.name=ann',
    ]);
    expect(await fetch()).toEqual([]);
  });
});

test('the progress of a large job is that of its finished tasks, and an empty phase is complete', async () => {
  const maps = { mapsCompleted: 50, mapsTotal: 200, mapsRunning: 9, mapProgress: 90 };
  const job = { ...maps, reducesCompleted: 0, reducesTotal: 0 };
  const { yarn } = await answering([200, { job }], [302]);
  expect(await fetchProgress(yarn.service, 'application_1_1')).toEqual({
    maps: { done: 50, total: 200, fraction: 0.25 },
    reduces: { done: 0, total: 0, fraction: 1 },
  });
  expect(await fetchProgress(yarn.service, 'application_1_1')).toBeNull();
});

test.each<StubReply[]>([[[200, { container: { state: 'DONE' } }]], [[404]], ['cut']])(
  'a container is awaited while it runs or is being killed, until the answer is %j',
  async (last) => {
    const delays = skipSleeps();
    const alive = ['RUNNING', 'KILLING'].map((state): StubReply => [200, { container: { state } }]);
    const { yarn, node } = await answering(...alive, last);
    await waitForContainerExit({ node, container: 'c' }, yarn.service);
    expect(delays).toHaveLength(2);
  },
);
