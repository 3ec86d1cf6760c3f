/**
 * What the report's page currently shows, and its encoding as a URL fragment so that a view can be
 * shared. For example, `#v=timeline&r=0&e=42&n=primary&z=0-2000000` shows the first two seconds of
 * run 0, and selects event 42 and the primary.
 */
import type { Layers } from './draw/work.ts';
import type { Report } from '../format/report.ts';
import { lowerBound, nodeName, outcomeOf, textOf, type Run } from './model.ts';
import { describeRecord } from './describe.ts';
import { findTime } from './search.ts';

const TABS = [
  'problems',
  'timeline',
  'scoreboard',
  'summary',
  'counters',
  'compare',
  'losses',
] as const;
export type Tab = (typeof TABS)[number];

/** Above this many replicas, message lines would hide the tasks, so they start out hidden. */
const MESSAGE_LINES_REPLICAS_MAX = 10;

/** Returns the tabs that have something to show. The report opens on the first. */
export function tabsOf({ failure, warnings, runs }: Report): Tab[] {
  const isSimulated = runs.some(({ role }) => role !== 'real');
  const isShown: Readonly<Record<Tab, boolean>> = {
    problems: failure !== null || warnings.length > 0,
    timeline: true,
    scoreboard: isSimulated,
    summary: isSimulated,
    counters: runs.some(({ counters }) => Object.keys(counters).length > 0),
    compare: runs.some(({ role }) => role === 'minimal'),
    losses: isSimulated,
  };
  return TABS.filter((tab) => isShown[tab]);
}

export interface View {
  /**
   * The index of the selected run. A run is the trace of one pass, from the simulator or from
   * `lisping run` (`real`).
   */
  readonly run: number;
  readonly tab: Tab;
  /** The indexes of the selected trace event and node. */
  readonly record: number;
  readonly node: number;
  /** The visible time range, in microseconds. */
  readonly from: number;
  readonly to: number;
  readonly query: string;
  readonly layers: Layers;
  readonly isTall: boolean;
  /** The filter of the event list. */
  readonly list: 'all' | 'node' | 'matches';
  /**
   * Whether the event list and the keys that step through it include internal events, such as
   * heartbeats.
   */
  readonly showsInternal: boolean;
}

export const LAYERS = ['tasks', 'messages', 'heartbeats', 'fetches'] as const;

export function hashOf(view: View, run: Run): string {
  const fields: [string, string][] = [
    ['v', view.tab],
    ['r', String(view.run)],
    ['e', String(view.record)],
    ['n', nodeName(run, view.node)],
    ['z', `${Math.round(view.from)}-${Math.round(view.to)}`],
    ['s', LAYERS.filter((layer) => view.layers[layer]).join('.')],
  ];
  if (view.isTall) fields.push(['t', '1']);
  if (view.showsInternal) fields.push(['i', '1']);
  if (view.query !== '') fields.push(['q', view.query]);
  return `#${fields.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&')}`;
}

/** Applies a URL fragment to `view`, ignoring invalid values. */
export function viewOfHash(
  hash: string,
  view: View,
  runs: readonly Run[],
  tabs: readonly Tab[],
): View {
  const fields = new URLSearchParams(hash.slice(1));
  const whole = (name: string, below: number): number | null => {
    const value = Number(fields.get(name) ?? Number.NaN);
    return Number.isInteger(value) && value >= 0 && value < below ? value : null;
  };
  const number = whole('r', runs.length) ?? view.run;
  const run = runs[number];
  if (run === undefined) return view;
  const node = run.nodes.indexOf(fields.get('n') ?? '');
  const [from = Number.NaN, to = Number.NaN] = (fields.get('z') ?? '').split('-').map(Number);
  const hasSpan = fields.has('z') && from < to && from >= -run.end && to <= 2 * run.end;
  const query = fields.get('q') ?? '';
  const layers = fields.get('s')?.split('.');
  return {
    ...view,
    run: number,
    tab: tabs.find((tab) => tab === fields.get('v')) ?? view.tab,
    record: whole('e', run.count) ?? findTime(run, query) ?? Math.min(view.record, run.count - 1),
    node: node > 0 ? node : view.node,
    ...(hasSpan ? { from, to } : {}),
    query,
    isTall: fields.get('t') === '1',
    showsInternal: fields.get('i') === '1',
    layers:
      layers === undefined
        ? view.layers
        : {
            tasks: layers.includes('tasks'),
            messages: layers.includes('messages'),
            heartbeats: layers.includes('heartbeats'),
            fetches: layers.includes('fetches'),
          },
  };
}

