/**
 * The replica state machine. A replica is a worker: it runs the attempts that the primary assigns,
 * and keeps map outputs on its local disk for reducers to fetch. This file dispatches messages,
 * timers and effect results to the other modules in this folder.
 */
import { assert, unreachable } from '@lisping/core';
import type { EffectBuffer, Machine, EffectResult } from '../effects.ts';
import {
  sameAttempt,
  type AttemptId,
  type EffectId,
  type Epoch,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import { counterLimitError } from '../limits.ts';
import { isFor, type Message } from '../messages.ts';
import { onReportAck } from './completion.ts';
import {
  beginDrain,
  beginSnapshot,
  followPrimary,
  HEARTBEAT_TIMER,
  LEASE_TIMER,
  onHeartbeatResponse,
  onHeartbeatTimer,
  onRegisterResponse,
  setHeartbeatTimer,
  checkLease,
} from './heartbeat.ts';
import {
  createState,
  sendTo,
  takePending,
  type EndedAttempt,
  type ReplicaOptions,
  type ReplicaState,
} from './state.ts';
import { onAssign, onFetched, onLocationPage, onRunCompleted } from './attempts.ts';

/** The replica state machine. Create it with {@link createReplica}. */
export class Replica implements Machine {
  readonly effects: EffectBuffer;
  private readonly state: ReplicaState;

  constructor(options: ReplicaOptions) {
    this.state = createState(options);
    this.effects = this.state.effects;
  }

  /** The highest epoch that this replica has seen, or 0 if it has seen none. */
  get epoch(): Epoch {
    return this.state.epoch;
  }

  /** Starts registering. Map outputs found on disk are reported as if they had just finished. */
  start(now: Microseconds): void {
    const { state } = this;
    const ended: EndedAttempt[] = [];
    for (const output of state.options.outputs) {
      const { attempt, checksums, lengths, counters } = output;
      if (counterLimitError(counters) !== null) {
        state.effects.push({ kind: 'discard', attempt });
        continue;
      }
      state.outputs.add(output);
      state.outputs.close(attempt);
      ended.push({ attempt, outcome: { kind: 'mapped', checksums, lengths, counters } });
    }
    state.ended = ended;
    beginSnapshot(state, now);
    setHeartbeatTimer(state, now);
  }

  receive(now: Microseconds, from: NodeId, message: Message): void {
    const { state } = this;
    if (!isFor('replica', message)) return;
    if (message.epoch < state.epoch) {
      // The sender has been superseded. Reply only to assignments: its other messages are replies.
      if (message.kind === 'assign')
        sendTo(state, from, {
          kind: 'epoch-notice',
          epoch: state.epoch,
          incarnation: state.options.incarnation,
        });
      return;
    }
    if (message.epoch > state.epoch) followPrimary(state, now, from, message.epoch);
    if (message.kind === 'epoch-notice') return;
    if (message.incarnation !== state.options.incarnation) return;
    switch (message.kind) {
      case 'register-response':
        return onRegisterResponse(state, now, message);
      case 'heartbeat-response':
        return onHeartbeatResponse(state, now, message);
      case 'assign':
        return onAssign(state, now, message);
      case 'report-ack':
        return onReportAck(state, message);
      case 'location-response':
        return onLocationPage(state, now, message.locations);
      default:
        return unreachable(message);
    }
  }

  /**
   * Records the fraction of its input, from 0 to 1, that a `run-map` or `run-reduce` effect has
   * consumed. The next heartbeat carries it. The host should call this at least once per heartbeat
   * interval while user code advances: an attempt that makes no progress is a straggler.
   * Emits no effects, and ignores an attempt that has ended and a fraction that is not an increase.
   */
  reportProgress(_now: Microseconds, attempt: AttemptId, fraction: number): void {
    for (const run of this.state.runs) {
      if (sameAttempt(run.attempt, attempt) && fraction > run.consumedFraction)
        run.consumedFraction = Math.min(1, fraction);
    }
  }

  /** Asks the primary for no new attempts, before a shutdown. Running attempts continue. */
  drain(now: Microseconds): void {
    beginDrain(this.state, now);
  }

  /** Whether the primary has acknowledged `drain`, and the outcome of every attempt. */
  get isDrained(): boolean {
    const { drainHeartbeat, lastAcked, runs, ended } = this.state;
    return (
      drainHeartbeat !== null && lastAcked >= drainHeartbeat && runs.length + ended.length === 0
    );
  }

  timer(now: Microseconds, timer: number): void {
    const { state } = this;
    if (timer === HEARTBEAT_TIMER) return onHeartbeatTimer(state, now);
    assert(timer === LEASE_TIMER, 'unknown replica timer');
    checkLease(state, now);
  }

  completed(now: Microseconds, effect: EffectId, result: EffectResult): void {
    const { state } = this;
    const pending = takePending(state, effect);
    // Ignore the late result of an abandoned attempt.
    if (pending === null) return;
    if (pending.kind === 'fetch') return onFetched(state, now, pending, result);
    onRunCompleted(state, now, pending.run, result);
  }
}

/**
 * Creates the state machine of one replica incarnation. The host must call `start` next.
 *
 * @throws `LISPING_E_INTERNAL` if `slots` is not positive or `primaries` is empty.
 */
export function createReplica(options: ReplicaOptions): Replica {
  return new Replica(options);
}
