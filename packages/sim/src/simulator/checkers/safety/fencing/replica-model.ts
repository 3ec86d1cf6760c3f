// The rules of fencing for a replica. It must ignore messages that were meant for another
// incarnation of its process, register with each new primary that it sees, start an attempt only
// once, and stop working on a revoked attempt. To register, a replica sends a numbered snapshot of
// its state, one page at a time.
import {
  attemptName,
  sameAttempt,
  type AttemptId,
  type Effect,
  type HeartbeatResponse,
  type Message,
  type Microseconds,
  type NodeId,
  type RegisterRequest,
  type RegisterResponse,
} from '@lisping/core/protocol';
import { nodeName } from '../../../cluster/nodes.ts';
import { FollowerModel } from './follower-model.ts';
import type { SharedState } from './node-model.ts';

/** A replica ignores responses to heartbeats older than this many. */
const HEARTBEATS_REMEMBERED = 16;

export class ReplicaModel extends FollowerModel {
  private readonly incarnation: number;
  /** The registration page that awaits a response. */
  private pendingPage: RegisterRequest | null = null;
  /** The highest heartbeat number that got a response. */
  private answered = 0;
  /** The highest heartbeat number sent. */
  private lastHeartbeat = 0;
  /** When the replica began to register again after being declared lost. */
  private reregisteredAt: Microseconds = 0;
  /** The response number that its last heartbeat acknowledged. */
  private acknowledged = 0;
  /** The attempts that it was told to kill. */
  private readonly revoked: AttemptId[] = [];

  constructor(shared: SharedState, node: NodeId, incarnation: number) {
    super(shared, node);
    this.incarnation = incarnation;
  }

  protected override onCurrent(
    now: Microseconds,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
    isNewer: boolean,
  ): void {
    if (isNewer) this.checkRegistration(now, from, effects);
    if (message.kind === 'epoch-notice') {
      if (!isNewer) this.expectNoEffects(now, message, effects, 'that named no newer epoch');
    } else if (message.incarnation !== this.incarnation) {
      if (!isNewer) this.onStale(now, from, message, effects);
    } else if (message.kind === 'register-response') {
      if (!this.onPage(message) && !isNewer) {
        this.expectNoEffects(now, message, effects, 'for a different snapshot or page');
      }
    } else if (message.kind === 'heartbeat-response') {
      this.onHeartbeatResponse(message);
    } else if (message.kind === 'assign' && effects.length > 0) {
      this.onAssignmentAccepted(now, message.attempt);
    }
  }

  protected override onEffect(now: Microseconds, effect: Effect): void {
    const { kind } = effect;
    if (kind === 'send') this.onSend(now, effect.message);
    else if (kind === 'run-map' || kind === 'run-reduce' || kind === 'fetch') {
      this.onWork(now, effect.attempt);
      if (kind !== 'fetch') this.onStart(now, effect.attempt);
    } else if (kind === 'store' && effect.operation.kind === 'upload') {
      this.onWork(now, effect.operation.attempt);
    }
  }

  /** A replica that sees a newer epoch registers with that primary and stops using the old one. */
  private checkRegistration(now: Microseconds, primary: NodeId, effects: readonly Effect[]): void {
    const detail = `${this.name} saw a new epoch from ${nodeName(primary)}`;
    let hasJoined = false;
    for (const effect of effects) {
      if (effect.kind !== 'send') continue;
      if (effect.message.kind === 'register') hasJoined = true;
      if (effect.to === primary) continue;
      return this.report(now, `${detail} but sent to ${nodeName(effect.to)}`);
    }
    if (!hasJoined) this.report(now, `${detail} but did not register with it`);
  }

  /** A replica that was lost and has registered again must ignore assignments from before. */
  private onAssignmentAccepted(now: Microseconds, attempt: AttemptId): void {
    const lostAt = this.shared.lostAt[this.node];
    if (lostAt === undefined || this.pendingPage !== null || this.reregisteredAt <= lostAt) return;
    const assignment = this.shared.history
      .assignments(attempt.kind, attempt.task)
      .find((other) => other.to === this.node && sameAttempt(other.attempt, attempt));
    if (assignment === undefined || assignment.at >= lostAt) return;
    const started = `${this.name} started ${attemptName(attempt)}`;
    this.report(now, `${started}, which was assigned before the replica was lost`);
  }

  /** Returns true if the response is for the page that the replica sent last. */
  private onPage({ snapshot, page, registered, attemptsToKill }: RegisterResponse): boolean {
    const pendingPage = this.pendingPage;
    if (pendingPage === null || pendingPage.snapshot !== snapshot || pendingPage.page !== page)
      return false;
    this.revoked.push(...attemptsToKill);
    if (page + 1 === pendingPage.pages && registered) this.pendingPage = null;
    return true;
  }

  private onHeartbeatResponse({ number, resync, attemptsToKill }: HeartbeatResponse): void {
    if (this.pendingPage !== null || number <= this.answered) return;
    if (number <= this.lastHeartbeat - HEARTBEATS_REMEMBERED) return;
    this.answered = number;
    if (!resync) this.revoked.push(...attemptsToKill);
  }

  private onStart(now: Microseconds, attempt: AttemptId): void {
    if (attempt.job !== this.shared.job) return;
    const record = this.shared.history.recordOf(attempt);
    if (record.hasStarted) {
      this.report(now, `${this.name} started ${attemptName(attempt)} a second time`);
    }
    record.hasStarted = true;
  }

  private onSend(now: Microseconds, message: Message): void {
    const { kind, incarnation } = message;
    if (incarnation !== this.incarnation) {
      return this.report(
        now,
        `${this.name} sent ${kind} with the wrong incarnation (${incarnation})`,
      );
    }
    if (kind === 'register') {
      const isNew = this.pendingPage?.snapshot !== message.snapshot;
      if (isNew && this.shared.lostAt[this.node] !== undefined) this.reregisteredAt = now;
      this.pendingPage = message;
    }
    if (kind === 'heartbeat') this.onHeartbeat(now, message);
    else if (kind === 'report' && message.outcome.kind !== 'aborted') {
      this.onWork(now, message.attempt);
    }
  }

  /** A reordered response must not lower the response number that heartbeats acknowledge. */
  private onHeartbeat(
    now: Microseconds,
    { number, lastAcked }: Extract<Message, { kind: 'heartbeat' }>,
  ): void {
    this.lastHeartbeat = number;
    if (lastAcked < this.acknowledged) {
      const order = `heartbeat response ${lastAcked} after ${this.acknowledged}`;
      this.report(now, `${this.name} acknowledged ${order}`);
    }
    this.acknowledged = lastAcked;
  }

  private onWork(now: Microseconds, attempt: AttemptId): void {
    for (const other of this.revoked) {
      if (!sameAttempt(other, attempt)) continue;
      const name = attemptName(attempt);
      return this.report(now, `${this.name} kept working on ${name} after it was revoked`);
    }
  }
}
