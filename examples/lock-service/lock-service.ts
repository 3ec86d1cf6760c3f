// Three state machines: a lock server, a store that holds a counter, and a worker that increments
// the counter under the lock by reading it, adding one and writing it back.
import type { Machine, MachineEffect, NodeContext } from 'lisping/sim';

/** Each grant carries a fencing token, which is higher than that of every earlier grant. */
type Message =
  | { readonly kind: 'acquire'; readonly request: number }
  | { readonly kind: 'granted'; readonly request: number; readonly token: number }
  | { readonly kind: 'read' | 'written' | 'release'; readonly token: number }
  | { readonly kind: 'value' | 'write'; readonly token: number; readonly value: number };
type Node = Machine<Message, 'incremented', number>;
type Effect = MachineEffect<Message, 'incremented', number>;
/** What a node gets when it starts: its disk, its incarnation number and seeded randomness. */
export type Context = NodeContext<number>;

/** Whether the store rejects stale tokens, and whether it persists the token of a read. */
export type Fence = 'none' | 'in memory' | 'on disk';

const LEASE = 1_000_000; // microseconds, like all times
const RETRY = 100_000;
const STORE_TIMEOUT = 2_000_000;
export const GOAL = 2;

/** Grants a one-second lease to one worker at a time. Persists each token before granting it. */
export function lockServer({ disk }: Context): Node {
  const effects: Effect[] = [];
  let token = disk.get('token') ?? 0;
  let owner: { readonly name: string; readonly request: number } | null = null;
  let isDurable = false;

  function grant(): void {
    if (owner === null) return;
    const message = { kind: 'granted', request: owner.request, token } as const;
    effects.push({ kind: 'send', to: owner.name, message });
  }

  return {
    effects,
    receive(_now, from, message) {
      if (message.kind === 'release' && message.token === token) owner = null;
      if (message.kind !== 'acquire') return;
      if (owner === null) {
        owner = { name: from, request: message.request };
        isDurable = false;
        token++;
        effects.push({ kind: 'write', effect: token, values: { token } });
        effects.push({ kind: 'set-timer', timer: 'lease', after: LEASE });
      } else if (isDurable && owner.name === from && owner.request === message.request) grant();
    },
    completed(_now, effect, result) {
      if (effect !== token || result.kind !== 'written') return;
      isDurable = true;
      grant();
    },
    timer() {
      owner = null;
    },
  };
}

/**
 * Holds the counter. With fencing, it ignores requests whose token is older than the newest seen.
 */
export function store({ disk }: Context, fence: Fence): Node {
  const effects: Effect[] = [];
  let value = disk.get('value') ?? 0;
  let newest = disk.get('newest') ?? 0;
  let writes = 0;
  const callbacks = new Map<number, () => void>();

  function write(values: Record<string, number>, whenWritten: () => void): void {
    callbacks.set(++writes, whenWritten);
    effects.push({ kind: 'write', effect: writes, values });
  }

  return {
    effects,
    receive(_now, from, message) {
      if (message.kind !== 'read' && message.kind !== 'write') return;
      const { token } = message;
      if (fence !== 'none' && token < newest) return;
      newest = token;
      if (message.kind === 'write') {
        write({ newest, value: message.value }, () => {
          value = message.value;
          effects.push({ kind: 'send', to: from, message: { kind: 'written', token } });
        });
        return;
      }
      const respond = (): void => {
        effects.push({ kind: 'send', to: from, message: { kind: 'value', token, value } });
      };
      if (fence === 'on disk') write({ newest }, respond);
      else respond();
    },
    completed(_now, effect, result) {
      if (result.kind === 'written') callbacks.get(effect)?.();
      callbacks.delete(effect);
    },
  };
}

/** Increments the counter GOAL times, acquiring the lock each time. */
export function worker({ incarnation }: Context): Node & { readonly done: number } {
  const effects: Effect[] = [];
  let done = 0;
  let request = incarnation * 1_000;
  let token = 0;
  let expected: Message['kind'] | null = null;

  const send = (to: string, message: Message): void => {
    effects.push({ kind: 'send', to, message });
  };
  const wait = (kind: Message['kind'], after: number): void => {
    expected = kind;
    effects.push({ kind: 'set-timer', timer: 'timeout', after });
  };
  function acquire(): void {
    send('lock', { kind: 'acquire', request });
    wait('granted', RETRY);
  }
  function begin(): void {
    request++;
    acquire();
  }

  return {
    effects,
    get done() {
      return done;
    },
    start: begin,
    timer: () => (expected === 'granted' ? acquire() : begin()),
    receive(_now, _from, message) {
      if (message.kind !== expected) return;
      if (message.kind === 'granted' && message.request === request) {
        token = message.token;
        send('store', { kind: 'read', token });
        wait('value', STORE_TIMEOUT);
      } else if (message.kind === 'value' && message.token === token) {
        send('store', { kind: 'write', token, value: message.value + 1 });
        expected = 'written';
      } else if (message.kind === 'written' && message.token === token) {
        effects.push({ kind: 'output', value: 'incremented' });
        effects.push({ kind: 'cancel-timer', timer: 'timeout' });
        send('lock', { kind: 'release', token });
        expected = null;
        if (++done < GOAL) begin();
      }
    },
  };
}
