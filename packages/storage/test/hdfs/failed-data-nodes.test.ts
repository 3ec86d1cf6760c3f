// A client avoids a DataNode that has failed, although the NameNode still redirects to it.
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../../src/hdfs/client/http/client.ts';
import { withDataNode } from '../../src/hdfs/client/http/data-node.ts';
import { HdfsFailure } from '../../src/hdfs/client/failure.ts';
import { serve } from './support/serve.ts';

const [FIRST, SECOND] = ['127.0.0.2', '127.0.0.3'];
const NO_NODE = '{"RemoteException":{"exception":"IOException","message":"No active nodes"}}';

afterEach(() => void vi.restoreAllMocks());

/**
 * Returns a function that reads while one DataNode is dead, and lists the DataNodes that it has
 * tried.
 */
async function createReader(): Promise<(dead: string) => Promise<string[]>> {
  const nameNode = await serve((url) => {
    const host = [FIRST, SECOND].find((address) => !url.includes(address));
    return host === undefined ? [403, NO_NODE] : [307, '', `http://${host}:9864${url}`];
  });
  const client = createClient({ nameNodes: [nameNode], retry: { backoffMs: 0 } });
  onTestFinished(() => client.transport.close());
  return async (dead) => {
    const tried: string[] = [];
    await withDataNode(
      client,
      () => ({ method: 'GET', op: 'OPEN', path: '/file', idempotent: true }),
      async (location) => {
        if (location.kind === 'redirect') tried.push(location.advertised);
        if (tried.at(-1) === dead)
          throw new HdfsFailure('LISPING_E_NETWORK', 'Timed out', { retryAction: 'retry' });
      },
    );
    return tried;
  };
}

test('later operations avoid a failed DataNode, for a limited time', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  const read = await createReader();
  expect(await read(FIRST)).toEqual([FIRST, SECOND]);
  now.mockReturnValue(10 * 60_000);
  expect(await read(FIRST)).toEqual([SECOND]);
  now.mockReturnValue(11 * 60_000);
  expect(await read(FIRST)).toEqual([FIRST, SECOND]);
});

test('a failed DataNode is tried again if no other has the data', async () => {
  const read = await createReader();
  await read(FIRST);
  expect(await read(SECOND)).toEqual([SECOND, FIRST]);
});
