// Records the attempts of the jobs that a client writes a report of, by watching the primary's
// messages. A log is kept in memory, from the first request for it until requests stop.
//
// For example, an `assign` message gives the event `started`. The replica's `report` of success is
// held until the primary acknowledges it, which gives `ended` with the outcome `committed` or
// `superseded`.
import {
  attemptName,
  type AttemptId,
  type JournalEntry,
  type Message,
  type NodeId,
  type Outcome,
  type Primary,
} from '@lisping/core/protocol';
import type { AttemptEnded, AttemptEvent } from '@lisping/runtime/local';
import { formatNodeId } from '../transport/address.ts';
import type { AttemptPage } from '../transport/primary-api.ts';

const EXPIRY_MS = 60_000;
/** Bounds the size of a page, in which a map's event has a number for each partition. */
const PAGE_CHARACTERS = 1024 * 1024;
const SILENT = 'The replica stopped responding';
const STOPPED = 'The primary stopped it';

type Ending = Omit<AttemptEnded, 'kind' | 'attempt' | 'node' | 'at'> & { readonly at?: number };

interface OpenAttempt {
  readonly id: AttemptId;
  readonly replica: NodeId;
  readonly incarnation: number;
  /** The result of a success, until the primary accepts or rejects it. */
  result?: Omit<Ending, 'outcome'>;
}

interface JobLog {
  readonly events: AttemptEvent[];
  readonly open: Map<string, OpenAttempt>;
  /** The attempts that have ended, whose messages may still be retransmitted. */
  readonly ended: Set<string>;
  /** The replicas that have run an attempt. */
  readonly replicas: Set<NodeId>;
  readonly created: number;
  readonly expiry: NodeJS.Timeout;
}

export class AttemptLog {
  readonly #primary: Pick<Primary, 'isLive' | 'scoreboard'>;
  readonly #logs = new Map<string, JobLog>();
  readonly #endpoints = new Map<NodeId, string>();

  constructor(primary: Pick<Primary, 'isLive' | 'scoreboard'>) {
    this.#primary = primary;
  }

