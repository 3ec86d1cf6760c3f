// Tests the primary's log of attempts, which it derives from the protocol's messages.
import {
  attemptName,
  epoch,
  incarnation,
  jobId,
  nodeId,
  type AttemptId,
  type Message,
  type TaskSpec,
} from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { AttemptLog } from './attempt-log.ts';

const job = jobId('job');
const envelope = { epoch: epoch(1), incarnation: incarnation(1) };
const [A, B] = [nodeId(10), nodeId(11)];
const map = (task: number, number: number): AttemptId => ({
  job,
  kind: 'map',
  task,
  epoch: epoch(1),
  number,
});

function watchedLog() {
  const revoked = new Set<string>();
  const isLive = (attempt: AttemptId): boolean => !revoked.has(attemptName(attempt));
  const log = new AttemptLog({ isLive, scoreboard: () => [] });
  log.read(job, 0);
  const summary = (): string[] =>
    log.read(job, 0).events.map((event) => {
      if (event.kind === 'lost') return 'lost';
      if (event.kind === 'ended') return `${event.attempt} ${event.outcome}`;
      return `${event.attempt} ${event.isSpeculative === true ? 'speculative' : 'started'}`;
    });
  return { log, revoked, summary };
}

function assign(attempt: AttemptId): Message {
  const task = { split: null } as TaskSpec; // the log reads only the split
  return { kind: 'assign', ...envelope, attempt, task, heartbeatSeen: 0 };
}

test('a speculative attempt that wins ends the original one', () => {
  const { log, revoked, summary } = watchedLog();
  const attempt = map(0, 1);
  const outcome = { kind: 'mapped', checksums: [1], lengths: [2], counters: {} } as const;
  log.sent(A, assign(map(0, 0)));
  log.sent(B, assign(attempt));
  revoked.add('map-0/1.0');
  for (let transmission = 0; transmission < 2; transmission++) {
    log.received(B, { kind: 'report', ...envelope, attempt, outcome });
    log.sent(B, { kind: 'report-ack', ...envelope, attempt, verdict: 'accepted' });
  }
  expect(summary()).toEqual([
    'map-0/1.0 started',
    'map-0/1.1 speculative',
    'map-0/1.1 committed',
    'map-0/1.0 killed',
  ]);
});

test('the replacement of a lost attempt is not speculative', () => {
  const { log, revoked, summary } = watchedLog();
  log.sent(A, assign(map(0, 0)));
  revoked.add('map-0/1.0');
  log.sent(B, assign(map(0, 1)));
  log.journaled({ kind: 'replica-lost', replica: A });
  expect(summary()).toEqual(['map-0/1.0 started', 'map-0/1.1 started', 'map-0/1.0 lost', 'lost']);
});
