// Finds the cause of work that did not count, although no fault has destroyed it.
//
// For example, a partition cuts a replica off from the primary. The replica's lease expires, so it
// aborts its attempts, and the primary runs them elsewhere. A fault is blamed only if the trace
// shows such a consequence, the fault is of a kind and in a place that can have it, and it had not
// ended before the attempt began.
import type { Microseconds } from '@lisping/core/protocol';
import type { FaultKind, TraceEvent } from '@lisping/sim';
import type { Bar } from './bars.ts';
import { linkOf, type FaultSpan } from './fault-spans.ts';

export interface Cause {
  /** What has happened to the work, such as `Its lease expired`. */
  readonly reason: string;
  /** Undefined if no fault explains it. */
  readonly span: FaultSpan | undefined;
}

const CRASHES: readonly FaultKind[] = ['crash', 'crash-at-write'];
/** The faults of a node that make its peers time out. */
const OUTAGES: readonly FaultKind[] = [...CRASHES, 'pause', 'clock'];
/** The faults of a link that make its ends time out. */
const LINK_OUTAGES: readonly FaultKind[] = ['cut', 'loss', 'hold', 'delay', 'reorder'];
/** The faults that keep a primary from renewing leases. */
const PRIMARY_OUTAGES: readonly FaultKind[] = [
  ...OUTAGES,
  'journal-cut',
  'journal-full',
  'journal-slow',
  'successor',
];
/** The faults of a node that make its attempts stragglers. */
const SLOWDOWNS: readonly FaultKind[] = ['slow', 'disk-slow', 'pause'];
const PRIMARIES = ['primary', 'successor'];
/** How long after a fault a timeout can still fire because of it. It exceeds every lease. */
const AFTERMATH: Microseconds = 15_000_000;

/** Something that happened to the work of a replica. */
interface Incident {
  readonly at: Microseconds;
  readonly replica: string;
}

/** A fetch by the reduce `attempt` on the replica `reader`. */
interface FailedFetch extends Incident {
  readonly reader: string;
  readonly attempt: string;
}

export class CauseFinder {
  readonly #spans: readonly FaultSpan[];
  readonly #declaredLost: Incident[] = [];
  /** The fetches from `replica` that have timed out, or have arrived damaged. */
  readonly #failedFetches: FailedFetch[] = [];
  /** When each attempt last completed a fetch from a replica, by `attempt replica`. */
  readonly #fetchedAt = new Map<string, Microseconds>();
  readonly #jobOutcomes: { readonly at: Microseconds; readonly outcome: string }[] = [];
  /** When a replica last sent the report of each attempt. It repeats one until it is answered. */
  readonly #reportedAt = new Map<string, Microseconds>();
  readonly #abortReasons = new Map<string, string>();

  constructor(events: readonly TraceEvent[], spans: readonly FaultSpan[]) {
    this.#spans = spans;
    for (const event of events) {
      const { at, node } = event;
      if (event.event === 'sent' && event.message === 'report') {
        this.#reportedAt.set(event.subject, at);
        if (event.abortReason !== undefined)
          this.#abortReasons.set(event.subject, event.abortReason);
      } else if (event.event === 'scoreboard' && event.state === 'lost') {
        this.#declaredLost.push({ at, replica: event.replica });
      } else if (event.event === 'completed' && event.result === 'unreachable') {
        const { peer = '', subject } = event;
        this.#failedFetches.push({ at, replica: peer, reader: node, attempt: subject });
      } else if (event.event === 'completed' && event.peer !== undefined) {
        this.#fetchedAt.set(`${event.subject} ${event.peer}`, at);
      } else if (event.event === 'journal') {
        for (const { kind, subject } of event.entries) {
          if (kind === 'replica-lost') this.#declaredLost.push({ at, replica: subject });
          if (kind === 'job-outcome') this.#jobOutcomes.push({ at, outcome: subject });
        }
      }
    }
  }

