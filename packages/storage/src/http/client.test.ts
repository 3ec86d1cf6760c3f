import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { HttpClient, type HttpRequest } from './client.ts';

const PATIENT = { connectTimeoutMs: 60_000, responseTimeoutMs: 60_000, idleTimeoutMs: 60_000 };

async function serve(listener: RequestListener, { usesProxy = false } = {}) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = new HttpClient({ usesProxy });
  onTestFinished(() => {
    client.close();
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const usual = {
    method: 'GET',
    server: new URL(`http://127.0.0.1:${port}`),
    target: '/',
    timeouts: PATIENT,
  };
  const send = (request: Partial<HttpRequest> = {}) => client.send({ ...usual, ...request });
  return { server, port, send };
}

test('sends the target as it is, and the length of a body', async () => {
  const { send } = await serve(({ url, headers }, response) => {
    response.end(`${url} ${headers['content-length']}`);
  });
  const { body } = await send({ method: 'PUT', target: '/a/../%2e?b', body: 'é' });
  expect(await text(body)).toBe('/a/../%2e?b 2');
});

test('passes over an unsolicited 100 Continue', async () => {
  const { send } = await serve((_, response) => {
    response.writeContinue();
    response.writeHead(201).end();
  });
  expect((await send()).status).toBe(201);
});

test('tells whether a failed request can have arrived', async () => {
  const { server, send } = await serve(({ socket }) => socket.destroy());
  await expect(send()).rejects.toMatchObject({ code: 'ECONNRESET', hasConnected: true });
  await once(server.close(), 'close');
  await expect(send()).rejects.toMatchObject({ code: 'ECONNREFUSED', hasConnected: false });
});

test('times out if the response or its body stalls', async () => {
  const { send } = await serve(({ url }, response) => {
    if (url === '/body') response.write('a');
  });
  await expect(send({ timeouts: { ...PATIENT, responseTimeoutMs: 20 } })).rejects.toMatchObject({
    timeout: { awaited: 'a response' },
    hasConnected: true,
  });
  const { body } = await send({ target: '/body', timeouts: { ...PATIENT, idleTimeoutMs: 20 } });
  await expect(text(body)).rejects.toMatchObject({ timeout: { awaited: 'data' } });
});

test('does not time out while the reader of the response is slow', async () => {
  let finish = (): void => {};
  const { send } = await serve((_, response) => {
    response.write('a');
    finish = () => response.end('b');
  });
  const { body } = await send({ timeouts: { ...PATIENT, idleTimeoutMs: 20 } });
  await sleep(60);
  finish();
  await expect.poll(() => body.complete).toBe(true);
  expect(await text(body)).toBe('ab');
});

test('fails with the error of its source, and the server sees no complete body', async () => {
  let received: Promise<unknown> | undefined;
  const { server, send } = await serve((request) => {
    received = buffer(request).catch((error: unknown) => error);
  });
  const failure = new Error('The disk is gone');
  const arrived = once(server, 'request');
  async function* source(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('a');
    await arrived;
    throw failure;
  }
  await expect(send({ method: 'PUT', body: source() })).rejects.toBe(failure);
  expect(await received).toMatchObject({ code: 'ECONNRESET' });
});

test('reports the bytes that it has sent, unless the response comes before the last', async () => {
  const { server, send } = await serve((request, response) => {
    request.resume().on('end', () => response.end());
  });
  const request = { method: 'PUT', body: Buffer.alloc(1_000_000) };
  expect((await send(request)).sent).toBe(1_000_000);
  server.on('checkContinue', (_, response) => response.writeHead(403).end());
  const refused = await send({ ...request, headers: { expect: '100-continue' } });
  expect(refused).toMatchObject({ status: 403, sent: null });
});

test('times out if the server takes no more of a body', async () => {
  const { send } = await serve(() => {});
  function* endless(): Generator<Uint8Array> {
    for (;;) yield Buffer.alloc(1_000_000);
  }
  const sending = send({
    method: 'PUT',
    body: endless(),
    timeouts: { ...PATIENT, idleTimeoutMs: 20 },
  });
  await expect(sending).rejects.toMatchObject({
    timeout: { awaited: 'the server to accept data' },
  });
});

test('reuses the tunnel through a proxy', async () => {
  // A pre-shared key needs no certificate.
  const psk = Buffer.alloc(32, 1);
  const ciphers = 'TLS_AES_128_GCM_SHA256';
  const origin = createSecureServer({ ciphers, pskCallback: () => psk }, (_, response) => {
    response.end('a');
  });
  const { server: proxy, port, send } = await serve(() => {}, { usesProxy: true });
  let tunnels = 0;
  proxy.on('connect', (_, socket) => {
    tunnels++;
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    origin.emit('connection', socket);
  });
  vi.stubEnv('https_proxy', `http://127.0.0.1:${port}`);
  vi.stubEnv('no_proxy', 'other.invalid');
  onTestFinished(() => void vi.unstubAllEnvs());
  const request = {
    server: new URL('https://s3.invalid'),
    tls: {
      ciphers,
      pskCallback: () => ({ psk, identity: 'me' }),
      rejectUnauthorized: false,
    },
  };
  for (let count = 0; count < 3; count++) expect(await text((await send(request)).body)).toBe('a');
  expect(tunnels).toBe(1);
});
