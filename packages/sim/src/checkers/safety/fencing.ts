/**
 * S4: stale messages and revoked attempts have no effect.
 *
 * - A message from an older epoch or incarnation causes at most an epoch notice in reply.
 * - A revoked attempt neither keeps working nor commits.
 * - A duplicate or late assignment starts nothing, so each attempt runs once.
 * - No node sends messages for an epoch that it knows to be over.
 */
import {
  attemptName,
  sameAttempt,
  type AttemptId,
  type Effect,
  type EffectResult,
  type Epoch,
  type HeartbeatResponse,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
  type RegisterRequest,
  type RegisterResponse,
} from '@lisping/protocol';
import { CLIENT, isPrimary, nodeName } from '../../cluster/nodes.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import { heartbeatResponseIn, wasAccepted } from '../support/responses.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';

/** What one incarnation of a process must know, given the messages that it has received. */
interface ShadowState {
  /** A primary's own epoch, 0 until its journal is open. Otherwise the highest epoch seen. */
  epoch: number;
  /** Replica: its incarnation. */
  incarnation: number;
  /** Primary: the epoch whose first checkpoint awaits the fencing check. */
  adopting: number;
  /** Primary, by node: the replica's incarnation. */
  readonly incarnations: number[];
  /** Primary, by node: the highest heartbeat number accepted. */
  readonly heartbeats: number[];
  /** Primary, by node: the latest snapshot whose first page has arrived. */
  readonly snapshots: number[];
  /** Replica: the registration page that awaits a response. */
  pendingPage: RegisterRequest | null;
  /** Replica: the highest heartbeat number that got a response. */
  answered: number;
  /** Replica: the highest heartbeat number sent. */
  lastHeartbeat: number;
  /** Replica: when it began to register again after being declared lost. */
  reregisteredAt: Microseconds;
  /** Replica: the response number that its last heartbeat acknowledged. */
  acknowledged: number;
  /** Replica: the attempts that it was told to kill. */
  readonly revoked: AttemptId[];
}

/** A replica ignores responses to heartbeats older than this many. */
const HEARTBEATS_REMEMBERED = 16;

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

function newShadowState(incarnation: number): ShadowState {
  return {
    epoch: 0,
    incarnation,
    adopting: 0,
    incarnations: [],
    heartbeats: [],
    snapshots: [],
    pendingPage: null,
    answered: 0,
    lastHeartbeat: 0,
    reregisteredAt: 0,
    acknowledged: 0,
    revoked: [],
  };
}

export class FencingChecker extends BaseChecker {
  readonly name: string = 'stale-messages-have-no-effect';
  readonly title: string = 'Stale messages and revoked attempts have no effect';
  readonly failureTitle: string = 'A stale message or revoked attempt had an effect';
  private readonly history: AttemptHistory;
  private readonly shadows: ShadowState[] = [];
  /** By node: when the replica was last journaled as lost. */
  private readonly lostAt: Microseconds[] = [];

  constructor(context: CheckContext, history: AttemptHistory) {
    super(context);
    this.history = history;
  }

  private shadow(node: NodeId): ShadowState {
    return (this.shadows[node] ??= newShadowState(0));
  }

  processStarted(
    now: Microseconds,
    node: NodeId,
    incarnation: number,
    effects: readonly Effect[],
  ): void {
    this.shadows[node] = newShadowState(incarnation);
    if (!isPrimary(node)) this.onEffects(now, node, effects);
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    const shadow = this.shadow(node);
    if (isPrimary(node)) return this.atPrimary(now, node, from, message, effects, shadow);
    if (message.epoch < shadow.epoch) return this.onStale(now, node, from, message, effects);
    const isNewer = message.epoch > shadow.epoch;
    shadow.epoch = message.epoch;
    if (node !== CLIENT) this.atReplica(now, node, from, message, effects, isNewer);
    this.onEffects(now, node, effects);
  }

