// A read that is made ahead of a task neither retries nor outlives the task.
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { readAll } from '@lisping/storage/io';
import { expect, onTestFinished, test } from 'vitest';
import { webHdfs } from '../../src/hdfs/client/webhdfs.ts';
import { hdfsFileSystem } from '../../src/hdfs/file-system.ts';
import { serve } from './support/serve.ts';

const FILE = { path: '/a', location: 'hdfs:///a', size: 9, version: '1 9 1' };

test.each(['fails', 'is cancelled'])('a speculative read that %s ends silently', async (how) => {
  const dataNode = createServer();
  await once(dataNode.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => dataNode.close().closeAllConnections());
  const { port } = dataNode.address() as AddressInfo;
  const nameNode = await serve((url) => [307, '', `http://127.0.0.1:${port}${url}`]);
  const notices: string[] = [];
  const hdfs = webHdfs({ nameNodes: [nameNode], onWait: (notice) => notices.push(notice) });
  onTestFinished(() => hdfs.close());

  const controller = new AbortController();
  const reading = readAll(hdfsFileSystem(hdfs), FILE, undefined, controller);
  const [, response] = (await once(dataNode, 'request')) as [unknown, ServerResponse];
  const closed = once(response, 'close');
  if (how === 'fails') response.destroy();
  else controller.abort();
  await expect(reading).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
  await closed;
  expect(notices).toEqual([]);
});
