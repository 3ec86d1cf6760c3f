// Gives a test file a user and a directory on the shared cluster, for jobs that must leave nothing
// but their output.
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { hadoopCluster, STARTING_MS } from '../../support/hadoop/index.ts';
import { createFixture, type Fixture } from './failures/fixture.ts';

interface Submitter {
  /** Returns the fixture, which exists only while the tests run. */
  readonly fixture: () => Fixture;
  /** Returns the variables for a route. `http` must work without Java. */
  readonly environmentOf: (via: 'http' | 'cli') => Record<string, string>;
  /**
   * Checks that the staging directory is empty, and that the fixture's directory has no hidden
   * files.
   */
  readonly expectNoLeftovers: () => Promise<void>;
}

export function useSubmitter(name: string): Submitter {
  let fixture: Fixture;
  beforeAll(async () => {
    fixture = await createFixture(await hadoopCluster(), `lisping-${process.pid}-${name}`);
  }, STARTING_MS);
  afterAll(() => fixture.cleanup());
  return {
    fixture: () => fixture,
    environmentOf(via) {
      const { cluster, user } = fixture;
      const home = dirname(dirname(cluster.command));
      return via === 'http'
        ? { PATH: '/nowhere', JAVA_HOME: '', HADOOP_USER_NAME: user }
        : { HADOOP_HOME: home, HADOOP_CONF_DIR: cluster.conf, HADOOP_USER_NAME: user };
    },
    async expectNoLeftovers() {
      const { hdfs, staging, directory } = fixture;
      expect(await hdfs.list(staging)).toEqual([]);
      const paths = (await hdfs.list(directory)).map(({ path }) => path);
      expect(paths.filter((path) => path.startsWith(`${directory}/.`))).toEqual([]);
    },
  };
}
