// Derives from a trace one bar per task attempt: its slot, start, end of shuffle, end and outcome.
import type { Microseconds } from '@lisping/core/protocol';
import type { TraceEvent } from '@lisping/sim';
import type { OUTCOMES, ReportedAttempt } from '../format/report.ts';

/**
 * - `committed`: the primary journaled its result.
 * - `duplicate`: it reproduced a committed result, speculatively or after the first was lost.
 * - `superseded`: it succeeded, but the primary did not use the result.
 * - `killed`: the primary killed it, or its lease expired.
 * - `lost`: its process crashed.
 * - `running`: the simulation ended first.
 */
type Outcome = (typeof OUTCOMES)[number];

export interface Bar {
  readonly node: string;
  /** `map-3/1.0`, or `map-3/1.0 of word-count-again` when several jobs run. */
  readonly attempt: string;
  readonly id: ReportedAttempt;
  /** The lowest slot that was free at the start, counted from 0. */
  readonly slot: number;
  /** When the attempt got its slot. Its assignment may have arrived earlier. */
  readonly start: Microseconds;
  /** When a reduce finished its shuffle. It is `null` for a map or an unfinished shuffle. */
  readonly shuffled: Microseconds | null;
  readonly end: Microseconds;
  readonly outcome: Outcome;
}

/** Returns the bars of a trace, sorted by start time. */
export function taskBars(events: readonly TraceEvent[]): Bar[] {
  const reader = new BarReader();
  for (const event of events) reader.read(event);
  return withSlots(reader.finished());
}

interface OpenBar extends Pick<Bar, 'node' | 'attempt' | 'id' | 'start'> {
  shuffled: Microseconds | null;
  end: Microseconds;
  outcome: Outcome;
}

class BarReader {
  /** By node: the assignments that wait for a slot, or that the replica has rejected. */
  readonly #waiting = new Map<string, Map<string, ReportedAttempt>>();
  /** By attempt, in the order in which they started. */
  readonly #bars = new Map<string, OpenBar>();
  readonly #running = new Set<OpenBar>();
  readonly #committed = new Set<string>();
  readonly #accepted = new Set<string>();
  #now: Microseconds = 0;

  read(event: TraceEvent): void {
    const { at, node } = event;
    this.#now = at;
    switch (event.event) {
      case 'delivered':
        if (event.id === undefined || this.#bars.has(event.subject)) return;
        this.#waiting.getOrInsertComputed(node, () => new Map()).set(event.subject, event.id);
        return;
      case 'began': {
        const bar = this.#bars.get(event.subject) ?? this.#start(node, event.subject);
        if (bar !== undefined && event.effect === 'run-reduce') bar.shuffled = at;
        return;
      }
      case 'completed':
        if (event.result === 'mapped') this.#end(event.subject, 'superseded');
        return;
      case 'sent':
        if (event.starts !== undefined) this.#startReduce(node, event.starts);
        if (event.message === 'report') {
          // A replica that is not registered reports long after the attempt has freed its slot.
          const bar = this.#bars.get(event.subject);
          if (bar !== undefined) bar.outcome = outcomeOf(event.detail);
        }
        if (event.message === 'report-ack' && event.detail === 'accepted') {
          this.#accepted.add(event.subject);
        }
        return;
      case 'dropped':
        // A replica also abandons the directory of a finished attempt. Its report then says so.
        if (event.effect === 'abandon') this.#end(event.subject, 'killed');
        this.#waiting.get(node)?.delete(event.subject);
        return;
      case 'stopped':
        for (const bar of this.#running) if (bar.node === node) this.#end(bar.attempt, 'lost');
        this.#waiting.delete(node);
        return;
      case 'journal':
        for (const { kind, subject } of event.entries) {
          if (kind === 'map-committed' || kind === 'part-committed') this.#committed.add(subject);
        }
        return;
      case 'end':
      case 'epoch':
      case 'executed':
      case 'fault':
      case 'healed':
      case 'lost':
      case 'paused':
      case 'repaired':
      case 'resumed':
      case 'scoreboard':
      case 'started':
      case 'store':
      case 'threw':
      case 'timer':
      case 'job-completed':
      case 'undelivered':
        return;
    }
  }

  finished(): OpenBar[] {
    for (const { attempt } of this.#running) this.#end(attempt, 'running');
    for (const bar of this.#bars.values()) {
      if (this.#committed.has(bar.attempt)) bar.outcome = 'committed';
      else if (this.#accepted.has(bar.attempt) && bar.outcome === 'superseded') {
        bar.outcome = 'duplicate';
      }
    }
    return [...this.#bars.values()];
  }

  #start(node: string, attempt: string): OpenBar | undefined {
    const id = this.#waiting.get(node)?.get(attempt);
    if (id === undefined) return undefined;
    this.#waiting.get(node)?.delete(attempt);
    const at = this.#now;
    const bar: OpenBar = {
      node,
      attempt,
      id,
      start: at,
      shuffled: null,
      end: at,
      outcome: 'running',
    };
    this.#bars.set(attempt, bar);
    this.#running.add(bar);
    return bar;
  }

  /** Starts the latest assignment of a reduce. The replica has rejected any earlier one. */
  #startReduce(node: string, { job, partition }: { job: string; partition: number }): void {
    const [attempt] =
      [...(this.#waiting.get(node) ?? [])].findLast(
        ([, id]) => id.kind === 'reduce' && id.task === partition && (id.job ?? job) === job,
      ) ?? [];
    if (attempt !== undefined) this.#start(node, attempt);
  }

  #end(attempt: string, outcome: Outcome): void {
    const bar = this.#bars.get(attempt);
    if (bar === undefined || !this.#running.delete(bar)) return;
    bar.end = this.#now;
    bar.outcome = outcome;
  }
}

/** A successful attempt counts as superseded until the journal shows that it committed. */
function outcomeOf(reported: string): Outcome {
  if (reported === 'mapped' || reported === 'stored') return 'superseded';
  return reported === 'aborted' ? 'killed' : 'failed';
}

/** Assigns slots to bars that are sorted by start time. */
export function withSlots<T extends Omit<Bar, 'slot'>>(bars: readonly T[]): (T & Bar)[] {
  const busyUntil = new Map<string, Microseconds[]>();
  return bars.map((bar) => {
    const slots = busyUntil.getOrInsert(bar.node, []);
    const free = slots.findIndex((until) => until <= bar.start);
    const slot = free < 0 ? slots.length : free;
    slots[slot] = bar.end;
    return { ...bar, slot };
  });
}
