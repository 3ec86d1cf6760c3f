// Failures that `lisping submit` detects before it submits an application.
import { type FailureCase } from './failure-case.ts';
import { startStandaloneNameNode } from './standalone-namenode.ts';
import { startStandbyNameNode } from './stub-servers.ts';

/** No server listens on port 1. */
const UNREACHABLE = 'http://127.0.0.1:1';

export const PREFLIGHT_FAILURES: readonly FailureCase[] = [
  {
    name: 'the job file does not compile',
    body: 'map(line, emit) { emit(line, 1; },',
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_JOB_COMPILE', where: { file: 'job.ts', line: 4, column: 33 } },
      hint: /reported location/,
      beforeSubmission: true,
    },
  },
  {
    name: 'a property is reserved by Lisping',
    flags: ['--property', 'mapreduce.job.reduces=3'],
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_CONFIG' },
      message: /Property mapreduce\.job\.reduces is reserved by Lisping/,
      hint: /--reduces/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the input is missing',
    before: async ({ directory }) => ({ input: `${directory}/no/such` }),
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_INPUT_MISSING' },
      message: /Input not found: \/lisping-.*\/no\/such in HDFS/,
      hint: /Check the path.*lisping hdfs put/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the output exists',
    before: async ({ hdfs, output }) => {
      await hdfs.create(`${output}/part-00000`, Buffer.from('from yesterday\n'));
      await hdfs.create(`${output}/_SUCCESS`, Buffer.alloc(0));
      return {};
    },
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_OUTPUT_EXISTS' },
      message: /Output directory hdfs:\/\/\/lisping-.*\/out already exists/,
      hint: /pass `--overwrite`, which deletes/,
      beforeSubmission: true,
    },
    output: 'foreign',
  },
  {
    name: 'another job may be writing the output',
    before: async ({ hdfs, output }) => {
      await hdfs.mkdirs(`${output}/_temporary`);
      return {};
    },
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_OUTPUT_EXISTS' },
      message: /Output directory hdfs:\/\/\/lisping-.*\/out already exists/,
      hint: /^It has no _SUCCESS, so a job may still be writing/,
      beforeSubmission: true,
    },
    output: 'foreign',
  },
  {
    name: 'the output path contains a Hadoop variable',
    before: async ({ output }) => ({ output: `${output}-\${user.name}` }),
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_HDFS_PATH' },
      message:
        /output path \/lisping-.*\$\{user\.name\} contains \$\{user\.name\}, which Hadoop would expand/,
      hint: /Use a path without/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the output path is below a regular file',
    before: async ({ hdfs, directory }) => {
      await hdfs.create(`${directory}/file`, Buffer.from('of text\n'));
      return { output: `${directory}/file/out` };
    },
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_HDFS_EXISTS' },
      message: /\/file \(is not a directory\)/,
      hint: /Choose another path/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the input is not readable',
    before: async ({ hdfs, directory }) => {
      await hdfs.mkdirs(`${directory}/inaccessible`, '700');
      return { input: `${directory}/inaccessible` };
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS_DENIED' },
      message: /Permission denied: user=lisping-.*\/in/,
      hint: /HADOOP_USER_NAME/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the output is not writable',
    before: async ({ hdfs, directory }) => {
      await hdfs.mkdirs(`${directory}/closed`, '755');
      return { output: `${directory}/closed/out` };
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS_DENIED' },
      message:
        /Cannot create the output directory \S+\/closed\/out: .*Permission denied: user=lisping-/,
      hint: /HADOOP_USER_NAME/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the queue does not exist',
    flags: ['--queue', 'nowhere'],
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_YARN' },
      message: /Unknown queue "nowhere"/,
      hint: /--queue: default/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the queue is stopped',
    flags: ['--queue', 'stopped'],
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_YARN' },
      message: /Queue "stopped" is stopped/,
      hint: /--queue: default/,
      beforeSubmission: true,
    },
  },
  {
    name: 'a task requests more memory than the container limit',
    flags: ['--property', 'mapreduce.map.memory.mb=99999'],
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_YARN' },
      message: /map task requests 99999 MB, but the maximum container size is 4096 MB/,
      hint: /--property mapreduce\.map\.memory\.mb=4096/,
      beforeSubmission: true,
    },
  },
  {
    name: 'a memory property is not an integer',
    flags: ['--property', 'mapreduce.map.memory.mb=2g'],
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_CONFIG' },
      message: /mapreduce\.map\.memory\.mb must be an integer, got "2g"/,
      hint: /unit is megabytes/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the ResourceManager is unreachable',
    before: async () => ({ resourceManager: UNREACHABLE }),
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_NETWORK' },
      message: /Cannot connect to the ResourceManager at http:\/\/127\.0\.0\.1:1 \(ECONNREFUSED\)/,
      hint: /address/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the NameNode is unreachable',
    flags: ['--namenode', UNREACHABLE],
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_NETWORK' },
      message: /NameNode is unreachable\. Cannot connect to 127\.0\.0\.1:1 \(ECONNREFUSED\)/,
      hint: /--namenode|LISPING_NAMENODE/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the NameNode is in standby',
    before: async (fixture) => ({ flags: ['--namenode', await startStandbyNameNode(fixture)] }),
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS_STANDBY' },
      message: /not supported in state standby/,
      hint: /List all NameNodes/,
      beforeSubmission: true,
    },
  },
  {
    name: 'the NameNode is in safe mode',
    before: async (fixture) => {
      const { address, admin } = await startStandaloneNameNode(fixture);
      await admin('-safemode', 'enter');
      return { flags: ['--namenode', address] };
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS_SAFE_MODE' },
      message: /safe mode/,
      hint: /-safemode get/,
      beforeSubmission: true,
    },
  },
  {
    name: 'there is no live DataNode',
    before: async (fixture) => ({
      flags: ['--namenode', (await startStandaloneNameNode(fixture)).address],
    }),
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS_SPACE' },
      message: /Failed to find datanode/,
      hint: /dfsadmin -report/,
      beforeSubmission: true,
    },
  },
  {
    name: 'a DataNode is unreachable',
    before: async () => ({ environment: { LISPING_HDFS_HOSTS: '127.0.0.1=127.0.0.1:1' } }),
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_NETWORK' },
      message: /DataNode is unreachable\. Cannot connect to 127\.0\.0\.1:1 /,
      hint: /LISPING_HDFS_HOSTS=/,
      beforeSubmission: true,
    },
  },
];
