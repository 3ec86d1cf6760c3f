// Exports a trace in Chrome's trace event format, for Perfetto and chrome://tracing. Nodes become
// processes, slots become threads, attempts become complete events, messages become flows between
// one-microsecond slices, and faults become async slices or instants.
import type { Microseconds } from '@lisping/core/protocol';
import { describeEntries, type TraceEvent } from '@lisping/sim';
import { arrowEnds } from '../timeline/arrows.ts';
import { taskBars, type Bar } from '../timeline/bars.ts';
import { faultDetail, faultSpans, linkOf, type FaultSpan } from '../timeline/fault-spans.ts';
import { compareNodes } from '../timeline/nodes.ts';

/** One element of `traceEvents`. */
export interface ChromeEvent {
  /**
   * The type: metadata (M), slice (X), flow start and end (s, f), async begin and end (b, e),
   * instant (i), counter (C).
   */
  readonly ph: 'M' | 'X' | 's' | 'f' | 'b' | 'e' | 'i' | 'C';
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: Microseconds;
  readonly cat?: string;
  readonly dur?: Microseconds;
  readonly id?: number | string;
  /** Binds the end of a flow to the slice that encloses it. */
  readonly bp?: 'e';
  /** The scope of an instant: thread, process or global. */
  readonly s?: 't' | 'p' | 'g';
  readonly args?: Readonly<Record<string, string | number | boolean>>;
}

/** Thread ids within a process, in display order. */
const MESSAGES = 1;
const STEPS = 2;
const FIRST_SLOT = 10;

/** The process for the network and the counter, which belong to no node. */
const WORLD = 1;

/**
 * Converts the traces of a pipeline's passes to the elements of `traceEvents`. Times are in
 * microseconds, and the passes follow each other on one time axis.
 */
export function chromeEvents(passes: readonly (readonly TraceEvent[])[]): ChromeEvent[] {
  const writer = new ChromeWriter();
  let offset: Microseconds = 0;
  for (const events of passes) {
    writer.pass(events, offset);
    offset += (events.at(-1)?.at ?? 0) + BETWEEN_PASSES;
  }
  return writer.finished();
}

const BETWEEN_PASSES: Microseconds = 1_000_000;

class ChromeWriter {
  readonly #events: ChromeEvent[] = [];
  readonly #processes = new Map<string, number>([['world', WORLD]]);
  readonly #threads = new Set<string>();
  #offset: Microseconds = 0;
  #lastId = 0;

  pass(events: readonly TraceEvent[], offset: Microseconds): void {
    this.#offset = offset;
    this.#messages(events);
    for (const event of events) this.#step(event);
    const bars = taskBars(events);
    for (const bar of bars) this.#bar(bar);
    this.#counter(bars);
    for (const span of faultSpans(events)) this.#fault(span);
  }

  finished(): ChromeEvent[] {
    const meta: ChromeEvent[] = [];
    const add = (name: string, pid: number, tid: number, args: ChromeEvent['args']): void => {
      meta.push({ ph: 'M', name, pid, tid, ts: 0, ...(args === undefined ? {} : { args }) });
    };
    const sorted = [...this.#processes.keys()].sort(compareNodes);
    for (const [name, pid] of this.#processes) {
      add('process_name', pid, 0, { name });
      add('process_sort_index', pid, 0, { sort_index: sorted.indexOf(name) });
    }
    for (const thread of this.#threads) {
      const [pid, tid] = thread.split(' ').map(Number);
      if (pid !== undefined && tid !== undefined) {
        add('thread_name', pid, tid, { name: threadName(tid) });
        add('thread_sort_index', pid, tid, { sort_index: tid });
      }
    }
    return [...meta, ...this.#events.sort((a, b) => a.ts - b.ts)];
  }

  #add(
    ph: ChromeEvent['ph'],
    name: string,
    node: string,
    tid: number,
    at: Microseconds,
    more: Omit<ChromeEvent, 'ph' | 'name' | 'pid' | 'tid' | 'ts'>,
  ): void {
    const pid = this.#processes.getOrInsertComputed(node, () => this.#processes.size + 1);
    if (tid > 0) this.#threads.add(`${pid} ${tid}`);
    this.#events.push({ ph, name, pid, tid, ts: at + this.#offset, ...more });
  }

  #messages(events: readonly TraceEvent[]): void {
    const ends = arrowEnds(events);
    events.forEach((event, index) => {
      if (event.event === 'sent') {
        const { at, node, message, subject, detail, fate, to } = event;
        const args = { to, subject, detail, fate };
        this.#add('X', message, node, MESSAGES, at, { dur: 1, cat: 'sent', args });
        const id = ends[index] ?? -1;
        if (id >= 0)
          this.#add('s', message, node, MESSAGES, at, { id: this.#flow(id), cat: 'flow' });
        else {
          const name = `${message} ${fate === 'cut' ? 'blocked by a partition' : fate === 'lost' ? 'dropped' : 'never delivered'}`;
          this.#add('i', name, node, MESSAGES, at, { s: 't', cat: 'lost', args });
        }
      } else if (event.event === 'delivered' || event.event === 'undelivered') {
        const { at, node, message, subject, detail, from } = event;
        const args = { from, subject, detail, handled: event.event === 'delivered' };
        this.#add('X', message, node, MESSAGES, at, { dur: 1, cat: event.event, args });
        if ((ends[index] ?? -1) >= 0) {
          const id = this.#flow(index);
          this.#add('f', message, node, MESSAGES, at, { id, cat: 'flow', bp: 'e' });
        }
      }
    });
    this.#lastId += events.length;
  }

