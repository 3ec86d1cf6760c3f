// The rules of fencing for a primary: it must not act on a replica's message from an older epoch
// (the term of one primary) or an older incarnation (one life of the replica's process). The model
// also records when each attempt was reported and revoked, so that `FencingChecker` can check the
// commits.
import type {
  AttemptId,
  Effect,
  EffectResult,
  Message,
  Microseconds,
  NodeId,
  RegisterRequest,
} from '@lisping/core/protocol';
import { nodeName } from '../../../cluster/nodes.ts';
import { heartbeatResponseIn, wasAccepted } from '../../support/responses.ts';
import { NodeModel } from './node-model.ts';

/** Only messages from replicas are fenced. A client may know any epoch. */
function isFromReplica({ kind }: Message): boolean {
  return (
    kind === 'heartbeat' ||
    kind === 'report' ||
    kind === 'register' ||
    kind === 'location-request' ||
    kind === 'fetch-failure'
  );
}

export class PrimaryModel extends NodeModel {
  /** The primary's own epoch, 0 until its journal is open. */
  private epoch = 0;
  /**
   * The epoch whose first checkpoint is written, while the primary lists the journal to rule out a
   * successor. Else 0.
   */
  private adopting = 0;
  /** By node: the replica's incarnation. */
  private readonly incarnations: number[] = [];
  /** By node: the highest heartbeat number accepted. */
  private readonly heartbeats: number[] = [];
  /**
   * By node: the latest snapshot whose first page has arrived. A replica registers with a snapshot
   * of its state.
   */
  private readonly snapshots: number[] = [];

  completed(
    now: Microseconds,
    request: Effect,
    result: EffectResult,
    effects: readonly Effect[],
  ): void {
    this.noteRevocations(now, effects);
    if (request.kind === 'journal-checkpoint') {
      const ok = result.kind === 'journal-written' && result.ok;
      if (this.epoch === 0 && ok) this.adopting = request.epoch;
    } else if (request.kind === 'journal-list' && this.adopting > 0) {
      const isOver = effects.some((effect) => effect.kind === 'step-down');
      this.epoch = isOver ? 0 : this.adopting;
      this.adopting = 0;
    }
  }

  delivered(now: Microseconds, from: NodeId, message: Message, effects: readonly Effect[]): void {
    const epoch = this.epoch;
    if (epoch === 0)
      return this.expectNoEffects(now, message, effects, 'before its journal was open');
    if (message.epoch > epoch) {
      const others = effects.filter(({ kind }) => kind !== 'journal-list');
      return this.expectNoEffects(now, message, others, 'from a newer epoch');
    }
    if (message.kind === 'epoch-notice') {
      return this.expectNoEffects(now, message, effects, 'that named no newer epoch');
    }
    if (isFromReplica(message)) {
      const known = this.incarnations[from] ?? 0;
      if (message.epoch < epoch || message.incarnation < known) {
        return this.onStale(now, from, message, effects);
      }
      if (message.kind === 'heartbeat' && message.incarnation === known) {
        this.onHeartbeatReceived(now, from, message.number, effects);
      }
      if (message.kind === 'register') this.onJoined(now, from, message, effects);
      if (message.kind === 'report' && message.incarnation === known) {
        this.noteReport(now, epoch, message.attempt);
      }
    }
    this.noteRevocations(now, effects);
  }

  protected needsEpochNotice(stale: Message): boolean {
    return isFromReplica(stale);
  }

  /** Once a snapshot has begun, the primary must ignore the pages of older ones. */
  private onJoined(
    now: Microseconds,
    from: NodeId,
    { incarnation, snapshot, page }: RegisterRequest,
    effects: readonly Effect[],
  ): void {
    if (incarnation > (this.incarnations[from] ?? 0)) {
      this.heartbeats[from] = 0;
      this.snapshots[from] = 0;
    }
    this.incarnations[from] = incarnation;
    const newest = this.snapshots[from] ?? 0;
    if (snapshot > newest && page === 0) this.snapshots[from] = snapshot;
    if (snapshot >= newest || !wasAccepted(effects)) return;
    const accepted = `${this.name} accepted page ${page + 1} of snapshot ${snapshot}`;
    this.report(now, `${accepted} from ${nodeName(from)} after snapshot ${newest} began`);
  }

  /** The primary must not respond to a reordered or duplicate heartbeat. */
  private onHeartbeatReceived(
    now: Microseconds,
    from: NodeId,
    number: number,
    effects: readonly Effect[],
  ): void {
    const answer = heartbeatResponseIn(effects);
    if (answer === undefined) return;
    const before = this.heartbeats[from] ?? 0;
    // An unregistered replica is asked to resync on every heartbeat, duplicates included.
    if (number > before) this.heartbeats[from] = answer.resync ? before : number;
    else
      this.report(
        now,
        `${this.name} accepted heartbeat ${number} from ${nodeName(from)} after heartbeat ${before}`,
      );
  }

  private noteReport(now: Microseconds, epoch: number, attempt: AttemptId): void {
    if (attempt.job !== this.shared.job) return;
    this.shared.history.recordOf(attempt).reportedAt[epoch] ??= now;
  }

  private noteRevocations(now: Microseconds, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind !== 'send') continue;
      const { message } = effect;
      if (message.kind === 'heartbeat-response' || message.kind === 'register-response') {
        for (const attempt of message.attemptsToKill) this.noteRevoked(now, message.epoch, attempt);
      } else if (message.kind === 'report-ack' && message.verdict === 'rejected') {
        this.noteRevoked(now, message.epoch, message.attempt);
      }
    }
  }

  private noteRevoked(now: Microseconds, epoch: number, attempt: AttemptId): void {
    if (attempt.job !== this.shared.job) return;
    this.shared.history.recordOf(attempt).revokedAt[epoch] ??= now;
  }
}
