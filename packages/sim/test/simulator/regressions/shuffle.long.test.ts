// Bugs in fetching segments and in deciding which node is at fault when a fetch fails.
import { describe, expect, test } from 'vitest';
import { variantOptions } from '@lisping/test-support/variants';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { entriesOf, referenceOptions, runSchedule } from '../support/run-schedule.ts';

type LastingFault = Fault & { readonly until: number };

function corruptReads(target: string, at: number, until: number): LastingFault {
  return { at, kind: 'corrupt-reads', target, until };
}

function cuts(at: number, until: number, links: readonly string[]): LastingFault[] {
  return links.map((target) => ({ at, kind: 'cut', target, until }));
}

// The primary blamed one source after another and ran their maps again, until the fault ended.
describe('a job finishes while a reader stays faulty', () => {
  test.each([
    {
      reader: 'corrupts everything it fetches',
      cluster: 'more reduces than slots',
      seed: '8d1a72ffe4de9b2b',
      faults: [corruptReads('replica-2', 20_115_026, 163_978_926)],
    },
    {
      reader: 'corrupts remote segments but reads local ones',
      cluster: 'more reduces than slots',
      seed: '023b5cf01cacbc53',
      faults: [corruptReads('replica-0', 25_623_270, 172_963_898)],
    },
    {
      reader: 'reaches neither of two other replicas',
      cluster: 'more reduces than slots',
      seed: 'dd8c6ea904fde92f',
      faults: cuts(24_313_793, 164_612_545, ['replica-2->replica-0', 'replica-2->replica-1']),
    },
    {
      reader: 'receives nothing from seven other replicas',
      cluster: 'more replicas than work',
      seed: '5b0ec4e71e1b7995',
      faults: cuts(
        7_639_099,
        200_000_000,
        [0, 1, 2, 3, 5, 6, 7].map((other) => `replica-${other}->replica-4`),
      ),
    },
  ])('the reader $reader', ({ cluster, seed, faults }) => {
    const { statuses, finishedAt } = runSchedule(cluster, { seed, faults });
    const faultEnds = faults[0]?.until ?? 0;
    expect(statuses).toEqual(['succeeded']);
    expect(finishedAt).toBeLessThan(faultEnds);
  });
});

// Every reader found corrupt segments on every source, so each reader in turn was blamed, forever.
test('maps run again if their output is corrupt on every disk', () => {
  const line = 'the word and the other\n';
  const { statuses, tasks } = runSchedule(variantOptions('baseline'), {
    timing: { pageSize: 1, fetchesInFlight: 1 },
    cluster: {},
    seed: 's1',
    inputs: [{ path: 'text', bytes: new TextEncoder().encode(line.repeat(6)) }],
    splitBytes: line.length,
    reduces: 2,
    slots: 1,
    faults: ['replica-0', 'replica-1'].map((target) => ({
      at: 14_000_000,
      kind: 'corruption',
      target,
      partition: 1,
    })),
  });
  expect(statuses).toEqual(['succeeded']);
  expect(tasks.map.attempts).toBeGreaterThan(tasks.map.total);
});

// Healthy readers were taken for corrupt ones, and a reduce was moved until the job failed.
test('a job with the live timeouts survives corrupt segments of one partition on most disks', () => {
  const corruptions = [
    [128_869_363, 0, 38],
    [129_115_334, 1, 45],
    [129_542_369, 3, 13],
    [129_566_982, 2, 39],
    [129_628_578, 4, 15],
    [132_023_191, 4, 7],
    [134_769_034, 3, 10],
    [135_829_886, 0, 29],
    [138_472_131, 2, 29],
    [140_687_290, 1, 4],
  ] as const;
  const { statuses } = runSchedule(referenceOptions(), {
    replicas: 5,
    seed: '1cfb6a4735b5bb57',
    knobs: { page: 1, heartbeat: 500_000, noSpeculation: true, lease: 10_000_000 },
    faults: corruptions.map(([at, replica, partition]) => ({
      at,
      kind: 'corruption',
      target: `replica-${replica}`,
      partition,
    })),
  });
  expect(statuses).toEqual(['succeeded']);
});

