// Failures of processes on the cluster's nodes. The task cannot report these itself, so Lisping
// interprets Hadoop's diagnostics.
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { at, ONE_ATTEMPT, type FailureCase } from './failure-case.ts';
import { findMasterPid } from './processes.ts';
import { foreignBinary, plantNode } from './shipped-node.ts';
import { poll, type Fixture } from './fixture.ts';

const ONE_MASTER = ['--property', 'mapreduce.am.max-attempts=1'];

export const NODE_FAILURES: readonly FailureCase[] = [
  {
    name: 'Node runs out of heap',
    body: `map() {\n    const all = [];\n    for (;;) all.push(new Array(1e5).fill(1.5));\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: {
        code: 'LISPING_E_TASK_DIED',
        printed: expect.stringContaining('heap out of memory') as unknown,
      },
      message: /Node ran out of memory; map task 0 .* on the record at byte 0 of /,
      hint: /Use less memory.*mapreduce\.map\.memory\.mb/,
    },
  },
  {
    name: 'a key is too long for the JVM',
    body: `map(line, emit) {\n    emit('x'.repeat(6e7), 1);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_TASK_DIED' },
      message: /JVM ran out of memory, usually because of one very long line.*map task 0/,
      hint: /mapreduce\.map\.java\.opts=-Xmx/,
    },
  },
  {
    name: 'the container exceeds its memory limit',
    body: `map() {\n    const all = [];\n    while (all.length < 90) all.push(Buffer.alloc(1e7, 1));\n    for (;;);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_TASK_DIED' },
      message:
        /YARN killed the container for exceeding its memory limit; map task 0.*[\d.]+ [MG]B of [\d.]+ [MG]B/s,
      hint: /Use less memory/,
    },
  },
  {
    name: 'the Node process of a task is killed',
    body: `map() {\n    process.kill(process.pid, 'SIGKILL');\n    for (;;);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_TASK_DIED' },
      message: /was killed \(SIGKILL\)/,
      hint: /memory/,
    },
  },
  {
    name: 'the JVM of the task is killed',
    // YARN does not end a process that has outlived its JVM, so the task blocks only for a limited
    // time.
    body: `map() {\n    process.kill(process.ppid, 'SIGKILL');\n    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_TASK_DIED' },
      message: /task's container was killed/,
      hint: /memory/,
    },
  },
  {
    name: 'a task stops reporting progress',
    body: `map() {\n    process.kill(process.pid, 'SIGSTOP');\n  },`,
    flags: [...ONE_ATTEMPT, '--property', 'mapreduce.task.timeout=10000'],
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_TASK_STUCK' },
      message: /timed out without reporting progress.*timeout set: 10s/,
      hint: /frozen.*mapreduce\.task\.timeout/,
    },
  },
  {
    name: 'Node is not installed on the nodes',
    flags: ONE_ATTEMPT,
    before: async (fixture) => {
      const path = pathWithout('node', fixture);
      return { flags: ['--property', `mapreduce.map.env.PATH=${path}`] };
    },
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_HADOOP_JOB' },
      message: /Node is not installed on a cluster node; map task 0/,
      hint: /--ship-node/,
    },
  },
  {
    name: 'the shipped Node is for another architecture',
    flags: ONE_ATTEMPT,
    before: async (fixture) => {
      await plantNode(fixture, foreignBinary());
      return { flags: ['--ship-node'] };
    },
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_HADOOP_JOB' },
      message: /does not match the cluster node's architecture/,
      hint: /same architecture/,
    },
  },
  {
    name: 'the shipped Node is not executable',
    flags: ONE_ATTEMPT,
    before: async (fixture) => {
      await plantNode(fixture, 'directory');
      return { flags: ['--ship-node'] };
    },
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_HADOOP_JOB' },
      message: /is not executable/,
      hint: /permission to execute/,
    },
  },
  {
    name: 'a job file is modified after its upload',
    flags: ONE_MASTER,
    during: async ({ hdfs, staging }, { application }) => {
      const job = application.replace('application', 'job');
      await hdfs.setTimes(`${staging}/${job}/lisping-job.mjs`, { modificationTimeMs: 1 });
    },
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_HADOOP_JOB' },
      message: /staged job file changed after it was uploaded/,
      hint: /Submit again/,
    },
  },
  {
    name: 'the application master is killed',
    flags: ONE_MASTER,
    during: async (_, { application }) => {
      process.kill(await poll(() => findMasterPid(application)), 'SIGKILL');
    },
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_HADOOP_JOB' },
      message: /application master was killed on every attempt/,
      hint: /yarn\.app\.mapreduce\.am\.resource\.mb/,
    },
  },
  {
    name: 'the application master fails to start',
    flags: ONE_MASTER,
    before: async ({ hdfs, directory }) => {
      await hdfs.mkdirs(`${directory}/closed`, '700');
      const done = `mapreduce.jobhistory.intermediate-done-dir=${directory}/closed/done`;
      return { flags: ['--property', done] };
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_HDFS_DENIED' },
      message: /application master of application_\w+ failed: .*Permission denied: user=lisping-/,
      hint: /HADOOP_USER_NAME/,
    },
  },
  {
    name: 'the job succeeds if a task passes on its second attempt',
    body: `map(line, emit) {\n    if (process.env.mapreduce_task_attempt_id?.endsWith('_0')) throw new Error('once');\n    emit(line, 1);\n  },`,
    expected: { exit: 0 },
    output: 'complete',
  },
  {
    name: 'the job succeeds if a second application master finishes it',
    during: async (_, { application }) => {
      process.kill(await poll(() => findMasterPid(application)), 'SIGKILL');
    },
    expected: { exit: 0 },
    output: 'complete',
  },
  {
    name: 'the failed task is reported, not the tasks killed because of it',
    body: `map(line, emit, context) {\n    if (line === 'three') throw new Error('this one');\n    process.kill(process.pid, 'SIGSTOP');\n  },`,
    text: 'one\ntwo\nthree\n',
    flags: [...ONE_ATTEMPT, '--split-bytes', '4'],
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_JOB_THREW', where: at(5), record: { text: 'three' } },
      message: /this one; map task \d of/,
      hint: /Handle this record in map/,
    },
  },
];

/** Creates a PATH directory with every program in /usr/bin except one. */
function pathWithout(excluded: string, fixture: Fixture): string {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-path-'));
  fixture.onCleanup(async () => rmSync(directory, { recursive: true }));
  for (const name of readdirSync('/usr/bin')) {
    if (name !== excluded) symlinkSync(join('/usr/bin', name), join(directory, name));
  }
  return directory;
}