/**
 * Returns the index of the run on which the report opens:
 * - After a failure: the minimized simulation if there is one, or else the failed pass.
 * - After a successful `lisping run`: the slowest pass.
 * - After a passed simulation: the first pass with a lost or failed attempt, or else the first with
 *   a fault.
 */
export function firstRun(runs: readonly Run[], verdict: Report['verdict']): number {
  const minimal = runs.findIndex(({ role }) => role === 'minimal');
  if (minimal >= 0) return minimal;
  if (verdict === 'succeeded') {
    const durations = runs.map(({ end }) => end);
    return durations.indexOf(Math.max(...durations));
  }
  // A failed pass is always the last one.
  if (verdict !== 'passed') return runs.length - 1;
  const affected = runs.find(hasEndedAttempt) ?? runs.find(({ faults }) => faults.length > 0);
  return affected === undefined ? 0 : runs.indexOf(affected);
}

function hasEndedAttempt({ bars }: Run): boolean {
  return bars.outcome.some((_, bar) => ['lost', 'failed'].includes(outcomeOf(bars, bar)));
}

/**
 * Returns the first event of a simulation that is worth reading: its first fault, or else the first
 * assignment of a task. Returns null for a real run, which has neither.
 */
function openingRecord({ shape, shapes }: Run): number | null {
  const fault = shape.findIndex((index) => shapes[index]?.[0] === 'fault');
  if (fault >= 0) return fault;
  const assignment = shape.findIndex((index) => shapes[index]?.[1] === 'assign');
  return assignment < 0 ? null : assignment;
}

/** Returns the initial view: the whole run, with the failure selected if there is one. */
export function firstView(run: Run): View {
  const primary = Math.max(1, run.nodes.indexOf('primary'));
  const failure = failureRecord(run);
  const replicas = run.nodes.length - run.firstWorker;
  const record = failure ?? openingRecord(run) ?? run.ofNode[primary]?.[0] ?? 0;
  const own = run.node[record] ?? 0;
  return {
    run: 0,
    tab: 'timeline',
    record,
    node: failure !== null && own > 0 ? own : primary,
    from: 0,
    to: Math.max(1000, run.end * 1.02),
    query: '',
    layers: {
      tasks: true,
      messages: replicas <= MESSAGE_LINES_REPLICAS_MAX,
      heartbeats: false,
      fetches: false,
    },
    isTall: false,
    list: 'all',
    showsInternal: false,
  };
}

/**
 * Returns the event at which an invariant was violated, or else the event at which the client
 * learned that the job failed. Returns null if the run has neither.
 */
export function failureRecord(run: Run): number | null {
  const violation = run.timeline.find(({ isViolation }) => isViolation);
  if (violation !== undefined) {
    let record = lowerBound(run.count, (index) => run.at[index] ?? 0, violation.at + 1) - 1;
    // Wrong output is detected only when the job reports success, and a violation ends the run. So
    // the last events may only say "succeeded" or "end", which would not explain the failure.
    // Select the event before them.
    while (record > 0 && /succeed|^end /.test(describeRecord(run, record))) record--;
    return Math.max(0, record);
  }
  const isCompletion = run.shapes.map(([event]) => event === 'job-completed');
  const completion = run.shape.findIndex(
    (shape, record) => isCompletion[shape] === true && textOf(run, run.detail[record]) === 'failed',
  );
  return completion < 0 ? null : completion;
}

/** Clamps a time range to the run, with a minimum length of 20 microseconds. */
export function spanWithin(run: Run, from: number, to: number): Pick<View, 'from' | 'to'> {
  const most = Math.max(1000, run.end * 1.02);
  const length = Math.min(most, Math.max(20, to - from));
  const start = Math.max(0, Math.min(from, most - length));
  return { from: start, to: start + length };
}