  timerFired(now: Microseconds, node: NodeId, _timer: number, effects: readonly Effect[]): void {
    if (!isPrimary(node)) this.onEffects(now, node, effects);
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: Effect,
    result: EffectResult,
    effects: readonly Effect[],
  ): void {
    if (!isPrimary(node)) return this.onEffects(now, node, effects);
    const shadow = this.shadow(node);
    this.noteRevocations(now, effects);
    if (request.kind === 'journal-checkpoint') {
      const ok = result.kind === 'journal-written' && result.ok;
      if (shadow.epoch === 0 && ok) shadow.adopting = request.epoch;
    } else if (request.kind === 'journal-list' && shadow.adopting > 0) {
      const isOver = effects.some((effect) => effect.kind === 'step-down');
      shadow.epoch = isOver ? 0 : shadow.adopting;
      shadow.adopting = 0;
    }
  }

  // ------------------------------------------------------------------ stale messages

  /** A stale message may cause one epoch notice, unless it is an epoch notice itself. */
  private onStale(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    message: Message,
    pushed: readonly Effect[],
  ): void {
    // Any event after a pause makes a primary run a fencing check.
    const effects = pushed.filter(({ kind }) => kind !== 'journal-list');
    const [first] = effects;
    if (first === undefined) return this.unanswered(now, node, message);
    const isAnswer = first.kind === 'send' && first.message.kind === 'epoch-notice';
    if (effects.length === 1 && isAnswer && message.kind !== 'epoch-notice') return;
    const what = effects.map((effect) => effect.kind).join(', ');
    const { kind, epoch, incarnation } = message;
    this.violation.report(
      now,
      `${nodeName(node)} reacted with ${what} to a stale ${kind} from ${nodeName(from)} ` +
        `(epoch ${epoch}, incarnation ${incarnation})`,
    );
  }

  /** A stale replica, or a stale primary that assigns work, must get an epoch notice. */
  private unanswered(now: Microseconds, node: NodeId, message: Message): void {
    const { kind, epoch } = message;
    const isOldPlan = kind === 'assign' && epoch < this.shadow(node).epoch;
    if (!isOldPlan && !(isPrimary(node) && isFromReplica(message))) return;
    this.violation.report(
      now,
      `${nodeName(node)} sent no epoch notice in reply to a stale ${kind}`,
    );
  }

  // ------------------------------------------------------------------ primaries

  private atPrimary(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
    shadow: ShadowState,
  ): void {
    const { epoch } = shadow;
    if (epoch === 0)
      return this.expectNoEffects(now, node, message, effects, 'before its journal was open');
    if (message.epoch > epoch) {
      const others = effects.filter(({ kind }) => kind !== 'journal-list');
      return this.expectNoEffects(now, node, message, others, 'from a newer epoch');
    }
    if (message.kind === 'epoch-notice') {
      return this.expectNoEffects(now, node, message, effects, 'that named no newer epoch');
    }
    if (isFromReplica(message)) {
      const known = shadow.incarnations[from] ?? 0;
      if (message.epoch < epoch || message.incarnation < known) {
        return this.onStale(now, node, from, message, effects);
      }
      if (message.kind === 'heartbeat' && message.incarnation === known) {
        this.onHeartbeatReceived(now, node, from, message.number, shadow, effects);
      }
      if (message.kind === 'register') this.onJoined(now, node, from, message, shadow, effects);
      if (message.kind === 'report' && message.incarnation === known) {
        this.noteReport(now, epoch, message.attempt);
      }
    }
    this.noteRevocations(now, effects);
  }

  /** Once a snapshot has begun, the primary must ignore the pages of older ones. */
  private onJoined(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    { incarnation, snapshot, page }: RegisterRequest,
    { incarnations, heartbeats, snapshots }: ShadowState,
    effects: readonly Effect[],
  ): void {
    if (incarnation > (incarnations[from] ?? 0)) {
      heartbeats[from] = 0;
      snapshots[from] = 0;
    }
    incarnations[from] = incarnation;
    const newest = snapshots[from] ?? 0;
    if (snapshot > newest && page === 0) snapshots[from] = snapshot;
    if (snapshot >= newest || !wasAccepted(effects)) return;
    const accepted = `${nodeName(node)} accepted page ${page + 1} of snapshot ${snapshot}`;
    this.violation.report(now, `${accepted} from ${nodeName(from)} after snapshot ${newest} began`);
  }

