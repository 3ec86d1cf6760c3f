// Delegation tokens in setups that the test cluster does not cover: expiry, and a failing proxy.
import { expect, test } from 'vitest';
import { serve } from '../../../test/hdfs/support/serve.ts';
import { createClient } from './http/client.ts';
import { cancelToken, withSharedToken } from './delegation-token.ts';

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
    '/isActive',
    'OPEN',
    'OPEN&delegation=first',
    'OPEN&delegation=first',
    'OPEN',
    'CANCELDELEGATIONTOKEN&token=second',
  ]);
});
