// Delegation tokens in setups that the test cluster does not cover: HA, and a failing proxy.
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { getApplicationToken } from './application-token.ts';
import { cancelToken } from './delegation-token.ts';

/** Starts a NameNode that answers every request with `respond`. */
async function serve(respond: (url: string) => [status: number, body: string]): Promise<string> {
  const server = http.createServer(({ url = '' }, response) => {
    const [status, body] = respond(url);
    response.writeHead(status).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  ['hdfs://prod', 'ha-hdfs:prod'],
  ['hdfs://nn:8020', undefined],
])("an application's token for %s has the service %s", async (fileSystem, service) => {
  const nameNode = await serve((url) => [200, JSON.stringify({ Token: { urlString: url } })]);
  const configuration = new Map([
    ['hadoop.security.authentication', 'KERBEROS'],
    ['yarn.resourcemanager.principal', 'rm/_HOST@REALM'],
    ['fs.defaultFS', fileSystem],
    ['dfs.ha.namenodes.prod', 'nn1,nn2'],
  ]);
  const hdfs = { nameNodes: [nameNode], token: 'USERS' };
  const url = await getApplicationToken(hdfs, configuration, 'http://rm1:8088');
  expect(Object.fromEntries(new URL(url!, nameNode).searchParams)).toEqual({
    op: 'GETDELEGATIONTOKEN',
    kind: 'HDFS_DELEGATION_TOKEN',
    renewer: 'rm/rm1@REALM',
    service,
  });
});

test('a failed cancellation is a note without the token, even if the error page quotes it', async () => {
  const nameNode = await serve((url) => [502, `Cannot forward ${url}`]);
  const notes: string[] = [];
  await cancelToken({ nameNodes: [nameNode], onWait: (note) => notes.push(note) }, 'SECRET');
  expect(notes).toEqual([expect.stringMatching(/stays valid until it expires.*token=…/)]);
  expect(notes.join()).not.toContain('SECRET');
});