  /** Returns a page of a job's events, starting at index `from`. */
  read(job: string, from: number): AttemptPage {
    const now = performance.now();
    const log = this.#logs.getOrInsertComputed(job, () => ({
      events: [],
      open: new Map(),
      ended: new Set(),
      replicas: new Set(),
      created: now,
      expiry: setTimeout(() => this.#logs.delete(job), EXPIRY_MS).unref(),
    }));
    log.expiry.refresh();
    let to = from;
    for (let size = 0; to < log.events.length && size < PAGE_CHARACTERS; to++) {
      size += JSON.stringify(log.events[to]).length;
    }
    const { created, events } = log;
    return { created, now, events: events.slice(from, to), more: to < events.length };
  }

  /**
   * Observes a message from a replica. Call it before the primary's state machine receives the
   * message.
   */
  received(replica: NodeId, message: Message): void {
    if (message.kind === 'register') {
      const { incarnation, endpoint } = message;
      this.#lose(replica, 'The replica restarted', incarnation);
      this.#endpoints.set(replica, endpoint);
    } else if (message.kind === 'report') {
      const { attempt: id, outcome, incarnation } = message;
      const log = this.#logs.get(id.job);
      const name = attemptName(id);
      if (log === undefined || log.ended.has(name)) return;
      // The attempt may have started before the log did.
      const open = log.open.getOrInsertComputed(name, () => ({ id, replica, incarnation }));
      if (outcome.kind !== 'mapped' && outcome.kind !== 'stored') {
        return this.#end(id, failureOf(outcome));
      }
      const output = outcome.kind === 'mapped' ? outcome.lengths : outcome.part.length;
      open.result ??= { at: performance.now(), counters: outcome.counters, output };
    }
  }

  sent(replica: NodeId, message: Message): void {
    if (this.#logs.size === 0) return;
    if (message.kind === 'assign') {
      this.#endRevoked(STOPPED, (open) => open.replica === replica);
      this.#start(replica, message);
    } else if (message.kind === 'report-ack') {
      const outcome = message.verdict === 'accepted' ? 'committed' : 'superseded';
      const { attempt } = message;
      this.#end(attempt, { outcome });
      if (outcome === 'superseded') return;
      this.#endRevoked('Another attempt finished first', ({ id }) => isSameTask(id, attempt));
    } else if ('attemptsToKill' in message) {
      for (const id of message.attemptsToKill) {
        this.#end(id, { outcome: 'killed', reason: STOPPED });
      }
    }
  }

  journaled(entry: JournalEntry): void {
    if (entry.kind !== 'replica-lost') return;
    const { replica } = entry;
    this.#lose(replica, entry.drained ? 'The replica left' : SILENT);
    const node = this.#nameOf(replica);
    for (const { replicas, events } of this.#logs.values()) {
      if (replicas.delete(replica)) events.push({ kind: 'lost', at: performance.now(), node });
    }
    this.#endpoints.delete(replica);
  }

  #start(replica: NodeId, assign: Extract<Message, { kind: 'assign' }>): void {
    const { attempt: id, task, incarnation } = assign;
    const log = this.#logs.get(id.job);
    const attempt = attemptName(id);
    if (log === undefined || log.open.has(attempt) || log.ended.has(attempt)) return;
    const isSpeculative = [...log.open.values()].some(
      (other) => isSameTask(other.id, id) && this.#primary.isLive(other.id),
    );
    log.open.set(attempt, { id, replica, incarnation });
    log.replicas.add(replica);
    const at = performance.now();
    const node = this.#nameOf(replica);
    log.events.push({ kind: 'started', at, node, attempt, id, split: task.split, isSpeculative });
  }

  #end(id: AttemptId, ending: Ending): void {
    const log = this.#logs.get(id.job);
    const attempt = attemptName(id);
    const open = log?.open.get(attempt);
    if (log === undefined || open === undefined) return;
    log.open.delete(attempt);
    log.ended.add(attempt);
    const at = performance.now();
    const node = this.#nameOf(open.replica);
    log.events.push({ kind: 'ended', at, node, attempt, ...open.result, ...ending });
  }

  /**
   * Ends the selected attempts that the primary no longer considers live. The primary reuses their
   * slots at once, but tells the replica only later. Waiting for that message would show two
   * attempts in one slot.
   */
  #endRevoked(reason: string, applies: (open: OpenAttempt) => boolean): void {
    for (const { id, replica, result } of this.#allOpen().filter(applies)) {
      if (result !== undefined || this.#primary.isLive(id)) continue;
      const { state } = this.#primary.scoreboard().find((entry) => entry.id === replica) ?? {};
      const isSilent = state === 'suspect' || state === 'lost';
      this.#end(id, isSilent ? { outcome: 'lost', reason: SILENT } : { outcome: 'killed', reason });
    }
  }

  #lose(replica: NodeId, reason: string, beforeIncarnation = Infinity): void {
    for (const open of this.#allOpen()) {
      if (open.replica !== replica || open.incarnation >= beforeIncarnation) continue;
      this.#end(open.id, { outcome: 'lost', reason });
    }
  }

  #allOpen(): OpenAttempt[] {
    return [...this.#logs.values()].flatMap(({ open }) => [...open.values()]);
  }

  #nameOf(replica: NodeId): string {
    return this.#endpoints.get(replica) ?? formatNodeId(replica);
  }
}

function isSameTask(a: AttemptId, b: AttemptId): boolean {
  return a.job === b.job && a.kind === b.kind && a.task === b.task;
}

function failureOf(outcome: Exclude<Outcome, { kind: 'mapped' | 'stored' }>): Ending {
  if (outcome.kind === 'process-lost') return { outcome: 'lost', reason: 'Its process crashed' };
  if (outcome.kind !== 'aborted') return { outcome: 'failed', reason: outcome.error.message };
  return { outcome: 'killed', reason: `The replica stopped it (${outcome.reason})` };
}
