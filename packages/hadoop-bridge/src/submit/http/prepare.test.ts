// Stages a job in a stub HDFS, and compares it with the files and the request that a real
// MRAppMaster has run.
import { webHdfs } from '@lisping/storage/hdfs';
import { expect, onTestFinished, test } from 'vitest';
import {
  FILE_SYSTEM,
  readStagedJob,
  type SubmissionBody,
} from '../../../test/support/staged-job.ts';
import { StubHdfs } from '../../../test/support/stub-hdfs.ts';
import { serveStub } from '../../../test/support/stub-server.ts';
import { readClusterConfig } from '../cluster-config.ts';
import type { StreamingJob } from '../streaming-job.ts';
import { jobXml } from './job-xml.ts';
import { prepareSubmission } from './prepare.ts';

const DIRECTORY = '/staging/ann/.staging/job_1_2';
const JOB: StreamingJob = {
  name: 'count',
  mapper: 'node "a b" c+d map',
  reducer: 'node reduce',
  properties: { 'mapreduce.job.reduces': '2' },
  files: [{ name: 'job.mjs', bytes: Buffer.from('job();') }],
  archives: [],
  queue: null,
  input: {
    files: [{ path: '/in/a b', size: 8 }],
    splits: [
      { file: 0, start: 4, length: 4 },
      { file: 0, start: 0, length: 4 },
    ],
    splitBytes: null,
    paths: null,
    recursive: false,
    manifest: null,
  },
  output: '/out',
};

function createHdfs(): StubHdfs {
  const stub = new StubHdfs();
  stub.blockSize = 4;
  for (const path of ['/in/a b', '/lib/node 1.tgz', '/lib/mr.tgz'])
    stub.write(path, path.padEnd(8));
  return stub;
}

async function prepare(
  changes: Partial<StreamingJob>,
  site: Record<string, string> = {},
  stub = createHdfs(),
  environment = {},
) {
  const hdfs = webHdfs({ nameNodes: [await serveStub((request) => stub.answer(request))] });
  onTestFinished(() => hdfs.close());
  const configuration = new Map([
    ['fs.defaultFS', FILE_SYSTEM],
    ['yarn.app.mapreduce.am.staging-dir', '/staging'],
    ...Object.entries(site),
  ]);
  const cluster = readClusterConfig(configuration, 'http://rm', environment);
  const application = { id: 'application_1_2', memoryMax: 1024 };
  const job = { ...JOB, ...changes };
  const submission = {
    job,
    hdfs,
    cluster,
    inherited: {},
    user: 'ann',
    application,
    queues: null,
    token: null,
  };
  // `readStagedJob` throws for another shape.
  const body = (await prepareSubmission(submission)) as SubmissionBody;
  return { ...readStagedJob(stub, body), body, cluster, stub };
}

test("stages the properties of Hadoop's own client, and the splits in order, in a private directory", async () => {
  const { properties, splits, cache, cluster, stub } = await prepare({});
  expect(properties).toEqual({
    'mapreduce.framework.name': 'yarn',
    'mapreduce.job.name': 'count',
    'mapreduce.job.user.name': 'ann',
    'mapreduce.job.dir': FILE_SYSTEM + DIRECTORY,
    'mapreduce.job.maps': '2',
    'mapreduce.job.reduces': '2',
    'mapreduce.job.split.metainfo.maxsize': '-1',
    'mapreduce.application.classpath': cluster.taskClassPath,
    'mapred.mapper.class': 'org.apache.hadoop.streaming.PipeMapper',
    'mapred.map.runner.class': 'org.apache.hadoop.streaming.PipeMapRunner',
    'mapred.reducer.class': 'org.apache.hadoop.streaming.PipeReducer',
    'stream.map.streamprocessor': 'node+%22a+b%22+c%2Bd+map',
    'stream.reduce.streamprocessor': 'node+reduce',
    'mapreduce.output.fileoutputformat.outputdir': `${FILE_SYSTEM}/out`,
    'mapreduce.job.cache.files': `${FILE_SYSTEM}${DIRECTORY}/job.mjs#job.mjs`,
    'mapreduce.job.cache.files.timestamps': expect.stringMatching(/^\d+$/),
    'mapreduce.job.cache.files.filesizes': '6',
    'mapreduce.job.cache.files.visibilities': 'false',
  });
  expect(splits).toEqual([
    { path: '/in/a b', start: 4, length: 4, hosts: ['dn1'] },
    { path: '/in/a b', start: 0, length: 4, hosts: ['dn0'] },
  ]);
  expect(cache.get('job.mjs')?.toString()).toBe('job();');
  expect(stub.stat(DIRECTORY)?.permission).toBe('700');
});

