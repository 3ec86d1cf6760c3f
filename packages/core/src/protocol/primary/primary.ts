/**
 * The primary state machine, which schedules tasks and commits their results. This file dispatches
 * messages, timers and effect results to the other modules in this folder.
 *
 * The primary journals each decision before it acts on it. Everything else, such as running
 * attempts and map output locations, is soft state that a successor rebuilds from the replicas.
 */
import { assert, unreachable } from '@lisping/core';
import type { ScoreboardEntry } from '../cluster-status.ts';
import type { Effect, Machine, EffectResult } from '../effects.ts';
import {
  sameAttempt,
  type AttemptId,
  type EffectId,
  type Epoch,
  type JobId,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import type { JournalEntry } from '../journal-entries.ts';
import { isFor, type Message, type ToPrimary } from '../messages.ts';
import type { JobSpec } from '../plan.ts';
import type { Timing } from '../config.ts';
import { apply } from './apply.ts';
import { enqueue } from './attempts.ts';
import { expireWideLists } from './avoid.ts';
import { onCancel, onPlanned, onSubmit } from './clients.ts';
import {
  onJobEnded,
  onOutcome,
  onStoreResult,
  onCleanupResult,
  setUpOutput,
  resumeJob,
  retryStoreOperations,
  scheduleCleanup,
  succeedIfEmpty,
} from './commit.ts';
import {
  beginOpening,
  onJournalResult,
  checkEpochPeriodically,
  checkEpochIfIdle,
  writeBatch,
} from './journal.ts';
import { onHeartbeat } from './heartbeats.ts';
import { expireReplicas, markLost } from './membership.ts';
import { onMembershipChange, onRegister } from './registration.ts';
import { scoreboard, sendClusterStatus, sendJobStatus } from './status.ts';
import { onLocationRequest, pushLocations } from './locations.ts';
import { discountPause } from './pauses.ts';
import { schedule } from './scheduler.ts';
import { speculate } from './speculation.ts';
import {
  onAttemptFailed,
  onMapCommitted,
  onPartCommitted,
  onProcessLost,
  onReport,
} from './task-reports.ts';
import { pruneLostReplicas, sendEpochNotice, replicaRecord } from './replica-records.ts';
import { createState, findTask, type Job, type PrimaryState } from './state.ts';
import { onFetchFailure } from './fetch-failures.ts';

export interface PrimaryOptions {
  readonly self: NodeId;
  readonly timing: Timing;
}

const TICK_TIMER = 1;

/** The primary state machine. Create it with {@link createPrimary}. */
export class Primary implements Machine {
  readonly effects: Effect[];
  private readonly state: PrimaryState;

  constructor({ self, timing }: PrimaryOptions) {
    const drift = (timing.leaseDuration * timing.driftPpm * 2) / 1_000_000;
    assert(
      timing.expiryTimeout > timing.leaseDuration + drift,
      'expiryTimeout must exceed leaseDuration plus clock drift',
    );
    assert(
      timing.suspectTimeout < timing.expiryTimeout,
      'expiryTimeout must exceed suspectTimeout',
    );
    assert(timing.retainedJobs > 0, 'retainedJobs must be positive');
    this.state = createState(self, timing);
    this.effects = this.state.effects;
  }

  /** This primary's epoch, or 0 until its journal is open. */
  get epoch(): Epoch {
    return this.state.epoch;
  }

  /** Whether the attempt has been assigned, and this primary would still accept its result. */
  isLive(attempt: AttemptId): boolean {
    const live = findTask(this.state, attempt)?.live ?? [];
    return live.some((each) => sameAttempt(each.attempt, attempt));
  }

  // ------------------------------------------------------------------ inputs

  start(_now: Microseconds): void {
    beginOpening(this.state);
  }

  receive(now: Microseconds, from: NodeId, message: Message): void {
    const { state } = this;
    // Drop messages until recovery is complete. The senders retry.
    if (state.epoch === 0 || !isFor('primary', message)) return;
    this.detectPause(now);
    // Only the journal can prove that there is a successor.
    if (message.epoch > state.epoch) return this.onNewerEpoch(now, from, message);
    if (message.kind === 'epoch-notice') return;
    if (isFromReplica(message) && message.epoch < state.epoch) return sendEpochNotice(state, from);
    this.dispatch(now, from, message);
    this.flush(now);
  }

  timer(now: Microseconds, timer: number): void {
    const { state } = this;
    assert(timer === TICK_TIMER, 'unknown primary timer');
    this.detectPause(now);
    state.effects.push({ kind: 'set-timer', timer: TICK_TIMER, after: state.timing.tickInterval });
    expireReplicas(state, now);
    this.expireAwaitedReplicas(now);
    pruneLostReplicas(state, now);
    retryStoreOperations(state, now);
    checkEpochPeriodically(state, now);
    expireWideLists(state, now);
    // Membership changes can unblock tasks that avoid some replicas, so always run a round.
    state.needsScheduling = true;
    schedule(state, now);
    speculate(state, now);
    // Speculation may have preempted a reduce that can be rescheduled right away.
    this.flush(now);
  }

  completed(now: Microseconds, effect: EffectId, result: EffectResult): void {
    const { state } = this;
    const pending = state.pending.get(effect);
    if (pending === undefined) return;
    state.pending.delete(effect);
    this.detectPause(now);
    switch (pending.kind) {
      case 'journal':
        this.onJournal(now, result);
        break;
      case 'plan':
        assert(
          result.kind === 'planned' || result.kind === 'plan-failed',
          'expected a planning result',
        );
        onPlanned(state, pending.spec.job, pending.client, result);
        break;
      case 'store':
        assert(result.kind === 'store', 'expected a store result');
        onStoreResult(state, now, pending.request, result.status);
        succeedIfEmpty(state, pending.request.job);
        break;
      case 'cleanup':
        assert(result.kind === 'store', 'expected a store result');
        onCleanupResult(state, now, pending.operation, result.status);
        break;
      default:
        return unreachable(pending);
    }
    this.flush(now);
  }

  /**
   * Detects that this process was paused, from a gap of more than two ticks between events. After
   * a pause, replicas get a grace period before they expire, and store operations wait for a fresh
   * epoch check. This also covers a pause while the journal is being opened.
   */
  private detectPause(now: Microseconds): void {
    const { state } = this;
    const gap = now - state.lastEventAt;
    if (state.lastEventAt >= 0 && gap > 2 * state.timing.tickInterval) {
      // Up to one tick passes between two events even without a pause.
      discountPause(state, gap - state.timing.tickInterval);
      state.gracePeriodUntil = now + state.timing.expiryTimeout;
      if (state.awaitedReplicas.size > 0) state.awaitUntil = state.gracePeriodUntil;
      state.pauseCheck = 'required';
      state.lastEpochCheckAt = Number.NEGATIVE_INFINITY;
    }
    state.lastEventAt = now;
  }

  /** Runs after each event: schedules tasks, notifies reducers and writes to the journal. */
  private flush(now: Microseconds): void {
    schedule(this.state, now);
    pushLocations(this.state);
    writeBatch(this.state);
  }

  // ------------------------------------------------------------------ messages

  /** If the epoch check finds no successor, the journal has been restored from a backup. */
  private onNewerEpoch(now: Microseconds, from: NodeId, message: ToPrimary): void {
    if (isFromReplica(message)) replicaRecord(this.state, from).newerEpochAt = now;
    checkEpochIfIdle(this.state);
  }

  private dispatch(now: Microseconds, from: NodeId, message: ToPrimary): void {
    const { state } = this;
    switch (message.kind) {
      case 'heartbeat':
        return onHeartbeat(state, now, from, message);
      case 'report':
        return onReport(state, now, from, message);
      case 'location-request':
        return onLocationRequest(state, from, message);
      case 'register':
        return onRegister(state, now, from, message);
      case 'fetch-failure':
        return onFetchFailure(state, now, from, message);
      case 'submit':
        return onSubmit(state, from, message);
      case 'get-job-status':
        return sendJobStatus(state, from, message.job, message.since);
      case 'get-cluster-status':
        return sendClusterStatus(state, now, from);
      case 'cancel':
        return onCancel(state, from, message);
      case 'epoch-notice':
        return;
      default:
        return unreachable(message);
    }
  }

  // ------------------------------------------------------------------ the journal

  private onJournal(now: Microseconds, result: EffectResult): void {
    const { state } = this;
    const event = onJournalResult(state, result);
    if (event.kind !== 'nothing') state.lastEpochCheckAt = now;
    switch (event.kind) {
      case 'nothing':
        return;
      case 'opened':
        return this.recover(now);
      case 'appended':
        for (const entry of event.batch) this.onJournaled(now, entry);
        return;
      default:
        return unreachable(event);
    }
  }

  /** Applies an entry that is durable and has passed the epoch check, and then acts on it. */
  private onJournaled(now: Microseconds, entry: JournalEntry): void {
    const { state } = this;
    const ending = entry.kind === 'job-ended' ? state.jobsById.get(entry.job) : undefined;
    apply(state, entry, true);
    switch (entry.kind) {
      case 'checkpoint':
        return assert(false, 'checkpoint in the middle of a journal file');
      case 'job-cleaned':
        return;
      case 'replica-joined':
      case 'replica-lost':
        return onMembershipChange(state, entry);
      case 'job-submitted':
        return this.onSubmitted(entry.plan.job, entry.client);
      case 'job-rejected':
        return this.onRejected(entry.job);
      case 'map-committed':
        return onMapCommitted(state, now, entry);
      case 'part-committed':
        return onPartCommitted(state, now, entry);
      case 'attempt-failed':
        return onAttemptFailed(state, entry);
      case 'process-lost':
        return onProcessLost(state, entry);
      case 'job-outcome':
        return onOutcome(state, entry);
      case 'job-ended':
        if (ending !== undefined) onJobEnded(state, now, ending);
        return;
      default:
        return unreachable(entry);
    }
  }

  private onSubmitted(id: JobId, client: NodeId): void {
    const { state } = this;
    state.pendingJobs.delete(id);
    const job = state.jobsById.get(id);
    assert(job !== undefined, 'submitted job was not applied');
    this.enqueueAll(job);
    setUpOutput(state, job);
    sendJobStatus(state, client, id);
  }

  private onRejected(id: JobId): void {
    const client = this.state.pendingJobs.get(id);
    this.state.pendingJobs.delete(id);
    if (client !== undefined) sendJobStatus(this.state, client, id);
  }

  private enqueueAll(job: Job): void {
    for (const task of job.maps) enqueue(this.state, task);
    for (const task of job.reduces) enqueue(this.state, task);
  }

  // ------------------------------------------------------------------ recovery

  /** Asks the journaled replicas to register, and resumes unfinished jobs. */
  private recover(now: Microseconds): void {
    const { state } = this;
    state.replicasPrunedAt = now;
    state.awaitUntil = now + state.timing.expiryTimeout;
    for (const replica of state.replicas.values()) {
      if (!replica.inJournal) continue;
      state.awaitedReplicas.add(replica.id);
      sendEpochNotice(state, replica.id);
    }
    for (const job of state.jobs) {
      resumeJob(state, job);
      if (job.status === 'running') this.enqueueAll(job);
    }
    // A predecessor's store operations may still be in flight.
    for (const job of state.pendingCleanups.keys()) scheduleCleanup(state, now, job);
    state.effects.push({ kind: 'set-timer', timer: TICK_TIMER, after: state.timing.tickInterval });
  }

  /** Stops waiting for replicas after recovery. Those that have sent no snapshot are lost. */
  private expireAwaitedReplicas(now: Microseconds): void {
    const { state } = this;
    if (state.awaitedReplicas.size === 0 || now < state.awaitUntil) return;
    for (const id of state.awaitedReplicas) {
      const replica = replicaRecord(state, id);
      if (replica.status === 'lost') markLost(state, replica);
      state.awaitedReplicas.delete(id);
    }
  }

  // ------------------------------------------------------------------ monitoring

  /** Returns the jobs that have not ended. The host must keep their code, input and output. */
  jobs(): JobSpec[] {
    return [...this.state.jobsById.values()].map((job) => job.plan);
  }

  /** Returns the primary's view of the replicas, in the order in which it learned of them. */
  scoreboard(now: Microseconds = this.state.lastEventAt): ScoreboardEntry[] {
    return scoreboard(this.state, now);
  }
}

/** Only messages from replicas are fenced. A client's request is valid whatever its epoch. */
function isFromReplica(message: ToPrimary): boolean {
  switch (message.kind) {
    case 'register':
    case 'heartbeat':
    case 'report':
    case 'fetch-failure':
    case 'location-request':
      return true;
    case 'submit':
    case 'get-job-status':
    case 'cancel':
    case 'get-cluster-status':
    case 'epoch-notice':
      return false;
    default:
      return unreachable(message);
  }
}

/**
 * Creates the state machine of a primary process. The host must call `start` next.
 *
 * @throws `LISPING_E_INTERNAL` unless `expiryTimeout` exceeds both `suspectTimeout` and
 *   `leaseDuration` plus clock drift.
 */
export function createPrimary(options: PrimaryOptions): Primary {
  return new Primary(options);
}
