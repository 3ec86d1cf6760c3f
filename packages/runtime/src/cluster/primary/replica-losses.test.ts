// Tests which replicas the primary reports as failed to a run.
import { expect, test } from 'vitest';
import { listFailedReplicas } from './replica-losses.ts';

test('a loss counts for a run that began before it, even if the replica has returned', () => {
  const replicas = [{ endpoint: 'a:7071', state: 'idle', lastLossAge: 100_000 }] as const;
  expect(listFailedReplicas(replicas, 101)).toEqual({ lost: ['a:7071'], suspect: [] });
  expect(listFailedReplicas(replicas, 99)).toEqual({ lost: [], suspect: [] });
});

test('a silent replica is suspect until the primary declares it lost', () => {
  const replicas = [{ endpoint: 'a:7071', state: 'suspect', lastLossAge: null }] as const;
  expect(listFailedReplicas(replicas, 100)).toEqual({ lost: [], suspect: ['a:7071'] });
});
