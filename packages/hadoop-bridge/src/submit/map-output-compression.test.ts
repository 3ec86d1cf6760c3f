import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { COMPRESS_MAP_OUTPUT, fetchConfiguration } from '../yarn/resource-manager.ts';
import { mapOutputCompression } from './map-output-compression.ts';

/** Fetches the configuration of a server on which the file `resource` turns the compression off. */
async function offBy(resource: string) {
  const properties = [{ key: COMPRESS_MAP_OUTPUT, value: 'false', resource }];
  const server = createServer((_, response) => response.end(JSON.stringify({ properties })));
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return await fetchConfiguration({ name: 'ResourceManager', url, user: 'me' });
}

test("compresses in spite of Hadoop's default, but not against the site's setting", async () => {
  expect(mapOutputCompression(await offBy('mapred-default.xml'))).toEqual({
    [COMPRESS_MAP_OUTPUT]: 'true',
    'zlib.compress.level': 'BEST_SPEED',
  });
  expect(mapOutputCompression(await offBy('mapred-site.xml'))).toEqual({
    [COMPRESS_MAP_OUTPUT]: 'false',
  });
});

test("keeps the site's level of compression", () => {
  const site = new Map([['zlib.compress.level', 'BEST_COMPRESSION']]);
  expect(mapOutputCompression(site)).toMatchObject(Object.fromEntries(site));
});
