// Runs the conformance suite on both HDFS clients, against a real HDFS behind the fault proxy. The
// npm package's known failures are in conformance.full.test.ts, because many of them wait for a
// timeout.
import { describe, expect, test } from 'vitest';
import { hadoopCluster } from '@lisping/test-support/hadoop';
import { NPM_WEBHDFS_FAILURES } from './support/conformance/npm-webhdfs-failures.ts';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import { withFixture } from './support/fixture.ts';
import { loadNpmWebHdfs } from '../../src/hdfs/client/npm-webhdfs.ts';
import { webHdfs } from '../../src/hdfs/client/webhdfs.ts';

describe('the built-in client', () => {
  for (const { name, run } of CONFORMANCE_CASES)
    test(name, async () => await withFixture(await hadoopCluster(), webHdfs, run));
});

describe('the npm package webhdfs', () => {
  for (const { name, run } of CONFORMANCE_CASES) {
    if (NPM_WEBHDFS_FAILURES.includes(name)) continue;
    test(name, async () => await withFixture(await hadoopCluster(), await loadNpmWebHdfs(), run));
  }

  test('every expected failure names a case', () => {
    const names = CONFORMANCE_CASES.map(({ name }) => name);
    expect(NPM_WEBHDFS_FAILURES.filter((name) => !names.includes(name))).toEqual([]);
  });
});
