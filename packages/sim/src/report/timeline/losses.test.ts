import { parseFaults, type SimulationOptions } from '@lisping/sim';
import { expect, test } from 'vitest';
import { tracedRun } from '../../../test/report/support/traced-run.ts';
import { taskBars } from './bars.ts';
import { faultSpans } from './fault-spans.ts';
import { findLosses } from './losses.ts';

const SECOND = 1_000_000;
const REPLICAS = 4;
const MAPS = 24;

/** Returns the losses of a run, with their bars and the kinds of their faults. */
function lossesOf(options: Partial<SimulationOptions>) {
  const { events, result } = tracedRun({ replicas: REPLICAS, ...options }, MAPS);
  const bars = taskBars(events);
  const spans = faultSpans(events);
  const losses = findLosses(events, bars, spans).map((loss) => ({
    ...loss,
    bar: bars[loss.bar]!,
    rerun: bars[loss.rerun ?? -1],
    fault: spans[loss.fault ?? -1]?.fault.kind,
  }));
  return { losses, tasks: result.tasks };
}

/** The bars of the run without faults. */
const unharmed = taskBars(tracedRun({ replicas: REPLICAS }, MAPS).events);

const withFaults = (...faults: object[]) =>
  lossesOf({ faults: parseFaults(faults, REPLICAS) }).losses;
const during = (from: number, to: number) => ({ at: from * SECOND, until: to * SECOND });

test('a wiped disk loses attempts and outputs, which run again', () => {
  const crash = { ...during(12, 20), kind: 'crash', target: 'replica-1', disk: 'wiped' };
  const { losses, tasks } = lossesOf({ faults: parseFaults([crash], REPLICAS) });
  const counted = losses.filter(({ isCounted }) => isCounted);
  expect(counted).toHaveLength(tasks.map.lost + tasks.reduce.lost);
  expect(new Set(counted.map(({ what }) => what))).toEqual(new Set(['attempt', 'output']));
  for (const { at, fault, bar, rerun } of counted) {
    expect([at, fault, bar.node]).toEqual([crash.at, 'crash', 'replica-1']);
    expect(rerun?.id).toMatchObject({ kind: bar.id.kind, task: bar.id.task });
  }
});

test.each([
  ['Its lease expired', 'attempt', { kind: 'cut', target: 'replica-1<->primary' }],
  ['The primary declared its replica lost', 'output', { kind: 'cut', target: 'replica-1<->*' }],
  ['The disk was full', 'attempt', { kind: 'disk-full', target: 'replica-1' }],
  ['It failed', 'attempt', { kind: 'task', target: 'replica-1', task: '*', effect: 'throws' }],
  ['Its replica was down', 'output', { kind: 'crash', target: 'replica-1', disk: 'kept' }],
])('blames the fault for "%s"', (reason, what, fault) => {
  expect(withFaults({ ...during(12, 60), ...fault })).toContainEqual(
    expect.objectContaining({ reason, what, fault: fault.kind, isCounted: false }),
  );
});

test('blames a corrupt reader for its reduces that were moved', () => {
  const reader = unharmed.find(({ id }) => id.kind === 'reduce')?.node;
  expect(withFaults({ ...during(0, 90), kind: 'corrupt-reads', target: reader })).toContainEqual(
    expect.objectContaining({ what: 'attempt', fault: 'corrupt-reads' }),
  );
});

test.each([
  ['Fetches of it failed', 'output'],
  [expect.stringMatching(/^It was stopped after failed fetches from replica-/), 'attempt'],
])('blames a partition between replicas for "%s"', (reason, what) => {
  const cut = {
    ...during(0, 90),
    kind: 'cut',
    target: 'replica-1<->replica-0,replica-2,replica-3',
  };
  expect(withFaults(cut)).toContainEqual(expect.objectContaining({ reason, what, fault: 'cut' }));
});

test('blames the partition that has cut the report of a finished attempt', () => {
  const { node, end, attempt } = unharmed.find(({ id }) => id.kind === 'reduce')!;
  const cut = { at: end - 1, until: end + 20 * SECOND, kind: 'cut', target: `${node}->primary` };
  expect(withFaults(cut).find(({ bar }) => bar.attempt === attempt)).toMatchObject({
    reason: 'It finished, but its report did not arrive in time',
    fault: 'cut',
  });
});

test('blames a crash for the reruns that it started, although its replica came back', () => {
  // Reruns start at once only if no other map waits for a slot.
  const lastMap = unharmed.findLast(({ id }) => id.kind === 'map')!;
  const losses = withFaults({
    at: lastMap.start,
    until: lastMap.start + 6 * SECOND,
    kind: 'crash',
    target: 'replica-1',
    disk: 'kept',
  });
  expect(losses.some(({ reason }) => reason.startsWith('This rerun was not used'))).toBe(true);
  expect(losses.filter(({ fault, bar }) => fault !== 'crash' && bar.id.kind === 'map')).toEqual([]);
});

test('blames a slow replica for the attempts that speculation has beaten, and no other fault', () => {
  const losses = withFaults(
    { ...during(1, 2), kind: 'crash', target: 'replica-2', disk: 'wiped' },
    { ...during(0, 90), kind: 'slow', target: 'replica-1', factor: 20 },
    { ...during(0, 90), kind: 'duplication', target: '*<->*', perMille: 100 },
  );
  const beaten = losses.filter(({ bar }) => bar.node === 'replica-1');
  expect(beaten).not.toEqual([]);
  for (const loss of beaten) {
    expect(loss).toMatchObject({ fault: 'slow', rerun: undefined });
    expect(loss.reason).toMatch(/^Speculation \(\S+ finished first\)$/);
  }
  expect(losses.filter(({ fault }) => fault === 'duplication')).toEqual([]);
});

test('a reduce that is lost before its first fetch has a bar', () => {
  const { node, start, attempt } = unharmed.find(({ id }) => id.kind === 'reduce')!;
  const crash = { at: start + 1, until: null, kind: 'crash', target: node, disk: 'kept' };
  expect(withFaults(crash).find(({ bar }) => bar.attempt === attempt)).toMatchObject({
    reason: 'Its replica crashed before its first fetch',
    fault: 'crash',
    bar: { outcome: 'lost' },
  });
});
