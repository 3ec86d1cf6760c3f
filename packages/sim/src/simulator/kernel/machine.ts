/**
 * The interfaces that a protocol implements to run in a world: its types, its state machines, and
 * the reduction of its messages to integers.
 *
 * A world is one simulated system with its clock and network. Its random numbers are keyed draws:
 * each is a hash of the seed and of a key that identifies the subject, such as a message. So
 * removing one message from a run does not change the latency of the others.
 */
import type { EffectId, Microseconds, NodeId, TimerId } from '@lisping/core/protocol';

/** The types in which the kernel is generic. This is a bundle of types; it has no values. */
export interface Protocol {
  /** What state machines send to each other. */
  readonly message: unknown;
  /**
   * What a state machine asks for. The kernel executes `send`, `set-timer` and `cancel-timer`, and
   * passes every other kind to the node's host.
   */
  readonly effect: { readonly kind: string };
  /** The effects that complete with a result. */
  readonly request: { readonly kind: string; readonly effect: EffectId };
  readonly result: unknown;
  /** The body of the response to a remote operation. */
  readonly payload: unknown;
  /** The fault records that events carry and observers see. */
  readonly fault: unknown;
  /** The subclass of `Operation` that the hosts create, or `unknown` if they use it as it is. */
  readonly operation: unknown;
  /** The observer hooks that the protocol adds to the kernel's. */
  readonly hooks: unknown;
  /** How an observer declares which events it wants; see `InterestFilter`. */
  readonly interest: unknown;
}

/** A state machine without I/O. Each method handles one input and pushes to `effects`. */
export interface StateMachine<P extends Protocol> {
  start(now: Microseconds): void;
  receive(now: Microseconds, from: NodeId, message: P['message']): void;
  timer(now: Microseconds, timer: TimerId): void;
  completed(now: Microseconds, effect: EffectId, result: P['result']): void;
  readonly effects: P['effect'][];
}

/** Returns a message as its receiver gets it, after it has passed through the wire format. */
export type MessageCodec<P extends Protocol> = (
  from: NodeId,
  to: NodeId,
  message: P['message'],
) => P['message'];

/**
 * Reduces messages and results to integers for keyed draws and the trace hash. `read` stores its
 * output in the fields, because allocating an object per message would cost more than the hashing.
 */
export interface KeyReader<P extends Protocol> {
  /** The two 32-bit halves of a key that identifies the message within a run. */
  readonly low: number;
  readonly high: number;
  /** The `kind` of the message, by which a `hold` fault selects. Null if it has none. */
  readonly kind: string | null;
  /** A small integer for the kind of the message, by which observers filter. */
  readonly code: number;
  /** A digest of the fields that the key omits. */
  readonly content: number;
  /** True if one incarnation of the sender can send the same key more than once. */
  readonly repeats: boolean;
  read(from: NodeId, to: NodeId, message: P['message']): void;
  /** A 32-bit digest of an operation's result. */
  digestOf(result: P['result']): number;
}
