// A Raft server for a key-value store, after Figure 2 of D. Ongaro and J. Ousterhout, "In Search of
// an Understandable Consensus Algorithm", 2014. It has no snapshots and no changes of membership.
import type { Machine, MachineEffect, MachineEffectResult, NodeContext } from 'lisping/sim';
import {
  MILLISECOND,
  SERVERS,
  type Entry,
  type Message,
  type Position,
  type Result,
} from './messages.ts';

const HEARTBEAT = 50 * MILLISECOND;
const ELECTION_TIMEOUT = 150 * MILLISECOND;

/**
 * With `stale-read`, a leader answers reads from its own copy, and does not put them in the log.
 */
export type Bug = 'none' | 'stale-read';

/** The state that survives a crash. */
export interface Durable {
  term: number;
  vote: string | null;
  log: Entry[];
}

/** What a server tells the checks. */
type Fact =
  { kind: 'leads'; term: number; uncommitted: number } | { kind: 'truncates'; index: number };

/**
 * What a leader knows of a follower's log: it sends the entries after `sent`, and those up to
 * `matched` are stored.
 */
interface Progress {
  sent: number;
  matched: number;
}

type Role =
  | { kind: 'follower' }
  | { kind: 'candidate'; voters: Set<string> }
  | { kind: 'leader'; followers: Map<string, Progress> };

type MessageOf<Kind> = Extract<Message, { kind: Kind }>;

export class Server implements Machine<Message, Fact, Durable> {
  readonly effects: MachineEffect<Message, Fact, Durable>[] = [];
  /** The committed entries. After a restart, the server applies them again. */
  readonly applied: Entry[] = [];
  role: Role = { kind: 'follower' };
  readonly #context: NodeContext<Durable>;
  readonly #bug: Bug;
  readonly #peers: readonly string[];
  readonly #state: Durable;
  readonly #store = new Map<string | number, Result>();
  readonly #lastReplies = new Map<string, MessageOf<'reply'>>();
  /** The number of changes to `#state` so far, and how many of them are on the disk. */
  #version = 0;
  #savedVersion = 0;
  #isSaving = false;
  /**
   * Each message waits until the state from which it was made is on the disk. A crash could
   * otherwise undo a vote.
   */
  #outbox: { version: number; to: string; message: Message }[] = [];

  constructor(context: NodeContext<Durable>, bug: Bug) {
    this.#context = context;
    this.#bug = bug;
    this.#peers = SERVERS.filter((name) => name !== context.name);
    this.#state = context.disk.get('raft') ?? { term: 0, vote: null, log: [] };
  }

  start(): void {
    this.#postponeElection();
  }

  timer(_now: number, timer: string): void {
    if (timer === 'disk') this.#isSaving = false;
    if (timer === 'heartbeat') this.#replicate();
    if (timer === 'election') this.#campaign();
    this.#flush();
  }

  receive(_now: number, from: string, message: Message): void {
    this.#handle(from, message);
    this.#flush();
  }

  completed(_now: number, version: number, result: MachineEffectResult<Durable>): void {
    if (result.kind === 'disk-full') return this.#setTimer('disk', HEARTBEAT);
    this.#savedVersion = version;
    this.#isSaving = false;
    this.#flush();
  }

  #handle(from: string, message: Message): void {
    if (message.kind === 'request') return this.#onRequest(from, message);
    if (message.kind === 'reply') return;
    if (message.term > this.#state.term) this.#enterTerm(message.term);
    if (message.kind === 'append') return this.#onAppend(from, message);
    if (message.term < this.#state.term) return;
    if (message.kind === 'campaign') return this.#onCampaign(from, message);
    if (message.kind === 'vote') return this.#onVote(from);
    this.#onProgress(from, message);
  }

  // ------------------------------------------------------------------ elections

  #enterTerm(term: number): void {
    if (this.role.kind === 'leader') this.#postponeElection();
    this.role = { kind: 'follower' };
    this.#change({ term, vote: null });
  }

  #campaign(): void {
    const { name } = this.#context;
    const term = this.#state.term + 1;
    this.#change({ term, vote: name });
    this.role = { kind: 'candidate', voters: new Set([name]) };
    const last = this.#positionAt(this.#state.log.length);
    for (const peer of this.#peers) this.#send(peer, { kind: 'campaign', term, last });
    this.#postponeElection();
  }

