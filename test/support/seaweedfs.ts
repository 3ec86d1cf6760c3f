// Starts a real S3 server on the loopback interface, and proxies that inject faults in front of it.
// A test that uses the server has the tag `needs-seaweedfs`.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AwsClient } from 'aws4fetch';
import { expect, onTestFinished, vi } from 'vitest';
import { freePorts } from './hadoop/ports.ts';

export interface S3Server {
  /** The variables that lead to the server. Its only bucket is `lake`. */
  readonly env: Readonly<Record<string, string>> & { readonly AWS_ENDPOINT_URL: string };
  /** The secret key, and the id of the access key. */
  readonly secrets: readonly string[];
  /** Sends a request for a key of the bucket, without Lisping's client. */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Returns the keys of the uploads that are neither completed nor aborted. */
  pending(prefix: string): Promise<string[]>;
  stop(): Promise<void>;
}

export async function startSeaweedFs(): Promise<S3Server> {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-s3-'));
  const accessKey = randomBytes(10).toString('hex');
  const secretKey = randomBytes(20).toString('hex');
  const identity = { name: 'ann', credentials: [{ accessKey, secretKey }], actions: ['Admin'] };
  writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities: [identity] }));
  const ports = await freePorts(8);
  const flags = [
    ...['s3', 'master', 'volume', 'filer'].flatMap((name, at) => [
      `-${name}.port=${ports[2 * at]}`,
      `-${name}.port.grpc=${ports[2 * at + 1]}`,
    ]),
    ...['s3', 'filer'].map((name) => `-${name}.localSocket=${join(directory, `${name}.sock`)}`),
    ...'-dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3 -s3.config=s3.json -s3.port.iceberg=0'.split(
      ' ',
    ),
    ...'-master.volumeSizeLimitMB=64 -volume.max=100 -master.telemetry=false'.split(' '),
  ];
  const weed = spawn('weed', ['server', ...flags], { cwd: directory, stdio: 'ignore' });
  const exited = once(weed, 'exit');
  const endpoint = `http://127.0.0.1:${ports[0]}`;
  const client = new AwsClient({
    accessKeyId: accessKey,
    secretAccessKey: secretKey,
    service: 's3',
  });
  const server: S3Server = {
    env: {
      AWS_ACCESS_KEY_ID: accessKey,
      AWS_SECRET_ACCESS_KEY: secretKey,
      AWS_SESSION_TOKEN: '',
      AWS_ENDPOINT_URL: endpoint,
      AWS_ENDPOINT_URL_S3: '',
    },
    secrets: [secretKey, accessKey],
    fetch: (path, init) => client.fetch(`${endpoint}/lake/${path}`, init),
    async pending(prefix) {
      const text = await (await server.fetch(`?uploads&prefix=${prefix}`)).text();
      expect(text).toContain('ListMultipartUploadsResult');
      return Array.from(text.matchAll(/<Key>(.*?)</g), ([, key]) => key!);
    },
    async stop() {
      weed.kill('SIGKILL');
      await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
  try {
    const create = async () => expect((await server.fetch('', { method: 'PUT' })).status).toBe(200);
    await vi.waitFor(create, { timeout: 120_000, interval: 200 });
  } catch (error) {
    await server.stop();
    throw error;
  }
  return server;
}

/**
 * `forward` sends the request to the server, and returns its response, which the handler may
 * change.
 */
export type Intercept = (
  exchange: { readonly line: string; readonly response: ServerResponse },
  forward: () => Promise<IncomingMessage>,
) => Promise<IncomingMessage | null>;

/** Starts a proxy for the current test. A handler that returns null has dealt with the response. */
export async function startProxy(
  { env }: S3Server,
  intercept: Intercept,
): Promise<{ readonly env: S3Server['env']; connections: number }> {
  const server = createServer((received, response) => {
    const { method, url = '', headers } = received;
    const forward = (): Promise<IncomingMessage> =>
      new Promise((resolve, reject) => {
        const sent = request(env.AWS_ENDPOINT_URL + url, { method, headers }, resolve);
        received.pipe(sent.on('error', reject));
      });
    intercept({ line: `${method} ${url}`, response }, forward)
      .then((reply) => reply?.pipe(response.writeHead(reply.statusCode!, reply.headers)))
      .catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const proxy = { env: { ...env, AWS_ENDPOINT_URL: endpoint }, connections: 0 };
  server.on('connection', () => proxy.connections++);
  return proxy;
}
