// Runs the conformance suite on the built-in client, against a real HDFS behind the fault proxy.
// conformance.full.test.ts runs it on the npm package webhdfs.
import { test } from 'vitest';
import { hadoopCluster } from '@lisping/test-support/hadoop';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import { withFixture } from './support/fixture.ts';
import { webHdfs } from '../../src/hdfs/client/webhdfs.ts';

for (const { name, run } of CONFORMANCE_CASES)
  test(name, async () => await withFixture(await hadoopCluster(), webHdfs, run));
