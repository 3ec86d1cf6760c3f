// Bugs in registration, leases and failover.
import { DEFAULT_TIMING, timingForLease } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { nodeName, PRIMARY } from '../../../src/simulator/cluster/nodes.ts';
import { entriesOf, runSchedule } from '../support/run-schedule.ts';

// The replica timed out while its registration was being journaled, and was lost again and again.
test('a replica keeps waiting for its registration on a slow journal', () => {
  const run = runSchedule('two replicas', {
    seed: 'a welcome that takes long',
    faults: [
      { at: 4_000_000, kind: 'crash', target: 'replica-0', disk: 'kept', until: 10_000_000 },
      { at: 9_000_000, kind: 'journal-slow', target: 'primary', until: 60_000_000, by: 1_200_000 },
    ],
  });
  expect(entriesOf(run, 'replica-lost')).toHaveLength(1);
});

// The primary took the entry for the first loss for that of the second, and accepted the replica
// while the journal was about to record it as lost.
test('a replica that is lost twice is accepted only once the journal lists it again', () => {
  const { messages, journal } = runSchedule('small pages', {
    seed: 'a34c212c3320dba9',
    faults: [
      { at: 0, kind: 'slow', target: 'replica-1', until: 3_000_000, factor: 4 },
      {
        at: 2_000_000,
        kind: 'delay',
        target: 'replica-0->primary',
        until: 22_000_000,
        by: 2_000_000,
        perMille: 1000,
      },
      { at: 8_000_000, kind: 'pause', target: 'replica-2', until: 13_000_000 },
      { at: 10_000_000, kind: 'journal-slow', target: 'primary', until: 20_000_000, by: 1_500_000 },
      { at: 13_500_000, kind: 'crash', target: 'replica-2', disk: 'kept', until: 20_500_000 },
    ],
  });
  const isAboutReplica2 = (node: (typeof messages)[number]['to']): boolean =>
    nodeName(node) === 'replica-2';
  const lastAccepted = messages.findLast(
    ({ to, message }) =>
      isAboutReplica2(to) && message.kind === 'register-response' && message.registered,
  );
  const lastEntry = journal.findLast(
    ({ entry }) =>
      (entry.kind === 'replica-joined' || entry.kind === 'replica-lost') &&
      isAboutReplica2(entry.replica),
  );
  expect(lastEntry?.entry.kind).toBe('replica-joined');
  expect(lastAccepted?.at).toBeGreaterThanOrEqual(lastEntry?.at ?? Infinity);
});

// The primary restarts, its link to one replica is delayed, and then the link is cut.
test.each([
  {
    ack: 'arrives late',
    cluster: 'more reduces than slots',
    seed: 'hunt-1',
    replica: 'replica-0',
    at: 6_243_996,
    by: 661_549,
    cutAt: 8_346_571,
  },
  {
    ack: 'never arrives',
    cluster: 'default',
    seed: 'hunt-0',
    replica: 'replica-1',
    at: 1_028_926,
    by: 357_647,
    cutAt: 1_661_258,
  },
])(
  'the lease expires on time if the registration ack $ack',
  ({ cluster, seed, replica, at, by, cutAt }) => {
    const target = `primary<->${replica}`;
    const { effects } = runSchedule(cluster, {
      seed,
      faults: [
        { at, kind: 'crash', target: 'primary', disk: 'kept', until: at + 50_000 },
        { at, kind: 'delay', target, until: cutAt, by, perMille: 1000 },
        { at: cutAt, kind: 'cut', target, until: cutAt + 15_000_000 },
      ],
    });
    const stopped = effects.find(
      ({ node, effect }) => nodeName(node) === replica && effect.kind === 'abandon',
    );
    // The last request that can have been answered was sent one round trip before the cut.
    expect(stopped?.at).toBeLessThanOrEqual(cutAt - by + DEFAULT_TIMING.leaseDuration);
  },
);

// An idle primary never appended, so it never saw the newer epoch and served stale state forever.
test('an idle primary steps down when it has a successor', () => {
  const { effects, statuses } = runSchedule('more replicas than work', {
    seed: '98010aeacb69b0f2',
    faults: [
      { at: 75_897, kind: 'cut', target: 'primary<->*', until: 12_456_592 },
      { at: 229_504, kind: 'successor', target: 'successor' },
      {
        at: 2_586_780,
        kind: 'delay',
        target: 'primary<->client',
        until: 17_753_599,
        by: 5_841_989,
        perMille: 300,
      },
      { at: 10_318_971, kind: 'crash', target: 'client', disk: 'torn', until: 24_996_281 },
    ],
  });
  const steppedDown = effects.find(
    ({ node, effect }) => node === PRIMARY && effect.kind === 'step-down',
  );
  expect(steppedDown?.at).toBeLessThan(12_456_592);
  expect(statuses).toEqual(['succeeded']);
});

