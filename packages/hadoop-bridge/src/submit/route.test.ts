// A kerberized cluster whose web servers keep Hadoop's defaults rejects REST submissions.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findRoute } from './route.ts';

test('falls back to the hadoop command if YARN has only its static user, or asks for it', async () => {
  const server = http.createServer(({ method }, response) => {
    if (method === 'GET') response.end('{"properties":[]}');
    else response.writeHead(403).end('The default static user cannot carry out this operation.');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const directory = mkdtempSync(join(tmpdir(), 'lisping-route-'));
  onTestFinished(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const options = {
    via: null,
    resourceManager: url,
    nameNodes: [url],
    user: 'ann',
    properties: {},
    environment: { PATH: directory },
  };
  const reason = expect.stringContaining('does not accept REST submissions');
  await expect(findRoute(options)).rejects.toMatchObject({
    code: 'LISPING_E_YARN',
    message: reason,
    hint: expect.stringContaining('add hadoop to PATH'),
  });
  writeFileSync(join(directory, 'hadoop'), '', { mode: 0o755 });
  expect(await findRoute(options)).toMatchObject({ via: 'cli', reason });
});
