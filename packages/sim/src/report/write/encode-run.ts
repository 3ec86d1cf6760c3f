// Encodes a trace in the compact format that the viewer reads.
import {
  describeEntries,
  describeFaultEnd,
  describeFault,
  type TracedEntry,
  type TraceEvent,
} from '@lisping/sim';
import {
  OUTCOMES,
  type EncodedRun,
  type ReportedAttempt,
  type ReportedEntry,
  type ReportedFault,
  type Shape,
} from '../format/report.ts';
import { arrowEnds } from '../timeline/arrows.ts';
import { taskBars, type Bar } from '../timeline/bars.ts';
import { faultSpans, linkOf, type FaultSpan } from '../timeline/fault-spans.ts';
import { findLosses } from '../timeline/losses.ts';
import { compareNodes, FIXED_NODES } from '../timeline/nodes.ts';
import { Varints } from './varints.ts';

/** A run to include in a report. */
export interface ReportRun extends Pick<
  EncodedRun,
  | 'role'
  | 'title'
  | 'pass'
  | 'command'
  | 'facts'
  | 'settings'
  | 'lease'
  | 'slots'
  | 'timeline'
  | 'counters'
  | 'partitions'
> {
  readonly events: readonly TraceEvent[];
}

/** Encodes a run for `Report.runs`, in roughly a tenth of the size of its JSON trace. */
export function encodeRun(run: ReportRun): EncodedRun {
  const { events, ...unchanged } = run;
  const names = new Names(nodesOf(events));
  const records = new Varints();
  const ends = arrowEnds(events);
  const journals: ReportedEntry[][] = [];
  const addJournal = (entries: readonly TracedEntry[]): number => {
    journals.push(entries.map(({ kind, subject }) => ({ kind, subject: names.string(subject) })));
    return journals.length - 1;
  };
  const attempts: Record<number, ReportedAttempt> = {};
  let before = 0;
  events.forEach((event, index) => {
    const { shape, peer, subject, detail } = fieldsOf(event);
    const end = ends[index] ?? -1;
    records.add(
      event.at - before,
      names.shape(shape),
      names.node(event.node),
      names.node(peer),
      names.string(subject),
      names.string(detail),
      event.event === 'journal' ? addJournal(event.entries) : valueOf(event),
      end >= 0 && end < index ? index - end : 0,
    );
    before = event.at;
    if (event.event === 'delivered' && event.id) attempts[names.string(subject)] = event.id;
  });
  const bars = taskBars(events);
  const spans = faultSpans(events);
  return {
    ...unchanged,
    nodes: names.nodes,
    firstWorker: names.nodes.filter((name) => FIXED_NODES.includes(name)).length,
    journals,
    attempts,
    shapes: names.shapes,
    records: events.length,
    recordRows: records.base64(),
    ...encodeBars(bars, names),
    faults: spans.map((span) => reportedFault(span, names)),
    losses: findLosses(events, bars, spans),
    strings: names.strings,
  };
}

/** Encodes bars that are sorted by start time. */
export function encodeBars(
  bars: readonly Bar[],
  names: Names,
): Pick<EncodedRun, 'bars' | 'barRows'> {
  const rows = new Varints();
  let before = 0;
  for (const { node, slot, attempt, id, start, shuffled, end, outcome } of bars) {
    const shuffle = shuffled === null ? 0 : shuffled - start + 1;
    rows.add(start - before, names.node(node), slot, names.string(attempt));
    rows.add(id.kind === 'map' ? 0 : 1, end - start, shuffle, OUTCOMES.indexOf(outcome));
    before = start;
  }
  return { bars: bars.length, barRows: rows.base64() };
}

/** An event mapped onto the columns that all records share. */
interface Fields {
  readonly shape: Shape;
  readonly peer: string;
  readonly subject: string;
  readonly detail: string;
}

const fields = (shape: Shape, peer: string, subject: string, detail: string): Fields => ({
  shape,
  peer,
  subject,
  detail,
});

