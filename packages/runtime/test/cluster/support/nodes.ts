// Starts a primary and a replica inside the test's process, and talks to them below the protocol.
// An uncaught exception in either node fails the test run.
import { once } from 'node:events';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { pino } from 'pino';
import { expect, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { readStatus } from '../../../src/cluster/client/connection.ts';
import { startPrimary, type PrimaryOptions } from '../../../src/cluster/primary/primary.ts';
import { startReplica } from '../../../src/cluster/replica/replica.ts';
import { parseEndpoint, randomNodeId } from '../../../src/cluster/transport/address.ts';
import type { Daemon } from '../../../src/cluster/transport/daemon.ts';
import { encodeHello, HELLO_HEADER } from '../../../src/cluster/transport/hello.ts';
import { HttpClient } from '../../../src/cluster/transport/http.ts';
import { PrimaryApi } from '../../../src/cluster/transport/primary-api.ts';
import { readSecret } from '../../../src/cluster/transport/secret.ts';
import { clientTlsOptions } from '../../../src/cluster/transport/tls.ts';
import { freePorts } from '@lisping/test-support/hadoop';
import { temporaryDirectory, VERSION } from './fixtures.ts';

/** The options of `expect.poll`. The timeout only catches hangs. */
export const POLL = { timeout: 120_000, interval: 20 };

/** Starts a primary. All nodes stop when the test ends, and must not have failed. */
export async function startNodes() {
  const root = temporaryDirectory();
  const secretFile = join(root, 'secret');
  const logged: string[] = [];
  const log = pino({}, { write: (line) => void logged.push(line) });
  const common = { secretFile, version: VERSION, log, listen: '127.0.0.1:0' };
  const untilTestEnds = (daemon: Daemon): Daemon => {
    onTestFinished(() => (daemon.stop(), daemon.stopped));
    return daemon;
  };
  const [port] = await freePorts(1); // no connection can take it during a restart
  const options = {
    ...common,
    listen: `127.0.0.1:${port}`,
    dataDir: join(root, 'primary'),
    leaseMs: 60_000,
    retentionMs: 3_600_000,
  };
  const primary = untilTestEnds(await startPrimary(options));
  const { address } = primary;
  const secret = readSecret(secretFile);
  const http = new HttpClient(secret);
  onTestFinished(() => http.close());
  const status = () =>
    readStatus({ on: address, secretFile, version: VERSION, reconnectTimeout: 120 });

  return {
    root,
    secret,
    logged,
    primary,
    http,
    api: new PrimaryApi(http, address),
    status,
    async restartPrimary(change: Partial<PrimaryOptions>): Promise<void> {
      primary.stop();
      await primary.stopped;
      untilTestEnds(await startPrimary({ ...options, ...change }));
    },
    /** Resolves once the replica has registered. */
    async addReplica(): Promise<Daemon> {
      const replica = await startReplica({
        ...common,
        join: address,
        dataDir: join(root, 'replica'),
        slots: 1,
        taskMemoryMiB: 64,
        taskTimeoutSeconds: 60,
        drainTimeoutSeconds: 0,
        connectRemote: () => () => Promise.reject(new Error('no remote input')),
      });
      untilTestEnds(replica);
      await expect.poll(async () => (await status()).replicas[0]?.state, POLL).toBe('idle');
      return replica;
    },
    /** Opens an authenticated connection. */
    async connect(endpoint: string): Promise<Duplex> {
      const socket = connect({ ...parseEndpoint(endpoint), ...clientTlsOptions(secret) });
      await once(socket, 'secureConnect');
      return socket;
    },
    /** Opens a control link to the primary. `socket` is the connection below it. */
    async openLink(role: 'replica' | 'client'): Promise<{ link: WebSocket; socket: Duplex }> {
      const hello = encodeHello({ version: VERSION, cluster: null, role, node: randomNodeId() });
      const socket = await this.connect(address);
      const link = new WebSocket(`ws://${address}`, {
        headers: { [HELLO_HEADER]: hello },
        createConnection: () => socket,
      });
      await once(link, 'open');
      return { link: link.on('error', () => undefined), socket };
    },
  };
}

/** Sends `data` and the end of the stream, and returns all that the peer sent until it closed. */
export function exchange(socket: Duplex, data: string | Uint8Array): Promise<string> {
  let received = '';
  socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1')));
  socket.on('error', () => undefined).end(data);
  return new Promise((resolve) => void socket.on('close', () => resolve(received)));
}