  /** Derives a flow id from the index of the receiving event. */
  #flow(index: number): number {
    return this.#lastId + index + 1;
  }

  #step(event: TraceEvent): void {
    const { at, node } = event;
    const instant = (name: string, args: ChromeEvent['args'] = {}): void =>
      this.#add('i', name, node, STEPS, at, { s: 't', cat: event.event, args });
    switch (event.event) {
      case 'sent':
      case 'delivered':
      case 'undelivered':
      case 'timer':
      case 'began':
      case 'fault':
      case 'repaired':
        return; // These are exported as flows, slices and fault spans.
      case 'started':
        return instant(`started (incarnation ${event.incarnation})`);
      case 'stopped':
        return instant(event.reason);
      case 'paused':
      case 'resumed':
        return instant(event.event);
      case 'completed':
        return instant(`${event.effect} completed`, {
          subject: event.subject,
          result: event.result,
        });
      case 'dropped':
        return instant(event.effect, { subject: event.subject });
      case 'lost':
        return instant(`lost ${event.what}`, { subject: event.subject });
      case 'executed':
        return instant('executed', { attempt: event.attempt, failed: event.failed });
      case 'store':
        return instant(event.operation, { subject: event.subject, answer: event.answer });
      case 'epoch':
        return instant(`opens epoch ${event.epoch}`);
      case 'journal':
        return instant('journal', {
          epoch: event.epoch,
          entries: describeEntries(event.entries),
        });
      case 'scoreboard':
        return instant(`${event.replica} is ${event.state}`, {
          running: event.running,
          held: event.held,
        });
      case 'job-completed':
        return instant(`reports that the job ${event.status}`, { job: event.job });
      case 'threw':
        return instant('threw', { error: event.error });
      case 'healed':
        return this.#add('i', 'fault injection ends', node, 0, at, { s: 'g', cat: 'healed' });
      case 'end':
        return this.#add('i', `end: ${event.verdict}`, node, 0, at, { s: 'g', cat: 'end' });
    }
  }

  #bar({ node, attempt, id: { kind }, slot, start, shuffled, end, outcome }: Bar): void {
    const tid = FIRST_SLOT + slot;
    const args = { outcome };
    this.#add('X', attempt, node, tid, start, { dur: end - start, cat: kind, args });
    if (kind === 'map') return;
    const until = shuffled ?? end;
    this.#add('X', 'shuffle', node, tid, start, { dur: until - start, cat: 'shuffle' });
    if (shuffled !== null) {
      this.#add('X', 'reduce', node, tid, shuffled, { dur: end - shuffled, cat: 'reduce' });
    }
  }

  /**
   * Adds the counter track that shows how many attempts are mapping, shuffling and reducing over
   * time.
   */
  #counter(bars: readonly Bar[]): void {
    const changes: { at: Microseconds; what: 'map' | 'shuffle' | 'reduce'; by: number }[] = [];
    for (const {
      id: { kind },
      start,
      shuffled,
      end,
    } of bars) {
      const spans =
        kind === 'map'
          ? ([['map', start, end]] as const)
          : ([
              ['shuffle', start, shuffled ?? end],
              ['reduce', shuffled ?? end, end],
            ] as const);
      for (const [what, from, to] of spans) {
        changes.push({ at: from, what, by: 1 }, { at: to, what, by: -1 });
      }
    }
    const running = { map: 0, shuffle: 0, reduce: 0 };
    changes.sort((a, b) => a.at - b.at);
    changes.forEach(({ at, what, by }, index) => {
      running[what] += by;
      if (changes[index + 1]?.at === at) return;
      this.#add('C', 'running attempts', 'world', 0, at, { args: { ...running } });
    });
  }

  #fault({ fault, at, until }: FaultSpan): void {
    const node = linkOf(fault) === null ? fault.target : 'world';
    const name = `${fault.kind} ${fault.target}`;
    const args = { detail: faultDetail(fault) };
    if (until === null) {
      this.#add('i', name, node, 0, at, { s: 'p', cat: 'fault', args });
      return;
    }
    const id = `fault-${++this.#lastId}`;
    this.#add('b', name, node, 0, at, { id, cat: 'fault', args });
    this.#add('e', name, node, 0, until, { id, cat: 'fault' });
  }
}

function threadName(tid: number): string {
  if (tid === MESSAGES) return 'messages';
  return tid === STEPS ? 'steps' : `slot ${tid - FIRST_SLOT}`;
}
