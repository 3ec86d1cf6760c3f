import { attemptName, epoch, jobId, nodeId, type AttemptId } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { PRIMARY, replicaNode, SUCCESSOR } from '../cluster/nodes.ts';
import { Timeline } from './timeline.ts';
import type { TimelineLine } from '../kernel/timeline.ts';

function reduceAttempt(task: number, number: number): AttemptId {
  return { job: jobId('word-count'), kind: 'reduce', task, epoch: epoch(1), number };
}

function committed(attempt: AttemptId) {
  return {
    kind: 'part-committed',
    attempt,
    part: { length: 1, checksum: 1 },
    counters: {},
  } as const;
}

function texts(lines: readonly TimelineLine[]): string[] {
  return lines.map(({ at, node, text }) => `${at / 1_000_000} ${node}: ${text}`);
}

test('keeps the faults and the tasks named in a violation, and omits other tasks', () => {
  const timeline = new Timeline();
  timeline.faultApplied(4_100_000, {
    at: 4_100_000,
    kind: 'cut',
    target: 'primary<->replica-7',
    until: 12_400_000,
  });
  const lost = { kind: 'replica-lost', replica: replicaNode(7) } as const;
  timeline.journalDurable(9_100_000, PRIMARY, epoch(1), 3, [lost, committed(reduceAttempt(5, 0))]);
  timeline.faultEnded(12_400_000, {
    at: 4_100_000,
    kind: 'cut',
    target: 'primary<->replica-7',
    until: 12_400_000,
  });
  timeline.journalDurable(12_431_000, PRIMARY, epoch(1), 9, [committed(reduceAttempt(3, 1))]);
  const lines = timeline.lines([
    { ok: true, title: 'every event is handled' },
    {
      ok: false,
      title: 'Task committed twice',
      detail: `${attemptName(reduceAttempt(3, 0))} was already committed on replica-7`,
      at: 12_431_000,
    },
  ]);
  expect(texts(lines)).toEqual([
    '4.1 network: ✂ primary ⇹ replica-7',
    '9.1 primary: declares replica-7 lost',
    '12.4 network: heals primary ⇹ replica-7',
    '12.431 primary: commits reduce-3 attempt 1',
    '12.431 checker: Task committed twice: reduce-3 attempt 0 was already committed on replica-7',
  ]);
  expect(lines.map(({ isViolation }) => isViolation)).toEqual([false, false, false, false, true]);
});

test('merges simultaneous events of one node into one line', () => {
  const timeline = new Timeline();
  timeline.journalCreated(7, SUCCESSOR, epoch(2));
  timeline.processStopped(7, SUCCESSOR, 'exited');
  expect(texts(timeline.lines([]))).toEqual(['0.000007 successor: opens epoch 2, steps down']);
});

test('replaces the middle of a long timeline with a gap marker, unless it is to be whole', () => {
  const timeline = new Timeline();
  for (let incarnation = 2; incarnation < 102; incarnation++) {
    timeline.processStarted(incarnation, nodeId(10), incarnation);
  }
  const lines = timeline.lines([]);
  expect(lines).toHaveLength(12);
  expect(lines[4]).toMatchObject({ node: '…', text: '89 events omitted' });
  expect(lines.at(-1)).toMatchObject({ at: 101, node: 'replica-6', text: 'restarts' });
  expect(timeline.lines([], 'whole').map(({ text }) => text)).toEqual(Array(100).fill('restarts'));
});

test('names the job if there are several', () => {
  const timeline = new Timeline(2);
  const job = jobId('word-count-again');
  timeline.journalDurable(5, PRIMARY, epoch(1), 3, [{ kind: 'job-ended', job, status: 'failed' }]);
  timeline.jobCompleted(6, nodeId(0), {
    kind: 'job-completed',
    job,
    status: 'failed',
    counters: null,
    error: null,
  });
  const texts = timeline.lines([]).map(({ text }) => text);
  expect(texts).toEqual([
    'records that job word-count-again failed',
    'reports that job word-count-again failed',
  ]);
});

test('a wrong output shows the maps that were retried', () => {
  const timeline = new Timeline();
  const map = (task: number, number: number) =>
    ({
      kind: 'map-committed',
      attempt: { ...reduceAttempt(task, number), kind: 'map' },
      version: 1,
      checksums: [],
      lengths: [],
      counters: {},
    }) as const;
  timeline.journalDurable(1_000_000, PRIMARY, epoch(1), 0, [map(0, 0), map(1, 2)]);
  const checks = [{ name: 'output-equals-oracle', ok: false, title: 'Output differs' }];
  expect(timeline.lines(checks)[0]?.text).toBe('commits map-1 attempt 2');

  const restart = (second: number): void => timeline.processStarted(second * 1_000_000, PRIMARY, 2);
  for (let second = 2; second < 12; second++) restart(second);
  timeline.journalDurable(12_000_000, PRIMARY, epoch(1), 0, [map(3, 1)]);
  for (let second = 13; second < 23; second++) restart(second);
  expect(texts(timeline.lines(checks))).toContain('12 primary: commits map-3 attempt 1');
});
