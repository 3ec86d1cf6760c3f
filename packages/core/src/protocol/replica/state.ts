/**
 * The state of one replica incarnation, and helpers that emit its effects.
 */
import { assert } from '@lisping/core';
import type { EffectBuffer } from '../effects.ts';
import type { MapOutputSummary } from '../digest.ts';
import {
  effectId,
  epoch as asEpoch,
  type AttemptId,
  type EffectId,
  type Endpoint,
  type Epoch,
  type Incarnation,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import type { Message } from '../messages.ts';
import type { LocalMapOutput, Outcome } from '../plan.ts';
import { PrimaryAddress } from '../primary-address.ts';
import type { Timing } from '../config.ts';
import { LocalMapOutputs } from './map-outputs.ts';
import type { Run } from './run.ts';
import type { FetchBatch, Shuffle } from './shuffle.ts';

export interface ReplicaOptions {
  readonly self: NodeId;
  /** Where other replicas fetch this replica's segments. */
  readonly endpoint: Endpoint;
  /** Must be higher than that of every earlier run of this replica. */
  readonly incarnation: Incarnation;
  /** The maximum number of attempts that run concurrently. */
  readonly slots: number;
  /** The addresses at which a primary may run, in the order in which to try them. */
  readonly primaries: readonly NodeId[];
  /** The configuration until the replica has registered and adopted the primary's. */
  readonly timing: Timing;
  /** The complete map outputs that the host found on the local disk at startup. */
  readonly outputs: readonly LocalMapOutput[];
  /**
   * An effect buffer to use. A host that drains it after every call can share one among replicas.
   */
  readonly effects?: EffectBuffer;
}

/** Whether the replica has completed its registration with the current primary. */
export type Membership = 'joining' | 'member';

/** How many heartbeat send times are kept. Responses to older heartbeats are ignored. */
export const HEARTBEATS_REMEMBERED = 16;

/**
 * An assignment that is this many heartbeats old is ignored. That makes it safe to forget a closed
 * attempt after as many heartbeats, because every assignment of it was sent before it was closed.
 */
export const MAX_ASSIGNMENT_AGE = 256;

/** Consecutive unanswered heartbeats after which the replica tries the next primary address. */
const MAX_UNANSWERED_HEARTBEATS = 3;

/** An ended attempt whose report has not been acknowledged. */
export interface EndedAttempt {
  readonly attempt: AttemptId;
  readonly outcome: Outcome;
}

/** A point-in-time list of the replica's attempts and map outputs, sent to the primary in pages. */
interface Snapshot {
  readonly number: number;
  /** The number of the last heartbeat sent before the snapshot was taken. */
  readonly heartbeat: number;
  readonly outputs: readonly MapOutputSummary[];
  readonly running: readonly AttemptId[];
  readonly pages: number;
  page: number;
  /** When the current page was first sent. The first lease is counted from this time. */
  sentAt: Microseconds;
}

/** The context needed to handle the result of an outstanding effect. */
export type Pending =
  | { readonly kind: 'run'; readonly effect: EffectId; readonly run: Run }
  | {
      readonly kind: 'fetch';
      readonly effect: EffectId;
      readonly run: Run;
      readonly shuffle: Shuffle;
      readonly batch: FetchBatch;
    };

export interface ReplicaState {
  readonly options: ReplicaOptions;
  timing: Timing;
  readonly effects: EffectBuffer;
  /** The highest epoch that this replica has seen, or 0 if it has seen none. */
  epoch: Epoch;
  readonly address: PrimaryAddress;
  membership: Membership;
  /** The snapshot being sent, or null once the replica is registered. */
  snapshot: Snapshot | null;
  snapshots: number;
  /** The heartbeat number of the last registered snapshot. Older assignments are ignored. */
  snapshotHeartbeat: number;
  heartbeatNumber: number;
  /** The highest heartbeat number whose response has arrived. */
  lastAcked: number;
  /** The first heartbeat that announces draining, or null if the replica is not draining. */
  drainHeartbeat: number | null;
  /** A ring buffer indexed by heartbeat number modulo {@link HEARTBEATS_REMEMBERED}. */
  readonly heartbeatSentAt: Microseconds[];
  leaseUntil: Microseconds;
  /** When the heartbeat timer fires next. */
  heartbeatDue: Microseconds;
  /** The current attempts, oldest first. Copy-on-write, so attempts may end during iteration. */
  runs: readonly Run[];
  ended: readonly EndedAttempt[];
  readonly outputs: LocalMapOutputs;
  /** The outstanding effects. There are so few that a linear search is faster than a map. */
  pending: Pending[];
  lastEffect: number;
}

export function createState(options: ReplicaOptions): ReplicaState {
  assert(options.slots > 0, 'a replica needs at least one slot');
  return {
    options,
    timing: options.timing,
    effects: options.effects ?? [],
    epoch: asEpoch(0),
    address: new PrimaryAddress(options.primaries, MAX_UNANSWERED_HEARTBEATS),
    membership: 'joining',
    snapshot: null,
    snapshots: 0,
    snapshotHeartbeat: 0,
    heartbeatNumber: 0,
    lastAcked: 0,
    drainHeartbeat: null,
    heartbeatSentAt: new Array<Microseconds>(HEARTBEATS_REMEMBERED).fill(0),
    leaseUntil: -1,
    heartbeatDue: 0,
    runs: [],
    ended: [],
    outputs: new LocalMapOutputs(),
    pending: [],
    lastEffect: 0,
  };
}

export function hasLease(state: ReplicaState, now: Microseconds): boolean {
  return now < state.leaseUntil;
}

export function send(state: ReplicaState, message: Message): void {
  sendTo(state, state.address.current, message);
}

export function sendTo(state: ReplicaState, to: NodeId, message: Message): void {
  state.effects.push({ kind: 'send', to, message });
}

export function setTimer(state: ReplicaState, timer: number, after: Microseconds): void {
  state.effects.push({ kind: 'set-timer', timer, after });
}

/** Allocates the id of an asynchronous effect. The caller adds the effect to `pending`. */
export function nextEffect(state: ReplicaState): EffectId {
  return effectId(++state.lastEffect);
}

/** Removes and returns an outstanding effect. Returns null if its attempt has been removed. */
export function takePending({ pending }: ReplicaState, effect: EffectId): Pending | null {
  for (let i = 0; i < pending.length; i++) {
    const entry = pending[i];
    if (entry?.effect !== effect) continue;
    const last = pending.pop();
    if (last !== undefined && last !== entry) pending[i] = last;
    return entry;
  }
  return null;
}
