// The client against Hive's real metastore. Kerberos starts a compiled module as a process, so run
// this with `--mode built`.
import { hadoopCluster, hiveMetastore } from '@lisping/test-support/hadoop';
import { describe, expect, test } from 'vitest';
import { probeMetastore } from '../../src/metastore/index.ts';
import { testEveryCall } from './support/every-call.ts';

test('every call', async () => {
  await testEveryCall({ LISPING_CATALOG: (await hiveMetastore()).uri });
});

describe('Kerberos', () => {
  test.each([false, true])('every call (encrypted: %s)', async (privacy) => {
    const { env } = await hadoopCluster({ secure: true });
    const { conf } = await hiveMetastore({ secure: true, privacy });
    await testEveryCall({ ...env, HIVE_CONF_DIR: conf });
  });

  test.each([
    ['you have no ticket', { KRB5CCNAME: 'FILE:/nowhere' }],
    [
      'does not know the service principal hms/localhost',
      { LISPING_CATALOG_PRINCIPAL: 'hms/_HOST' },
    ],
    ['rejected your ticket', { LISPING_CATALOG_PRINCIPAL: 'nn/_HOST' }],
    ['requires a SASL login', { HIVE_CONF_DIR: '' }],
  ])('reports: %s', async (message, variables) => {
    const { env } = await hadoopCluster({ secure: true });
    const { conf, uri } = await hiveMetastore({ secure: true });
    const environment = { ...env, HIVE_CONF_DIR: conf, LISPING_CATALOG: uri, ...variables };
    await expect(probeMetastore(environment)).rejects.toThrow(message);
  });
});
