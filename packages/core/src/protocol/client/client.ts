/**
 * The client state machine. It submits jobs, polls their status until they end, and reports each
 * result once. It ignores messages from older epochs, so a reported status never regresses.
 */
import { assert } from '@lisping/core';
import type { Effect, JobCompleted, Machine, EffectResult } from '../effects.ts';
import {
  epoch as asEpoch,
  incarnation,
  type EffectId,
  type Epoch,
  type JobId,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import { isFor, type ClusterStatusResponse, type JobStatus, type Message } from '../messages.ts';
import { isFinal, NO_PROGRESS, type JobProgress, type JobSpec } from '../plan.ts';
import { PrimaryAddress } from '../primary-address.ts';
import type { Timing } from '../config.ts';

export interface ClientOptions {
  readonly self: NodeId;
  /** The addresses at which a primary may run, in the order in which to try them. */
  readonly primaries: readonly NodeId[];
  readonly timing: Timing;
}

/** A job that this client has submitted, attached to or cancelled. */
interface TrackedJob {
  readonly job: JobId;
  /** Null if this client did not submit the job. */
  readonly spec: JobSpec | null;
  /** A number of jobs that ended before this one, or null until a primary has told one. */
  since: number | null;
  /** A primary has acknowledged the job, so the client polls instead of resubmitting. */
  acknowledged: boolean;
  cancel: boolean;
  ended: boolean;
  progress: JobProgress;
}

const POLL_TIMER = 1;

/** Consecutive unanswered polls after which the client tries the next primary address. */
const MAX_UNANSWERED_REQUESTS = 2;

/** The client state machine. Create it with {@link createClient}. */
export class Client implements Machine {
  readonly effects: Effect[] = [];
  private readonly options: ClientOptions;
  private readonly jobs = new Map<JobId, TrackedJob>();
  private readonly unfinished = new Set<TrackedJob>();
  private readonly address: PrimaryAddress;
  private epoch: Epoch = asEpoch(0);
  private isTimerSet = false;
  private awaitsStatus = false;

  constructor(options: ClientOptions) {
    this.options = options;
    this.address = new PrimaryAddress(options.primaries, MAX_UNANSWERED_REQUESTS);
  }

  start(_now: Microseconds): void {}

  /**
   * Submits a job. The client emits one `job-completed` effect when the job ends, or with
   * `LISPING_E_JOB_EXPIRED` if the primary may have forgotten it. The job never runs twice.
   *
   * @param isRepeated An earlier client process may have submitted the same job id.
   * @throws `LISPING_E_INTERNAL` if this client has already submitted or cancelled the same job id.
   */
  submit(_now: Microseconds, spec: JobSpec, isRepeated = false): void {
    this.request(spec.job, spec, false, isRepeated ? 0 : null);
  }

  /**
   * Follows a job that was submitted earlier. The client emits one `job-completed` effect when the
   * job ends, or with `LISPING_E_JOB_UNKNOWN` if the primary has no record of it.
   *
   * @throws `LISPING_E_INTERNAL` if this client already tracks the job.
   */
  attach(_now: Microseconds, job: JobId): void {
    this.request(job, null, false, null);
  }

  /**
   * Cancels a job. If no primary has received the job yet, a later submission is rejected. After
   * {@link attach}, the job is cancelled only if it exists.
   *
   * @param since For an untracked job, a number of jobs that are known to have ended before it.
   */
  cancel(_now: Microseconds, job: JobId, since = 0): void {
    const request = this.jobs.get(job);
    if (request === undefined) return this.request(job, null, true, since);
    if (request.ended) return;
    request.cancel = true;
    this.sendRequest(request);
  }

  /**
   * Requests a snapshot of the cluster, and retries until the client can emit `status-received`.
   * Calls that overlap share one such effect.
   */
  requestStatus(_now: Microseconds): void {
    this.awaitsStatus = true;
    this.sendStatusRequest();
    this.setPollTimer();
  }

  /** Returns the highest progress reported for a job, or undefined if the job is not tracked. */
  progress(job: JobId): JobProgress | undefined {
    return this.jobs.get(job)?.progress;
  }

  receive(_now: Microseconds, from: NodeId, message: Message): void {
    if (!isFor('client', message) || message.epoch < this.epoch) return;
    if (message.kind === 'job-status') this.onJobStatus(from, message);
    else this.onClusterStatus(from, message);
  }

  timer(_now: Microseconds, timer: number): void {
    assert(timer === POLL_TIMER, 'unknown client timer');
    this.isTimerSet = false;
    if (this.unfinished.size === 0 && !this.awaitsStatus) return;
    this.address.recordRequest();
    for (const request of this.unfinished) this.sendRequest(request);
    if (this.awaitsStatus) this.sendStatusRequest();
    this.setPollTimer();
  }

  completed(_now: Microseconds, _effect: EffectId, _result: EffectResult): void {
    assert(false, 'client has no outstanding effects');
  }

  private request(job: JobId, spec: JobSpec | null, cancel: boolean, since: number | null): void {
    assert(!this.jobs.has(job), 'job is already tracked');
    const request: TrackedJob = {
      job,
      spec,
      since,
      acknowledged: false,
      cancel,
      ended: false,
      progress: NO_PROGRESS,
    };
    this.jobs.set(job, request);
    this.unfinished.add(request);
    this.sendRequest(request);
    this.setPollTimer();
  }

  private sendRequest(request: TrackedJob): void {
    const { job, spec, since } = request;
    const envelope = { epoch: this.epoch, incarnation: incarnation(0) };
    if (since !== null && request.cancel) this.send({ kind: 'cancel', ...envelope, job, since });
    else if (since !== null && !request.acknowledged && spec !== null)
      this.send({ kind: 'submit', ...envelope, spec, since });
    else this.send({ kind: 'get-job-status', ...envelope, job, since });
  }

  private sendStatusRequest(): void {
    this.send({ kind: 'get-cluster-status', epoch: this.epoch, incarnation: incarnation(0) });
  }

  private onClusterStatus(from: NodeId, { epoch, status }: ClusterStatusResponse): void {
    this.epoch = epoch;
    this.address.recordResponse(from);
    if (this.awaitsStatus) this.effects.push({ kind: 'status-received', status });
    this.awaitsStatus = false;
  }

  private onJobStatus(from: NodeId, message: JobStatus): void {
    this.epoch = message.epoch;
    this.address.recordResponse(from);
    const request = this.jobs.get(message.job);
    if (request === undefined || request.ended) return;
    const { status, error, counters, progress } = message;
    const isFirst = request.since === null;
    request.since ??= message.endedJobs;
    if (status === 'expired') {
      const text = `The primary no longer has a record of job ${request.job}`;
      return this.complete(
        request,
        'failed',
        { code: 'LISPING_E_JOB_EXPIRED', message: text },
        null,
      );
    }
    if (status === 'unknown') {
      // Acknowledged jobs survive failover, so a later `unknown` means that the job is on its way.
      if (!isFirst) return;
      if (request.spec !== null) return this.sendRequest(request);
      const text = `The primary has no record of job ${request.job}`;
      return this.complete(
        request,
        'failed',
        { code: 'LISPING_E_JOB_UNKNOWN', message: text },
        null,
      );
    }
    request.acknowledged = true;
    // Status messages can be reordered. Keep progress monotonic.
    request.progress = maxProgress(request.progress, progress);
    if (isFinal(status)) this.complete(request, status, error, counters);
    else if (isFirst && request.cancel) this.sendRequest(request);
  }

  private complete(
    request: TrackedJob,
    status: JobCompleted['status'],
    error: JobCompleted['error'],
    counters: JobCompleted['counters'],
  ): void {
    request.ended = true;
    this.unfinished.delete(request);
    this.effects.push({ kind: 'job-completed', job: request.job, status, error, counters });
  }

  private setPollTimer(): void {
    if (this.isTimerSet) return;
    this.isTimerSet = true;
    const after = this.options.timing.clientPollInterval;
    this.effects.push({ kind: 'set-timer', timer: POLL_TIMER, after });
  }

  private send(message: Message): void {
    this.effects.push({ kind: 'send', to: this.address.current, message });
  }
}

function maxProgress(a: JobProgress, b: JobProgress): JobProgress {
  return {
    maps: Math.max(a.maps, b.maps),
    mapsDone: Math.max(a.mapsDone, b.mapsDone),
    reduces: Math.max(a.reduces, b.reduces),
    reducesDone: Math.max(a.reducesDone, b.reducesDone),
    mapProgress: Math.max(a.mapProgress, b.mapProgress),
    reduceProgress: Math.max(a.reduceProgress, b.reduceProgress),
  };
}

/** Creates the state machine of a client process. The host must call `start` next. */
export function createClient(options: ClientOptions): Client {
  return new Client(options);
}
