/**
 * S4: stale messages and revoked attempts have no effect.
 *
 * - A message from an older epoch or incarnation causes at most an epoch notice in reply.
 * - A revoked attempt neither keeps working nor commits.
 * - A duplicate or late assignment starts nothing, so each attempt runs once.
 * - No node sends messages for an epoch that it knows to be over.
 *
 * An epoch is the term of one primary, and an incarnation is one life of a process between
 * restarts. An epoch notice is a message that tells its receiver the sender's epoch.
 */
import {
  attemptName,
  type Effect,
  type EffectResult,
  type Epoch,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import { CLIENT, isPrimary } from '../../cluster/nodes.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import { FollowerModel } from './fencing/follower-model.ts';
import type { SharedState } from './fencing/node-model.ts';
import { PrimaryModel } from './fencing/primary-model.ts';
import { ReplicaModel } from './fencing/replica-model.ts';

type RoleModel = PrimaryModel | FollowerModel;

/** Checks the journal, and passes the events of each node to the model of its role. */
export class FencingChecker extends BaseChecker {
  readonly name: string = 'stale-messages-have-no-effect';
  readonly title: string = 'Stale messages and revoked attempts have no effect';
  readonly failureTitle: string = 'A stale message or revoked attempt had an effect';
  private readonly shared: SharedState;
  /** By node: what its process must know, given the messages that it has received. */
  private readonly models: RoleModel[] = [];

  constructor(context: CheckContext, history: AttemptHistory) {
    super(context);
    this.shared = { job: context.job, history, violation: this.violation, lostAt: [] };
  }

  processStarted(
    now: Microseconds,
    node: NodeId,
    incarnation: number,
    effects: readonly Effect[],
  ): void {
    const model = (this.models[node] = this.createModel(node, incarnation));
    if (model instanceof FollowerModel) model.onEffects(now, effects);
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    this.modelOf(node).delivered(now, from, message, effects);
  }

  timerFired(now: Microseconds, node: NodeId, _timer: number, effects: readonly Effect[]): void {
    const model = this.modelOf(node);
    if (model instanceof FollowerModel) model.onEffects(now, effects);
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: Effect,
    result: EffectResult,
    effects: readonly Effect[],
  ): void {
    const model = this.modelOf(node);
    if (model instanceof FollowerModel) model.onEffects(now, effects);
    else model.completed(now, request, result, effects);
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
      if (entry.kind === 'replica-lost') this.shared.lostAt[entry.replica] = now;
      if (entry.kind !== 'part-committed' && entry.kind !== 'map-committed') continue;
      if (entry.attempt.job !== this.context.job) continue;
      const page = this.shared.history.recordOf(entry.attempt);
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

  private modelOf(node: NodeId): RoleModel {
    return (this.models[node] ??= this.createModel(node, 0));
  }

  private createModel(node: NodeId, incarnation: number): RoleModel {
    if (isPrimary(node)) return new PrimaryModel(this.shared, node);
    if (node === CLIENT) return new FollowerModel(this.shared, node);
    return new ReplicaModel(this.shared, node, incarnation);
  }
}
