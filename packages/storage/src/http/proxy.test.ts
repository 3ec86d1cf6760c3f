import { expect, test } from 'vitest';
import { findProxy } from './proxy.ts';

test.each([
  [{ HTTPS_PROXY: 'proxy:3128' }, 'http://proxy:3128'],
  [{ HTTPS_PROXY: '//proxy:3128' }, 'http://proxy:3128'],
  [{ HTTPS_PROXY: 'http://upper', https_proxy: 'https://lower' }, 'https://lower'],
  [{ HTTPS_PROXY: 'http://upper', https_proxy: '' }, ''],
  [{ HTTP_PROXY: 'http://proxy', ALL_PROXY: 'socks5://proxy' }, ''],
])('with %j, the proxy for HTTPS is "%s"', (variables, proxy) => {
  expect(findProxy(new URL('https://s3.test'), variables)).toBe(proxy);
});

test.each([
  ['*', 's3.test', true],
  ['other, CORP.test', 'minio.corp.test:9000', true],
  ['.corp.test', 'corp.test', true],
  ['*.corp.test', 'minio.corp.test.', true],
  ['corp.test,', 'mycorp.test', false],
  ['corp.test:9000', 'minio.corp.test:9000', true],
  ['corp.test:9000', 'minio.corp.test', false],
  ['::1', '[::1]:9000', true],
  ['[::1]:9000', '[::1]:9000', true],
  ['10.0.0.0/8', '10.1.2.3', true],
  ['10.0.0.0/8', '11.1.2.3', false],
  ['10.0.0.0/8', 's3.test', false],
  ['10.0.0.0/33', '10.0.0.0', false],
  ['fd00::/8', '[fd12::1]', true],
])('NO_PROXY=%s covers %s: %s', (NO_PROXY, host, isCovered) => {
  const proxy = findProxy(new URL(`http://${host}`), { HTTP_PROXY: 'http://proxy', NO_PROXY });
  expect(proxy).toBe(isCovered ? '' : 'http://proxy');
});
