// A TCP proxy on loopback that can cut, stall or slow the connections through it.
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * - `cut` closes a connection when it next carries data.
 * - `truncate` does so once it has carried 8 KiB, which lets handshakes pass and cuts transfers.
 * - `stall` holds all data back, so that both ends see an open but silent connection.
 * - `slow` adds 150 ms of latency, and limits each connection to 64 KiB/s.
 */
export type LinkFault = 'cut' | 'truncate' | 'stall' | 'slow';

export interface TcpProxy {
  readonly address: string;
  /** The active fault. */
  fault: LinkFault | null;
  /** The number of chunks that a fault has dropped or delayed. */
  affected: number;
  close(): void;
}

const TRUNCATE_BYTES = 8 * 1024;
const SLOW_LATENCY_MS = 150;
const SLOW_BYTES_PER_MS = 64;

/** `target` returns the `HOST:PORT` to forward a new connection to. */
export async function startTcpProxy(target: () => string): Promise<TcpProxy> {
  const sockets = new Set<Socket>();

  async function forward(from: Socket, to: Socket): Promise<void> {
    let bytes = 0;
    for await (const chunk of from.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      const fault = proxy.fault === 'truncate' && bytes <= TRUNCATE_BYTES ? null : proxy.fault;
      if (fault !== null) proxy.affected++;
      if (fault === 'cut' || fault === 'truncate') {
        if (fault === 'truncate') {
          await new Promise((resolve) => to.write(chunk.subarray(0, chunk.length >> 1), resolve));
        }
        throw new Error('Injected fault');
      }
      if (fault === 'slow') await sleep(SLOW_LATENCY_MS + chunk.length / SLOW_BYTES_PER_MS);
      while (proxy.fault === 'stall') await sleep(20);
      await new Promise((resolve) => to.write(chunk, resolve));
    }
    to.end();
  }

  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    const { hostname: host, port } = new URL(`tcp://${target()}`);
    const upstream = connect({ host, port: Number(port), allowHalfOpen: true, noDelay: true });
    const pair = [client, upstream];
    const destroy = (): void => pair.forEach((socket) => socket.destroy());
    for (const socket of pair) {
      sockets.add(socket.on('error', destroy).on('close', () => sockets.delete(socket)));
    }
    forward(client, upstream).catch(destroy);
    forward(upstream, client).catch(destroy);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy: TcpProxy = {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    fault: null,
    affected: 0,
    close() {
      proxy.fault = null;
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
  return proxy;
}
