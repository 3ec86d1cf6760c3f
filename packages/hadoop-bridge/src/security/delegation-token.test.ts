// Delegation tokens in setups that the test cluster does not cover: HA, expiry, and a failing proxy.
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../hdfs/http/client.ts';
import { getApplicationToken } from './application-token.ts';
import { cancelToken, withSharedToken } from './delegation-token.ts';

/** Starts a NameNode that answers every request with `respond`. */
async function serve(
  respond: (url: string) => [status: number, body: string, location?: string],
): Promise<string> {
  const server = http.createServer(({ url = '' }, response) => {
    const [status, body, location = ''] = respond(url);
    response.writeHead(status, { location }).end(body);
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

test('replaces the token for transfers when it has expired, and cancels the new one', async () => {
  const requests: string[] = [];
  let valid = 'first';
  const nameNode = await serve((url) => {
    requests.push(url.slice(url.indexOf('=') + 1));
    if (url.includes('CANCEL')) return [200, ''];
    if (url.includes('delegation=') && !url.includes(valid))
      return [403, '{"RemoteException":{"exception":"InvalidToken","message":"is expired"}}'];
    return [307, '', `http://dn:9864/webhdfs/v1/a?op=OPEN&delegation=${valid}&offset=0`];
  });
  const options = { nameNodes: [nameNode] };
  const { client, cancel } = withSharedToken(createClient(options), options);
  const open = { method: 'GET', op: 'OPEN', path: '/a', idempotent: true } as const;
  await Promise.all([client.locate(open), client.locate(open)]);
  valid = 'second';
  await client.locate(open);
  await cancel();
  client.transport.close();
  expect(requests).toEqual([
    'OPEN',
    'OPEN&delegation=first',
    'OPEN&delegation=first',
    'OPEN',
    'CANCELDELEGATIONTOKEN&token=second',
  ]);
});
