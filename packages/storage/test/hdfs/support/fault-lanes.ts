// Runs random operations on a real HDFS with one to three injected faults each, in concurrent
// lanes.
import { expect } from 'vitest';
import { hadoopCluster } from '@lisping/test-support/hadoop';
import { webHdfs } from '../../../src/hdfs/client/webhdfs.ts';
import { runFaultedOperations, type Stats } from './faulted-operations.ts';
import { withFixture } from './fixture.ts';

const LANES = 8;

/**
 * An operation may fail, but one that reports success must have produced exactly the right bytes.
 */
export async function expectNoCorruption(count: number, seed: number): Promise<void> {
  const cluster = await hadoopCluster();
  const laneStats: Stats[] = [];
  const lane = async (index: number): Promise<void> =>
    await withFixture(cluster, webHdfs, async (fixture) => {
      const how = { count: Math.ceil(count / LANES), seed: seed + index };
      laneStats.push(await runFaultedOperations(fixture, how));
    });
  await Promise.all(Array.from({ length: LANES }, (_, index) => lane(index)));
  const sum = (of: 'succeeded' | 'failed'): number =>
    laneStats.reduce((total, stats) => total + stats[of], 0);
  expect(laneStats.flatMap(({ corruptions }) => corruptions)).toEqual([]);
  // Most operations must recover, and the faults must make some fail.
  expect(sum('succeeded')).toBeGreaterThan(count / 2);
  expect(sum('failed')).toBeGreaterThan(0);
}
