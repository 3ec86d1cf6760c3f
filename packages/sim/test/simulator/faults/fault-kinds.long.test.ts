// Each fault kind has its documented effect on a cluster, and the job still ends correctly.
import type { AttemptId, Microseconds } from '@lisping/core/protocol';
import { beforeAll, describe, expect, test } from 'vitest';
import { nodeName, replicaIndex, replicaNode } from '../../../src/simulator/cluster/nodes.ts';
import { StoredMapOutput } from '../../../src/simulator/cluster/replica/disk.ts';
import { FAULT_KINDS, type Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import type { WorldView } from '../../../src/simulator/cluster/observer.ts';
import { referenceWorkload } from '../../../src/simulator/workload/reference/workload.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import type { SimulationResult } from '../../../src/simulator/run/result.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import { runSchedule } from '../support/run-schedule.ts';

const reference = referenceWorkload();
const MAPS = 6;
const FOREVER = 600_000_000;

function run(faults: readonly Fault[], observer: Observer = {}): SimulationResult {
  return simulate({
    ...reference,
    inputs: reference.inputs.map(({ path, bytes }) => ({
      path,
      bytes: bytes.subarray(0, MAPS * 1000),
    })),
    reduces: 2,
    jobName: 'word-count',
    replicas: 4,
    slots: 2,
    failRate: 0,
    seed: 'shows',
    schedules: 1,
    keepGoing: false,
    faults,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    observe: () => [observer],
  });
}

function passed(result: SimulationResult): SimulationResult {
  expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(result.verdict).toBe('passed');
  return result;
}

/** The replica that first finishes a task of this kind in a fault-free run. */
function firstAt(wanted: AttemptId['kind']): number {
  let first = -1;
  run([], {
    executed: (_now, node, { kind }) => {
      if (first < 0 && kind === wanted) first = replicaIndex(node);
    },
  });
  expect(first).toBeGreaterThanOrEqual(0);
  return first;
}

let mapper: number;
let reducer: number;

beforeAll(() => {
  mapper = firstAt('map');
  reducer = firstAt('reduce');
});

/** Counts the map outputs on the mapper's disk after its restart, and the torn ones among them. */
function diskAfter(fault: Fault): { held: number; torn: number } {
  let world: WorldView | null = null;
  const found = { held: -1, torn: 0 };
  passed(
    run([fault], {
      begin: (view) => void (world = view),
      processStarted(_now, node, incarnation) {
        if (node !== replicaNode(mapper) || incarnation !== 2 || world === null) return;
        const held = world.replica(mapper).held;
        found.held = held.length;
        found.torn = held.filter(
          (output) => output instanceof StoredMapOutput && output.corruptPartitions !== null,
        ).length;
      },
    }),
  );
  return found;
}

describe('crash-at-write', () => {
  const crashPoint = {
    at: 0,
    kind: 'crash-at-write',
    until: FOREVER,
    write: 1,
    down: 2_000_000,
  } as const;

  test('leaves no output, a torn output or a complete output on a replica', () => {
    const target = `replica-${mapper}`;
    expect(diskAfter({ ...crashPoint, target, when: 'before' })).toEqual({ held: 0, torn: 0 });
    expect(diskAfter({ ...crashPoint, target, when: 'torn' })).toEqual({ held: 1, torn: 1 });
    expect(diskAfter({ ...crashPoint, target, when: 'after' })).toEqual({ held: 1, torn: 0 });
  });

  test.each(['before', 'torn', 'after'] as const)('crashes the primary at write 3: %s', (when) => {
    const durable: number[] = [];
    let crashedAt: Microseconds = 0;
    const result = run([{ ...crashPoint, target: 'primary', write: 3, when }], {
      journalCreated: (now) => void durable.push(now),
      journalDurable: (now) => void durable.push(now),
      processStopped: (now) => void (crashedAt ||= now),
    });
    passed(result);
    expect(result.faults).toEqual({ 'crash-at-write': 1 });
    const before = durable.filter((at) => at <= crashedAt).length;
    expect(before).toBe(when === 'after' ? 3 : 2);
  });

  test('has no effect if the write never happens', () => {
    const result = run([{ ...crashPoint, target: 'replica-0', write: 1000, when: 'after' }]);
    expect(passed(result)).toMatchObject({ faults: {}, ineffectiveFaults: 1 });
  });
});

describe('journal faults', () => {
  test.each(['journal-full', 'journal-cut'] as const)('%s makes the primary step down', (kind) => {
    let exits = 0;
    const result = run([{ at: 300_000, kind, target: 'primary', until: 9_000_000 }], {
      processStopped: (_now, _node, why) => void (exits += why === 'exited' ? 1 : 0),
    });
    passed(result);
    expect(exits).toBeGreaterThan(0);
  });

  test('a write that times out on a slow journal still persists', () => {
    let exitedAt: Microseconds = 0;
    let late = 0;
    const slow = { at: 3_000_000, kind: 'journal-slow', target: 'primary', by: 2_500_000 } as const;
    const result = run([{ ...slow, until: 6_000_000 }], {
      processStopped: (now) => void (exitedAt ||= now),
      // No other primary can have written by then, because a restart takes longer than 1 s.
      journalDurable: (now) => void (late += exitedAt > 0 && now < exitedAt + 1_000_000 ? 1 : 0),
    });
    passed(result);
    expect([exitedAt > 0, late > 0]).toEqual([true, true]);
  });
});

describe('disk faults', () => {
  test('a full disk moves maps to other replicas without counting a failure', () => {
    let failures = 0;
    let atFull = 0;
    passed(
      run([{ at: 0, kind: 'disk-full', target: `replica-${mapper}`, until: FOREVER }], {
        executed: (_now, node, { kind }) =>
          void (atFull += node === replicaNode(mapper) && kind === 'map' ? 1 : 0),
        journalDurable: (_now, _node, _epoch, _first, entries) =>
          void (failures += entries.filter(({ kind }) => kind === 'attempt-failed').length),
      }),
    );
    expect([atFull, failures]).toEqual([0, 0]);
  });

  test('a full disk moves a reduce that cannot store its segments, and no source is blamed', () => {
    const first = runSchedule('default', {}).assignments.find(
      ({ attempt }) => attempt.kind === 'reduce',
    );
    if (first === undefined) throw new Error('Expected a reduce');
    const { messages, effects, statuses } = runSchedule('default', {
      faults: [{ at: first.at, kind: 'disk-full', target: nodeName(first.to), until: FOREVER }],
    });
    const sent = messages.map(({ message }) => message);
    expect(sent).toContainEqual(
      expect.objectContaining({
        attempt: first.attempt,
        outcome: { kind: 'aborted', reason: 'disk-full' },
      }),
    );
    expect(sent.map(({ kind }) => kind)).not.toContain('fetch-failure');
    const onFullDisk = effects.filter(({ node }) => node === first.to);
    expect(onFullDisk.map(({ effect }) => effect.kind)).not.toContain('run-reduce');
    expect(statuses).toEqual(['succeeded']);
  });

  test('slow disks delay the job', () => {
    const slow = [0, 1, 2, 3].map((replica): Fault => ({
      at: 0,
      kind: 'disk-slow',
      target: `replica-${replica}`,
      factor: 100,
      until: 30_000_000,
    }));
    const completionTime = (faults: readonly Fault[]): Microseconds => {
      let at: Microseconds = 0;
      passed(run(faults, { jobCompleted: (now) => void (at = now) }));
      return at;
    };
    // Syncing a map output now takes 100 × 50 ms.
    expect(completionTime(slow) - completionTime([])).toBeGreaterThan(4_000_000);
  });
});

test('a replica that corrupts its fetches loses its reduces to other replicas', () => {
  const winners = new Set<number>();
  let fetchFailures = 0;
  const target = `replica-${reducer}`;
  passed(
    run([{ at: 0, kind: 'corrupt-reads', target, until: FOREVER }], {
      sent: (_now, from, _to, message) =>
        void (fetchFailures +=
          message.kind === 'fetch-failure' && from === replicaNode(reducer) ? 1 : 0),
      executed: (_now, node, { kind }) => {
        if (kind === 'reduce') winners.add(node);
      },
    }),
  );
  expect(fetchFailures).toBeGreaterThan(1);
  expect(winners.size).toBeGreaterThan(0);
  expect([...winners]).not.toContain(replicaNode(reducer));
});

describe('store faults', () => {
  test('a slow store applies operations after their issuers have timed out', () => {
    let applied = 0;
    const result = run(
      [{ at: 0, kind: 'store-slow', target: 'store', by: 6_000_000, until: 8_000_000 }],
      { storeApplied: (now) => void (applied += now > 6_000_000 && now < 14_000_000 ? 1 : 0) },
    );
    passed(result);
    expect(applied).toBeGreaterThan(1);
  });
});

describe('clock faults', () => {
  test.each([
    ['drift', 0],
    ['jump ahead by a day', 86_400_000_000],
    ['jump back', -5_000_000],
  ])('clocks that %s change the execution but not the result', (_what, offset) => {
    const skews = ['primary', 'client', 'replica-0', 'replica-1'].map((target, i): Fault => ({
      at: 1_000_000 * (i + 1),
      kind: 'clock',
      target,
      offset,
      drift: i % 2 === 0 ? 250 : -250,
      until: 30_000_000,
    }));
    expect(passed(run(skews)).traceHash).not.toBe(run([]).traceHash);
  });
});

describe('task faults', () => {
  const everywhere = { at: 0, kind: 'task', target: '*', until: FOREVER } as const;

  test('a task that throws on every replica fails the job after four attempts', () => {
    let failures = 0;
    const result = run([{ ...everywhere, task: 'map-2', effect: 'throws' }], {
      journalDurable: (_now, _node, _epoch, _first, entries) =>
        void (failures += entries.filter(({ kind }) => kind === 'attempt-failed').length),
    });
    expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(result.error).toMatchObject({ code: 'LISPING_E_TASK_FAILED' });
    expect(failures).toBe(4);
  });

  test('a task killed in the same record on every replica fails the job and names the record', () => {
    const result = run([{ ...everywhere, task: 'map-2', effect: 'killed', record: 7 }]);
    expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(result.error).toMatchObject({ code: 'LISPING_E_TASK_DIED', record: { offset: 7 } });
  });

  test('the record is also named if only two replicas are left', () => {
    const gone = ['replica-0', 'replica-1'].map((target): Fault => ({
      at: 1_000_000,
      kind: 'crash',
      target,
      disk: 'kept',
      until: null,
    }));
    const kills = { ...everywhere, task: 'map-2', effect: 'killed', record: 7 } as const;
    const result = run([...gone, kills]);
    expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(result.error).toMatchObject({ code: 'LISPING_E_TASK_DIED', record: { offset: 7 } });
  });

  test.each(['throws', 'hangs', 'killed'] as const)(
    'user code that %s on one replica does not fail the job',
    (effect) => {
      const here = { ...everywhere, target: 'replica-1', task: '*' };
      const until = 6_000_000;
      const fault: Fault =
        effect === 'killed' ? { ...here, until, effect, record: null } : { ...here, until, effect };
      passed(run([fault]));
    },
  );
});

describe('link faults', () => {
  test('held packets arrive in sending order when the hold ends', () => {
    const sent: number[] = [];
    const received: number[] = [];
    passed(
      run([{ at: 1_500_000, kind: 'hold', target: 'replica-0->primary', until: 5_000_000 }], {
        sent: (now, from, _to, message) => {
          if (from !== replicaNode(0) || message.kind !== 'heartbeat') return;
          if (now > 1_500_000 && now < 5_000_000) sent.push(message.number);
        },
        delivered: (now, _node, from, message) => {
          if (from !== replicaNode(0) || message.kind !== 'heartbeat') return;
          if (now === 5_000_000) received.push(message.number);
        },
      }),
    );
    expect(received.length).toBeGreaterThan(2);
    expect(received).toEqual(sent);
  });

  test('a hold of one kind of message lets the others pass', () => {
    const until = 14_000_000;
    const kinds = new Set<string>();
    const released = new Set<string>();
    passed(
      run([{ at: 1_500_000, kind: 'hold', target: '*->primary', until, message: 'report' }], {
        delivered: (now, _node, _from, { kind }) => {
          if (now < until) kinds.add(kind);
          if (now === until) released.add(kind);
        },
      }),
    );
    expect(kinds).toContain('heartbeat');
    expect(kinds).not.toContain('report');
    expect([...released]).toEqual(['report']);
  });

  test('reordered packets overtake each other', () => {
    const arrivals: number[] = [];
    passed(
      run(
        [{ at: 0, kind: 'reorder', target: 'replica-0->primary', by: 4_000_000, until: 9_000_000 }],
        {
          delivered: (_now, _node, from, message) => {
            if (from === replicaNode(0) && message.kind === 'heartbeat')
              arrivals.push(message.number);
          },
        },
      ),
    );
    expect(arrivals).not.toEqual(arrivals.toSorted((a, b) => a - b));
  });
});

test.each(['last', 'shuffled'] as const)(
  'a tie fault (%s) delivers messages only at multiples of the grain',
  (prefer) => {
    let offGrid = 0;
    const tie = {
      at: 0,
      kind: 'tie',
      target: '*',
      grain: 1_000,
      prefer,
      until: 40_000_000,
    } as const;
    passed(run([tie], { delivered: (now) => void (offGrid += now % 1_000 === 0 ? 0 : 1) }));
    expect(offGrid).toBe(0);
  },
);

test('a deleted output directory fails the job, even after its outcome is journaled', () => {
  const times: Microseconds[] = [];
  run([], {
    journalDurable(now, _node, _epoch, _first, entries) {
      const kinds = entries.map(({ kind }) => kind);
      if (kinds.includes('part-committed') || kinds.includes('job-outcome')) times.push(now);
    },
  });
  expect(times.length).toBeGreaterThan(1);
  for (const at of [1_000_000, ...times]) {
    const codes: unknown[] = [];
    const { checks } = run([{ at, kind: 'output-deleted', target: 'store' }], {
      jobCompleted: (_now, _node, { error }) => void codes.push(error?.code),
    });
    expect(checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(codes).toEqual(['LISPING_E_OUTPUT_DELETED']);
  }
});

test('the swarm generates every kind, each in fewer than half of the schedules', () => {
  const runs = Array.from({ length: 1000 }, (_, i) =>
    swarmFaults(`kinds ${i}`, { replicas: 5, makespan: 20_000_000, maps: 9, reduces: 3 }),
  );
  for (const kind of FAULT_KINDS) {
    const count = runs.filter((faults) => faults.some((fault) => fault.kind === kind)).length;
    expect([kind, count > 15 && count < 500]).toEqual([kind, true]);
  }
  const sizes = runs.map((faults) => faults.length);
  expect(sizes.filter((size) => size <= 3).length).toBeGreaterThan(600);
  expect(Math.max(...sizes)).toBeGreaterThan(15);
});

describe('a fault whose target does not exist', () => {
  const pause = { kind: 'pause', target: 'replica-1', at: 0 } as const;

  test('waits for a replica that has not started yet', () => {
    const crash: Fault = { ...pause, kind: 'crash', disk: 'kept', until: 20_000_000 };
    for (const fault of [crash, { ...pause, until: 20_000_000 }] satisfies Fault[]) {
      let injectedAt = -1;
      const result = passed(run([fault], { faultApplied: (now) => void (injectedAt = now) }));
      expect(injectedAt).toBeGreaterThan(0);
      expect(result.faults).toEqual({ [fault.kind]: 1 });
      expect(result.ineffectiveFaults).toBe(0);
    }
  });

  test('has no effect if it ends before the replica starts', () => {
    const result = passed(run([{ ...pause, until: 1 }]));
    expect(result.faults).toEqual({});
    expect(result.ineffectiveFaults).toBe(1);
  });

  test('has no effect if no job has the task', () => {
    const task = { at: 0, kind: 'task', target: '*', until: 1_000_000, effect: 'throws' } as const;
    const faults: Fault[] = [
      { ...task, task: `map-${MAPS - 1}` },
      { ...task, task: `map-${MAPS}` },
      { ...task, task: 'reduce-1' },
      { ...task, task: 'reduce-2' },
    ];
    const result = passed(run(faults));
    expect(result.faults).toEqual({ task: 2 });
    expect(result.ineffectiveFaults).toBe(2);
  });
});
