/**
 * S4, for leases: a replica whose lease has expired stops its attempts and starts no new ones. The
 * output is correct without this rule, but it bounds the work wasted by a partitioned replica.
 *
 * A lease is a replica's permission to work. It counts from the sending of the last heartbeat or
 * registration that the primary has acknowledged. With a lease of 3 s, a heartbeat that is sent at
 * 10 s and acknowledged at 12 s permits work until 13 s.
 */
import { formatSeconds } from '@lisping/core';
import {
  attemptName,
  type AttemptId,
  type Effect,
  type Heartbeat,
  type Message,
  type Microseconds,
  type NodeId,
  type RegisterRequest,
  type TimerId,
} from '@lisping/core/protocol';
import type { Fault } from '../../cluster/faults/fault.ts';
import { nodeName, replicaIndex } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';

/** An upper bound on the lease of one incarnation of a replica. */
interface Lease {
  until: Microseconds;
  /** When the replica first sent the registration page that awaits a response. */
  joinedAt: Microseconds;
  snapshot: number;
  page: number;
  /** The send times of recent heartbeats, in a ring buffer indexed by heartbeat number. */
  readonly sentAt: Microseconds[];
  lastHeartbeat: number;
  resumedAt: Microseconds;
}

/** Exceeds the clock drift that can accumulate during one lease. */
const DRIFT_MARGIN: Microseconds = 20_000;

/** Exceeds the number of heartbeats that a replica remembers. */
const HEARTBEATS_REMEMBERED = 32;

export class LeaseChecker extends BaseChecker {
  readonly name: string = 'no-work-without-a-lease';
  readonly title: string = 'No replica works without a lease';
  readonly failureTitle: string = 'A replica worked after its lease had expired';
  readonly interest: Interest = {
    of: 'replicas',
    messages: ['heartbeat', 'register', 'heartbeat-response', 'register-response', 'assign'],
  };
  private readonly leases: Lease[] = [];
  /** A `tie` fault can postpone events by up to this much. */
  private grain: Microseconds = 0;

  faultApplied(_now: Microseconds, fault: Fault): void {
    if (fault.kind === 'tie') this.grain = Math.max(this.grain, fault.grain);
  }

  processStarted(now: Microseconds, node: NodeId): void {
    this.leases[node] = newLease();
    this.lease(node).joinedAt = now;
  }

  /** A resumed replica handles its queued events in order, including the lease timer. */
  processResumed(now: Microseconds, node: NodeId): void {
    this.lease(node).resumedAt = now;
  }

  sent(now: Microseconds, from: NodeId, _to: NodeId, message: Message): void {
    this.check(now, from);
    if (message.kind === 'heartbeat') this.noteHeartbeat(from, message, now);
    else if (message.kind === 'register') this.notePage(this.lease(from), message, now);
  }

  /** A lease counts from the first transmission of a page, not from a retransmission. */
  private notePage(lease: Lease, { snapshot, page }: RegisterRequest, now: Microseconds): void {
    if (snapshot === lease.snapshot && page === lease.page) return;
    lease.snapshot = snapshot;
    lease.page = page;
    lease.joinedAt = now;
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    _from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    if (message.kind === 'heartbeat-response' && !message.resync) {
      this.grant(node, this.sentAt(node, message.number));
    } else if (message.kind === 'register-response' && message.registered) {
      this.grant(node, this.lease(node).joinedAt);
    }
    this.checkNoneStarted(now, node, effects);
  }

  /** A delayed response may grant a lease that has already expired. It must start no work. */
  private checkNoneStarted(now: Microseconds, node: NodeId, effects: readonly Effect[]): void {
    const { until } = this.lease(node);
    if (now <= until + DRIFT_MARGIN) return;
    for (const effect of effects) {
      const attempt = attemptStartedBy(effect);
      if (attempt === null) continue;
      return this.reportWork(now, node, `started or uploaded ${attemptName(attempt)}`);
    }
  }

  /** The lease has its own timer, so work must have stopped before any later timer fires. */
  timerFired(now: Microseconds, node: NodeId, _timer: TimerId, effects: readonly Effect[]): void {
    const { until, resumedAt } = this.lease(node);
    if (now <= Math.max(until, resumedAt) + this.grain + DRIFT_MARGIN) return;
    this.checkNoneRunning(now, node);
    this.checkNoneStarted(now, node, effects);
  }

  private noteHeartbeat(node: NodeId, { number }: Heartbeat, now: Microseconds): void {
    const lease = this.lease(node);
    lease.sentAt[number % HEARTBEATS_REMEMBERED] = now;
    lease.lastHeartbeat = number;
  }

  private sentAt(node: NodeId, number: number): Microseconds | undefined {
    const { lastHeartbeat: beats, sentAt } = this.lease(node);
    // A replica ignores responses to older heartbeats.
    return number > beats - HEARTBEATS_REMEMBERED
      ? sentAt[number % HEARTBEATS_REMEMBERED]
      : undefined;
  }

  /** Extends the bound even for a response that the replica may have ignored. */
  private grant(node: NodeId, from: Microseconds | undefined): void {
    if (from === undefined) return;
    const lease = this.lease(node);
    lease.until = Math.max(lease.until, from + this.context.timing.leaseDuration);
  }

  /** Runs whenever the replica sends a heartbeat or a registration page. */
  private check(now: Microseconds, node: NodeId): void {
    const { until, resumedAt } = this.lease(node);
    if (now <= until + this.context.timing.heartbeatInterval || now <= resumedAt + this.grain)
      return;
    this.checkNoneRunning(now, node);
  }

  private checkNoneRunning(now: Microseconds, node: NodeId): void {
    const [attempt] = this.world?.replica(replicaIndex(node)).executing ?? [];
    if (attempt !== undefined) this.reportWork(now, node, `was running ${attemptName(attempt)}`);
  }

  private reportWork(now: Microseconds, node: NodeId, work: string): void {
    if (this.isClockSlow(node, now)) return this.context.onExcuse('a slow clock extends a lease');
    const late = formatSeconds(now - this.lease(node).until, 1);
    this.violation.report(now, `${nodeName(node)} ${work} ${late} after its lease expired`);
  }

  /**
   * A lease is measured on the replica's monotonic clock. After a backward jump, that clock stalls
   * until real time catches up. A fault may also make it drift by more than the protocol assumes.
   * Either extends the leases that the replica holds meanwhile.
   */
  private isClockSlow(node: NodeId, now: Microseconds): boolean {
    const { faults, timing } = this.context;
    let slowUntil = -Infinity;
    for (const { fault, from } of faults.spans) {
      if (fault.kind !== 'clock' || fault.target !== nodeName(node)) continue;
      if (fault.drift < -timing.driftPpm) return true;
      if (fault.offset < 0) slowUntil = Math.max(slowUntil, from) - fault.offset;
    }
    return now <= slowUntil + timing.leaseDuration + timing.heartbeatInterval;
  }

  private lease(node: NodeId): Lease {
    return (this.leases[node] ??= newLease());
  }
}

/** Returns the attempt that the effect starts or uploads. */
function attemptStartedBy(effect: Effect): AttemptId | null {
  if (effect.kind === 'run-map' || effect.kind === 'run-reduce') return effect.attempt;
  const isUpload = effect.kind === 'store' && effect.operation.kind === 'upload';
  return isUpload ? effect.operation.attempt : null;
}

function newLease(): Lease {
  return {
    until: 0,
    joinedAt: 0,
    snapshot: 0,
    page: 0,
    sentAt: [],
    lastHeartbeat: 0,
    resumedAt: -1,
  };
}
