/**
 * The interface of a user's state machine. A machine handles one input at a time and pushes effects
 * into a buffer. It does no I/O, reads no clock and never waits, so its inputs determine its
 * output.
 */
import type { Microseconds } from '@lisping/core/protocol';

/**
 * An action that a machine requests by pushing it to {@link Machine.effects}. Effects are executed
 * in order when the handler returns. Messages, stored values and outputs are copied, and must be
 * plain data: primitives, arrays, plain objects, `Map`, `Set` or `Uint8Array`.
 */
export type MachineEffect<
  Message = unknown,
  Output = unknown,
  Stored = unknown,
  Input = unknown,
  Response = unknown,
> =
  /**
   * Sends a message to a node. It may be dropped, delayed, duplicated or reordered, not corrupted.
   */
  | { readonly kind: 'send'; readonly to: string; readonly message: Message }
  /**
   * Calls `timer(now, timer)` once, `after` microseconds from now. Setting it again reschedules it.
   * A running timer ignores later clock jumps and drift changes, so it can fire early by `now`.
   */
  | { readonly kind: 'set-timer'; readonly timer: string; readonly after: Microseconds }
  /** Stops a timer, if it is running. */
  | { readonly kind: 'cancel-timer'; readonly timer: string }
  /**
   * Stores values by key on the node's disk. They are durable once the result is `written`. A crash
   * before then keeps all, none or a prefix of the values. Of two concurrent writes, a crash can
   * keep the later and lose the earlier; wait for the result if order matters. `effect` is an id of
   * your choice that is passed back to `completed`.
   */
  | {
      readonly kind: 'write';
      readonly effect: number;
      readonly values: Readonly<Record<string, Stored>>;
    }
  /** Reads one value from the node's disk, after all earlier writes. */
  | { readonly kind: 'read'; readonly effect: number; readonly key: string }
  /** Simulates computing for `duration` microseconds, or longer on a slow node. */
  | { readonly kind: 'work'; readonly effect: number; readonly duration: Microseconds }
  /** Records a value for the checks, such as a decision. */
  | { readonly kind: 'output'; readonly value: Output }
  /**
   * Records in the history that this client begins a call. Record it once, and not for each retry.
   * Concurrent calls of one node need different ids. If an earlier call with the same id is still
   * open, it remains without a response.
   */
  | { readonly kind: 'call'; readonly input: Input; readonly id?: number | string }
  /**
   * Records the response to this node's open call with this id. `output` must not be undefined; use
   * null for no value.
   */
  | { readonly kind: 'return'; readonly output: Response; readonly id?: number | string };

/** The result of `write`, `read` or `work`. It always arrives unless the node crashes first. */
export type MachineEffectResult<Stored = unknown> =
  | { readonly kind: 'written' }
  /** Nothing was written. */
  | { readonly kind: 'disk-full' }
  /** `value` is undefined if the key does not exist. */
  | { readonly kind: 'read'; readonly value: Stored | undefined }
  | { readonly kind: 'worked' };

/**
 * A state machine: an effect buffer and four optional handlers. `now` is the node's local clock in
 * integer microseconds. It is monotonic, but can jump or drift, and is not comparable across nodes.
 *
 * @example
 * class Echo implements Machine<string> {
 *   readonly effects: MachineEffect<string, never>[] = [];
 *   receive(_now: number, from: string, message: string): void {
 *     this.effects.push({ kind: 'send', to: from, message });
 *   }
 * }
 */
export interface Machine<
  Message = unknown,
  Output = unknown,
  Stored = unknown,
  Input = unknown,
  Response = unknown,
> {
  /** The machine pushes to this array, and the simulator empties it. */
  readonly effects: MachineEffect<Message, Output, Stored, Input, Response>[];
  /** Called once at the start of each incarnation. */
  start?(now: Microseconds): void;
  /** Called with each message that arrives, and the name of its sender. */
  receive?(now: Microseconds, from: string, message: Message): void;
  /** Called when the timer of this name fires. */
  timer?(now: Microseconds, timer: string): void;
  /** Called with the result of the `write`, `read` or `work` that had this `effect` id. */
  completed?(now: Microseconds, effect: number, result: MachineEffectResult<Stored>): void;
}

/** The argument of a node's factory. */
export interface NodeContext<Stored = unknown> {
  /** The name of the node. */
  readonly name: string;
  /** 1 at the first start, 2 after the first restart, and so on. */
  readonly incarnation: number;
  /** A copy of the node's disk at the start of this incarnation. */
  readonly disk: ReadonlyMap<string, Stored>;
  /** Returns an integer from 0 to `limit` - 1, determined by the seed. */
  random(limit: number): number;
}

/**
 * Creates the machine of one incarnation. It is declared as a method because method parameters are
 * bivariant, which lets a factory declare its own `Stored` type.
 */
export type MachineFactory = { boot(context: NodeContext): Machine }['boot'];

/** The value of an `output` effect, with the world time and the node. */
export interface MachineOutput<Value = unknown> {
  readonly at: Microseconds;
  readonly node: string;
  readonly value: Value;
}
