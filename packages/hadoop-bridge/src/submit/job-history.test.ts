// Files that Hadoop has written are in the recordings of test/hadoop/testdata/yarn-failures.
import { webHdfs } from '@lisping/storage/hdfs';
import { expect, onTestFinished, test } from 'vitest';
import {
  historyEvent,
  historyFile,
  jobEnded,
  jobFinished,
} from '../../test/support/history-file.ts';
import { StubCluster } from '../../test/support/stub-cluster.ts';
import { JobHistory } from './job-history.ts';

const COUNTERS = [{ group: 'lisping', name: 'größe', total: 3 }];
const FINISHED = historyFile([jobFinished(COUNTERS)]);

/** Returns the history of a job whose masters have written these files, by attempt. */
async function historyWith(files: Record<number, string>) {
  const cluster = await StubCluster.start({ '/job/job.xml': '' });
  for (const [attempt, text] of Object.entries(files))
    cluster.hdfs.write(`/job/job_1_1_${attempt}.jhist`, text);
  const hdfs = webHdfs({ nameNodes: [cluster.url], user: 'ann' });
  onTestFinished(() => hdfs.close());
  return { cluster, history: new JobHistory(hdfs, '/job') };
}

test("takes the counters from the master's last attempt", async () => {
  const { history } = await historyWith({ 9: FINISHED.slice(0, -20), 10: FINISHED });
  expect(await history.readCounters()).toEqual(COUNTERS);
});

test('reads only the end of a large file, however long its last event is', async () => {
  const many = Array.from({ length: 10_000 }, (_, total) => ({ ...COUNTERS[0]!, total }));
  const padding = historyEvent('JOB_INITED', 'JobInited', { text: 'x'.repeat(5_000_000) });
  const { cluster, history } = await historyWith({ 1: historyFile([padding, jobFinished(many)]) });
  const offsets: number[] = [];
  cluster.intercept = ({ query }) => {
    if (query.get('op') === 'OPEN') offsets.push(Number(query.get('offset')));
    return undefined;
  };
  expect(await history.readCounters()).toEqual(many);
  expect(Math.min(...offsets)).toBeGreaterThan(4_000_000);
});

test.each([
  ['no file', {}, null],
  ['an empty file', { 1: '' }, null],
  ['a cut file', { 1: FINISHED.slice(0, -20) }, null],
  ['a binary file', { 1: 'Avro-Binary\n{}\n\u0002\u0000' }, null],
  ['no counters', { 1: historyFile([jobFinished([])]) }, 'SUCCEEDED'],
  ['a master that only found the commit', { 2: historyFile([jobEnded('SUCCEEDED')]) }, 'SUCCEEDED'],
  ['a master that YARN may replace', { 1: historyFile([jobEnded('ERROR')]) }, null],
])('a job with %s has no counters', async (_, files, finalStatus) => {
  const { history } = await historyWith(files);
  expect(await history.readCounters()).toBeNull();
  expect((await history.readEnding())?.finalStatus ?? null).toBe(finalStatus);
});

test('a job without tasks needs no counters', async () => {
  const { history } = await historyWith({ 1: historyFile([jobFinished([], 0)]) });
  expect(await history.readCounters()).toEqual([]);
});

test('asks again for the counters after an error of the NameNode', async () => {
  const { cluster, history } = await historyWith({ 1: FINISHED });
  let requests = 0;
  cluster.intercept = () => (++requests === 1 ? [503] : undefined);
  expect(await history.readCounters()).toEqual(COUNTERS);
});

test('asks again for the counters if the file grows while it is read', async () => {
  const { cluster, history } = await historyWith({ 1: FINISHED.slice(0, -20) });
  cluster.intercept = ({ query }) => {
    if (query.get('op') !== 'OPEN') return undefined;
    cluster.intercept = () => undefined;
    cluster.hdfs.write('/job/job_1_1_1.jhist', FINISHED);
    return undefined;
  };
  expect(await history.readCounters()).toEqual(COUNTERS);
});

test('lists the tasks that never succeeded, first the one that has failed the job', async () => {
  const attempt = (taskid: string, number: number, status: string) => {
    const ids = { taskid, attemptId: `${taskid}_${number}` };
    const place = { trackerName: 'node', httpPort: 8042, containerId: `c${number}` };
    return [
      historyEvent('MAP_ATTEMPT_STARTED', 'TaskAttemptStarted', { ...ids, ...place }),
      historyEvent('MAP_ATTEMPT_FAILED', 'TaskAttemptUnsuccessfulCompletion', {
        ...ids,
        status,
        error: `e${number}`,
      }),
    ];
  };
  const events = [
    ...attempt('task_1_1_m_000000', 0, 'FAILED'),
    historyEvent('TASK_FINISHED', 'TaskFinished', {
      taskid: 'task_1_1_m_000000',
      status: 'SUCCEEDED',
    }),
    ...attempt('task_1_1_r_000001', 0, 'FAILED'),
    ...attempt('task_1_1_r_000002', 0, 'KILLED'),
    ...attempt('task_1_1_r_000012', 0, 'FAILED'),
    ...attempt('task_1_1_r_000012', 1, 'FAILED'),
    historyEvent('TASK_FAILED', 'TaskFailed', {
      taskid: 'task_1_1_r_000012',
      status: 'FAILED',
      error: '',
    }),
  ];
  const { history } = await historyWith({ 1: `${historyFile(events)}{"type":"JOB_FA` });
  const failed = (n: number) => ({ node: 'node:8042', container: `c${n}`, diagnostics: `e${n}` });
  expect(await history.readFailedTasks()).toEqual([
    { kind: 'reduce', number: 12, attempts: [failed(0), failed(1)] },
    { kind: 'reduce', number: 1, attempts: [failed(0)] },
  ]);
});