// Fetches failed before the replica was suspect, so the primary dropped all of its 67 outputs.
test('a pause that is shorter than the lease costs no map output', () => {
  const { tasks } = runSchedule(referenceOptions(), {
    replicas: 3,
    seed: 'd8b366d7521447ae',
    knobs: { lease: 10_000_000 },
    faults: [{ at: 207_340_728, kind: 'pause', target: 'replica-1', until: 215_692_807 }],
  });
  expect(tasks.map.attempts).toBe(tasks.map.total);
});

test('failed fetches from an earlier incarnation do not invalidate the restarted replica', () => {
  const run = runSchedule('default', {
    seed: '49c86630008d4b47',
    faults: [
      { kind: 'crash', target: 'replica-2', at: 6_398_786, until: 11_614_152, disk: 'kept' },
    ],
  });
  const lateMaps = run.assignments.filter(
    ({ at, attempt }) => at > 11_614_152 && attempt.kind === 'map',
  );
  expect(lateMaps).toEqual([]);
});

// The reduce fetched after one page of locations, although the next page superseded a version.
test('a reduce reads all pages of locations before it starts', () => {
  const { effects } = runSchedule(variantOptions('nondeterministic'), {
    faults: [
      { at: 526_000, kind: 'pause', target: 'replica-0', until: 5_126_000 },
      { at: 5_015_000, kind: 'cut', target: '*->primary', until: 9_615_000 },
    ],
  });
  const versions = effects.flatMap(({ at, effect }) =>
    at > 5_015_000 && effect.kind === 'run-reduce'
      ? [Math.max(...effect.sources.map(({ version }) => version))]
      : [],
  );
  expect(versions).not.toHaveLength(0);
  expect(versions).not.toContain(1);
});

// The primary moved maps and reduces from one replica to the next forever.
describe('under a partition among the replicas that never heals', () => {
  const knobs = { permanentPartition: 1_000 };

  test('a job on several isolated replicas fails, and names them', () => {
    const history = runSchedule('more reduces than slots', { knobs });
    expect(entriesOf(history, 'job-outcome')).toMatchObject([
      {
        error: {
          code: 'LISPING_E_SHUFFLE_STALLED',
          message: expect.stringContaining('cannot reach'),
        },
      },
    ]);
  });

  test('a job on two replicas moves to one of them, and succeeds', () => {
    expect(runSchedule('two replicas', { knobs }).statuses).toEqual(['succeeded']);
  });
});

// Each job's reduce held the only slot that the other job's map did not avoid.
test('two jobs whose maps avoid the replicas of their own reduces both end', () => {
  const { statuses } = runSchedule('failing record', {
    seed: 'swarm 2300 failing record 13',
    knobs: { page: 5, maxReplicas: 2, slots: 1, secondJob: 0 },
  });
  expect(statuses).toEqual(['failed', 'failed']);
});

// The reruns avoided both ends of the link, so the third replica ran the backlog alone.
describe('after a long cut between two of three replicas', () => {
  const run = (until: number) =>
    runSchedule(referenceOptions(), {
      replicas: 3,
      knobs: { secondJob: 0 },
      faults: cuts(50_000_000, until, ['replica-1->replica-0']),
    });

  test('the reruns return to both ends of the link', () => {
    const until = 900_000_000;
    const { assignments } = run(until);
    const reruns = assignments.filter(({ at, attempt }) => at > until && attempt.kind === 'map');
    expect(new Set(reruns.map(({ to }) => to)).size).toBe(3);
  });

  test('the job succeeds although the link stays cut', () => {
    const until = 5_000_000_000;
    const { statuses, finishedAt } = run(until);
    expect(statuses).toEqual(['succeeded', 'succeeded']);
    expect(finishedAt).toBeLessThan(until);
  });
});
