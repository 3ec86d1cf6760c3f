/**
 * The hooks through which checkers, tracers and timelines observe a world. An observer sees the
 * inputs and outputs of each state machine, never its internal state.
 *
 * Every hook is optional, and an absent one costs nothing. An observer may keep messages, effects
 * and faults, which are immutable. It must copy arrays of effects, which are reused.
 *
 * Within one event, hooks are called in this order:
 * 1. the fault or host operation that took place, if any;
 * 2. the input with all effects that it produced (`processStarted`, `delivered`, `timerFired` or
 *    `completed`);
 * 3. each effect as it is executed (`sent` or `asked`).
 */
import type { Microseconds, NodeId, TimerId } from '@lisping/core/protocol';
import type { Protocol } from './machine.ts';

/** A process either crashes because of a fault or exits by its own decision. */
export type StopReason = 'crashed' | 'exited';

/** What the network does with a packet. A duplicate is reported by a second call of `sent`. */
export type Fate = 'in-flight' | 'duplicate' | 'lost' | 'cut';

export interface WorldObserver<P extends Protocol> {
  /**
   * Filters `sent`, `delivered`, `timerFired`, `asked` and `completed`. If omitted, the observer
   * gets every event. It is cached per class, so all instances of a class must have the same one.
   */
  readonly interest?: P['interest'];

  /** The faults have healed. The system now has `bound` microseconds to finish its work. */
  healed?(now: Microseconds, bound: Microseconds): void;

  /** A process started. Incarnations count from 1. */
  processStarted?(
    now: Microseconds,
    node: NodeId,
    incarnation: number,
    effects: readonly P['effect'][],
  ): void;
  processStopped?(now: Microseconds, node: NodeId, why: StopReason): void;
  processPaused?(now: Microseconds, node: NodeId): void;
  processResumed?(now: Microseconds, node: NodeId): void;

  /** A message left its sender. */
  sent?(now: Microseconds, from: NodeId, to: NodeId, message: P['message'], fate: Fate): void;
  /** `node` handled a message and produced `effects`. */
  delivered?(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    message: P['message'],
    effects: readonly P['effect'][],
  ): void;
  /** A message arrived at a node that is down. */
  undelivered?(now: Microseconds, node: NodeId, from: NodeId, message: P['message']): void;
  timerFired?(
    now: Microseconds,
    node: NodeId,
    timer: TimerId,
    effects: readonly P['effect'][],
  ): void;
  /** A state machine passed an effect to its host: any effect except a send or a timer. */
  asked?(now: Microseconds, node: NodeId, effect: P['effect']): void;
  /** `node` handled the result of its effect `request` and produced `effects`. */
  completed?(
    now: Microseconds,
    node: NodeId,
    request: P['request'],
    result: P['result'],
    effects: readonly P['effect'][],
  ): void;

  /** A state machine or its host threw an exception, which ends the run. */
  machineThrew?(now: Microseconds, node: NodeId, error: unknown): void;

  faultApplied?(now: Microseconds, fault: P['fault']): void;
  /** An active fault expired or was healed. */
  faultEnded?(now: Microseconds, fault: P['fault']): void;
}
