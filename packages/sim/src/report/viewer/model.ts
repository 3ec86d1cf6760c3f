/**
 * Decodes a run, which is the trace of one pass, from the data embedded in the report. A record is
 * one trace event, and a bar is one task attempt. Since a run can have very many, each field is a
 * typed array, indexed by record or bar.
 *
 * For example, record 7 happened `run.at[7]` microseconds into the run, on the node
 * `run.nodes[run.node[7]]`.
 */
import {
  OUTCOMES,
  type EncodedRun,
  type ReportedEntry,
  type ReportedFault,
  type Shape,
} from '../format/report.ts';

/** The task attempts of a run, in the order in which they started. */
export interface Bars {
  readonly count: number;
  readonly node: Uint32Array;
  readonly slot: Uint32Array;
  /** The attempt's name, as an index in `Run.strings`. */
  readonly attempt: Uint32Array;
  readonly isReduce: Uint8Array;
  readonly start: Float64Array;
  /** The end of the shuffle. It equals `end` for an unfinished shuffle, and `start` for a map. */
  readonly shuffled: Float64Array;
  readonly end: Float64Array;
  /** An index in `OUTCOMES`. */
  readonly outcome: Uint8Array;
}

export interface Run extends Pick<
  EncodedRun,
  | 'role'
  | 'title'
  | 'pass'
  | 'command'
  | 'facts'
  | 'settings'
  | 'lease'
  | 'timeline'
  | 'counters'
  | 'partitions'
  | 'details'
  | 'firstWorker'
  | 'journals'
  | 'attempts'
  | 'losses'
> {
  /** The names of the nodes. Node 0 is `world`, for events that belong to no node. */
  readonly nodes: readonly string[];
  /** The number of tasks that a worker can run at once. */
  readonly slots: number;
  readonly strings: readonly string[];
  /**
   * The distinct kinds of record, such as `['sent', 'heartbeat', 'lost']`. `shape` has indexes into
   * this list.
   */
  readonly shapes: readonly Shape[];
  readonly faults: readonly ReportedFault[];
  /** The number of records. */
  readonly count: number;
  readonly at: Float64Array;
  readonly shape: Uint16Array;
  readonly node: Uint32Array;
  /** The other node involved in the event, or 0. */
  readonly peer: Uint32Array;
  /** What the event concerns, such as an attempt. Like `detail`, it is an index in `strings`. */
  readonly subject: Uint32Array;
  readonly detail: Uint32Array;
  /** Depending on the event: an incarnation, an epoch, or an index in `journals`. */
  readonly value: Uint32Array;
  /**
   * For the sending of a message, the record of its arrival, and vice versa. Otherwise -1, as for a
   * lost message.
   */
  readonly link: Int32Array;
  readonly bars: Bars;
  /** For each node, its own records and those of the faults that target it. */
  readonly ofNode: readonly Uint32Array[];
  /** The `sent` records, in time order. */
  readonly arrows: Uint32Array;
  /**
   * The `arrows` whose message takes longer than `LONG`, and so may cross a time range that starts
   * much later.
   */
  readonly longArrows: Uint32Array;
  /** The time of the last record. */
  readonly end: number;
}

/**
 * How far before the visible time range `draw/work.ts` searches for messages in flight, in
 * microseconds.
 */
const LONG: number = 200_000;

export function decodeRun(encoded: EncodedRun): Run {
  const { records: count } = encoded;
  const read = varints(encoded.recordRows);
  const at = new Float64Array(count);
  const shape = new Uint16Array(count);
  const node = new Uint32Array(count);
  const peer = new Uint32Array(count);
  const subject = new Uint32Array(count);
  const detail = new Uint32Array(count);
  const value = new Uint32Array(count);
  const link = new Int32Array(count).fill(-1);
  let now = 0;
  for (let i = 0; i < count; i++) {
    now += read();
    at[i] = now;
    shape[i] = read();
    node[i] = read();
    peer[i] = read();
    subject[i] = read();
    detail[i] = read();
    value[i] = read();
    const back = read();
    if (back > 0) {
      link[i] = i - back;
      link[i - back] = i;
    }
  }
  const run = { ...encoded, count, at, shape, node, peer, subject, detail, value, link, end: now };
  return { ...run, bars: decodeBars(encoded), ofNode: byNode(run), ...arrowsOf(run) };
}