  /** The primary must not respond to a reordered or duplicate heartbeat. */
  private onHeartbeatReceived(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    number: number,
    { heartbeats }: ShadowState,
    effects: readonly Effect[],
  ): void {
    const answer = heartbeatResponseIn(effects);
    if (answer === undefined) return;
    const before = heartbeats[from] ?? 0;
    // An unregistered replica is asked to resync on every heartbeat, duplicates included.
    if (number > before) heartbeats[from] = answer.resync ? before : number;
    else
      this.violation.report(
        now,
        `${nodeName(node)} accepted heartbeat ${number} from ${nodeName(from)} after heartbeat ${before}`,
      );
  }

  private expectNoEffects(
    now: Microseconds,
    node: NodeId,
    message: Message,
    effects: readonly Effect[],
    why: string,
  ): void {
    if (effects.length === 0) return;
    this.violation.report(now, `${nodeName(node)} acted on a ${message.kind} message ${why}`);
  }

  private noteReport(now: Microseconds, epoch: number, attempt: AttemptId): void {
    if (attempt.job !== this.context.job) return;
    this.history.recordOf(attempt).reportedAt[epoch] ??= now;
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
    if (attempt.job !== this.context.job) return;
    this.history.recordOf(attempt).revokedAt[epoch] ??= now;
  }

  /** An epoch may commit only an attempt that was reported to it before it revoked the attempt. */
  journalDurable(
    now: Microseconds,
    _node: NodeId,
    epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    for (const entry of entries) {
      if (entry.kind === 'replica-lost') this.lostAt[entry.replica] = now;
      if (entry.kind !== 'part-committed' && entry.kind !== 'map-committed') continue;
      if (entry.attempt.job !== this.context.job) continue;
      const page = this.history.recordOf(entry.attempt);
      const reportedAt = page.reportedAt[epoch];
      const revokedAt = page.revokedAt[epoch] ?? Number.POSITIVE_INFINITY;
      if (reportedAt !== undefined && reportedAt <= revokedAt) continue;
      const name = attemptName(entry.attempt);
      if (reportedAt === undefined) {
        this.violation.report(now, `${name} committed in epoch ${epoch} without a current report`);
      } else {
        this.violation.report(now, `${name} committed after epoch ${epoch} had revoked it`);
      }
    }
  }

  // ------------------------------------------------------------------ replicas

  private atReplica(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
    isNewer: boolean,
  ): void {
    const shadow = this.shadow(node);
    if (isNewer) this.checkRegistration(now, node, from, effects);
    if (message.kind === 'epoch-notice') {
      if (!isNewer) this.expectNoEffects(now, node, message, effects, 'that named no newer epoch');
    } else if (message.incarnation !== shadow.incarnation) {
      if (!isNewer) this.onStale(now, node, from, message, effects);
    } else if (message.kind === 'register-response') {
      if (!this.onPage(shadow, message) && !isNewer) {
        this.expectNoEffects(now, node, message, effects, 'for a different snapshot or page');
      }
    } else if (message.kind === 'heartbeat-response') {
      this.onHeartbeatResponse(shadow, message);
    } else if (message.kind === 'assign' && effects.length > 0) {
      this.onAssignmentAccepted(now, node, shadow, message.attempt);
    }
  }

  /** A replica that sees a newer epoch registers with that primary and stops using the old one. */
  private checkRegistration(
    now: Microseconds,
    node: NodeId,
    primary: NodeId,
    effects: readonly Effect[],
  ): void {
    const detail = `${nodeName(node)} saw a new epoch from ${nodeName(primary)}`;
    let hasJoined = false;
    for (const effect of effects) {
      if (effect.kind !== 'send') continue;
      if (effect.message.kind === 'register') hasJoined = true;
      if (effect.to === primary) continue;
      return this.violation.report(now, `${detail} but sent to ${nodeName(effect.to)}`);
    }
    if (!hasJoined) this.violation.report(now, `${detail} but did not register with it`);
  }

  /** A replica that was lost and has registered again must ignore assignments from before. */
  private onAssignmentAccepted(
    now: Microseconds,
    node: NodeId,
    shadow: ShadowState,
    attempt: AttemptId,
  ): void {
    const lostAt = this.lostAt[node];
    if (lostAt === undefined || shadow.pendingPage !== null || shadow.reregisteredAt <= lostAt)
      return;
    const assignment = this.history
      .assignments(attempt.kind, attempt.task)
      .find((other) => other.to === node && sameAttempt(other.attempt, attempt));
    if (assignment === undefined || assignment.at >= lostAt) return;
    const started = `${nodeName(node)} started ${attemptName(attempt)}`;
    this.violation.report(now, `${started}, which was assigned before the replica was lost`);
  }

