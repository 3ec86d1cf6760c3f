// Tests what a peer can do to a primary and a replica, without the secret and with it.
// transport/server.long.test.ts covers the limits on connections that have not authenticated.
import { createSecretKey, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import * as net from 'node:net';
import { join } from 'node:path';
import * as tls from 'node:tls';
import { sha256Of } from '@lisping/runtime/bundle';
import { decodeMessage } from '@lisping/core/protocol';
import { caseCount, SEED } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseEndpoint } from '../../src/cluster/transport/address.ts';
import { encodeHello, HELLO_HEADER } from '../../src/cluster/transport/hello.ts';
import { UPLOAD_HEADER } from '../../src/cluster/transport/primary-api.ts';
import { clientTlsOptions } from '../../src/cluster/transport/tls.ts';
import { attemptOf, digestOf, VERSION } from './support/fixtures.ts';
import { exchange, POLL, startNodes } from './support/nodes.ts';

const BLOB = `/blobs/${sha256Of('code')}`;

function request(line: string, headers: Record<string, string> = {}, body = ''): string {
  const all = { host: 'node', 'content-length': Buffer.byteLength(body), ...headers };
  const fields = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return `${line} HTTP/1.1\r\n${fields.join('')}\r\n${body}`;
}

function upgrade(hello: string): string {
  return request('GET /control', {
    connection: 'upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
    [HELLO_HEADER]: hello,
  });
}

const HELLO = encodeHello({ version: VERSION, cluster: null, role: 'client', node: 2 });

/** Lists the files of all nodes, with the sizes of the journal's. */
function filesIn(root: string): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((name) =>
      name.includes('epoch-') ? `${name} ${readFileSync(join(root, name)).length}` : name,
    )
    .sort();
}

describe.each(['primary', 'replica'] as const)('a peer without the secret, on a %s', (role) => {
  test('gets no response to any request, and changes no file', async () => {
    const nodes = await startNodes();
    const replica = await nodes.addReplica();
    await nodes.api.putBlob(sha256Of('input'), Buffer.from('input'));
    const target = parseEndpoint((role === 'primary' ? nodes.primary : replica).address);
    const right = clientTlsOptions(nodes.secret);
    const wrong = clientTlsOptions({ ...nodes.secret, key: createSecretKey(randomBytes(32)) });
    const lax = { ...target, rejectUnauthorized: false };
    const tls12 = {
      minVersion: 'TLSv1.2',
      maxVersion: 'TLSv1.2',
      ciphers: 'ALL@SECLEVEL=0',
    } as const;
    const intruders = [
      () => net.connect(target),
      () => tls.connect(lax),
      () => tls.connect({ ...lax, ...tls12 }),
      () => tls.connect({ ...wrong, ...lax }),
      () => tls.connect({ ...wrong, ...lax, ...tls12 }),
      () => tls.connect({ ...lax, pskCallback: () => ({ identity: 'x', psk: Buffer.alloc(32) }) }),
    ];
    const before = filesIn(nodes.root);
    const read = request(`GET /blobs/${sha256Of('input')}`);
    for (const data of [
      read,
      request(`PUT ${BLOB}`, {}, 'code'),
      request('POST /segments'),
      upgrade(HELLO),
    ]) {
      for (const open of intruders) expect(await exchange(open(), data)).not.toContain('HTTP');
    }
    expect(filesIn(nodes.root)).toEqual(before);
    // The same request gets a response with the secret.
    const member = tls.connect({ ...target, ...right });
    member.write(read);
    expect(String(await once(member, 'data'))).toContain('HTTP/1.1');
    member.destroy();
  });
});