function decodeBars({ bars: count, barRows }: EncodedRun): Bars {
  const read = varints(barRows);
  const bars: Bars = {
    count,
    node: new Uint32Array(count),
    slot: new Uint32Array(count),
    attempt: new Uint32Array(count),
    isReduce: new Uint8Array(count),
    start: new Float64Array(count),
    shuffled: new Float64Array(count),
    end: new Float64Array(count),
    outcome: new Uint8Array(count),
  };
  let start = 0;
  for (let i = 0; i < count; i++) {
    start += read();
    bars.start[i] = start;
    bars.node[i] = read();
    bars.slot[i] = read();
    bars.attempt[i] = read();
    const isReduce = read();
    bars.isReduce[i] = isReduce;
    const end = start + read();
    bars.end[i] = end;
    const shuffle = read();
    // The shuffle's duration is stored plus 1, so that 0 can mean an unfinished shuffle.
    bars.shuffled[i] = isReduce === 0 ? start : shuffle === 0 ? end : start + shuffle - 1;
    bars.outcome[i] = read();
  }
  return bars;
}

type Columns = Pick<Run, 'count' | 'at' | 'node' | 'peer' | 'shape' | 'shapes' | 'link' | 'nodes'>;

/** Returns the node that a record concerns. For a fault that is its target, or 0 for a link. */
export function ownerOf({ node, peer, shape, shapes }: Columns, record: number): number {
  const event = shapes[shape[record] ?? 0]?.[0];
  return (event === 'fault' || event === 'repaired' ? peer[record] : node[record]) ?? 0;
}

function byNode(run: Columns): Uint32Array[] {
  const { count, nodes } = run;
  const counts = new Uint32Array(nodes.length);
  for (let i = 0; i < count; i++) {
    const own = ownerOf(run, i);
    counts[own] = (counts[own] ?? 0) + 1;
  }
  const lists = Array.from(counts, (length) => new Uint32Array(length));
  counts.fill(0);
  for (let i = 0; i < count; i++) {
    const own = ownerOf(run, i);
    const index = counts[own] ?? 0;
    const list = lists[own];
    if (list !== undefined) list[index] = i;
    counts[own] = index + 1;
  }
  return lists;
}

function arrowsOf({ count, at, shape, shapes, link }: Columns): Pick<Run, 'arrows' | 'longArrows'> {
  const isSent = shapes.map(([event]) => event === 'sent');
  const isDropped = shapes.map(([, , fate]) => fate === 'lost' || fate === 'cut');
  const arrows: number[] = [];
  const longArrows: number[] = [];
  for (let i = 0; i < count; i++) {
    if (isSent[shape[i] ?? 0] !== true) continue;
    const end = link[i] ?? -1;
    // A message that is still in flight when the trace ends must not be drawn as lost.
    if (end < 0 && isDropped[shape[i] ?? 0] !== true) continue;
    arrows.push(i);
    if (end >= 0 && (at[end] ?? 0) - (at[i] ?? 0) > LONG) longArrows.push(i);
  }
  return { arrows: Uint32Array.from(arrows), longArrows: Uint32Array.from(longArrows) };
}

/** Returns a function that reads the next unsigned varint. */
function varints(base64: string): () => number {
  const text = atob(base64);
  let index = 0;
  return () => {
    let value = 0;
    let factor = 1;
    for (;;) {
      const byte = text.charCodeAt(index++);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
      factor *= 0x80;
    }
  };
}

/** Binary search: returns the index of the first element that is at least `value`. */
export function lowerBound(count: number, of: (index: number) => number, value: number): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (of(middle) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the first record from the time `at` on, or else the last record. */
export function recordAt(run: Run, at: number): number {
  const record = lowerBound(run.count, (index) => run.at[index] ?? 0, at);
  return Math.min(record, run.count - 1);
}

export function shapeOf(run: Run, record: number): Shape {
  return run.shapes[run.shape[record] ?? 0] ?? ['', '', ''];
}

export function nodeName(run: Run, node: number | undefined): string {
  return run.nodes[node ?? 0] ?? '';
}

export function textOf(run: Run, string: number | undefined): string {
  return run.strings[string ?? 0] ?? '';
}

/** Returns the entries of a `journal` record. */
export function entriesOf(run: Run, record: number): readonly ReportedEntry[] {
  return run.journals[run.value[record] ?? 0] ?? [];
}

/**
 * For a pass of `lisping run`: returns the bar of the attempt that a record starts or ends, or -1.
 */
export function barOf({ bars, subject }: Run, record: number): number {
  return bars.attempt.indexOf(subject[record] ?? 0);
}

export function outcomeOf(bars: Bars, bar: number): (typeof OUTCOMES)[number] {
  return OUTCOMES[bars.outcome[bar] ?? 0] ?? 'running';
}
