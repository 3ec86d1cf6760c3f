// A client of the store. It makes random calls, one at a time, and records them in the history.
import type { Machine, MachineEffect, NodeContext } from 'lisping/sim';
import { MILLISECOND, SERVERS, type Command, type Message, type Result } from './messages.ts';

const CALLS = 12;
const RETRY = 100 * MILLISECOND;
const PAUSE_MAX = 200 * MILLISECOND;

export class Client implements Machine<Message, never, never, Command, Result> {
  readonly effects: MachineEffect<Message, never, never, Command, Result>[] = [];
  readonly #context: NodeContext;
  #id = 0;
  /** The command that has no response yet. */
  #open: Command | null = null;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  get isDone(): boolean {
    return this.#id === CALLS && this.#open === null;
  }

  start(): void {
    this.#pause();
  }

  /** Begins a call or retries it. The client does not know the leader, so it asks every server. */
  timer(): void {
    if (this.isDone) return;
    this.#open ??= this.#beginCall();
    const message = { kind: 'request', id: this.#id, command: this.#open } as const;
    for (const to of SERVERS) this.effects.push({ kind: 'send', to, message });
    this.effects.push({ kind: 'set-timer', timer: 'ask', after: RETRY });
  }

  receive(_now: number, _from: string, message: Message): void {
    if (message.kind !== 'reply' || message.id !== this.#id || this.#open === null) return;
    this.effects.push({ kind: 'return', output: message.result });
    this.#open = null;
    this.#pause();
  }

  #beginCall(): Command {
    const context = this.#context;
    this.#id++;
    const key = context.random(2) === 0 ? 'p' : 'q';
    // Every write has its own value, so that a read shows which write it has seen.
    const value = `${context.name}${this.#id}`;
    const input: Command =
      context.random(2) === 0 ? { kind: 'read', key } : { kind: 'write', key, value };
    this.effects.push({ kind: 'call', input });
    return input;
  }

  #pause(): void {
    this.effects.push({ kind: 'set-timer', timer: 'ask', after: this.#context.random(PAUSE_MAX) });
  }
}
