// Runs the conformance suite on both HDFS clients, against a real HDFS behind the fault proxy. The
// npm package's known failures are listed, and must keep failing under `npm run soak -- webhdfs`.
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { NPM_WEBHDFS_FAILURES } from './support/conformance/npm-webhdfs-failures.ts';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import { withFixture, type Opener } from './support/fixture.ts';
import { loadNpmWebHdfs } from '../src/client/npm-webhdfs.ts';
import { webHdfs } from '../src/client/webhdfs.ts';

const CLIENTS: readonly { name: string; opener: Opener; expectedFailures: readonly string[] }[] = [
  { name: 'the built-in client', opener: webHdfs, expectedFailures: [] },
  {
    name: 'the npm package webhdfs',
    opener: await loadNpmWebHdfs(),
    expectedFailures: NPM_WEBHDFS_FAILURES,
  },
];

test('every expected failure names a case', () => {
  const names = CONFORMANCE_CASES.map(({ name }) => name);
  expect(NPM_WEBHDFS_FAILURES.filter((name) => !names.includes(name))).toEqual([]);
});

describe.skipIf(skipReason() !== null)('on a real HDFS', () => {
  let cluster: HadoopCluster;
  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  describe.each(CLIENTS)('$name', ({ opener, expectedFailures }) => {
    for (const { name, run } of CONFORMANCE_CASES) {
      const isExpectedFailure = expectedFailures.includes(name);
      if (isExpectedFailure && !RUNS_ALL_CASES) continue; // Many of them wait for the timeout.
      test(isExpectedFailure ? `expected failure: ${name}` : name, async () => {
        if (!isExpectedFailure) return await withFixture(cluster, opener, run);
        const trial = withFixture(
          cluster,
          opener,
          async (fixture) => await withTimeout(run(fixture)),
        );
        return await expectFailure(trial, name);
      });
    }
  });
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
