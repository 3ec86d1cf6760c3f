// The settings that a submission takes from the cluster's configuration. The defaults are those of
// Hadoop 3.
import { expect, test } from 'vitest';
import { readClusterConfig, type ClusterConfig } from './cluster-config.ts';
import { findJarForTasks } from './streaming-jar.ts';

const read = (properties: Record<string, string>): ClusterConfig =>
  readClusterConfig(new Map(Object.entries(properties)), 'http://rm1:8088,http://rm2:8088');

test("has Hadoop's defaults without a configuration", () => {
  const mapreduce = [
    '$HADOOP_MAPRED_HOME/share/hadoop/mapreduce/*',
    '$HADOOP_MAPRED_HOME/share/hadoop/mapreduce/lib/*',
    ...findJarForTasks({}).classPath,
  ];
  const installed = ['common', 'hdfs', 'yarn'].flatMap((part) =>
    ['*', 'lib/*'].map((jars) => `$HADOOP_${part.toUpperCase()}_HOME/share/hadoop/${part}/${jars}`),
  );
  expect(readClusterConfig(null, 'http://rm:8088')).toEqual({
    queue: null,
    fileSystem: 'hdfs://',
    staging: '/tmp/hadoop-yarn/staging',
    masterClassPath: ['$PWD', '$HADOOP_CONF_DIR', ...installed, ...mapreduce, '$PWD/*'].join(':'),
    taskClassPath: mapreduce.join(),
    taskJars: [],
    masterMemoryMb: 1536,
    masterCores: 1,
    masterOptions: '-Xmx1024m',
    masterAttempts: 2,
    masterEnvironment: [['LD_LIBRARY_PATH', '$HADOOP_COMMON_HOME/lib/native']],
    framework: null,
    applicationFields: {},
    acls: [],
    historyServer: 'http://rm:19888',
  });
});

test.each<[string, string, Partial<ClusterConfig>]>([
  ['fs.defaultFS', 'hdfs://nn:8020/', { fileSystem: 'hdfs://nn:8020' }],
  ['yarn.app.mapreduce.am.staging-dir', 'hdfs://nn:8020/user', { staging: '/user' }],
  ['yarn.app.mapreduce.am.resource.mb', '512', { masterMemoryMb: 512 }],
  ['yarn.app.mapreduce.am.resource.cpu-vcores', '3', { masterCores: 3 }],
  ['yarn.app.mapreduce.am.command-opts', '-Xmx1m', { masterOptions: '-Xmx1m' }],
  ['yarn.app.mapreduce.am.admin-command-opts', '-Da', { masterOptions: '-Da -Xmx1024m' }],
  ['yarn.app.mapreduce.am.admin.user.env', 'A=1', { masterEnvironment: [['A', '1']] }],
  ['mapreduce.am.max-attempts', '5', { masterAttempts: 5 }],
  ['mapreduce.jobhistory.webapp.address', 'jhs:1', { historyServer: 'http://jhs:1' }],
  ['mapreduce.jobhistory.http.policy', 'HTTPS_ONLY', { historyServer: 'https://rm1:19890' }],
  ['mapreduce.job.priority', 'VERY_LOW', { applicationFields: { priority: 1 } }],
  ['mapreduce.job.priority', 'VERY_HIGH', { applicationFields: { priority: 5 } }],
  ['mapreduce.job.priority', 'DEFAULT', { applicationFields: { priority: 0 } }],
  ['mapreduce.job.priority', ' 10 ', { applicationFields: { priority: 10 } }],
  ['mapreduce.job.priority', '', {}],
  [
    'mapreduce.job.tags',
    'a, b',
    { applicationFields: { 'application-tags': { tag: ['a', 'b'] } } },
  ],
  ['mapreduce.job.acl-view-job', 'bob', { acls: [['VIEW_APP', 'bob']] }],
  ['mapreduce.job.acl-modify-job', ' ops', { acls: [['MODIFY_APP', ' ops']] }],
])('%s=%s changes only %j', (name, value, changes) => {
  expect(read({ [name]: value })).toEqual({ ...read({}), ...changes });
});

test("the application master has the job's node label, unless it has its own", () => {
  const ofJob = { 'mapreduce.job.node-label-expression': 'gpu' };
  for (const own of [undefined, 'cpu']) {
    const ofMaster = own && { 'mapreduce.job.am.node-label-expression': own };
    expect(read({ ...ofJob, ...ofMaster }).applicationFields).toEqual({
      'app-node-label-expression': 'gpu',
      'am-container-node-label-expression': own ?? 'gpu',
    });
  }
});

test('a framework archive without a fragment is linked under its file name', () => {
  const { framework } = read({ 'mapreduce.application.framework.path': '/a/b.tgz' });
  expect(framework).toEqual({ path: '/a/b.tgz', name: 'b.tgz' });
});

test('a class path may be written over several lines', () => {
  const { masterClassPath } = read({
    'yarn.application.classpath': '\n  /a/*,\n  /b/*\n',
    'mapreduce.application.classpath': '/b/*:/c/*',
  });
  expect(masterClassPath).toContain('$PWD:$HADOOP_CONF_DIR:/a/*:/b/*:/c/*:$HADOOP_MAPRED_HOME/');
});
