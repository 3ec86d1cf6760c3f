// Derives from a trace the work that did not count: each attempt that was lost, and each map output
// that was. A loss names its cause, and the attempt that has done the work again.
//
// For example, replica-3 crashes and loses its disk while it runs one map and stores the outputs of
// two others. That makes three losses with the same fault.
import type { Microseconds } from '@lisping/core/protocol';
import type { TraceEvent } from '@lisping/sim';
import type { ReportedLoss } from '../format/report.ts';
import type { Bar } from './bars.ts';
import type { FaultSpan } from './fault-spans.ts';
import { CauseFinder, type Cause } from './loss-causes.ts';

/** The primary learns of a free slot from the next heartbeat, and fills it at once. */
const HANDOVER_MAX: Microseconds = 1_500_000;

/** A loss, with its bar and its fault instead of their indexes. */
interface Loss extends Cause, Pick<ReportedLoss, 'what' | 'at' | 'isCounted'> {
  readonly bar: Bar;
}

/** Returns the losses in the order of time. `bars` and `spans` are those of the same events. */
export function findLosses(
  events: readonly TraceEvent[],
  bars: readonly Bar[],
  spans: readonly FaultSpan[],
): ReportedLoss[] {
  const tasks = new Tasks(events, bars);
  const causes = new CauseFinder(events, spans);
  const destroyed = findDestroyed(events, bars, spans);
  const explained = new Set(destroyed.map(({ bar }) => bar));
  const others = bars
    .filter((bar) => !explained.has(bar))
    .flatMap((bar) => findUnused(bar, tasks, causes) ?? []);
  const indexes = new Map(bars.map((bar, index) => [bar, index]));
  // The fault that has made each rerun necessary. While it lasts, it also explains why that rerun
  // is not used, and the loss of a reduce that the rerun preempts.
  const startedBy = new Map<Bar, FaultSpan>();
  return [...destroyed, ...others]
    .sort((a, b) => a.at - b.at)
    .map(({ bar, span, reason, ...loss }) => {
      const origin = startedBy.get(bar) ?? startedBy.get(tasks.findPreempting(bar) ?? bar);
      if (span === undefined && !isUsed(bar) && (origin?.until ?? -1) >= bar.start) {
        span = origin;
        if (startedBy.has(bar)) reason = `This rerun was not used. ${reason}`;
      }
      const winner = tasks.findWinner(bar);
      const rerun = winner === undefined ? tasks.findRerun(bar, loss.at) : undefined;
      if (rerun !== undefined && span !== undefined) startedBy.getOrInsert(rerun, span);
      return {
        ...loss,
        reason: winner === undefined ? reason : `${reason} (${winner.attempt} finished first)`,
        bar: indexes.get(bar) ?? 0,
        fault: span === undefined ? null : spans.indexOf(span),
        rerun: (rerun && indexes.get(rerun)) ?? null,
      };
    });
}

/** Returns the work that a fault has destroyed. The trace has a `lost` event for each. */
function findDestroyed(
  events: readonly TraceEvent[],
  bars: readonly Bar[],
  spans: readonly FaultSpan[],
): Loss[] {
  const barsByName = new Map(bars.map((bar) => [bar.attempt, bar]));
  const losses: Loss[] = [];
  let faults = 0;
  for (const event of events) {
    if (event.event === 'fault') faults++;
    if (event.event !== 'lost') continue;
    const { what, at, subject } = event;
    const bar = barsByName.get(subject);
    if (bar === undefined) continue;
    const span = spans[faults - 1];
    const isCrash = span?.fault.kind !== 'corruption';
    const outputReason = isCrash ? 'Its disk was wiped' : 'It was damaged on the disk';
    const reason = what === 'attempt' ? 'Its replica crashed' : outputReason;
    losses.push({ what, at, bar, span, reason, isCounted: isCrash });
  }
  return losses;
}

