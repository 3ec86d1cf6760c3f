// Which metastore the variables and hive-site.xml select.
import { expect, test } from 'vitest';
import { findSettings, type Environment } from '../../src/metastore/settings.ts';
import { writeHiveSite } from './support/fixture.ts';

const findServers = (environment: Environment): string | undefined =>
  findSettings(environment)?.servers.join();

test('LISPING_CATALOG precedes HIVE_CONF_DIR, which precedes HADOOP_CONF_DIR', () => {
  const hadoop = { HADOOP_CONF_DIR: writeHiveSite({ uris: 'thrift://a:1,\n thrift://B' }) };
  const hive = { ...hadoop, HIVE_CONF_DIR: writeHiveSite({ uris: 'thrift://c:3' }) };
  expect(findServers({})).toBeUndefined();
  expect(findServers(hadoop)).toBe('thrift://a:1,thrift://b:9083');
  expect(findServers(hive)).toBe('thrift://c:3');
  expect(findServers({ ...hive, LISPING_CATALOG: 'thrift://[::1]:4' })).toBe('thrift://[::1]:4');
  expect(findServers({ ...hive, LISPING_CATALOG: 'https://rest' })).toBeUndefined();
});

test('a principal turns Kerberos on only with sasl.enabled, or from the variable', () => {
  const site = { uris: 'thrift://a', 'kerberos.principal': 'hive/_HOST@A' };
  const plain = { HIVE_CONF_DIR: writeHiveSite(site), HADOOP_USER_NAME: 'ann' };
  const secure = { HIVE_CONF_DIR: writeHiveSite({ ...site, 'sasl.enabled': 'TRUE' }) };
  const named = { ...plain, LISPING_CATALOG_PRINCIPAL: 'hms/b@B' };
  expect(findSettings(plain)?.login).toEqual({ kind: 'simple', user: 'ann' });
  expect(findSettings(secure)?.login).toMatchObject({ principal: 'hive/_HOST@A' });
  expect(findSettings(named)?.login).toMatchObject({ principal: 'hms/b@B' });
});

test.each([
  ['300', 300_000],
  ['5m', 300_000],
  ['20ms', 20],
  ['20 MSEC', 20],
  ['2seconds', 2000],
  ['2min', 120_000],
  ['2h', 7_200_000],
  ['2days', 172_800_000],
  ['30d', 2 ** 31 - 1],
  ['0s', 2 ** 31 - 1],
])('the timeout %s is %i ms', (timeout, timeoutMs) => {
  const HIVE_CONF_DIR = writeHiveSite({ uris: 'thrift://a', 'client.socket.timeout': timeout });
  expect(findSettings({ HIVE_CONF_DIR })).toMatchObject({ timeoutMs });
});

test.each([
  ['uris', 'thrift://me:secret@a', '"thrift://…@a"'],
  ['sasl.enabled', 'true', 'lacks hive.metastore.kerberos.principal'],
  ['thrift.compact.protocol.enabled', 'true', 'Unsupported setting'],
  ['client.transport.mode', 'http', 'Unsupported setting'],
  ['client.auth.mode', 'PLAIN', 'Unsupported setting'],
  ['service.discovery.mode', 'zookeeper', 'Unsupported setting'],
  ['catalog.default', 'spark', 'Unsupported setting'],
  ['client.socket.timeout', 'soon', '"soon"'],
  ['client.socket.timeout', '5weeks', '"5weeks"'],
  ['uris', 'thrift://a/path', 'Invalid metastore URL'],
  ['uris', 'thrift://a:99999', 'Invalid metastore URL'],
  ['uris', 'a:9083', 'Invalid metastore URL'],
])('refuses %s=%s', (name, value, message) => {
  const HIVE_CONF_DIR = writeHiveSite({ uris: 'thrift://a', [name]: value });
  expect(() => findSettings({ HIVE_CONF_DIR })).toThrow(message);
});

test("has Hive's defaults, also if the file spells them out", () => {
  const HIVE_CONF_DIR = writeHiveSite({
    'use.SSL': 'false',
    'thrift.compact.protocol.enabled': 'FALSE',
    'client.transport.mode': 'binary',
    'client.auth.mode': 'NOSASL',
    'catalog.default': 'hive',
  });
  expect(findSettings({ HIVE_CONF_DIR })).toBeNull();
  expect(findSettings({ HIVE_CONF_DIR, LISPING_CATALOG: ' THRIFT://a/ ' })).toMatchObject({
    source: 'LISPING_CATALOG',
    usesTls: false,
    isFramed: false,
    timeoutMs: 600_000,
  });
});

test("Hive 3's names precede the old ones, and the client's principal precedes the server's", () => {
  const HADOOP_CONF_DIR = writeHiveSite({
    uris: 'thrift://old',
    'metastore.thrift.uris': 'thrift://new',
    'sasl.enabled': 'false',
    'metastore.sasl.enabled': 'true',
    'kerberos.principal': 'server',
    'client.kerberos.principal': 'client',
  });
  const environment = { HIVE_CONF_DIR: '/no/hive-site', HADOOP_CONF_DIR };
  expect(findServers(environment)).toBe('thrift://new:9083');
  expect(findSettings(environment)?.login).toMatchObject({ principal: 'client' });
  const named = { ...environment, LISPING_CATALOG_PRINCIPAL: 'named' };
  expect(findSettings(named)?.login).toMatchObject({ principal: 'named' });
});