describe('a peer with the secret', () => {
  /**
   * The number of malformed requests to each node. Messages are cheaper, so each link gets ten
   * times as many.
   */
  const REQUESTS = caseCount(450, { quick: 8 });

  /** Corrupts `text` by replacing a range of it, often with something that is valid JSON. */
  function corrupted(...texts: string[]): fc.Arbitrary<string> {
    const special = ['null', '[]', '{}', '-1', '1e999', '"../x"', '"__proto__"', '\r\n', '\0'];
    const insert = fc.oneof(fc.constantFrom(...special), fc.string({ unit: 'binary' }), fc.json());
    return fc
      .tuple(fc.constantFrom(...texts), fc.noBias(fc.nat()), fc.nat(8), insert)
      .map(([text, n, length, inserted]) => {
        const at = n % text.length;
        return text.slice(0, at) + inserted + text.slice(at + length);
      });
  }

  test('crashes nothing with malformed messages, frames and requests', async () => {
    const nodes = await startNodes();
    const replica = await nodes.addReplica();
    const { id } = (await nodes.status()).replicas[0]!;
    const logLines = nodes.logged.length;
    const attempt = attemptOf('job');
    const messages = [
      { kind: 'get-job-status', job: 'job', since: null },
      { kind: 'location-request', job: 'job', partition: 0, cursor: 0 },
      {
        kind: 'report',
        attempt,
        outcome: { kind: 'mapped', checksums: [1], lengths: [1], counters: {} },
      },
      { kind: 'report-ack', attempt, verdict: 'accepted' },
      { kind: 'epoch-notice', epoch: 99 },
    ].map((message) => JSON.stringify({ epoch: 1, incarnation: 1, ...message }));
    for (const role of ['replica', 'client'] as const) {
      const { link } = await nodes.openLink(role);
      for (const text of await fc.sample(corrupted(...messages), {
        seed: SEED,
        numRuns: 10 * REQUESTS,
      }))
        link.send(text);
      link.ping();
      await Promise.race([once(link, 'pong'), nodes.primary.stopped]);
      link.terminate();
    }

    for (const frame of await fc.sample(fc.uint8Array({ minLength: 2, size: 'medium' }), {
      seed: SEED,
      numRuns: Math.ceil(REQUESTS / 4),
    })) {
      await exchange((await nodes.openLink('replica')).socket, frame);
    }

    const upload = JSON.stringify({ part: { ...digestOf('a'), records: 1 }, results: null });
    const toPrimary = corrupted(
      request(`PUT ${BLOB}`, {}, 'code'),
      request(`GET ${BLOB}`, { range: 'bytes=1-2' }),
      request('PUT /jobs/job/attempts/map-0.1.0', { [UPLOAD_HEADER]: upload }, 'a'),
      request('GET /jobs/job/parts/part-00000'),
      request('DELETE /jobs/job'),
      upgrade(HELLO),
    );
    const segments = JSON.stringify({ node: id, partition: 0, attempts: [attempt] });
    const toReplica = fc.oneof(
      corrupted(request('POST /segments', {}, segments), upgrade(HELLO)),
      corrupted(segments).map((body) => request('POST /segments', {}, body)),
    );
    for (const [{ address }, requests] of [
      [nodes.primary, toPrimary],
      [replica, toReplica],
    ] as const) {
      for (const data of await fc.sample(requests, { seed: SEED, numRuns: REQUESTS })) {
        await exchange(await nodes.connect(address), data);
      }
    }

    expect((await nodes.status()).replicas[0]).toMatchObject({ id, state: 'idle' });
    const post = { method: 'POST', path: '/segments', body: segments };
    expect((await nodes.http.request(replica.address, post)).resume().statusCode).toBe(200);
    expect(nodes.logged.join('')).not.toContain('LISPING_E_INTERNAL');
    expect(nodes.logged.length - logLines).toBeLessThan(20);
    await expect.poll(() => readdirSync(join(nodes.root, 'primary/staging')), POLL).toEqual([]);
  });

  test('cannot use a name that leaves its directory', async () => {
    const names = [
      '../x',
      '..',
      '../primary.json',
      '..%2Fx',
      '%2e%2e',
      '/etc/passwd',
      'a/../../x',
      '..\\x',
    ];
    const nodes = await startNodes();
    const replica = await nodes.addReplica();
    const { id } = (await nodes.status()).replicas[0]!;
    const before = filesIn(nodes.root);
    const upload = JSON.stringify({ part: { ...digestOf(''), records: 0 }, results: null });
    for (const name of names) {
      for (const [method, path] of [
        ['GET', `/blobs/${name}`],
        ['PUT', `/blobs/${name}`],
        ['PUT', `/jobs/${name}/attempts/map-0.1.0`],
        ['PUT', `/jobs/job/attempts/${name}`],
        ['GET', `/jobs/${name}/parts`],
        ['GET', `/jobs/job/parts/${name}`],
        ['GET', `/jobs/${name}/results/part-00000`],
        ['DELETE', `/jobs/${name}`],
      ] as const) {
        const options = { method, path, headers: { [UPLOAD_HEADER]: upload } };
        await expect(nodes.http.request(nodes.primary.address, options)).rejects.toThrow(
          'Invalid request',
        );
      }
      const body = JSON.stringify({ node: id, partition: 0, attempts: [attemptOf(name)] });
      await expect(
        nodes.http.request(replica.address, { method: 'POST', path: '/segments', body }),
      ).rejects.toThrow('Invalid request');
      const cancel = { kind: 'cancel', epoch: 1, incarnation: 0, job: name, since: 0 };
      expect(decodeMessage(JSON.stringify(cancel), 'client-to-primary'), name).toBeNull();
    }

    const { link } = await nodes.openLink('client');
    link.send(JSON.stringify({ kind: 'cancel', epoch: 1, incarnation: 0, job: '../x', since: 0 }));
    await expect.poll(() => nodes.logged.at(-1), POLL).toContain('malformed-message');
    expect(filesIn(nodes.root)).toEqual(before);
  });
});
