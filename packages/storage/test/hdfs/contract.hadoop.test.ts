// The contracts of a file system, a committer and a load, on a real HDFS.
import { beforeAll, describe } from 'vitest';
import { hadoopCluster, STARTING_MS } from '@lisping/test-support/hadoop';
import { testCommitter } from '../io/support/committer-contract.ts';
import { testLoads } from '../io/support/load-contract.ts';
import { testFileSystem, type WithFileSystem } from '../io/support/contract.ts';
import { hdfsFileSystem, webHdfs } from '../../src/hdfs/index.ts';
import { withFixture } from './support/fixture.ts';

const withHdfs: WithFileSystem = async (use) =>
  await withFixture(await hadoopCluster(), webHdfs, async ({ open, dir }) => {
    await use(hdfsFileSystem(await open()), `hdfs://${dir}`);
  });

describe('HDFS', () => {
  beforeAll(async () => {
    await hadoopCluster();
  }, STARTING_MS);
  describe('file system', () => testFileSystem(withHdfs));
  describe('committer', () => testCommitter(withHdfs));
  describe('loads', () => testLoads(withHdfs));
});