  #onCampaign(
    candidate: string,
    { term, last: [lastIndex, lastTerm] }: MessageOf<'campaign'>,
  ): void {
    const { vote, log } = this.#state;
    const ownTerm = this.#termAt(log.length);
    const isUpToDate = lastTerm === ownTerm ? lastIndex >= log.length : lastTerm > ownTerm;
    if (!isUpToDate || (vote !== null && vote !== candidate)) return;
    this.#change({ vote: candidate });
    this.#send(candidate, { kind: 'vote', term });
    this.#postponeElection();
  }

  #onVote(voter: string): void {
    if (this.role.kind !== 'candidate') return;
    this.role.voters.add(voter);
    if (!isMajority(this.role.voters.size)) return;
    const { term, log } = this.#state;
    const followers = new Map(this.#peers.map((peer) => [peer, { sent: log.length, matched: 0 }]));
    this.role = { kind: 'leader', followers };
    const uncommitted = log.length - this.applied.length;
    this.effects.push({ kind: 'output', value: { kind: 'leads', term, uncommitted } });
    this.effects.push({ kind: 'cancel-timer', timer: 'election' });
    this.#replicate();
  }

  #postponeElection(): void {
    this.#setTimer('election', ELECTION_TIMEOUT + this.#context.random(ELECTION_TIMEOUT));
  }

  // ------------------------------------------------------------------ the log

  #onRequest(client: string, { id, command }: MessageOf<'request'>): void {
    if (this.role.kind !== 'leader') return;
    const { term, log } = this.#state;
    const hasCommittedInTerm = this.applied.at(-1)?.term === term;
    if (this.#bug === 'stale-read' && command.kind === 'read' && hasCommittedInTerm)
      return this.#send(client, {
        kind: 'reply',
        id,
        result: this.#store.get(command.key) ?? null,
      });
    this.#change({ log: [...log, { term, client, id, command }] });
    this.#replicate();
  }

  #replicate(): void {
    if (this.role.kind !== 'leader') return;
    const { term, log } = this.#state;
    const commit = this.applied.length;
    for (const [peer, progress] of this.role.followers) {
      const after = this.#positionAt(progress.sent);
      this.#send(peer, { kind: 'append', term, after, entries: log.slice(progress.sent), commit });
      progress.sent = log.length;
    }
    this.#setTimer('heartbeat', HEARTBEAT);
  }

  #onAppend(leader: string, message: MessageOf<'append'>): void {
    const { term, log } = this.#state;
    const rejection = { kind: 'reject', term, commit: this.applied.length } as const;
    if (message.term < term) return this.#send(leader, rejection);
    this.role = { kind: 'follower' };
    this.#postponeElection();
    const [start, termAtStart] = message.after;
    if (this.#termAt(start) !== termAtStart) return this.#send(leader, rejection);

    // A late message may repeat a part of the log. Only an entry that differs replaces what follows
    // it.
    const { entries } = message;
    const firstNew = entries.findIndex((entry, offset) => entry.term !== log[start + offset]?.term);
    if (firstNew >= 0) {
      const index = start + firstNew;
      if (index < log.length)
        this.effects.push({ kind: 'output', value: { kind: 'truncates', index } });
      this.#change({ log: [...log.slice(0, start), ...entries] });
    }
    const end = start + entries.length;
    this.#commit(Math.min(message.commit, end));
    this.#send(leader, { kind: 'accept', term, index: end });
  }

  #onProgress(follower: string, message: MessageOf<'accept' | 'reject'>): void {
    if (this.role.kind !== 'leader') return;
    const { followers } = this.role;
    const progress = followers.get(follower);
    if (progress === undefined) return;
    if (message.kind === 'reject') {
      // All logs agree on the committed entries, so the next heartbeat continues from there.
      progress.sent = Math.max(progress.matched, message.commit);
      return;
    }
    const { index, term } = message;
    progress.matched = Math.max(progress.matched, index);
    const copies = 1 + [...followers.values()].filter(({ matched }) => matched >= index).length;
    // An entry of an earlier term can be overwritten even if a majority has it (Figure 8 of the
    // paper).
    if (isMajority(copies) && this.#termAt(index) === term) this.#commit(index);
  }

  #commit(index: number): void {
    for (const entry of this.#state.log.slice(this.applied.length, index)) {
      const reply = this.#apply(entry);
      this.applied.push(entry);
      this.#lastReplies.set(entry.client, reply);
      if (this.role.kind === 'leader') this.#send(entry.client, reply);
    }
  }

  #apply({ client, id, command }: Entry): MessageOf<'reply'> {
    const last = this.#lastReplies.get(client);
    if (last !== undefined && last.id >= id) return last;
    if (command.kind === 'read')
      return { kind: 'reply', id, result: this.#store.get(command.key) ?? null };
    this.#store.set(command.key, command.value);
    return { kind: 'reply', id, result: null };
  }

  /** Indices count from 1. The term is 0 where there is no entry. */
  #termAt(index: number): number {
    return this.#state.log[index - 1]?.term ?? 0;
  }

  #positionAt(index: number): Position {
    return [index, this.#termAt(index)];
  }

  // ------------------------------------------------------------------ effects

  #change(fields: Partial<Durable>): void {
    Object.assign(this.#state, fields);
    this.#version++;
  }

  #send(to: string, message: Message): void {
    this.#outbox.push({ version: this.#version, to, message });
  }

  /** Sends the messages that need not wait any longer, and saves the state if it has changed. */
  #flush(): void {
    for (const { version, to, message } of this.#outbox)
      if (version <= this.#savedVersion) this.effects.push({ kind: 'send', to, message });
    this.#outbox = this.#outbox.filter(({ version }) => version > this.#savedVersion);
    if (this.#isSaving || this.#savedVersion === this.#version) return;
    this.#isSaving = true;
    this.effects.push({ kind: 'write', effect: this.#version, values: { raft: this.#state } });
  }

  #setTimer(timer: 'election' | 'heartbeat' | 'disk', after: number): void {
    this.effects.push({ kind: 'set-timer', timer, after });
  }
}

function isMajority(count: number): boolean {
  return 2 * count > SERVERS.length;
}
