// Encodes a real trace, decodes it as the viewer does, and compares the two.
import { describeFaultEnd, describeFault, parseFaults, type TraceEvent } from '@lisping/sim';
import { beforeAll, describe, expect, test } from 'vitest';
import { tracedRun, type Traced } from './support/traced-run.ts';
import { decodeRun, nodeName, shapeOf, textOf } from '../../src/report/viewer/model.ts';
import { NodeStates } from '../../src/report/viewer/node-state.ts';
import { findTime, search } from '../../src/report/viewer/search.ts';
import { spansOf } from '../../src/report/viewer/spans.ts';
import { firstRun, firstView } from '../../src/report/viewer/view.ts';
import { describeRecord } from '../../src/report/viewer/describe.ts';
import { taskBars } from '../../src/report/timeline/bars.ts';
import { encodeRun } from '../../src/report/write/encode-run.ts';

const second = 1_000_000;
const faults = parseFaults(
  [
    { at: 4 * second, kind: 'crash', target: 'replica-1', disk: 'wiped', until: 12 * second },
    { at: 5 * second, kind: 'crash', target: 'replica-2', disk: 'kept', until: 14 * second },
    { at: 3 * second, kind: 'cut', target: 'replica-3<->primary', until: 11 * second },
    { at: 6 * second, kind: 'pause', target: 'replica-4', until: 9 * second },
    { at: 15 * second, kind: 'crash', target: 'primary', disk: 'kept', until: 18 * second },
  ],
  6,
);
let events: Traced['events'];
let result: Traced['result'];
let encoded: ReturnType<typeof encodeRun>;
let run: ReturnType<typeof decodeRun>;
let last: number;

beforeAll(() => {
  ({ events, result } = tracedRun({ replicas: 6, faults }));
  encoded = encode(events);
  run = decodeRun(JSON.parse(JSON.stringify(encoded)));
  last = run.count - 1;
});

function encode(traced: readonly TraceEvent[]): ReturnType<typeof encodeRun> {
  return encodeRun({
    role: 'original',
    title: 'a run',
    pass: 0,
    command: null,
    facts: null,
    slots: 2,
    events: traced,
    timeline: result.resolved.timeline,
    counters: result.counters,
    partitions: [],
  });
}

const nodeOf = (name: string): number => run.nodes.indexOf(name);

test('preserves the time, node, kind and counterpart of every event', () => {
  expect(run.count).toBe(events.length);
  const decoded = events.map((_, i) => [run.at[i], nodeName(run, run.node[i]), shapeOf(run, i)[0]]);
  expect(decoded).toEqual(events.map(({ at, node, event }) => [at, node, event]));
  events.forEach((event, i) => {
    if (event.event !== 'sent') return;
    expect(nodeName(run, run.peer[i])).toBe(event.to);
    expect(textOf(run, run.subject[i])).toBe(event.subject);
    const end = events[run.link[i] ?? -1];
    if (end?.event === 'delivered') expect([end.node, end.from]).toEqual([event.to, event.node]);
  });
});

test('preserves every bar', () => {
  const bars = taskBars(events);
  const { count, node, attempt, start, end } = run.bars;
  const decoded = Array.from({ length: count }, (_, i) => [
    nodeName(run, node[i]),
    textOf(run, attempt[i]),
    start[i],
    end[i],
  ]);
  expect(decoded).toEqual(bars.map((bar) => [bar.node, bar.attempt, bar.start, bar.end]));
});

test('describes faults as the simulator does', () => {
  const observed = run.faults.map(({ text }) => text).sort();
  expect(observed).toEqual(faults.map(describeFault).sort());
  expect(observed).toContain('replica-1: crashes and loses its disk');
  expect(observed).toContain('✂ replica-3 ⇹ primary');
  events.forEach((event, i) => {
    if (event.event === 'fault') expect(describeRecord(run, i)).toBe(describeFault(event.fault));
    if (event.event === 'repaired')
      expect(describeRecord(run, i)).toBe(describeFaultEnd(event.fault));
  });
});

