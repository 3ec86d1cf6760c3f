import { epoch, incarnation, jobId, type JobProgress, type Message } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { CLIENT, PRIMARY } from '../../cluster/nodes.ts';
import type { WorldView } from '../../cluster/observer.ts';
import type { CheckContext } from '../checker.ts';
import type { CommittedLog } from '../support/committed-log.ts';
import { ClientChecker } from './client.ts';

const job = jobId('job');

function progressWith(reducesDone: number): JobProgress {
  return { maps: 1, mapsDone: 1, reduces: 2, reducesDone, mapProgress: 1, reduceProgress: 0 };
}

test.each([
  ['running', false],
  ['expired', true],
])('a client may ignore the status that follows "%s": %s', (status, isOk) => {
  const context = { job, onViolation() {} } as unknown as CheckContext;
  const checker = new ClientChecker(context, { subscribe() {} } as unknown as CommittedLog);
  checker.begin({ progress: () => progressWith(1) } as unknown as WorldView);
  const envelope = { kind: 'job-status', epoch: epoch(1), incarnation: incarnation(0), job };
  const first = { ...envelope, status, progress: progressWith(0) };
  const overtaken = { ...envelope, status: 'succeeded', progress: progressWith(2) };
  for (const message of [first, overtaken])
    checker.delivered(0, CLIENT, PRIMARY, message as unknown as Message);
  expect(checker.verdict().ok).toBe(isOk);
});
