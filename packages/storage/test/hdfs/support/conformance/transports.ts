// Runs cases of the conformance suite through an HttpFS gateway, or over TLS.
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  hadoopCluster,
  startGateway,
  STARTING_MS,
  type HadoopGateway,
} from '@lisping/test-support/hadoop';
import { webHdfs } from '../../../../src/hdfs/client/webhdfs.ts';
import { selfSigned } from '../certificate.ts';
import { withFixture, type Fixture } from '../fixture.ts';
import type { ConformanceCase } from './case.ts';

/** Cases that HttpFS itself cannot pass. Each one must fail. */
const HTTPFS_FAILURES: readonly string[] = [
  // It trims the `destination` parameter.
  'preserves the file name " edges "',
  // It ignores `createparent`, so a late upload recreates the temporary directory.
  'an upload that reaches HDFS after the client gave up leaves no files',
  // It serves the data itself, so the client never contacts a DataNode.
  'a read fails if every attempt hits a dead DataNode',
  'reaches a DataNode through the host map',
];

/** These cases start a second proxy, which does not speak TLS. */
const PLAIN_HTTP_CASES: readonly string[] = [
  'fails over from a standby NameNode and remembers the active one',
  'reaches a DataNode through the host map',
];

/** Returns true if the client or the server takes another path for the case on a gateway. */
export function differsOnGateway({ name }: ConformanceCase): boolean {
  return /rename|upload|umask|without a length/.test(name);
}

/** Returns true if the case breaks a connection, which a TLS socket reports in its own way. */
export function interruptsTransfer({ name }: ConformanceCase): boolean {
  return /body|upload/.test(name);
}

interface SharedGateway {
  url(): string;
  /** Runs `trial` with the gateway behind the fault proxy. */
  withFixture(trial: (fixture: Fixture) => Promise<void>): Promise<void>;
}

/** Starts a gateway for the tests of the current suite. */
export function useGateway(): SharedGateway {
  let gateway: HadoopGateway;
  beforeAll(async () => {
    gateway = await startGateway(await hadoopCluster());
  }, STARTING_MS);
  afterAll(async () => await gateway.stop());
  return {
    url: () => gateway.url,
    async withFixture(trial) {
      const { user } = await hadoopCluster();
      const real = { nameNode: gateway.url, dataNode: gateway.url, user };
      await withFixture(real, webHdfs, trial, { isGateway: true });
    },
  };
}

export function testThroughGateway(
  gateway: SharedGateway,
  cases: readonly ConformanceCase[],
): void {
  for (const { name, run } of cases) {
    const isExpectedFailure = HTTPFS_FAILURES.includes(name);
    test(isExpectedFailure ? `expected failure: ${name}` : name, async () => {
      const trial = gateway.withFixture(run);
      if (isExpectedFailure) await expect(trial).rejects.toThrow();
      else await trial;
    });
  }
}

/** The fault proxy terminates TLS, with a self-signed certificate. */
export function testOverTls(cases: readonly ConformanceCase[]): void {
  let signed: Awaited<ReturnType<typeof selfSigned>>;
  beforeAll(async () => {
    signed = await selfSigned();
  });
  for (const { name, run } of cases) {
    if (PLAIN_HTTP_CASES.includes(name)) continue;
    test(name, async () => {
      const { server: certificate, ca } = signed;
      const trusting: typeof webHdfs = (options) => webHdfs({ ...options, tls: { ca } });
      await withFixture(await hadoopCluster(), trusting, run, { certificate });
    });
  }
}
