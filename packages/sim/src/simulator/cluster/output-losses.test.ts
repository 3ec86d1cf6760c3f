import { epoch, jobId, type AttemptId, type Fetch } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import type { Fault } from './faults/fault.ts';
import { replicaNode } from './nodes.ts';
import { OutputLosses } from './output-losses.ts';

const RECOVERY = 10;
const during = { at: 100, until: 200 };

/** Whether the fault explains the loss of an output that replica-1 has written at this time. */
function explains(fault: Fault, writtenAt: number): boolean {
  const first: AttemptId = { job: jobId('job'), kind: 'map', task: 0, epoch: epoch(1), number: 0 };
  const rerun = { ...first, number: 1 };
  const losses = new OutputLosses(RECOVERY);
  losses.recordOutput(writtenAt, replicaNode(1), first);
  losses.recordOutput(writtenAt, replicaNode(2), rerun);
  losses.faultApplied(during.at, fault);
  losses.faultEnded(during.until, fault);
  return losses.isExplained(rerun);
}

test.each<[Fault, boolean]>([
  [{ at: 100, kind: 'corruption', target: 'replica-1', partition: 0 }, true],
  [{ at: 100, kind: 'corruption', target: 'replica-2', partition: 0 }, false],
  [{ ...during, kind: 'crash', target: 'replica-1', disk: 'wiped' }, true],
  [{ ...during, kind: 'crash', target: 'primary', disk: 'kept' }, true],
  [{ ...during, kind: 'crash', target: 'replica-2', disk: 'wiped' }, false],
  [{ ...during, kind: 'pause', target: 'replica-1' }, true],
  [{ ...during, kind: 'pause', target: 'client' }, false],
  [{ ...during, kind: 'corrupt-reads', target: 'replica-3' }, true],
  [{ ...during, kind: 'cut', target: 'replica-0,replica-1<->replica-2' }, true],
  [{ ...during, kind: 'cut', target: 'primary->*' }, true],
  [{ ...during, kind: 'cut', target: 'replica-0<->replica-2' }, false],
  [{ ...during, kind: 'cut', target: 'store<->*' }, false],
  [{ ...during, kind: 'store-full', target: 'store' }, false],
])('%j explains the loss of an output on replica-1: %s', (fault, expected) => {
  expect(explains(fault, 50)).toBe(expected);
});

test('a fault does not explain the loss of an output that is written after its effects end', () => {
  const corruption: Fault = { at: 100, kind: 'corruption', target: 'replica-1', partition: null };
  expect([100, 101].map((at) => explains(corruption, at))).toEqual([true, false]);
  const delay: Fault = { ...during, kind: 'delay', target: '*->replica-1', by: 5, perMille: 1000 };
  expect([215, 216].map((at) => explains(delay, at))).toEqual([true, false]);
});

test('a failed fetch casts doubt on the outputs that its source holds, until they are used again', () => {
  const losses = new OutputLosses(RECOVERY);
  const write = (task: number, at: number, replica: number): AttemptId => {
    const output = { job: jobId('job'), kind: 'map', task, epoch: epoch(1), number: 0 } as const;
    losses.recordOutput(at, replicaNode(replica), output);
    return output;
  };
  const outputs = [write(0, 50, 1), write(1, 50, 2), write(2, 150, 1)];
  losses.recordFailedFetch(100, replicaNode(1));
  expect(outputs.map((output) => losses.isInDoubt(output))).toEqual([true, false, false]);
  const [attempt] = outputs as [AttemptId];
  const fetch = { from: replicaNode(1), locations: [{ attempt }] } as unknown as Fetch;
  const doubts = [100 + RECOVERY, 101 + RECOVERY].map((issued) => {
    losses.recordFetch(issued, fetch);
    return losses.isInDoubt(attempt);
  });
  expect(doubts).toEqual([true, false]);
});
