// Encodes one pass of `lisping run`, which has attempts and notes but no trace of messages.
import type { EncodedRun, LabeledText } from '../format/report.ts';
import { withSlots, type Bar } from '../timeline/bars.ts';
import { encodeBars, Names } from './encode-run.ts';
import { Varints } from './varints.ts';

/** Times are whole microseconds since the start of the pass. */
export interface RealAttempt extends Omit<Bar, 'slot' | 'shuffled'> {
  /** Why it did not commit. Empty if it did. */
  readonly reason: string;
  readonly details: readonly LabeledText[];
}

export interface RealEvent {
  readonly at: number;
  /** Empty for an event of the run as a whole. */
  readonly node: string;
  /** A node is down from `stopped` until `started`. */
  readonly kind: 'note' | 'stopped' | 'started';
  readonly text: string;
}

export interface RealRun extends Pick<EncodedRun, 'title' | 'pass' | 'counters' | 'partitions'> {
  /** The lanes in order, each with what the side panel says about it. */
  readonly nodes: ReadonlyMap<string, readonly LabeledText[]>;
  readonly attempts: readonly RealAttempt[];
  readonly events: readonly RealEvent[];
  readonly end: number;
  readonly ending: 'succeeded' | 'failed' | 'interrupted';
}

/** The node of the events that have no lane. */
const RUN = 'job';

/** Encodes a pass for `Report.runs`. */
export function encodeRealRun(run: RealRun): EncodedRun {
  const { nodes, attempts, events, end, ending, ...unchanged } = run;
  const names = new Names([RUN, ...nodes.keys()]);
  const sorted = attempts.toSorted((a, b) => a.start - b.start);
  const bars = withSlots(sorted.map((attempt) => ({ ...attempt, shuffled: attempt.start })));
  const records = [
    ...bars.flatMap(({ node, attempt: subject, start, end: at, outcome, reason }) => [
      { at: start, node, event: 'attempt', what: 'started', subject, text: '' },
      { at, node, event: 'attempt', what: outcome, subject, text: reason },
    ]),
    ...events.map(({ kind, ...event }) => ({ ...event, event: kind, what: '', subject: '' })),
    { at: end, node: RUN, event: 'note', what: '', subject: '', text: ending },
  ].sort((a, b) => a.at - b.at);
  const rows = new Varints();
  let before = 0;
  for (const { at, node, event, what, subject, text } of records) {
    rows.add(at - before, names.shape([event, what, '']), names.node(node), 0);
    rows.add(names.string(subject), names.string(text), 0, 0);
    before = at;
  }
  const failedAt = records.findLast(({ what }) => what === 'failed')?.at;
  const markAt = (ending === 'failed' ? failedAt : undefined) ?? end;
  return {
    ...unchanged,
    role: 'real',
    command: null,
    facts: null,
    faults: [],
    losses: [],
    timeline:
      ending === 'succeeded' ? [] : [{ at: markAt, node: RUN, text: ending, isViolation: true }],
    slots: bars.reduce((most, { slot }) => Math.max(most, slot + 1), 1),
    records: records.length,
    recordRows: rows.base64(),
    ...encodeBars(bars, names),
    details: { nodes: [[], ...nodes.values()], bars: bars.map(({ details }) => details) },
    nodes: names.nodes,
    firstWorker: 1,
    journals: [],
    attempts: Object.fromEntries(bars.map(({ attempt, id }) => [names.string(attempt), id])),
    shapes: names.shapes,
    strings: names.strings,
  };
}
