// `hadoop jar` applies the application master's environment and framework archive from the
// configuration. With the REST API, the submitter has to do that.
import { expect, test } from 'vitest';
import { buildSubmission } from './application-master.ts';
import { readClusterConfig } from '../cluster-config.ts';

/** The container spec of a submission. */
interface Container {
  readonly 'am-container-spec': {
    readonly 'local-resources': { readonly entry: readonly { key: string; value: object }[] };
    readonly environment: { readonly entry: readonly { key: string; value: string }[] };
  };
}

function containerUnder(properties: Readonly<Record<string, string>>): {
  readonly environment: Readonly<Record<string, string>>;
  readonly resources: readonly { key: string; value: object }[];
} {
  const cluster = readClusterConfig(new Map(Object.entries(properties)), 'http://rm:8088');
  const archives =
    cluster.framework === null
      ? []
      : [{ name: cluster.framework.name, uri: cluster.framework.path, size: 1, timestamp: 2 }];
  const submission = buildSubmission({
    application: 'application_1_1',
    name: 'job',
    queue: null,
    defaultPriority: 0,
    credentials: {},
    cluster,
    memoryMax: 4096,
    resources: [],
    archives,
  }) as Container; // the JSON shape that YARN expects
  const { environment, 'local-resources': resources } = submission['am-container-spec'];
  const variables = environment.entry.map(({ key, value }) => [key, value]);
  return {
    environment: Object.fromEntries(variables) as Record<string, string>, // all values are strings
    resources: resources.entry,
  };
}

test('adds configured variables, appending to those that are already set', () => {
  const { environment } = containerUnder({
    'yarn.app.mapreduce.am.env': 'HADOOP_MAPRED_HOME=/opt/hadoop, LD_LIBRARY_PATH=/opt/lib,=,x',
    'yarn.app.mapreduce.am.env.ZONE': 'a,b=c',
  });
  expect(environment).toMatchObject({
    HADOOP_MAPRED_HOME: '/opt/hadoop',
    LD_LIBRARY_PATH: '$PWD:$HADOOP_COMMON_HOME/lib/native:/opt/lib',
    ZONE: 'a,b=c',
    SHELL: '/bin/bash',
  });
  expect(Object.keys(environment)).not.toContain('x');
});

test("uses the framework archive instead of the nodes' installed jars", () => {
  const { environment, resources } = containerUnder({
    'mapreduce.application.framework.path': 'hdfs:///apps/hadoop-3.4.2.tar.gz#mr',
    'mapreduce.application.classpath': '$PWD/mr/*',
    'yarn.application.classpath': '/opt/old/*',
  });
  expect(environment['CLASSPATH']).toMatch(/\$PWD\/mr\/\*/);
  expect(environment['CLASSPATH']).not.toContain('/opt/old');
  expect(resources).toEqual([
    {
      key: 'mr',
      value: {
        resource: '/apps/hadoop-3.4.2.tar.gz',
        type: 'ARCHIVE',
        visibility: 'PRIVATE',
        size: 1,
        timestamp: 2,
      },
    },
  ]);
});
