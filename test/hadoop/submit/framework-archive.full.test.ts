// Some clusters keep the MapReduce framework in an archive in HDFS rather than on the nodes. This
// test moves two essential jars from the nodes' class path into such an archive. As in HDP, the
// class path lacks the nodes' configuration, although tasks need to resolve a nameservice.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  containerFlags,
  hadoopCluster,
  NAMESERVICE,
  STARTING_MS,
  streamingJar,
  type HadoopCluster,
} from '../../support/hadoop/index.ts';
import {
  waitForApplication,
  createFixture,
  applicationState,
  JOB_TIMEOUT_MS,
} from '../support/failures/fixture.ts';
import { configurationWith, HOSTILE_DEFAULTS } from '../support/client-configuration.ts';
import { jobFile } from '../../support/jobs.ts';
import { createSandbox } from '../../support/lisping.ts';

const MASTER_JAR = /hadoop-mapreduce-client-app-/;

describe('on a real cluster', () => {
  let cluster: HadoopCluster;

  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  const sources = ['files', 'flags'] as const;
  test.for(sources)('takes an archive from %s', { timeout: JOB_TIMEOUT_MS }, async (source) => {
    const job = jobFile('map(line, emit) { emit(line, 1); },');
    const sandbox = createSandbox({ 'job.ts': job, 'nodes/README': 'jars\n' });
    const fixture = await createFixture(cluster, `lisping-${process.pid}-framework-${source}`);
    try {
      const { library } = cluster;
      const jars = readdirSync(library).filter((name) => name.endsWith('.jar'));
      const packed = jars.filter((name) => MASTER_JAR.test(name));
      expect(packed).toHaveLength(1);
      for (const jar of jars.filter((name) => !packed.includes(name))) {
        symlinkSync(join(library, jar), sandbox.file(`nodes/${jar}`));
      }
      const archived = [...packed.map((name) => join(library, name)), streamingJar(library)];
      const entries = archived.flatMap((path) => ['-C', dirname(path), basename(path)]);
      execFileSync('tar', ['-czhf', sandbox.file('framework.tgz'), ...entries]);
      const archive = `${fixture.directory}/framework.tgz`;
      await fixture.hdfs.create(archive, readFileSync(sandbox.file('framework.tgz')));
      // The cluster's own flags put all jars on the class path, for the sake of its class data
      // archive.
      const flags = containerFlags({ library, classArchive: null });
      const settings = {
        ...flags,
        'fs.defaultFS': `hdfs://${NAMESERVICE}`,
        'mapreduce.application.framework.path': `${archive}#hadoop`,
        'mapreduce.application.classpath': `$PWD/hadoop/*,${sandbox.file('nodes')}/*`,
        'mapreduce.job.tags': 'here, there',
        'mapreduce.job.priority': 'HIGH',
        'mapreduce.job.acl-view-job': '*',
        'dfs.replication': '2',
      };
      const files = {
        ...settings,
        ...HOSTILE_DEFAULTS,
        'mapreduce.map.env.HADOOP_CONF_DIR': '/nowhere', // leaves the task only job.xml
      };
      const environment = {
        HADOOP_USER_NAME: fixture.user,
        HADOOP_CONF_DIR: source === 'files' ? configurationWith(cluster.conf, sandbox, files) : '',
      };
      const properties = Object.entries(source === 'flags' ? settings : {}).flatMap(
        ([name, value]) => ['--property', `${name}=${value}`],
      );
      const paths = ['--input', fixture.input, '--output', fixture.output];
      const site = ['--via', 'http', '--resource-manager', cluster.resourceManager];
      const words = ['submit', 'job.ts', ...paths, ...site, ...properties];
      const result = await sandbox.lispingWithEnv(environment, ...words);
      expect([result.code, result.stderr]).toEqual([0, expect.any(String)]);
      const found = await applicationState(fixture, await waitForApplication(fixture));
      expect(found).toMatchObject({ applicationTags: 'here,there' });
      const part = await fixture.hdfs.status(`${fixture.output}/part-00000`);
      expect(part.replication).toBe(2);
      expect(part.length).toBeGreaterThan(0);
    } finally {
      await fixture.cleanup();
      sandbox.remove();
    }
  });
});
