// Retries and proxies, against servers on the loopback interface. The clock advances only in a
// pause.
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LispingError } from '@lisping/core';
import { Backoff } from '@lisping/storage/http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { RenewalError, type Access } from './access.ts';
import { Client } from './client.ts';

const READ = { method: 'GET', key: 'a' } as const;

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function createClock() {
  let time = 0;
  return {
    now: () => time,
    async sleep(milliseconds: number) {
      time += milliseconds;
    },
  };
}

function accessTo(address: string): Access {
  return { AccessKeyId: 'id', SecretAccessKey: 'key', region: 'r', endpoint: `http://${address}` };
}

function connect(address: string, backoff: Backoff, onWait = (): void => {}): Client {
  const client = new Client('bucket', async () => accessTo(address), onWait, backoff);
  onTestFinished(() => client.close());
  return client;
}

test.each(['503', 'reset'])("outlasts a minute's outage: %s", async (how) => {
  const clock = createClock();
  const address = await listen((_, response) => {
    if (clock.now() > 60_000) response.end('back');
    else if (how === 'reset') response.destroy();
    else response.writeHead(503).end();
  });
  expect((await connect(address, new Backoff(clock)).send(READ)).text).toBe('back');
});

test('gives up on a longer outage, and does not wait as long again', async () => {
  const clock = createClock();
  const client = connect(
    await listen((_, response) => response.writeHead(503).end()),
    new Backoff(clock),
  );
  await expect(client.send(READ)).rejects.toThrow('503');
  await expect(client.send(READ)).rejects.toThrow('503');
  expect(clock.now()).toBeLessThan(85_000);
});

test('an address that has never accepted a connection fails within seconds', async () => {
  const clock = createClock();
  await expect(connect('127.0.0.1:1', new Backoff(clock)).send(READ)).rejects.toThrow(
    'ECONNREFUSED',
  );
  expect(clock.now()).toBeLessThan(5000);
});

test.each(['20', new Date(20_000).toUTCString()])('obeys Retry-After: %s', async (header) => {
  const clock = createClock();
  const address = await listen((_, response) =>
    response.writeHead(clock.now() === 0 ? 429 : 200, { 'retry-after': header }).end(),
  );
  await connect(address, new Backoff(clock)).send(READ);
  expect(clock.now()).toBe(20_000);
});

test('after an interrupt, or if a proxy cannot reach the address, a request fails within seconds', async () => {
  const clock = createClock();
  const address = await listen((_, response) => response.writeHead(502).end());
  await expect(
    connect(address, new Backoff(clock, AbortSignal.abort())).send(READ),
  ).rejects.toThrow('502');
  vi.stubEnv('http_proxy', `http://${address}`);
  vi.stubEnv('no_proxy', '127.0.0.1');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(connect('s3.invalid', new Backoff(clock)).send(READ)).rejects.toThrow('502');
  expect(clock.now()).toBeLessThan(10_000);
});

test('waits for the renewal of keys that have expired', async () => {
  const clock = createClock();
  const address = await listen((_, response) => response.end('renewed'));
  const access = async (): Promise<Access> => {
    if (clock.now() < 1000) throw new RenewalError(new LispingError('LISPING_E_CONFIG', 'Down'));
    return accessTo(address);
  };
  const client = new Client('bucket', access, () => {}, new Backoff(clock));
  onTestFinished(() => client.close());
  expect((await client.send(READ)).text).toBe('renewed');
});

test('closing ends a pause', async () => {
  let requests = 0;
  const address = await listen((_, response) => {
    requests++;
    response.writeHead(503, { 'retry-after': '60' }).end();
  });
  const client: Client = connect(address, new Backoff(), () => client.close());
  await expect(client.send(READ)).rejects.toThrow('503');
  expect(requests).toBe(1);
});

test('uses a proxy with its password, except for the hosts in no_proxy', async () => {
  const address = await listen(({ url, headers }, response) =>
    response.end(`${url} ${headers['proxy-authorization']}`),
  );
  vi.stubEnv('http_proxy', `http://me:pw@${address}`);
  vi.stubEnv('no_proxy', '127.0.0.1');
  onTestFinished(() => void vi.unstubAllEnvs());
  const read = async (host: string) => (await connect(host, new Backoff()).send(READ)).text;
  expect(await read('s3.invalid')).toBe(`http://s3.invalid/bucket/a Basic ${btoa('me:pw')}`);
  expect(await read(address)).toBe('/bucket/a undefined');
});
