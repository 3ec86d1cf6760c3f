/**
 * The client state machine. It submits jobs, polls their status until they end, and reports each
 * result once. It ignores messages from older epochs, so a reported status never regresses.
 */
import { assert, unreachable } from '../../errors/assert.ts';
import type { Effect, JobCompleted, Machine, EffectResult } from '../effects.ts';
import { epoch as asEpoch, incarnation } from '../ids.ts';
import type { EffectId, Epoch, JobId, Microseconds, NodeId } from '../ids.ts';
import type { ClusterStatusResponse, Message, JobStatus } from '../messages.ts';
import { isFinal, NO_PROGRESS } from '../plan.ts';
import type { JobProgress, JobSpec } from '../plan.ts';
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
  /** The job was submitted earlier, so it is an error if the primary does not know it. */
  readonly attached: boolean;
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
  private replicaCount: number | null = null;

  constructor(options: ClientOptions) {
    this.options = options;
    this.address = new PrimaryAddress(options.primaries, MAX_UNANSWERED_REQUESTS);
  }

  start(_now: Microseconds): void {}

  /**
   * Submits a job. The client emits one `job-completed` effect when the job ends.
   *
   * @throws `LISPING_E_INTERNAL` if this client has already submitted or cancelled the same job id.
   */
  submit(_now: Microseconds, spec: JobSpec): void {
    this.request(spec.job, spec, false);
  }

  /**
   * Follows a job that was submitted earlier. The client emits one `job-completed` effect when the
   * job ends, or with `LISPING_E_JOB_UNKNOWN` if the primary has no record of it.
   *
   * @throws `LISPING_E_INTERNAL` if this client already tracks the job.
   */
  attach(_now: Microseconds, job: JobId): void {
    this.request(job, null, false);
  }

  /**
   * Cancels a job. If no primary has received the job yet, a later submission is rejected. After
   * {@link attach}, the job is cancelled only if it exists.
   */
  cancel(_now: Microseconds, job: JobId): void {
    const request = this.jobs.get(job);
    if (request === undefined) return this.request(job, null, true);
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

  /** The number of registered replicas in the latest job status, or null before the first. */
  get replicas(): number | null {
    return this.replicaCount;
  }

  /** Returns the highest progress reported for a job, or undefined if the job is not tracked. */
  progress(job: JobId): JobProgress | undefined {
    return this.jobs.get(job)?.progress;
  }

  receive(_now: Microseconds, from: NodeId, message: Message): void {
    if (message.epoch < this.epoch) return;
    switch (message.kind) {
      case 'job-status':
        return this.onJobStatus(from, message);
      case 'cluster-status':
        return this.onClusterStatus(from, message);
      case 'get-cluster-status':
      case 'epoch-notice':
      case 'submit':
      case 'get-job-status':
      case 'cancel':
      case 'register':
      case 'heartbeat':
      case 'report':
      case 'fetch-failure':
      case 'location-request':
      case 'register-response':
      case 'heartbeat-response':
      case 'assign':
      case 'report-ack':
      case 'location-response':
        return assert(false, `client received unexpected message ${message.kind}`);
      default:
        return unreachable(message);
    }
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

  private request(job: JobId, spec: JobSpec | null, cancel: boolean): void {
    assert(!this.jobs.has(job), 'job is already tracked');
    const request: TrackedJob = {
      job,
      spec,
      attached: spec === null && !cancel,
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
    const { job, spec } = request;
    const envelope = { epoch: this.epoch, incarnation: incarnation(0) };
    if (request.cancel && !isUnconfirmed(request)) this.send({ kind: 'cancel', ...envelope, job });
    else if (!request.acknowledged && spec !== null)
      this.send({ kind: 'submit', ...envelope, spec });
    else this.send({ kind: 'get-job-status', ...envelope, job });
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
    this.replicaCount = message.replicas;
    const request = this.jobs.get(message.job);
    if (request === undefined || request.ended) return;
    const { status, error, counters, progress } = message;
    if (status === 'unknown' && isUnconfirmed(request)) {
      const text = `The primary has no record of job ${request.job}`;
      return this.complete(
        request,
        'failed',
        { code: 'LISPING_E_JOB_UNKNOWN', message: text },
        null,
      );
    }
    // Acknowledged jobs survive failover, so `unknown` only means that the job has not arrived yet.
    if (status === 'unknown') return;
    const hasDeferredCancel = request.cancel && isUnconfirmed(request);
    request.acknowledged = true;
    // Status messages can be reordered. Keep progress monotonic.
    request.progress = maxProgress(request.progress, progress);
    if (isFinal(status)) this.complete(request, status, error, counters);
    else if (hasDeferredCancel) this.sendRequest(request);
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

/** Returns true if the client has attached to a job, and does not know yet whether it exists. */
function isUnconfirmed({ attached, acknowledged }: TrackedJob): boolean {
  return attached && !acknowledged;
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
