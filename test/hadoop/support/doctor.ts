// What the tests of `lisping doctor` share.
import { afterAll, beforeAll } from 'vitest';
import { webHdfs, type Hdfs } from '@lisping/storage/hdfs';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '../../support/hadoop/index.ts';
import { parseJson, type ProcessResult, type Sandbox } from '../../support/lisping.ts';

/** Returns the state of each check, by name. */
export function states(result: ProcessResult): Record<string, string> {
  const checks = parseJson(result)['checks'] as { name: string; state: string }[];
  return Object.fromEntries(checks.map(({ name, state }) => [name, state]));
}

/**
 * Creates a user with a home directory on the shared cluster. Other test files use the cluster at
 * the same time.
 */
export function useDoctor(sandbox: Sandbox, name: string) {
  let cluster: HadoopCluster;
  let hdfs: Hdfs;
  const user = `${name}-${process.pid}`;
  const home = `/user/${user}`;
  const staging = `/tmp/hadoop-yarn/staging/${user}`;

  beforeAll(async () => {
    cluster = await hadoopCluster();
    hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
    await hdfs.mkdirs(home, '777');
  }, STARTING_MS);
  afterAll(async () => {
    for (const path of [home, staging]) await hdfs.delete(path, { recursive: true });
    await hdfs.close();
  });

  async function doctor(
    environment: Readonly<Record<string, string>>,
    ...args: readonly string[]
  ): Promise<ProcessResult> {
    const site = ['--resource-manager', cluster.resourceManager, '--json'];
    return await sandbox.lispingWithEnv(
      { HADOOP_USER_NAME: user, ...environment },
      'doctor',
      ...args,
      ...site,
    );
  }

  /** Lists the user's home directory and staging directory. */
  const listFiles = {
    home: () => hdfs.list(home),
    staging: () => hdfs.list(`${staging}/.staging`),
  };
  return { user, doctor, listFiles };
}
