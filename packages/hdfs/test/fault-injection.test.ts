// Runs random operations on a real HDFS with one to three injected faults each. An operation may
// fail, but one that reports success must have produced exactly the right bytes.
import { beforeAll, describe, expect, test } from 'vitest';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { runFaultedOperations, type Stats } from './support/faulted-operations.ts';
import { withFixture } from './support/fixture.ts';
import { webHdfs } from '../src/client/webhdfs.ts';

const LANES = 8;
// `npm run soak -- webhdfs` runs 10,000 operations.
const COUNT = Number(process.env['LISPING_FAULTED_OPERATIONS'] ?? 400);
/** With some seeds, every one of 400 operations recovers, and the test then covers no failure. */
const SEED = Number(process.env['LISPING_FAULT_SEED'] ?? 4242);

describe.skipIf(skipReason() !== null)('on a real HDFS', () => {
  let cluster: HadoopCluster;
  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  test(`${COUNT} faulted operations, seed ${SEED}`, { timeout: 60_000 + COUNT * 200 }, async () => {
    const laneStats: Stats[] = [];
    const lane = async (index: number): Promise<void> =>
      await withFixture(cluster, webHdfs, async (fixture) => {
        const how = { count: Math.ceil(COUNT / LANES), seed: SEED + index };
        laneStats.push(await runFaultedOperations(fixture, how));
      });
    const began = performance.now();
    await Promise.all(Array.from({ length: LANES }, (_, index) => lane(index)));
    const sum = (of: 'succeeded' | 'failed'): number =>
      laneStats.reduce((total, stats) => total + stats[of], 0);
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    const figures = `${sum('succeeded')} succeeded, ${sum('failed')} failed, ${seconds} s`;
    process.stdout.write(`faulted operations: ${figures}\n`);
    expect(laneStats.flatMap(({ corruptions }) => corruptions)).toEqual([]);
    // Most operations must recover, and the faults must make some fail.
    expect(sum('succeeded')).toBeGreaterThan(COUNT / 2);
    expect(sum('failed')).toBeGreaterThan(0);
  });
});
