/**
 * The process at a node, and the host that performs its I/O. Each start begins a new incarnation
 * (1, 2, 3, …) with a new state machine. The host outlives them all and owns the durable state.
 */
import { assert } from '@lisping/core';
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import type { ClockSkew } from './clock.ts';
import { MAX_ROLES } from './dispatch.ts';
import type { QueuedEvent } from './event-queue.ts';
import type { Protocol, StateMachine } from './machine.ts';
import type { OperationOf } from './operation.ts';

/**
 * What a crash leaves of the writes that were in progress:
 * - `kept`: a random prefix, possibly all or nothing;
 * - `unsynced-lost`: nothing;
 * - `torn`: an incomplete part;
 * - `wiped`: nothing, and the rest of the disk is lost too.
 */
export type DiskAfterCrash = 'kept' | 'unsynced-lost' | 'torn' | 'wiped';

/** Simulates a node's I/O: everything except messages and timers, which the world handles. */
export interface Host<P extends Protocol> {
  /** Creates the state machine of a new incarnation, or returns null for a passive server. */
  boot(process: Process<P>): StateMachine<P> | null;
  /** Called right after the state machine's `start`, for example to give it work. */
  started?(now: Microseconds, machine: StateMachine<P>): void;
  /** Called before a timer fires, so that the host can pass on state without events of its own. */
  beforeTimer?(now: Microseconds, process: Process<P>): void;
  /** Executes an effect other than a send or a timer. */
  perform(now: Microseconds, process: Process<P>, effect: P['effect']): void;
  /**
   * Applies a local operation that is due and sets its `result`. For disk I/O this is called even
   * if the issuer has died, in which case the result is not delivered.
   */
  finish(now: Microseconds, operation: OperationOf<P>): void;
  /** Serves a request from another node. The host replies with `World.respond`. */
  serve(now: Microseconds, process: Process<P>, operation: OperationOf<P>): void;
  /** Sets the `result` of a remote operation whose response has arrived. */
  answered(operation: OperationOf<P>, payload: P['payload'] | null): void;
  /** Sets the `result` of an operation that has timed out. */
  timedOut(operation: OperationOf<P>): void;
  /** Discards the volatile state of an incarnation that is ending. */
  died(now: Microseconds, process: Process<P>): void;
}

export class Process<P extends Protocol> {
  readonly node: NodeId;
  /** A small protocol-defined integer by which observers filter, less than {@link MAX_ROLES}. */
  readonly role: number;
  readonly name: string;
  readonly host: Host<P>;
  machine: StateMachine<P> | null = null;
  up = false;
  paused = false;
  incarnation = 0;
  /** The factor by which computation takes longer than normal. */
  slowdown = 1;
  /** Null while the local clock equals the world's. */
  skew: ClockSkew | null = null;
  /** Tells {@link Host.died} what the current crash leaves of writes in progress. */
  diskAfterCrash: DiskAfterCrash = 'kept';
  /** Events that arrived while the process was paused, in order. */
  parked: QueuedEvent<P>[] = [];
  /** The pending event of each timer, by timer id. Starts small: a world may have 10,000 nodes. */
  timers: (QueuedEvent<P> | null)[] = [null, null, null];

  constructor(node: NodeId, host: Host<P>, name: string, role: number = 0) {
    assert(role < MAX_ROLES, 'the role fits into the dispatch tables');
    this.node = node;
    this.host = host;
    this.role = role;
    this.name = name;
  }

  /** Reads the local clock at world time `now`. */
  clock(now: Microseconds): Microseconds {
    return this.skew === null ? now : this.skew.read(now);
  }

  /** Converts a duration on the local clock to world time. */
  worldDuration(duration: Microseconds): Microseconds {
    return this.skew === null ? duration : this.skew.worldDuration(duration);
  }
}
