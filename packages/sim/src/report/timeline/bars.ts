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
  return withSlots(reader.finished().map(({ worked: _, ...bar }) => bar));
}

interface OpenBar {
  readonly node: string;
  readonly attempt: string;
  readonly id: ReportedAttempt;
  start: Microseconds;
  shuffled: Microseconds | null;
  /** Whether the attempt started any work. A rejected assignment leaves no bar. */
  worked: boolean;
  end: Microseconds;
  outcome: Outcome;
}

class BarReader {
  readonly #open = new Map<string, Map<string, OpenBar>>();
  readonly #closed: OpenBar[] = [];
  /**
   * The bar that the latest `abandon` effect has closed as `killed`. A replica also uses that
   * effect to delete the directory of a finished attempt, so a report at the same instant overrides
   * the outcome.
   */
  #dropped: OpenBar | null = null;
  readonly #committed = new Set<string>();
  readonly #accepted = new Set<string>();
  #now: Microseconds = 0;

  read(event: TraceEvent): void {
    this.#now = event.at;
    switch (event.event) {
      case 'delivered':
        if (event.id !== undefined) this.#begin(event.node, event.subject, event.id);
        return;
      case 'began':
        return this.#work(event.node, event.subject, event.effect);
      case 'sent':
        if (event.message === 'location-request') this.#beginShuffle(event.node);
        if (event.message === 'report')
          this.#report(event.node, event.subject, outcomeOf(event.detail));
        if (event.message === 'report-ack' && event.detail === 'accepted') {
          this.#accepted.add(event.subject);
        }
        return;
      case 'dropped':
        if (event.effect !== 'abandon') return;
        this.#dropped = this.#close(event.node, event.subject, 'killed');
        return;
      case 'stopped':
        for (const attempt of this.#open.get(event.node)?.keys() ?? []) {
          this.#close(event.node, attempt, 'lost');
        }
        return;
      case 'journal':
        for (const { kind, subject } of event.entries) {
          if (kind === 'map-committed' || kind === 'part-committed') this.#committed.add(subject);
        }
        return;
      case 'completed':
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
    for (const [node, attempts] of this.#open) {
      for (const attempt of attempts.keys()) this.#close(node, attempt, 'running');
    }
    for (const bar of this.#closed) {
      if (bar.outcome !== 'superseded') continue;
      if (this.#committed.has(bar.attempt)) bar.outcome = 'committed';
      else if (this.#accepted.has(bar.attempt)) bar.outcome = 'duplicate';
    }
    return this.#closed.sort((a, b) => a.start - b.start);
  }

  #begin(node: string, attempt: string, id: ReportedAttempt): void {
    const here = this.#open.getOrInsertComputed(node, () => new Map<string, OpenBar>());
    if (here.has(attempt)) return;
    const now = this.#now;
    here.set(attempt, {
      node,
      attempt,
      id,
      start: now,
      shuffled: null,
      worked: false,
      end: now,
      outcome: 'running',
    });
  }

  #work(node: string, attempt: string, effect: string): void {
    const bar = this.#open.get(node)?.get(attempt);
    if (bar === undefined) return;
    if (effect === 'run-map') bar.start = this.#now;
    if (effect === 'run-reduce') bar.shuffled = this.#now;
    bar.worked = true;
  }

  /** A replica that accepts a reduce asks at once for the locations of the map outputs. */
  #beginShuffle(node: string): void {
    for (const bar of this.#open.get(node)?.values() ?? []) {
      if (bar.id.kind === 'reduce' && bar.start === this.#now) bar.worked = true;
    }
  }

  #report(node: string, attempt: string, outcome: Outcome): void {
    const dropped = this.#dropped;
    if (dropped?.node === node && dropped.attempt === attempt && dropped.end === this.#now) {
      dropped.outcome = outcome;
    } else this.#close(node, attempt, outcome);
  }

  #close(node: string, attempt: string, outcome: Outcome): OpenBar | null {
    const bar = this.#open.get(node)?.get(attempt);
    if (bar === undefined) return null;
    this.#open.get(node)?.delete(attempt);
    if (!bar.worked) return null;
    bar.end = this.#now;
    bar.outcome = outcome;
    this.#closed.push(bar);
    return bar;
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