  /** Returns true if the response is for the page that the replica sent last. */
  private onPage(
    shadow: ShadowState,
    { snapshot, page, registered, attemptsToKill }: RegisterResponse,
  ): boolean {
    const { pendingPage } = shadow;
    if (pendingPage === null || pendingPage.snapshot !== snapshot || pendingPage.page !== page)
      return false;
    shadow.revoked.push(...attemptsToKill);
    if (page + 1 === pendingPage.pages && registered) shadow.pendingPage = null;
    return true;
  }

  private onHeartbeatResponse(
    shadow: ShadowState,
    { number, resync, attemptsToKill }: HeartbeatResponse,
  ): void {
    if (shadow.pendingPage !== null || number <= shadow.answered) return;
    if (number <= shadow.lastHeartbeat - HEARTBEATS_REMEMBERED) return;
    shadow.answered = number;
    if (!resync) shadow.revoked.push(...attemptsToKill);
  }

  // ------------------------------------------------------------------ effects of replicas and clients

  private onEffects(now: Microseconds, node: NodeId, effects: readonly Effect[]): void {
    const shadow = this.shadow(node);
    for (const effect of effects) {
      const { kind } = effect;
      if (kind === 'send') this.onSend(now, node, shadow, effect.message);
      else if (kind === 'run-map' || kind === 'run-reduce' || kind === 'fetch') {
        this.onWork(now, node, shadow, effect.attempt);
        if (kind !== 'fetch') this.onStart(now, node, effect.attempt);
      } else if (kind === 'store' && effect.operation.kind === 'upload') {
        this.onWork(now, node, shadow, effect.operation.attempt);
      }
    }
  }

  private onStart(now: Microseconds, node: NodeId, attempt: AttemptId): void {
    if (attempt.job !== this.context.job) return;
    const record = this.history.recordOf(attempt);
    if (record.hasStarted) {
      this.violation.report(now, `${nodeName(node)} started ${attemptName(attempt)} a second time`);
    }
    record.hasStarted = true;
  }

  private onSend(now: Microseconds, node: NodeId, shadow: ShadowState, message: Message): void {
    const { kind, epoch, incarnation } = message;
    if (epoch !== shadow.epoch) {
      const sent = `${nodeName(node)} sent ${kind} for epoch ${epoch}`;
      return this.violation.report(now, `${sent}, but the latest it has seen is ${shadow.epoch}`);
    }
    if (node === CLIENT) return;
    if (incarnation !== shadow.incarnation) {
      return this.violation.report(
        now,
        `${nodeName(node)} sent ${kind} with the wrong incarnation (${incarnation})`,
      );
    }
    if (kind === 'register') {
      const isNew = shadow.pendingPage?.snapshot !== message.snapshot;
      if (isNew && this.lostAt[node] !== undefined) shadow.reregisteredAt = now;
      shadow.pendingPage = message;
    }
    if (kind === 'heartbeat') this.onHeartbeat(now, node, shadow, message);
    else if (kind === 'report' && message.outcome.kind !== 'aborted') {
      this.onWork(now, node, shadow, message.attempt);
    }
  }

  /** A reordered response must not lower the response number that heartbeats acknowledge. */
  private onHeartbeat(
    now: Microseconds,
    node: NodeId,
    shadow: ShadowState,
    { number, lastAcked }: Extract<Message, { kind: 'heartbeat' }>,
  ): void {
    shadow.lastHeartbeat = number;
    if (lastAcked < shadow.acknowledged) {
      const order = `heartbeat response ${lastAcked} after ${shadow.acknowledged}`;
      this.violation.report(now, `${nodeName(node)} acknowledged ${order}`);
    }
    shadow.acknowledged = lastAcked;
  }

  private onWork(
    now: Microseconds,
    node: NodeId,
    { revoked }: ShadowState,
    attempt: AttemptId,
  ): void {
    for (const other of revoked) {
      if (!sameAttempt(other, attempt)) continue;
      const name = attemptName(attempt);
      return this.violation.report(
        now,
        `${nodeName(node)} kept working on ${name} after it was revoked`,
      );
    }
  }
}
