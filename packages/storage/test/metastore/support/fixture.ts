// Clients, configurations and scripted servers that end with the current test.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, onTestFinished } from 'vitest';
import { findMetastore, type MetastoreClient } from '../../../src/metastore/index.ts';
import type { Environment } from '../../../src/metastore/settings.ts';
import {
  encodeMessage,
  MESSAGE,
  readMessage,
  type Message,
} from '../../../src/metastore/thrift/binary.ts';
import { framedTransport, socketTransport } from '../../../src/metastore/thrift/transport.ts';
import { i32, type Fields } from '../../../src/metastore/thrift/values.ts';

export function openClient(environment: Environment): MetastoreClient {
  const client = findMetastore(environment);
  assert(client !== null);
  onTestFinished(() => client.close());
  return client;
}

/**
 * Returns a directory with a hive-site.xml. A name gets the prefix `hive.metastore.`, unless it has
 * Hive 3's.
 */
export function writeHiveSite(properties: Record<string, string>): string {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-hive-site-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const elements = Object.entries(properties).map(
    ([name, value]) =>
      `<property name="${name.replace(/^(?!metastore\.)/, 'hive.metastore.')}" value="${value}"/>`,
  );
  writeFileSync(
    join(directory, 'hive-site.xml'),
    `<configuration>${elements.join('')}</configuration>`,
  );
  return directory;
}

/** Returns the fields of the reply, raw bytes to send instead, or a fault. */
export type Handler = (fields: Fields) => Fields | Buffer | 'cut' | 'hang';

/** Starts a server that has only `set_ugi` and the given methods, and records their calls. */
export async function serve(
  methods: Record<string, Handler>,
  { isFramed = false } = {},
): Promise<{ url: string; calls: Message[] }> {
  const handlers: Record<string, Handler> = { set_ugi: () => ({}), ...methods };
  const calls: Message[] = [];
  async function answerCalls(socket: Socket): Promise<void> {
    const transport = isFramed ? framedTransport(socketTransport(socket)) : socketTransport(socket);
    for (;;) {
      const call = await readMessage(transport.reader);
      calls.push(call);
      const unknownMethod = { ...call, type: MESSAGE.exception, fields: { 2: i32(1) } };
      const answer = handlers[call.method]?.(call.fields) ?? encodeMessage(unknownMethod);
      if (answer === 'cut') socket.destroy();
      else if (Buffer.isBuffer(answer)) await transport.write(answer);
      else if (answer !== 'hang')
        await transport.write(encodeMessage({ ...call, type: MESSAGE.reply, fields: answer }));
    }
  }
  const server = createServer((socket) => void answerCalls(socket).catch(() => socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = server.address();
  assert(typeof address === 'object' && address !== null);
  return { url: `thrift://127.0.0.1:${address.port}`, calls };
}
