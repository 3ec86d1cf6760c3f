// Tests the limits on connections that have not authenticated. The clock is fake, so that the limit
// on their number and their deadline cannot stand in for each other.
import { createSecretKey, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import * as net from 'node:net';
import * as tls from 'node:tls';
import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseEndpoint } from './address.ts';
import { HANDSHAKE_TIMEOUT_MS, HANDSHAKES_MAX, startServer } from './server.ts';
import { clientTlsOptions } from './tls.ts';

async function startTarget() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const secret = { path: '', key: createSecretKey(randomBytes(32)), isWorldReadable: false };
  const logged: string[] = [];
  const log = pino({}, { write: (line) => void logged.push(line) });
  const server = await startServer({ listen: '127.0.0.1:0', secret, log, routes: [] });
  onTestFinished(() => server.close());
  const connect = async (localAddress = '127.0.0.1'): Promise<net.Socket> => {
    const socket = net.connect({ ...parseEndpoint(server.address), localAddress });
    await once(socket, 'connect');
    return socket.on('error', () => undefined);
  };
  return {
    logged,
    connect,
    /** Opens connections that start a handshake. Returns the promises of their closing. */
    flood: async (count: number): Promise<Promise<void>[]> => {
      const closed: Promise<void>[] = [];
      for (let i = 0; i < count; i++) {
        const socket = (await connect()).resume();
        closed.push(new Promise((resolve) => void socket.on('close', () => resolve())));
        socket.write(Uint8Array.of(0x16, 3, 1, 0x3f, 0xff));
      }
      return closed;
    },
    authenticate: async (socket: net.Socket): Promise<tls.TLSSocket> => {
      const secure = tls.connect({ socket, ...clientTlsOptions(secret) });
      await once(secure, 'secureConnect');
      return secure;
    },
  };
}

async function respondsTo(socket: tls.TLSSocket): Promise<boolean> {
  socket.write('GET / HTTP/1.1\r\nHost: node\r\n\r\n');
  return String(await once(socket, 'data')).startsWith('HTTP/1.1 400');
}

test('a flood is bounded in size and time, does not lock out a peer, and logs one line', async () => {
  const { logged, connect, flood, authenticate } = await startTarget();
  const closed = await flood(HANDSHAKES_MAX + 50);
  await Promise.all(closed.slice(0, 50));
  const member = await authenticate(await connect());
  expect(await respondsTo(member)).toBe(true);

  vi.advanceTimersByTime(HANDSHAKE_TIMEOUT_MS);
  await Promise.all(closed);
  expect(await respondsTo(member)).toBe(true);
  expect(logged).toEqual([expect.stringContaining('handshake-failed')]);
});

test(
  "a flood does not evict another host's handshake",
  { tags: 'needs-loopback-range' },
  async () => {
    const { connect, flood, authenticate } = await startTarget();
    const slow = await connect('127.0.0.2');
    await Promise.all((await flood(HANDSHAKES_MAX + 10)).slice(0, 10));
    expect(await respondsTo(await authenticate(slow))).toBe(true);
  },
);
