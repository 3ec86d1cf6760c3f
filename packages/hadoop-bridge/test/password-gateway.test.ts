// The clients of HDFS and YARN, against a gateway that answers every request with a challenge.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { parseServer, resolveUser } from '@lisping/storage/hdfs';
import { assert, describe, expect, onTestFinished, test } from 'vitest';
import { checkResourceManager } from '../src/doctor/yarn-checks.ts';
import { createResourceManager } from '../src/yarn/resource-manager.ts';

async function serveGateway(challenge: string): Promise<string> {
  const server = createServer((_, response) =>
    response.writeHead(401, { 'WWW-Authenticate': challenge }).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const address = server.address();
  assert(typeof address === 'object' && address !== null);
  return `http://127.0.0.1:${address.port}/gateway/default`;
}

const yarnAt = (url: string) => createResourceManager({ resourceManager: url, user: 'ann' });

describe.each<[string, (url: string) => Promise<unknown>]>([
  ['HDFS', (url) => resolveUser({ nameNodes: [url] })],
  ['a submission', (url) => yarnAt(url).newApplication()],
  ['the doctor', (url) => checkResourceManager(yarnAt(url))],
])('%s', (_, call) => {
  test('names a gateway that asks for a password', async () => {
    const url = await serveGateway('BASIC realm="application"');
    await expect(call(url)).rejects.toMatchObject({
      code: 'LISPING_E_CONFIG',
      message: expect.stringContaining(`${url} asks for a password`),
      hint: expect.stringContaining('edge node'),
    });
  });

  test('does not speak of a password after another challenge', async () => {
    await expect(call(await serveGateway('Bearer realm="basic"'))).rejects.toMatchObject({
      message: expect.not.stringContaining('password'),
    });
  });
});

test("a password in a NameNode's URL is refused, and not repeated", () => {
  expect(() => parseServer('https://ann:secret@knox:8443/gateway')).toThrow(
    expect.objectContaining({
      message: expect.not.stringContaining('secret'),
      hint: expect.stringContaining('with a password'),
    }),
  );
});
