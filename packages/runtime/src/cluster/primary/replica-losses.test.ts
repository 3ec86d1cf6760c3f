// Tests which replicas the primary reports as failed to a run.
import { nodeId, type ScoreboardEntry } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { ReplicaLosses } from './replica-losses.ts';

const id = nodeId(10);

function lossesOfOneReplica(state: ScoreboardEntry['state']) {
  const replica = { id, endpoint: 'a:7071', state };
  return { replica, losses: new ReplicaLosses(() => [replica]) };
}

test('a loss counts only for a run that began before it', () => {
  const { losses } = lossesOfOneReplica('lost');
  losses.journaled({ kind: 'replica-lost', replica: id }, 100);
  expect(losses.since(99)).toEqual({ lost: ['a:7071'], suspect: [] });
  expect(losses.since(101)).toEqual({ lost: [], suspect: [] });
});

test('a loss still counts after the replica has returned', () => {
  const { losses, replica } = lossesOfOneReplica('lost');
  losses.journaled({ kind: 'replica-lost', replica: id }, 100);
  replica.state = 'idle';
  losses.journaled({ kind: 'replica-joined', replica: id, endpoint: replica.endpoint }, 200);
  expect(losses.since(0).lost).toEqual(['a:7071']);
  expect(losses.since(150).lost).toEqual([]);
});

test('a replica that has drained is not lost', () => {
  const { losses } = lossesOfOneReplica('draining');
  losses.journaled({ kind: 'replica-lost', replica: id, drained: true }, 100);
  expect(losses.since(0)).toEqual({ lost: [], suspect: [] });
});

test('a silent replica is suspect until the primary declares it lost', () => {
  const { losses } = lossesOfOneReplica('suspect');
  expect(losses.since(0)).toEqual({ lost: [], suspect: ['a:7071'] });
});
