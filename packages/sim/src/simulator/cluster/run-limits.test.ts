import type { AttemptId } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { DEFAULT_CLUSTER_CONFIG } from './config.ts';
import { RunLimits } from './run-limits.ts';

const REDUCE = { job: 'a', kind: 'reduce', task: 0, epoch: 1, number: 0 } as AttemptId;

test('progress under a permanent partition renews the deadline and the limit on events', () => {
  const world = { now: 0, events: 0, dispatcher: { subscribers: () => [] } };
  const config = { ...DEFAULT_CLUSTER_CONFIG, replicaGroups: 2 };
  const limits = new RunLimits(
    world as never,
    { config, replicas: 2, eventLimit: 100 },
    {} as never,
  );
  limits.limitEvents(0);
  limits.limitTime(0, 10);
  const fetchAt = (now: number, events: number, segments: number) => {
    Object.assign(world, { now, events });
    limits.recordFetch(REDUCE, segments);
    return [limits.time?.deadline, limits.maxEvents];
  };
  expect(fetchAt(5, 90, 3)).toEqual([15, 190]);
  // The same segments again are no progress.
  expect(fetchAt(9, 150, 3)).toEqual([15, 190]);
});
