// Bugs that show only on a large cluster, or after a long simulated time.
import { expect, test } from 'vitest';
import { referenceOptions, runSchedule } from '../support/run-schedule.ts';

// The late heartbeat still listed the attempt. The primary forced a resync and lost its
// assignments.
test('a report that overtakes a heartbeat costs no attempt', () => {
  const { tasks } = runSchedule(referenceOptions(), {
    seed: '12c4817525373a17',
    knobs: { jitter: 60_000 },
  });
  expect(tasks.reduce.attempts).toBe(16);
});

// The reduce moved from replica to replica, and each move identified only one corrupt disk.
test('a reader that also fetches intact segments is not blamed for many corrupt disks', () => {
  const corruptions: [at: number, replica: number, partition: number][] = [
    [29_342_381, 6, 0],
    [29_494_484, 2, 54],
    [29_799_082, 0, 41],
    [30_379_715, 5, 52],
    [30_400_559, 4, 26],
    [30_655_753, 7, 25],
    [30_886_062, 3, 30],
    [31_951_636, 1, 8],
    [32_518_325, 5, 6],
    [32_908_881, 0, 56],
    [36_105_971, 1, 25],
    [39_336_810, 3, 58],
    [39_519_572, 7, 42],
    [39_568_209, 2, 43],
    [39_662_396, 4, 4],
    [41_870_653, 6, 24],
  ];
  const { tasks } = runSchedule(referenceOptions(), {
    seed: 'b7e00ebbd27e7447',
    faults: corruptions.map(([at, replica, partition]) => ({
      at,
      kind: 'corruption',
      target: `replica-${replica}`,
      partition,
    })),
    knobs: { page: 1, slots: 1, latency: 300, jitter: 60_000 },
  });
  expect(tasks.reduce.attempts).toBeLessThan(24);
});

// Each duplicate of a page triggered a request for the next one: two million messages in 0.2 s.
test('duplicate pages of locations do not multiply', () => {
  const { events } = runSchedule(referenceOptions(), {
    seed: 'doubled',
    faults: [
      {
        at: 9_000_000,
        kind: 'duplication',
        target: 'primary<->*',
        until: 18_000_000,
        perMille: 1000,
      },
    ],
    knobs: { page: 2 },
  });
  expect(events).toBeLessThan(100_000);
});

test('a fault that lasts an hour does not exhaust the event limit', () => {
  const { statuses, finishedAt } = runSchedule('two replicas', {
    replicas: 1,
    faults: [
      {
        kind: 'journal-full',
        target: 'primary',
        at: 1_000_000,
        until: 3_600_000_000,
      },
    ],
  });
  expect(statuses).toEqual(['succeeded']);
  expect(finishedAt).toBeGreaterThan(3_600_000_000);
});

// The four disks hold 40 map outputs. A reduce finds three of them at a time, and their reruns
// write other bytes. Each of those restarted the reduce, which then missed the deadline.
test('a slow reduce that finds one corrupt page after another does not restart for each', () => {
  const { statuses, tasks } = runSchedule(referenceOptions(), {
    seed: '7006c88c1a0dbbf5',
    replicas: 20,
    reduces: 1,
    faults: [
      { at: 49_982_078, kind: 'corruption', target: 'replica-6', partition: 41 },
      { at: 51_110_909, kind: 'corruption', target: 'replica-4', partition: 61 },
      { at: 52_781_199, kind: 'corruption', target: 'replica-2', partition: 62 },
      { at: 56_454_708, kind: 'corruption', target: 'replica-13', partition: 48 },
    ],
    knobs: {
      page: 3,
      fetchesInFlight: 1,
      extraTransferTime: 25_000_000,
      nondeterministicMaps: true,
      noSpeculation: true,
      compaction: true,
    },
  });
  expect(statuses).toEqual(['succeeded']);
  expect(tasks.map.attempts).toBe(200 + 40);
  expect(tasks.reduce.attempts).toBeLessThan(5);
});

// Each rerun restarted the reduces, which then found the next corrupt output before they had caught
// up with their earlier attempts. The primary took those repairs for a stall, and failed the job.
test('corrupt outputs that are found one at a time do not stall the shuffle', () => {
  const { statuses } = runSchedule(referenceOptions(), {
    seed: '98ec4b3d40b61992',
    replicas: 20,
    faults: [
      { at: 54_818_815, kind: 'corruption', target: 'replica-1', partition: 39 },
      { at: 57_465_253, kind: 'corruption', target: 'replica-2', partition: 35 },
      { at: 394_054_156, kind: 'crash', target: 'primary', disk: 'kept', until: 394_143_904 },
    ],
    knobs: {
      page: 1,
      extraTransferTime: 25_000_000,
      nondeterministicMaps: true,
      noSpeculation: true,
    },
  });
  expect(statuses).toEqual(['succeeded']);
});