// After a pause, store operations wait for a fencing check, which only a journal write used to
// start.
test('a primary with nothing to journal resumes its store operations after a pause', () => {
  const { statuses, finishedAt } = runSchedule('more replicas than work', {
    seed: 'fe088a9cb25d80bc',
    faults: [
      { at: 13_112_373, kind: 'cut', target: 'primary<->store', until: 18_348_498 },
      { at: 15_037_751, kind: 'pause', target: 'primary', until: 19_164_386 },
    ],
  });
  expect(statuses).toEqual(['succeeded']);
  expect(finishedAt).toBeLessThan(25_000_000);
});

const WINDOW = { at: 8_000_000, until: 9_000_000 };

// Reduces held the slots of all healthy replicas, so a map went back to a faulty replica forever.
// Speculation or the end of the fault used to hide this.
test.each([
  {
    problem: 'keep losing their lease',
    seed: 's0',
    fault: (replica: string): Fault => ({
      kind: 'delay',
      target: `primary->${replica}`,
      by: 1_962_640,
      perMille: 1000,
      ...WINDOW,
    }),
  },
  {
    problem: 'kill every task at startup',
    seed: 's5',
    fault: (replica: string): Fault => ({
      kind: 'task',
      target: replica,
      task: '*',
      effect: 'killed',
      record: null,
      ...WINDOW,
    }),
  },
])('a map moves away from replicas that $problem', ({ seed, fault }) => {
  const { statuses, finishedAt } = runSchedule('default', {
    replicas: 5,
    slots: 1,
    reduces: 5,
    seed,
    faults: [fault('replica-0'), fault('replica-1')],
    knobs: { livenessMode: true, noSpeculation: true, heartbeat: 1_200_000 },
  });
  expect(statuses).toEqual(['succeeded']);
  expect(finishedAt).toBeLessThan(120_000_000);
});

// The replica was lost and registered again in a loop. Each return cancelled the re-runs of its
// maps, and each loss started them again and preempted the reduces.
test('a job finishes while a replica with map outputs keeps losing its lease', () => {
  const until = 300_000_000;
  const target = 'replica-0<->primary';
  const { finishedAt } = runSchedule('more reduces than slots', {
    seed: 'b8e265e8f9fdb7ae',
    faults: [{ at: 10_312_531, kind: 'delay', target, until, by: 1_999_546, perMille: 1000 }],
    knobs: { slots: 1 },
  });
  expect(finishedAt).toBeLessThan(until);
});

// The same livelock, with a replica that is lost because its process keeps stalling.
test('a job finishes while a replica with map outputs keeps pausing', () => {
  const faults = Array.from({ length: 30 }, (_, i): Fault => {
    const at = 11_000_000 + i * 7_500_000;
    return { at, kind: 'pause', target: 'replica-0', until: at + 5_500_000 };
  });
  const { finishedAt } = runSchedule('more reduces than slots', {
    seed: 'f1',
    faults,
    knobs: { slots: 1 },
  });
  expect(finishedAt).toBeLessThan(120_000_000);
});

// The replica's list of ended attempts filled a page and never shrank, so the primary kept waiting
// to see whether the attempt that it had assigned was on the next page.
test('an assignment that is lost on a link that stays cut in one direction is reassigned', () => {
  const { statuses } = runSchedule('default', {
    replicas: 8,
    reduces: 6,
    splitBytes: 90,
    seed: '854c6bc3b285115d',
    knobs: {
      page: 1,
      slots: 1,
      heartbeat: 500_000,
      secondJob: 0,
      nondeterministicMaps: true,
      attemptsPerTask: 2,
      noSpeculation: true,
      livenessMode: true,
    },
    faults: [{ at: 24_362_188, kind: 'cut', target: 'primary->replica-4', until: 24_362_189 }],
  });
  expect(statuses).toEqual(['succeeded', 'succeeded']);
});

// Each response came after the replica had begun its next snapshot, so it registered forever. The
// new primary had adopted its finished map, and waited for a report that was never sent.
test('a map is run again if its replica never completes its registration', () => {
  const { statuses } = runSchedule('default', {
    replicas: 5,
    seed: 'a registration without end',
    knobs: { heartbeat: 500_000, livenessMode: true },
    faults: [
      {
        at: 500_000,
        kind: 'delay',
        target: 'primary->replica-0',
        until: 30_000_000,
        by: 2_501_154,
        perMille: 1000,
      },
      { at: 4_000_000, kind: 'crash', target: 'primary', disk: 'kept', until: 4_100_000 },
    ],
  });
  expect(statuses).toEqual(['succeeded']);
});

// Only the response to the first page came in time, and the second page of each new snapshot
// counted as progress. So the replica's finished maps never ran again.
test('a map is run again if its replica restarts its snapshot after the same page', () => {
  const { statuses } = runSchedule('default', {
    replicas: 5,
    seed: 'x',
    timing: { ...timingForLease(10_000_000), pageSize: 1 },
    knobs: { livenessMode: true },
    faults: [
      {
        at: 6_500_000,
        kind: 'delay',
        target: 'primary->replica-0',
        until: 30_000_000,
        by: 3_700_000,
        perMille: 1000,
      },
      { at: 8_500_000, kind: 'crash', target: 'primary', disk: 'kept', until: 8_600_000 },
    ],
  });
  expect(statuses).toEqual(['succeeded']);
});
