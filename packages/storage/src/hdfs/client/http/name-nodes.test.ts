// Failover between the two NameNodes of an HA pair.
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { HdfsFailure } from '../failure.ts';
import { createNameNodes } from './name-nodes.ts';
import { DEFAULT_RETRY_CONFIG } from '../options.ts';
import { parseServer, type Server } from './server.ts';
import { webHdfs } from '../webhdfs.ts';

test('waits for the standby to become active when the other NameNode is dead', async () => {
  // The standby refuses more requests than the default `maxAttempts`.
  let refusals = 3 * DEFAULT_RETRY_CONFIG.maxAttempts;
  const exception = { exception: 'StandbyException', message: 'not supported in state standby' };
  const server = http.createServer((_request, response) => {
    const isActive = refusals-- <= 0;
    const body = isActive ? { boolean: true } : { RemoteException: exception };
    response
      .writeHead(isActive ? 200 : 403, { 'Content-Type': 'application/json' })
      .end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  // The cast is safe: a TCP server always has an AddressInfo.
  const { port } = server.address() as AddressInfo;
  const nameNodes = ['http://127.0.0.1:1', `http://127.0.0.1:${port}`];
  const hdfs = webHdfs({ nameNodes, user: 'ann', retry: { backoffMs: 1, maxBackoffMs: 5 } });
  try {
    expect(await hdfs.delete('/a')).toBe(true);
  } finally {
    await hdfs.close();
    server.close();
    server.closeAllConnections();
  }
});

test('concurrent requests that hit the standby fail over only once, and silently', async () => {
  const [standby, active] = [parseServer('http://one:9870'), parseServer('http://two:9870')];
  const notes: string[] = [];
  const nameNodes = createNameNodes([standby, active], DEFAULT_RETRY_CONFIG, (note) =>
    notes.push(note),
  );
  const contacted: Server[] = [];
  const send = async (nameNode: Server): Promise<Server> => {
    contacted.push(nameNode);
    await Promise.resolve();
    if (nameNode === active) return nameNode;
    throw new HdfsFailure('LISPING_E_HDFS_STANDBY', 'In standby', { retryAction: 'failover' });
  };
  const all = Array.from({ length: 12 }, () => nameNodes.request({ send, idempotent: true }));
  expect(new Set(await Promise.all(all))).toEqual(new Set([active]));
  expect(contacted.filter((nameNode) => nameNode === standby)).toHaveLength(12);
  expect(notes).toEqual([]);
});
