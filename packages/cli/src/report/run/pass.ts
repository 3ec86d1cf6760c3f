// Turns the events of one pass of a run into the bars, details and totals of its report.
import {
  formatCount,
  plural,
  publicCounters,
  splitLength,
  statisticsOf,
  sumCounters,
  type PassRef,
  type PassRole,
  type Split,
  type Statistic,
} from '@lisping/core';
import type { LabeledText, RealAttempt, RealEvent, RealRun } from '@lisping/sim/report';
import type { FileRef } from '@lisping/storage/io';
import type { AttemptEnded, AttemptEvent, AttemptStarted } from '@lisping/runtime/local';
import { formatBytes } from '../../render/terminal/numbers.ts';
import { withoutCredentials } from './command-line.ts';

/** What has been observed of a pass. Times are readings of `performance.now()`. */
export interface PassLog {
  readonly pass: PassRef;
  readonly role: PassRole;
  readonly files: readonly FileRef[];
  readonly splits: readonly Split[];
  readonly start: number;
  readonly events: AttemptEvent[];
  readonly notes: { readonly at: number; readonly text: string }[];
  /** Events may be missing after each of these times. */
  readonly gaps: { readonly at: number; readonly reason: string }[];
}

/** What runs the attempts: the threads of this machine, or a cluster. */
type NodeKind = 'workers' | 'replicas';

/** Describes a pass that ended at `end`. */
export function realRunOf(
  log: PassLog,
  end: number,
  nodes: NodeKind,
): Omit<RealRun, 'title' | 'pass' | 'ending'> {
  const events = log.events.toSorted((a, b) => a.at - b.at);
  const origin = Math.min(log.start, events[0]?.at ?? Infinity);
  const timeOf = (at: number): number => Math.round(1000 * (at - origin));
  const last = Math.max(end, events.at(-1)?.at ?? 0);
  const lanes = lanesOf(events, nodes);
  const laneOf = (node: string): string => lanes.get(node) ?? node;
  const endings = new Map<string, AttemptEnded>();
  /** The last committed attempt of each task. An earlier one's output was lost. */
  const committed = new Map<string, AttemptEnded>();
  const reruns = new Set<string>();
  const starts = events.filter((event) => event.kind === 'started');
  const tasks = new Map(starts.map(({ attempt, id }) => [attempt, taskName(id)]));
  for (const event of events) {
    if (event.kind !== 'ended') continue;
    endings.set(event.attempt, event);
    if (event.outcome !== 'committed') continue;
    // The start of an attempt may have been lost.
    const task = tasks.get(event.attempt) ?? event.attempt;
    if (committed.has(task)) reruns.add(event.attempt);
    committed.set(task, event);
  }
  const partitions = partitionsOf(committed);

  const attempts: RealAttempt[] = [];
  const notes = log.notes.map(({ at, text }): RealEvent => ({
    at: timeOf(at),
    node: '',
    kind: 'note',
    text: withoutCredentials(text),
  }));
  const down = new Set<string>();
  for (const event of events) {
    const at = timeOf(event.at);
    const node = laneOf(event.node);
    if (event.kind === 'lost') {
      down.add(node);
      notes.push({ at, node, kind: 'stopped', text: '(the primary removed it from the cluster)' });
    }
    if (event.kind !== 'started') continue;
    if (down.delete(node))
      notes.push({ at, node, kind: 'started', text: 'again (it rejoined the cluster)' });
    const { attempt } = event;
    const ending = endings.get(attempt);
    const isRerun = reruns.has(attempt);
    const gap = log.gaps.find((each) => each.at >= event.at);
    const unfinished = gap === undefined ? STOPPED : UNRECORDED;
    const { outcome, reason = '' } = isRerun ? RERUN : (ending ?? unfinished);
    attempts.push({
      node,
      attempt,
      id: event.id,
      start: at,
      end: Math.max(at, timeOf(ending?.at ?? gap?.at ?? last)),
      outcome,
      reason: outcome === 'superseded' ? 'Its result was not needed' : withoutCredentials(reason),
      details: detailsOf(event, ending, log, partitions),
    });
  }
  return {
    nodes: new Map(
      [...lanes].map(([node, lane]) => [lane, node === lane ? [] : [['address', node]]]),
    ),
    attempts,
    events: notes,
    end: timeOf(last),
    counters: publicCounters(
      sumCounters([...committed.values()].map(({ counters = {} }) => counters)),
    ),
    partitions,
  };
}