test('names the job of every bar and record when several jobs run', () => {
  const two = tracedRun({ replicas: 6, knobs: { secondJob: 2 * second } });
  const bars = taskBars(two.events);
  const { map, reduce } = two.result.tasks;
  for (const job of ['word-count', 'word-count-again']) {
    const committed = bars.filter(
      ({ outcome, attempt }) => outcome === 'committed' && attempt.endsWith(` of ${job}`),
    );
    expect(committed).toHaveLength(map.total + reduce.total);
  }
  const both = decodeRun(encodeRun({ ...encoded, ...two, timeline: [] }));
  const found = search(both, 'map-7 word-count-again') ?? [];
  expect(describeRecord(both, found[0] ?? 0)).toMatch(/assign map-7\/1\.0 of word-count-again/);
  const primary = new NodeStates(both, 3 * second).after(both.nodes.indexOf('primary'), both.count);
  expect(primary.committedMaps.size).toBe(2 * map.total);
});

describe('a report opens', () => {
  const faulty = (): typeof run => run;
  const minimal = (): typeof run => ({ ...run, role: 'minimal' });
  const unharmed = (): typeof run => ({
    ...run,
    bars: { ...run.bars, outcome: run.bars.outcome.map(() => 0) },
  });
  const faultless = (): typeof run => ({ ...unharmed(), faults: [] });

  test.each([
    ['on its only run', [faulty], 'failed', 0],
    ['on the pass that failed', [faulty, faulty], 'failed', 1],
    ['on the first pass that lost an attempt', [faultless, unharmed, faulty, faulty], 'passed', 2],
    ['on a pass with a fault if none lost one', [faultless, unharmed], 'passed', 1],
    ['on the first pass if there was no fault', [faultless, faultless], 'passed', 0],
    ['on the minimized schedule if there is one', [faulty, faulty, minimal], 'no-convergence', 2],
  ] as const)('%s', (_, runs, verdict, index) => {
    expect(
      firstRun(
        runs.map((create) => create()),
        verdict,
      ),
    ).toBe(index);
  });

  test('where the client learns that the job failed, if no invariant was violated', () => {
    const full = parseFaults(
      [{ at: 0, kind: 'store-full', target: 'store', until: 900 * second }],
      6,
    );
    const failed = tracedRun({ replicas: 6, faults: full });
    expect(failed.result.verdict).toBe('failed');
    const shown = decodeRun(encodeRun({ ...encoded, events: failed.events, timeline: [] }));
    expect(describeRecord(shown, firstView(shown).record)).toBe('job-completed failed');
  });

  test('does not select the success of a job whose output is wrong', () => {
    const completion = events.findIndex(({ event }) => event === 'job-completed');
    expect(describeRecord(run, completion)).toBe('job-completed succeeded');
    const at = run.at[completion] ?? 0;
    const timeline = [{ at, node: 'checker', text: 'Output differs', isViolation: true }];
    const { record } = firstView({ ...run, timeline });
    expect(describeRecord(run, record)).not.toContain('succeeded');
    expect(at - (run.at[record] ?? 0)).toBeLessThan(second);
  });
});

test('the encoding is much smaller than the JSON trace', () => {
  const lines = events.reduce((sum, event) => sum + JSON.stringify(event).length, 0);
  // The key events and the losses are prose, and no part of the trace.
  expect(JSON.stringify({ ...encoded, timeline: [], losses: [] }).length).toBeLessThan(lines / 7);
});

/** Computes the map outputs on a replica's disk directly from the trace. */
function heldBy(name: string, upTo: number): Set<string> {
  const held = new Set<string>();
  for (const event of events.slice(0, upTo + 1)) {
    if (event.event === 'fault' && event.fault.kind === 'crash' && event.fault.target === name) {
      if (event.fault.disk === 'wiped') held.clear();
    }
    if (event.node !== name) continue;
    if (event.event === 'completed' && event.result === 'mapped') held.add(event.subject);
    if (event.event === 'dropped' && event.effect === 'discard') held.delete(event.subject);
  }
  return held;
}