/** Returns the loss of a bar that no fault has destroyed, or undefined if its work has counted. */
function findUnused(bar: Bar, tasks: Tasks, causes: CauseFinder): Loss | undefined {
  if (bar.outcome === 'running') return undefined;
  if (!isUsed(bar)) {
    const cause = causes.explainAttempt(bar, tasks.findWinner(bar) !== undefined);
    const isWaiting = bar.outcome === 'lost' && bar.id.kind === 'reduce';
    const reason = isWaiting ? `${cause.reason} before its first fetch` : cause.reason;
    return { ...cause, reason, what: 'attempt', at: bar.end, bar, isCounted: false };
  }
  const at = tasks.findReassignment(bar);
  if (at === undefined) return undefined;
  return { ...causes.explainOutput(bar, at), what: 'output', at, bar, isCounted: false };
}

function isUsed({ outcome }: Bar): boolean {
  return outcome === 'committed' || outcome === 'duplicate';
}

/** Relates the attempts of each task to each other. */
class Tasks {
  readonly #all: readonly Bar[];
  /** The bars of each task, in the order in which they started. */
  readonly #bars = new Map<string, Bar[]>();
  readonly #assignedAt = new Map<string, Microseconds>();
  readonly #acceptedAt = new Map<string, Microseconds>();

  constructor(events: readonly TraceEvent[], bars: readonly Bar[]) {
    this.#all = bars;
    for (const bar of bars) this.#bars.set(taskKey(bar), [...this.#barsOfTask(bar), bar]);
    for (const event of events.toReversed()) {
      if (event.event !== 'sent') continue;
      const { at, message, subject, detail } = event;
      if (message === 'assign') this.#assignedAt.set(subject, at);
      if (message === 'report-ack' && detail === 'accepted') this.#acceptedAt.set(subject, at);
    }
  }

  /** Returns the attempt that has finished the task while the unused `bar` was running. */
  findWinner(bar: Bar): Bar | undefined {
    if (isUsed(bar)) return undefined;
    const start = this.#assignedAt.get(bar.attempt) ?? bar.start;
    return this.#barsOfTask(bar).find(
      (other) => isUsed(other) && other.end <= bar.end && this.#acceptance(other) >= start,
    );
  }

  /** Returns the map that has taken over the slot of a killed reduce, if one has. */
  findPreempting({ id, outcome, node, slot, end }: Bar): Bar | undefined {
    if (id.kind !== 'reduce' || outcome !== 'killed') return undefined;
    const next = this.#all.find(
      (bar) => bar.node === node && bar.slot === slot && bar.start >= end,
    );
    return next?.id.kind === 'map' && next.start < end + HANDOVER_MAX ? next : undefined;
  }

  /** Returns when the primary assigned a map again, after it had accepted `bar`. */
  findReassignment(bar: Bar): Microseconds | undefined {
    if (bar.id.kind !== 'map') return undefined;
    const accepted = this.#acceptance(bar);
    return this.#barsOfTask(bar)
      .map(({ attempt }) => this.#assignedAt.get(attempt) ?? 0)
      .find((assigned) => assigned > accepted);
  }

  /**
   * Returns the attempt that does the work again, which `bar` has lost at the time `at`. A copy
   * that is already running then counts only if it succeeds, since the same fault may end it too.
   * If that copy is older than `bar`, the task simply goes on.
   */
  findRerun(bar: Bar, at: Microseconds): Bar | undefined {
    const next = this.#barsOfTask(bar).find(
      (other) => other.end > at && (other.start >= at || isUsed(other)),
    );
    return next !== undefined && next.start > bar.start ? next : undefined;
  }

  #acceptance({ attempt, end }: Bar): Microseconds {
    return this.#acceptedAt.get(attempt) ?? end;
  }

  #barsOfTask(bar: Bar): readonly Bar[] {
    return this.#bars.get(taskKey(bar)) ?? [];
  }
}

function taskKey({ id: { job = '', kind, task } }: Bar): string {
  return `${job} ${kind} ${task}`;
}
