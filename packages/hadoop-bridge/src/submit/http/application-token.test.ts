import { expect, test } from 'vitest';
import { serve } from '../../../../storage/test/hdfs/support/serve.ts';
import { getApplicationToken } from './application-token.ts';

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