describe('the state of a node', () => {
  let states: NodeStates;
  beforeAll(() => {
    states = new NodeStates(run, 3 * second);
  });

  test.each(['replica-0', 'replica-1', 'replica-2'])(
    'lists the map outputs of %s at any event',
    (name) => {
      for (const part of [0.1, 0.35, 0.2, 0.7, 1]) {
        const record = Math.floor(last * part);
        expect(states.after(nodeOf(name), record).held).toEqual(heldBy(name, record));
      }
    },
  );

  test('is the same after stepping and after jumping', () => {
    const node = nodeOf('primary');
    const stepped = new NodeStates(run, 3 * second);
    for (let record = 0; record < last; record += 50) {
      stepped.after(node, record);
      if (record % 1000 !== 0) continue;
      const jumped = new NodeStates(run, 3 * second).after(node, record);
      expect(stepped.after(node, record)).toEqual(jumped);
    }
  });

  test('ends with all parts published and the client notified', () => {
    const store = states.after(nodeOf('store'), last);
    expect(store.parts.size).toBe(result.tasks.reduce.total);
    expect(store.success).toBe(true);
    expect(states.after(nodeOf('client'), last).result).toBe('succeeded');
  });

  test('is reset by a crash', () => {
    const crash = events.findIndex(
      (event) => event.event === 'stopped' && event.node === 'replica-2',
    );
    expect(states.after(nodeOf('replica-2'), crash)).toMatchObject({
      up: false,
      running: new Map(),
    });
    expect(states.after(nodeOf('replica-2'), last)).toMatchObject({ up: true, incarnation: 2 });
  });

  test("matches the primary's scoreboard", () => {
    const scoreboards = new Map<string, string>();
    const observed = (event: TraceEvent): void => {
      if (event.event === 'started' && event.node === 'primary') scoreboards.clear();
      if (event.event === 'scoreboard') scoreboards.set(event.replica, event.state);
    };
    const half = Math.floor(last / 2);
    for (const event of events.slice(0, half + 1)) observed(event);
    const { scoreboard } = states.after(nodeOf('primary'), half);
    expect(scoreboard).toEqual(scoreboards);
    expect([...scoreboards.values()].length).toBe(6);
  });
});

test('a crashed replica appears as suspect and then as lost', () => {
  const { scoreboards, down } = spansOf(run);
  const node = nodeOf('replica-1');
  const [gone] = down[node]?.filter(({ from }) => from > 0) ?? [];
  const states = scoreboards[0]?.of[node]?.filter(({ to }) => to > (gone?.from ?? Infinity));
  expect(states?.map(({ state }) => state)).toEqual(expect.arrayContaining(['suspect', 'lost']));
});

describe('search', () => {
  let texts: string[];
  beforeAll(() => {
    texts = events.map((event) => {
      const isFault = event.event === 'fault' || event.event === 'repaired';
      return `${JSON.stringify(event)} ${isFault ? describeRecord(run, events.indexOf(event)) : ''}`;
    });
  });

  test.each(['map-3', 'reduce-1', 'replica-2', 'heartbeat', 'lost', 'fetch replica-0'])(
    '%s',
    (query) => {
      const isThere = (text: string): boolean =>
        query
          .split(' ')
          .every((word) => new RegExp(`${word}${/\d$/.test(word) ? '(?!\\d)' : ''}`).test(text));
      const found = [...(search(run, query) ?? [])];
      const wanted = texts.flatMap((text, i) => (isThere(text) ? [i] : []));
      expect(found.length).toBeGreaterThan(0);
      expect(found).toEqual(wanted);
    },
  );

  test('jumps to a time', () => {
    const record = findTime(run, '12.5s');
    expect(search(run, '12.5s')).toBeNull();
    expect(run.at[record ?? 0]).toBeGreaterThanOrEqual(12_500_000);
    expect(run.at[(record ?? 0) - 1]).toBeLessThan(12_500_000);
  });

  test('handles a query without matches, and an empty query', () => {
    expect(search(run, 'no-such-thing')).toHaveLength(0);
    expect(search(run, '  ')).toBeNull();
  });
});

test.each([
  ['cut', true],
  ['in-flight', false],
])('a trace ends with a message whose fate is %s: drawn as lost is %s', (fate, isDrawn) => {
  const sent = events.findIndex((event) => event.event === 'sent' && event.fate === fate);
  expect(decodeRun(encode(events.slice(0, sent + 1))).arrows.includes(sent)).toBe(isDrawn);
});
