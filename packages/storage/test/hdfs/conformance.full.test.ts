// The rest of the conformance suite: the npm package, whose known failures must keep
// failing, and the cases that are the same through HttpFS and over TLS as on a plain HDFS.
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { hadoopCluster } from '@lisping/test-support/hadoop';
import { NPM_WEBHDFS_FAILURES } from './support/conformance/npm-webhdfs-failures.ts';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import {
  differsOnGateway,
  interruptsTransfer,
  testOverTls,
  testThroughGateway,
  useGateway,
} from './support/conformance/transports.ts';
import { withFixture } from './support/fixture.ts';
import { loadNpmWebHdfs } from '../../src/hdfs/client/npm-webhdfs.ts';

describe('the npm package webhdfs', () => {
  test('every expected failure names a case', () => {
    const names = CONFORMANCE_CASES.map(({ name }) => name);
    expect(NPM_WEBHDFS_FAILURES.filter((name) => !names.includes(name))).toEqual([]);
  });

  for (const { name, run } of CONFORMANCE_CASES) {
    if (NPM_WEBHDFS_FAILURES.includes(name)) continue;
    test(name, async () => await withFixture(await hadoopCluster(), await loadNpmWebHdfs(), run));
  }

  for (const { name, run } of CONFORMANCE_CASES) {
    if (!NPM_WEBHDFS_FAILURES.includes(name)) continue;
    test(`expected failure: ${name}`, async () => {
      const trial = withFixture(
        await hadoopCluster(),
        await loadNpmWebHdfs(),
        async (fixture) => await withTimeout(run(fixture)),
      );
      await expectFailure(trial, name);
    });
  }
});

describe('through HttpFS', () => {
  testThroughGateway(
    useGateway(),
    CONFORMANCE_CASES.filter((each) => !differsOnGateway(each)),
  );
});

describe('over TLS', () => {
  testOverTls(CONFORMANCE_CASES.filter((each) => !interruptsTransfer(each)));
});

/** Throws unless the case fails. */
async function expectFailure(trial: Promise<void>, name: string): Promise<void> {
  const kept = await trial.then(
    () => true,
    () => false,
  );
  if (kept) throw new Error(`"${name}" now passes. Remove it from the expected failures.`);
}

const TIMEOUT_MS = 3000;

/** A case that hangs counts as failed. */
async function withTimeout(trial: Promise<void>): Promise<void> {
  const late = new Error('Timed out');
  await Promise.race([
    trial,
    sleep(TIMEOUT_MS, undefined, { ref: false }).then(() => {
      throw late;
    }),
  ]);
}