test('asks YARN for an application master that fits a container', async () => {
  const site = { 'mapreduce.job.priority': '7', 'mapreduce.job.acl-view-job': '*' };
  const { body, cluster } = await prepare({}, site);
  const file = { value: expect.objectContaining({ type: 'FILE', visibility: 'APPLICATION' }) };
  const keys = ['job.xml', 'jobSubmitDir/job.split', 'jobSubmitDir/job.splitmetainfo'];
  expect(body).toEqual({
    'application-id': 'application_1_2',
    'application-name': 'count',
    'application-type': 'MAPREDUCE',
    'max-app-attempts': 2,
    priority: 7,
    resource: { memory: 1024, vCores: 1 },
    'am-container-spec': {
      'local-resources': { entry: keys.map((key) => ({ key, ...file })) },
      environment: {
        entry: expect.arrayContaining([
          { key: 'CLASSPATH', value: cluster.masterClassPath },
          { key: 'JDK_JAVA_OPTIONS', value: '--add-opens=java.base/java.lang=ALL-UNNAMED' },
        ]),
      },
      'application-acls': { entry: [{ key: 'VIEW_APP', value: '*' }] },
      credentials: {
        secrets: { entry: [{ key: 'MapReduceShuffleToken', value: expect.any(String) }] },
      },
      commands: {
        command:
          '$JAVA_HOME/bin/java -Djava.io.tmpdir=$PWD/tmp -Dlog4j.configuration=container-log4j.properties -Dyarn.app.container.log.dir=<LOG_DIR> -Dyarn.app.container.log.filesize=0 -Dhadoop.root.logger=INFO,CLA -Dhadoop.root.logfile=syslog -Xmx1024m org.apache.hadoop.mapreduce.v2.app.MRAppMaster 1><LOG_DIR>/stdout 2><LOG_DIR>/stderr',
      },
    },
  });
});

test('tasks get all archives, and the application master only the framework', async () => {
  const archives = [{ name: 'node', path: '/lib/node 1.tgz' }];
  const framework = { 'mapreduce.application.framework.path': 'hdfs:///lib/mr.tgz#mr' };
  const { body, cache, properties } = await prepare({ archives, reducer: null }, framework);
  expect([...cache.keys()]).toEqual(['job.mjs', 'node', 'mr']);
  const { entry } = body['am-container-spec']['local-resources'];
  expect(entry.slice(3)).toMatchObject([{ key: 'mr', value: { type: 'ARCHIVE' } }]);
  expect(properties['mapreduce.application.framework.path']).toBe('/lib/mr.tgz#mr');
  expect(properties).not.toHaveProperty(['mapred.reducer.class']);
});

test("with a manifest, each split ends where its line starts, and has the hosts of the line's data", async () => {
  const input = { ...JOB.input, manifest: { path: '/manifest', offsets: [0, 300] } };
  expect((await prepare({ input })).splits).toEqual([
    { path: '/manifest', start: 0, length: 1, hosts: ['dn1'] },
    { path: '/manifest', start: 299, length: 1, hosts: ['dn0'] },
  ]);
});

test('does without hosts if HDFS gives no block locations', async () => {
  const { splits } = await prepare({}, {}, new StubHdfs());
  expect(splits.map(({ hosts }) => hosts)).toEqual([[], []]);
});

test('the credentials for S3 are a secret of the application, and in no staged file', async () => {
  const { body, stub } = await prepare({ s3Credentials: 'SECRET???' });
  expect(body['am-container-spec'].credentials).toEqual({
    secrets: {
      entry: [
        { key: 'MapReduceShuffleToken', value: expect.stringMatching(/^[\w-]{11}$/) },
        { key: 'lisping.s3', value: 'U0VDUkVUPz8_' },
      ],
    },
  });
  expect(Object.values(stub.texts(DIRECTORY)).join()).not.toContain('SECRET');
});

test('removes the staging directory after a failure', async () => {
  const stub = createHdfs();
  const links = [{ name: 'side', path: '/missing' }];
  await expect(prepare({ links }, {}, stub)).rejects.toThrow('/missing');
  expect(stub.list('/staging/ann/.staging')).toEqual([]);
});

test("tasks with a framework archive have the node's configuration, also with the user's class path", async () => {
  const given = {
    'mapreduce.application.framework.path': '/in/a b#hadoop',
    'mapreduce.application.classpath': 'hadoop/*',
  };
  const { properties } = await prepare({ properties: given }, given);
  expect(properties['mapreduce.application.classpath']).toMatch(/^hadoop.*,\$HADOOP_CONF_DIR$/);
});

test('job.xml escapes markup and CR, omits empty values, and cannot hold other control characters', () => {
  expect(jobXml({ 'a<': '&&<>\r\n\t 😀', empty: '' })).toBe(
    '<?xml version="1.0" encoding="UTF-8"?>\n<configuration>\n<property><name>a&lt;</name><value>&amp;&amp;&lt;&gt;&#13;\n\t 😀</value></property>\n</configuration>\n',
  );
  for (const value of ['\0', '\u001f', '\ud800', '\ufffe'])
    expect(() => jobXml({ name: value })).toThrow('"name" contains a character');
});

test('uploads the jar that HADOOP_STREAMING_JAR names on this machine', async () => {
  const environment = { HADOOP_STREAMING_JAR: import.meta.filename };
  const { properties, stub } = await prepare({}, {}, createHdfs(), environment);
  expect(stub.list(DIRECTORY)).toContain('hadoop-streaming.jar');
  expect(properties['mapreduce.job.cache.files']).toContain('#hadoop-streaming.jar');
  expect(properties['mapreduce.application.classpath']).toContain('$PWD/hadoop-streaming.jar');
});