  /** Explains an attempt whose result was not used. `isBeaten` if another finished first. */
  explainAttempt(bar: Bar, isBeaten: boolean): Cause {
    const { node, start, end, outcome, id } = bar;
    const during = this.#spansBetween(start, end);
    if (outcome === 'lost') {
      return { reason: 'Its replica crashed', span: onNode(during, CRASHES, node) };
    }
    const tasks = ['*', `${id.kind}-${id.task}`];
    const ofTask = during.filter(({ fault }) => 'task' in fault && tasks.includes(fault.task));
    const taskFault = onNode(ofTask, ['task'], node);
    if (outcome === 'failed') return { reason: 'It failed', span: taskFault };
    const abortReason = this.#abortReasons.get(bar.attempt);
    if (abortReason === 'output-deleted') {
      const span = onNode(this.#spansBetween(0, end), ['output-deleted'], 'store');
      return { reason: 'The output directory was gone', span };
    }
    if (abortReason === 'lease-expired')
      return { reason: 'Its lease expired', span: this.#findIsolation(bar, end) };
    if (abortReason !== undefined) return explainAbort(abortReason, during, node);
    const declared = this.#explainDeclaredLost(bar, start, end);
    if (declared !== undefined) return declared;
    const unheard = outcome === 'superseded' ? this.#findLostReport(bar) : undefined;
    if (unheard !== undefined)
      return { reason: 'It finished, but its report did not arrive in time', span: unheard };
    if (isBeaten)
      return { reason: 'Speculation', span: onNode(during, SLOWDOWNS, node) ?? taskFault };
    const ending = this.#jobOutcomes.findLast(({ at }) => at >= start && at <= end)?.outcome;
    if (ending === 'cancelling') {
      const span = onNode(this.#spansBetween(0, end), ['cancel'], 'client');
      return { reason: 'The job was canceled', span };
    }
    if (ending !== undefined) return { reason: 'The job ended first', span: undefined };
    const fetch = this.#failedFetches.findLast(
      (failed) => failed.attempt === bar.attempt && !this.#wasRetriedSuccessfully(failed),
    );
    if (fetch !== undefined && outcome !== 'superseded') {
      const reason = `It was stopped after failed fetches from ${fetch.replica}`;
      return { reason, span: this.#findFetchFault(fetch, start) };
    }
    if (outcome === 'superseded')
      return { reason: 'It finished, but the primary did not use its result', span: undefined };
    return { reason: 'The primary killed it', span: undefined };
  }

  /** Explains why the primary ran a map again at `until`, although its output still existed. */
  explainOutput(bar: Bar, until: Microseconds): Cause {
    const { node, end } = bar;
    const crash = onNode(this.#spansBetween(end, until), CRASHES, node);
    if (crash !== undefined) return { reason: 'Its replica was down', span: crash };
    const declared = this.#explainDeclaredLost(bar, end, until);
    if (declared !== undefined) return declared;
    const fetch = lastIncident(this.#failedFetches, node, end, until);
    if (fetch !== undefined)
      return { reason: 'Fetches of it failed', span: this.#findFetchFault(fetch, end) };
    // A new primary knows only the outputs of the replicas that register in time.
    return { reason: 'The primary lost track of it', span: this.#findIsolation(bar, until) };
  }

  /** Returns the fault that has kept the report of a finished attempt from the primary. */
  #findLostReport({ node, attempt, end }: Bar): FaultSpan | undefined {
    return findIsolation(this.#spansBetween(end, this.#reportedAt.get(attempt) ?? end), node);
  }

  /** Returns the fault because of which a replica or the primary has timed out at the time `at`. */
  #findIsolation({ node, start }: Bar, at: Microseconds): FaultSpan | undefined {
    return (
      findIsolation(this.#spansBetween(at, at), node) ??
      findIsolation(this.#spansBetween(Math.max(start, at - AFTERMATH), at), node)
    );
  }

  #wasRetriedSuccessfully({ at, attempt, replica }: FailedFetch): boolean {
    return at < (this.#fetchedAt.get(`${attempt} ${replica}`) ?? 0);
  }

  /** Returns the fault that has made a fetch fail, among those that were active since `from`. */
  #findFetchFault({ at, replica, reader }: FailedFetch, from: Microseconds): FaultSpan | undefined {
    const spans = this.#spansBetween(from, at);
    return (
      onNode(this.#spansBetween(at, at), ['corrupt-reads'], reader) ??
      onLink(spans, replica, [reader]) ??
      onNode(spans, [...CRASHES, 'pause', 'disk-slow'], replica)
    );
  }

  #explainDeclaredLost(bar: Bar, from: Microseconds, to: Microseconds): Cause | undefined {
    const incident = lastIncident(this.#declaredLost, bar.node, from, to);
    if (incident === undefined) return undefined;
    const span = this.#findIsolation(bar, incident.at);
    return { reason: 'The primary declared its replica lost', span };
  }

  #spansBetween(from: Microseconds, to: Microseconds): FaultSpan[] {
    return this.#spans.filter(({ at, until }) => at <= to && (until ?? at) >= from);
  }
}

/** Explains why a replica has aborted an attempt, during which the faults `spans` were active. */
function explainAbort(reason: string, spans: readonly FaultSpan[], node: string): Cause {
  switch (reason) {
    case 'disk-full':
      return { reason: 'The disk was full', span: onNode(spans, ['disk-full'], node) };
    case 'store-full':
      return { reason: 'The store was full', span: onNode(spans, ['store-full'], 'store') };
    case 'upload-failed': {
      const span = onLink(spans, node, ['store']) ?? onNode(spans, ['store-slow'], 'store');
      return { reason: 'Its upload failed', span };
    }
    case 'stale-input':
      return { reason: 'A map output that it had read was replaced', span: undefined };
    default:
      return { reason: `Its replica aborted it: ${reason}`, span: undefined };
  }
}

/**
 * Returns a fault that keeps a replica and the primary from hearing each other. One that holds only
 * some kind of message is the last choice.
 */
function findIsolation(spans: readonly FaultSpan[], node: string): FaultSpan | undefined {
  const ofAllMessages = spans.filter(({ fault }) => !('message' in fault));
  return (
    onNode(spans, OUTAGES, node) ??
    onLink(ofAllMessages, node, PRIMARIES) ??
    onNode(spans, PRIMARY_OUTAGES, ...PRIMARIES, 'journal') ??
    onLink(spans, node, PRIMARIES)
  );
}

function onNode(
  spans: readonly FaultSpan[],
  kinds: readonly FaultKind[],
  ...nodes: readonly string[]
): FaultSpan | undefined {
  return spans.findLast(
    ({ fault: { kind, target } }) =>
      kinds.includes(kind) && (target === '*' || nodes.includes(target)),
  );
}

/** Returns an outage of the link between `node` and one of `peers`, in either direction. */
function onLink(
  spans: readonly FaultSpan[],
  node: string,
  peers: readonly string[],
): FaultSpan | undefined {
  const has = (end: string, name: string): boolean => end === '*' || end.split(',').includes(name);
  return spans.findLast(({ fault }) => {
    const link = linkOf(fault);
    if (link === null || !LINK_OUTAGES.includes(fault.kind)) return false;
    const { from, to } = link;
    return peers.some(
      (peer) => (has(from, node) && has(to, peer)) || (has(from, peer) && has(to, node)),
    );
  });
}

function lastIncident<T extends Incident>(
  incidents: readonly T[],
  node: string,
  from: Microseconds,
  to: Microseconds,
): T | undefined {
  return incidents.findLast(({ at, replica }) => replica === node && at >= from && at <= to);
}
