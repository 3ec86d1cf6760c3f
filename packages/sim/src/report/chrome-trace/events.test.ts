// Checks the rules of the trace event format that viewers rely on.
import { parseFaults } from '@lisping/sim';
import { beforeAll, expect, test } from 'vitest';
import { tracedRun, type Traced } from '../../../test/report/support/traced-run.ts';
import { arrowEnds } from '../timeline/arrows.ts';
import { taskBars } from '../timeline/bars.ts';
import { chromeEvents, type ChromeEvent } from './events.ts';

const second = 1_000_000;
const FAULTS = parseFaults(
  [
    { at: 2 * second, kind: 'crash', target: 'replica-1', disk: 'wiped', until: 9 * second },
    { at: 3 * second, kind: 'crash', target: 'replica-2', disk: 'kept', until: null },
    { at: 4 * second, kind: 'cut', target: 'replica-3<->primary', until: 8 * second },
    { at: 1 * second, kind: 'loss', target: '*->primary', perMille: 200, until: 20 * second },
    { at: 1 * second, kind: 'duplication', target: 'primary->*', perMille: 300, until: 9 * second },
    { at: 5 * second, kind: 'pause', target: 'replica-4', until: 12 * second },
    { at: 6 * second, kind: 'corruption', target: 'replica-5', partition: 0 },
    { at: 15 * second, kind: 'pause', target: 'primary', until: 22 * second },
    { at: 16 * second, kind: 'successor', target: 'successor' },
  ],
  8,
);

let events: Traced['events'];
let result: Traced['result'];
let chrome: ReturnType<typeof chromeEvents>;

beforeAll(() => {
  ({ events, result } = tracedRun({ faults: FAULTS }));
  chrome = chromeEvents([events, events]);
});

const of = (...kinds: ChromeEvent['ph'][]): ChromeEvent[] =>
  chrome.filter(({ ph }) => kinds.includes(ph));
const thread = ({ pid, tid }: ChromeEvent): string => `${pid}/${tid}`;

test('the fixture produces every kind of event', () => {
  expect(result.verdict).toBe('passed');
  expect(Object.keys(result.faults)).toHaveLength(7);
  for (const ph of ['M', 'X', 's', 'f', 'b', 'e', 'i', 'C'] as const) {
    expect(of(ph).length, ph).toBeGreaterThan(0);
  }
});

test('events are plain JSON, sorted, with non-negative integer times', () => {
  expect(JSON.parse(JSON.stringify(chrome))).toEqual(chrome);
  const figures = chrome.flatMap(({ ts, dur, pid, tid }) => [ts, dur ?? 0, pid, tid]);
  expect(figures.filter((figure) => !Number.isSafeInteger(figure) || figure < 0)).toEqual([]);
  expect(chrome.filter(({ name }) => name === '')).toEqual([]);
  const times = chrome.filter(({ ph }) => ph !== 'M').map(({ ts }) => ts);
  expect(times).toEqual([...times].sort((a, b) => a - b));
});

test('every process has a unique name, and every thread is named', () => {
  const names = of('M').filter(({ name }) => name === 'process_name');
  expect(new Set(names.map(({ args }) => args?.['name'])).size).toBe(names.length);
  const processes = new Set(names.map(({ pid }) => pid));
  const threads = new Set(
    of('M').flatMap((event) => (event.name === 'thread_name' ? [thread(event)] : [])),
  );
  expect(chrome.filter(({ pid }) => !processes.has(pid))).toEqual([]);
  expect(of('X', 's', 'f').filter((event) => !threads.has(thread(event)))).toEqual([]);
});

test('the slices of a thread are disjoint or nested', () => {
  const stacks = new Map<string, number[]>();
  for (const event of of('X').sort((a, b) => a.ts - b.ts || (b.dur ?? 0) - (a.dur ?? 0))) {
    const stack = stacks.get(thread(event)) ?? [];
    stacks.set(thread(event), stack);
    const end = event.ts + (event.dur ?? Number.NaN);
    while ((stack.at(-1) ?? Infinity) <= event.ts) stack.pop();
    expect(end).toBeLessThanOrEqual(stack.at(-1) ?? Infinity);
    stack.push(end);
  }
});

test('a flow has one start and one later end, each within a slice', () => {
  const starts = new Map(of('s').map((event) => [event.id, event]));
  expect(starts.size).toBe(of('s').length);
  expect(of('f').length).toBe(starts.size);
  const slices = new Set(of('X').map((event) => `${thread(event)} ${event.ts}`));
  for (const end of of('f')) {
    const start = starts.get(end.id);
    expect(start?.name).toBe(end.name);
    expect(start?.ts ?? Infinity).toBeLessThanOrEqual(end.ts);
    expect(end.bp).toBe('e');
    for (const one of [start, end])
      expect(slices.has(`${one && thread(one)} ${one?.ts}`)).toBe(true);
  }
});

test('asynchronous slices begin and end, and instants have a scope', () => {
  const open = new Map<unknown, number>();
  for (const { ph, id, ts } of of('b', 'e')) {
    if (ph === 'b') open.set(id, ts);
    else {
      expect(open.get(id) ?? Infinity).toBeLessThanOrEqual(ts);
      open.delete(id);
    }
  }
  expect(open.size).toBe(0);
  for (const { s } of of('i')) expect(['t', 'p', 'g']).toContain(s);
});

test('the counter is never negative and ends at zero', () => {
  for (const { args } of of('C')) {
    for (const value of Object.values(args ?? {})) expect(Number(value)).toBeGreaterThanOrEqual(0);
  }
  expect(of('C').at(-1)?.args).toEqual({ map: 0, shuffle: 0, reduce: 0 });
});

test('a message that arrives has an arrow, and a lost one has none', () => {
  const ends = arrowEnds(events);
  events.forEach((event, index) => {
    const other = ends[index] ?? -1;
    if (event.event === 'delivered' || event.event === 'undelivered') {
      const start = events[other];
      expect(start?.event).toBe('sent');
      expect(start?.at ?? Infinity).toBeLessThanOrEqual(event.at);
    } else if (event.event === 'sent' && event.fate !== 'in-flight' && event.fate !== 'duplicate') {
      expect(other).toBe(-1);
    }
  });
});

test('every task has a committed bar, and bars stay within the slots', () => {
  const bars = taskBars(events);
  const committed = bars
    .filter(({ outcome }) => outcome === 'committed')
    .map(({ attempt }) => attempt.split('/')[0]);
  // A map whose output is lost runs and commits again, so count distinct tasks.
  expect(new Set(committed).size).toBe(result.tasks.map.total + result.tasks.reduce.total);
  for (const { slot, start, end } of bars) {
    expect(slot).toBeLessThan(2);
    expect(start).toBeLessThanOrEqual(end);
  }
  expect(bars.some(({ outcome }) => outcome === 'lost')).toBe(true);
});
