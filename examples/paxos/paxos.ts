// Single-decree Paxos (L. Lamport, "Paxos Made Simple", 2001), with three textbook bugs that can be
// switched on.
import type { Machine, MachineEffect, NodeContext } from 'lisping/sim';

export const BUGS = [
  'volatile-promise', // an acceptor promises without writing the promise to its disk
  // A proposer adopts the first accepted value that it hears of, and not that of the highest
  // ballot.
  'first-value',
  'stale-promise', // a proposer counts a promise for an earlier ballot
] as const;
export type Bug = (typeof BUGS)[number] | 'none';

export const ACCEPTORS = ['a', 'b', 'c'] as const;
const MAJORITY = 2;
const RETRY = 200_000;

interface Proposal {
  readonly ballot: number;
  readonly value: string;
}

type Message =
  | { readonly kind: 'prepare'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly last: Proposal | null }
  | { readonly kind: 'accept'; readonly ballot: number; readonly value: string }
  | { readonly kind: 'accepted'; readonly ballot: number };

interface AcceptorState {
  readonly promised: number;
  readonly last: Proposal | null;
}

/** Answers a request only after its new state is on disk. */
export function acceptor(
  { disk }: NodeContext<AcceptorState>,
  bug: Bug,
): Machine<Message, never, AcceptorState> {
  const effects: MachineEffect<Message, never, AcceptorState>[] = [];
  const replies = new Map<number, { to: string; message: Message }>();
  let state = disk.get('state') ?? { promised: 0, last: null };
  let writes = 0;

  function persistAndReply(to: string, message: Message): void {
    replies.set(++writes, { to, message });
    effects.push({ kind: 'write', effect: writes, values: { state } });
  }

  return {
    effects,
    receive(_now, from, request) {
      const { ballot } = request;
      if (ballot < state.promised) return;
      if (request.kind === 'accept') {
        state = { promised: ballot, last: { ballot, value: request.value } };
        persistAndReply(from, { kind: 'accepted', ballot });
        return;
      }
      state = { ...state, promised: ballot };
      const promise = { kind: 'promise', ballot, last: state.last } as const;
      if (bug === 'volatile-promise') effects.push({ kind: 'send', to: from, message: promise });
      else persistAndReply(from, promise);
    },
    completed(_now, write, result) {
      const reply = replies.get(write);
      replies.delete(write);
      if (reply !== undefined && result.kind === 'written')
        effects.push({ kind: 'send', ...reply });
    },
  };
}

/** Proposes its own name, and outputs the value that a majority has accepted. `id` is 0 or 1. */
export function proposer(
  context: NodeContext,
  id: number,
  bug: Bug,
): Machine<Message, string> & { chosen: string | null } {
  const effects: MachineEffect<Message, string>[] = [];
  const promises = new Map<string, Proposal | null>();
  const acceptances = new Set<string>();
  let ballot = 0;
  let value: string | null = null;

  function broadcast(message: Message): void {
    for (const to of ACCEPTORS) effects.push({ kind: 'send', to, message });
  }

  /** The ballot is written first, so that a restarted proposer never uses one twice. */
  function beginRound(): void {
    // Proposer 0 has the even ballots, and proposer 1 the odd ones.
    ballot = Math.max(ballot, Number(context.disk.get('ballot') ?? id)) + 2;
    value = null;
    promises.clear();
    acceptances.clear();
    // The ballot is also the id of the write, which `completed` receives.
    effects.push({ kind: 'write', effect: ballot, values: { ballot } });
    effects.push({ kind: 'set-timer', timer: 'retry', after: RETRY + context.random(RETRY) });
  }

  function chooseValue(): string {
    const accepted = [...promises.values()].filter((last) => last !== null);
    if (bug !== 'first-value') accepted.sort((x, y) => y.ballot - x.ballot);
    return accepted[0]?.value ?? context.name;
  }

  return {
    effects,
    chosen: null,
    start: beginRound,
    timer: beginRound,
    completed(_now, written, result) {
      if (written === ballot && result.kind === 'written') broadcast({ kind: 'prepare', ballot });
    },
    receive(_now, from, reply) {
      const isCurrent = reply.ballot === ballot;
      if (reply.kind === 'promise' && value === null && (isCurrent || bug === 'stale-promise')) {
        promises.set(from, reply.last);
        if (promises.size < MAJORITY) return;
        value = chooseValue();
        broadcast({ kind: 'accept', ballot, value });
      } else if (reply.kind === 'accepted' && isCurrent && value !== null) {
        acceptances.add(from);
        if (acceptances.size < MAJORITY || this.chosen !== null) return;
        this.chosen = value;
        effects.push({ kind: 'output', value }, { kind: 'cancel-timer', timer: 'retry' });
      }
    },
  };
}