function fieldsOf(event: TraceEvent): Fields {
  const name = event.event;
  const plain = (detail: string): Fields => fields([name, '', ''], '', '', detail);
  switch (event.event) {
    case 'sent':
      return fields([name, event.message, event.fate], event.to, event.subject, event.detail);
    case 'delivered':
    case 'undelivered':
      return fields([name, event.message, ''], event.from, event.subject, event.detail);
    case 'began':
      return fields([name, event.effect, ''], event.peer ?? '', event.subject, '');
    case 'completed':
      return fields([name, event.effect, ''], event.peer ?? '', event.subject, event.result);
    case 'dropped':
      return fields([name, event.effect, ''], '', event.subject, '');
    case 'lost':
      return fields([name, event.what, ''], '', event.subject, '');
    case 'executed':
      return fields([name, '', ''], '', event.attempt, event.failed ? 'failed' : '');
    case 'store':
      return fields([name, event.operation, ''], '', event.subject, event.answer);
    case 'scoreboard': {
      const { replica, state, running, held } = event;
      return fields([name, state, ''], replica, '', `${running} running, ${held} map outputs`);
    }
    case 'fault':
    case 'repaired': {
      const { fault } = event;
      const target = linkOf(fault) === null ? fault.target : '';
      const fate = fault.kind === 'crash' ? fault.disk : '';
      const text = name === 'fault' ? describeFault(fault) : describeFaultEnd(fault);
      return fields([name, fault.kind, fate], target, fault.target, text);
    }
    case 'started':
      return fields(
        [name, event.incarnation > 1 ? 'restarts' : 'starts', ''],
        '',
        '',
        `incarnation ${event.incarnation}`,
      );
    case 'stopped':
      return plain(event.reason);
    case 'paused':
    case 'resumed':
      return plain('');
    case 'timer':
      return plain(String(event.timer));
    case 'epoch':
      return plain(String(event.epoch));
    case 'journal':
      return plain(describeEntries(event.entries));
    case 'job-completed':
      return plain(event.status);
    case 'threw':
      return plain(event.error);
    case 'healed':
      return plain('');
    case 'end':
      return plain(event.verdict);
  }
}

/** Returns the number that the viewer needs from an event, or 0. */
function valueOf(event: TraceEvent): number {
  if (event.event === 'started') return event.incarnation;
  return 'epoch' in event ? (event.epoch ?? 0) : 0;
}

/** Interns nodes, strings and shapes. Index 0 is the world, or the empty string. */
export class Names {
  readonly strings: string[] = [''];
  readonly shapes: Shape[] = [];
  readonly #nodeNumbers: ReadonlyMap<string, number>;
  readonly #stringNumbers = new Map<string, number>([['', 0]]);
  readonly #shapeNumbers = new Map<string, number>();

  readonly nodes: readonly string[];

  constructor(nodes: readonly string[]) {
    this.nodes = nodes;
    this.#nodeNumbers = new Map(nodes.map((name, index) => [name, index]));
  }

  node(name: string): number {
    return this.#nodeNumbers.get(name) ?? 0;
  }

  /** Returns the nodes at one end of a link. An empty list means every node. */
  ends(group: string): number[] {
    const nodes = group.split(',').map((name) => this.node(name));
    return nodes.includes(0) ? [] : nodes;
  }

  string(text: string): number {
    return this.#stringNumbers.getOrInsertComputed(text, () => this.strings.push(text) - 1);
  }

  shape(shape: Shape): number {
    return this.#shapeNumbers.getOrInsertComputed(
      shape.join(' '),
      () => this.shapes.push(shape) - 1,
    );
  }
}

/** Returns the nodes that appear in the trace, in lane order. */
function nodesOf(events: readonly TraceEvent[]): string[] {
  return [...new Set(['world', ...events.map(({ node }) => node)])].sort(compareNodes);
}

function reportedFault({ fault, at, until }: FaultSpan, names: Names): ReportedFault {
  const link = linkOf(fault);
  const { kind, target } = fault;
  return {
    kind,
    target,
    text: describeFault(fault),
    at,
    until,
    node: link === null ? names.node(target) : null,
    link: link === null ? null : [names.ends(link.from), names.ends(link.to)],
  };
}