const STOPPED = { outcome: 'killed', reason: 'The job ended first' } as const;
const UNRECORDED = { outcome: 'running', reason: 'Its end was not recorded' } as const;
const RERUN = { outcome: 'duplicate', reason: 'It replaced a map output that was lost' } as const;

function taskName({ kind, task }: Pick<AttemptStarted['id'], 'kind' | 'task'>): string {
  return `${kind}-${task}`;
}

/**
 * Returns the label of each node's row in the timeline, in order. An address does not fit, so
 * replicas are numbered.
 */
function lanesOf(events: readonly AttemptEvent[], nodeKind: NodeKind): Map<string, string> {
  const nodes = new Set(events.filter(({ kind }) => kind !== 'ended').map(({ node }) => node));
  const sorted = [...nodes].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return new Map(
    sorted.map((node, index) => [node, nodeKind === 'workers' ? node : `replica-${index}`]),
  );
}

/**
 * Returns the input of each reduce task: bytes from the committed maps, and records once that
 * reduce has committed.
 */
function partitionsOf(committed: ReadonlyMap<string, AttemptEnded>): RealRun['partitions'] {
  const sizes: number[] = [];
  for (const { output } of committed.values()) {
    if (typeof output !== 'object') continue;
    output.forEach((bytes, partition) => (sizes[partition] = (sizes[partition] ?? 0) + bytes));
  }
  return sizes.map((bytes, partition) => {
    const counters = committed.get(taskName({ kind: 'reduce', task: partition }))?.counters;
    return { bytes, records: counters ? (statisticsOf(counters).reduceInputRecords ?? 0) : null };
  });
}

function detailsOf(
  started: AttemptStarted,
  ending: AttemptEnded | undefined,
  { files, splits }: PassLog,
  partitions: RealRun['partitions'],
): LabeledText[] {
  const { split, isSpeculative = false } = started;
  const { counters, output, spills } = ending ?? {};
  const { kind, task } = started.id;
  const count = (statistic: Statistic, noun = 'record'): string[] =>
    counters === undefined ? [] : [plural(statisticsOf(counters)[statistic] ?? 0, noun)];
  const size = (bytes: number | undefined): string[] =>
    bytes === undefined ? [] : [formatBytes(bytes)];
  const path = split === null ? undefined : files[split.file]?.path;
  const rest = splits[task]?.rest;
  const more = rest === undefined ? [] : [`and ${plural(rest.length, 'more file')}`];
  const rows: [string, string[]][] = [
    ['speculative', isSpeculative ? ['another attempt of the task was slow'] : []],
    [
      'split',
      split && path
        ? [`${withoutCredentials(path)} from byte ${formatCount(split.start)}`, ...more]
        : [],
    ],
    [
      'input',
      kind === 'map'
        ? [...count('mapInputRecords'), ...size(split && path ? splitLength(split) : undefined)]
        : [
            ...count('reduceInputRecords'),
            ...count('reduceInputGroups', 'key'),
            ...size(partitions[task]?.bytes),
          ],
    ],
    ['emitted', count(kind === 'map' ? 'mapOutputRecords' : 'reduceOutputRecords')],
    ['wrote', size(typeof output === 'object' ? output.reduce((a, b) => a + b, 0) : output)],
    ['spills', spills === undefined ? [] : [formatCount(spills)]],
  ];
  return rows.flatMap(([label, values]) => (values.length > 0 ? [[label, values.join(', ')]] : []));
}
