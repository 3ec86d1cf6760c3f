// Credentials and tokens in a URL must never be printed.
import { expect, test } from 'vitest';
import { parseServer } from '../client/http/server.ts';
import { redactUrl } from './redact-url.ts';

test.each([
  ['http://nn:9870', 'http://nn:9870'],
  ['http://ann:hunter2@nn:9870/gate', 'http://…@nn:9870/gate'],
  ['http://nn:9864/webhdfs/v1/a?op=OPEN&delegation=SECRET', 'http://nn:9864/webhdfs/v1/a'],
  ['ann:hunter2@rm:8088', '…@rm:8088'],
  ['http://a:b@one/,http://a:b@two', 'http://…@one/,http://…@two'],
  ['/webhdfs/v1/a?delegation=SECRET', '/webhdfs/v1/a'],
])('%s', (url, redacted) => expect(redactUrl(url)).toBe(redacted));

test('error messages redact URLs', () => {
  const url = 'http://ann:hunter2@127.0.0.1:1';
  expect(() => parseServer(url)).toThrow(/^Invalid NameNode URL "http:\/\/…@127\.0\.0\.1:1"/);
});
