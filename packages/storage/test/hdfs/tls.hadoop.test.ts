// Certificates, redirects, and the conformance cases that interrupt a transfer, over TLS. The fault
// proxy terminates TLS with a self-signed certificate.
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { beforeAll, describe, expect, test } from 'vitest';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '@lisping/test-support/hadoop';
import { selfSigned } from './support/certificate.ts';
import type { Certificate } from './support/fault-proxy.ts';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import { interruptsTransfer, testOverTls } from './support/conformance/transports.ts';
import { collect, withFixture, pseudorandomBytes } from './support/fixture.ts';
import { DEFAULT_RETRY_CONFIG } from '../../src/hdfs/client/options.ts';
import { applyHostMap, parseServer } from '../../src/hdfs/client/http/server.ts';
import { openTransport } from '../../src/hdfs/client/http/transport.ts';
import { webHdfs } from '../../src/hdfs/client/webhdfs.ts';

describe('over TLS', () => {
  let cluster: HadoopCluster;
  let certificate: Certificate;
  let ca: string;
  beforeAll(async () => {
    [cluster, { server: certificate, ca }] = await Promise.all([hadoopCluster(), selfSigned()]);
  }, STARTING_MS);

  testOverTls(CONFORMANCE_CASES.filter(interruptsTransfer));

  test('rejects an untrusted certificate with a hint', async () => {
    await withFixture(
      cluster,
      webHdfs,
      async ({ open, dir }) => {
        const hdfs = await open();
        await expect(hdfs.status(dir)).rejects.toMatchObject({
          code: 'LISPING_E_NETWORK',
          hint: expect.stringContaining('NODE_EXTRA_CA_CERTS') as unknown, // a matcher has no type
        });
      },
      { certificate },
    );
  });

  test("verifies a mapped host's certificate against its advertised name", async () => {
    const { server: own, ca: trusted } = await selfSigned('dns:dn1.example.org');
    const server = https.createServer({ ...own }, (_request, response) => response.end('here'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    // The cast is safe: a TCP server always has an AddressInfo.
    const { port } = server.address() as AddressInfo;
    const transport = openTransport(DEFAULT_RETRY_CONFIG, { ca: trusted });
    const there = { 'dn1.example.org': `127.0.0.1:${port}` };
    const mapped = applyHostMap(parseServer('https://dn1.example.org:9865'), there);
    try {
      const answer = await transport.call({ method: 'GET', server: mapped, target: '/' });
      expect(String(await collect(answer.body))).toBe('here');
      const { ownName: _ownName, ...nameless } = mapped;
      const call = transport.call({ method: 'GET', server: nameless, target: '/' });
      await expect(call).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
    } finally {
      transport.close();
      server.close();
      server.closeAllConnections();
    }
  });

  test('does not follow a redirect from HTTPS to HTTP', async () => {
    const trusting: typeof webHdfs = (options) => webHdfs({ ...options, tls: { ca } });
    await withFixture(
      cluster,
      trusting,
      async ({ open, dir }) => {
        const hdfs = await open();
        await hdfs.create(`${dir}/a`, pseudorandomBytes(1000, 'tls'));
        expect((await collect(hdfs.open(`${dir}/a`))).equals(pseudorandomBytes(1000, 'tls'))).toBe(
          true,
        );
      },
      { certificate },
    );
    const open = { advertisedDataNode: cluster.dataNode, certificate };
    await withFixture(
      cluster,
      trusting,
      async ({ open: opened, dir }) => {
        const hdfs = await opened();
        await expect(hdfs.create(`${dir}/a`, pseudorandomBytes(9, 'tls'))).rejects.toMatchObject({
          code: 'LISPING_E_HDFS_BAD_RESPONSE',
          message: expect.stringContaining('from HTTPS to HTTP') as unknown,
        });
      },
      open,
    );
  });
});
