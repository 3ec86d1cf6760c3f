/**
 * The client state machine. It submits jobs, polls their status until they end, and reports each
 * result once. It ignores messages from older epochs, so a reported status never regresses.
 */
import { assert, unreachable } from '../../errors/assert.ts';
import type { Effect, Machine, EffectResult } from '../effects.ts';
import { epoch as asEpoch, incarnation } from '../ids.ts';
import type { EffectId, Epoch, JobId, Microseconds, NodeId } from '../ids.ts';
import type { Message, JobStatus } from '../messages.ts';
import { isFinal } from '../plan.ts';
import type { JobProgress, JobSpec } from '../plan.ts';
import { PrimaryAddress } from '../primary-address.ts';
import type { Timing } from '../config.ts';

export interface ClientOptions {
  readonly self: NodeId;
  /** The addresses at which a primary may run, in the order in which to try them. */
  readonly primaries: readonly NodeId[];
  readonly timing: Timing;
}

/** A job that this client has submitted or cancelled. */
interface TrackedJob {
  readonly job: JobId;
  /** Null if this client only cancelled the job and never submitted it. */
  readonly spec: JobSpec | null;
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

  /** Cancels a job. If no primary has received the job yet, a later submission is rejected. */
  cancel(_now: Microseconds, job: JobId): void {
    const request = this.jobs.get(job);
    if (request === undefined) return this.request(job, null, true);
    request.cancel = true;
    this.sendRequest(request);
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
    if (this.unfinished.size === 0) return;
    this.address.recordRequest();
    for (const request of this.unfinished) this.sendRequest(request);
    this.setPollTimer();
  }

  completed(_now: Microseconds, _effect: EffectId, _result: EffectResult): void {
    assert(false, 'client has no outstanding effects');
  }

  private request(job: JobId, spec: JobSpec | null, cancel: boolean): void {
    assert(!this.jobs.has(job), 'job was already submitted or cancelled');
    const progress = { maps: 0, mapsDone: 0, reduces: 0, reducesDone: 0 };
    const request: TrackedJob = { job, spec, acknowledged: false, cancel, ended: false, progress };
    this.jobs.set(job, request);
    this.unfinished.add(request);
    this.sendRequest(request);
    this.setPollTimer();
  }

  private sendRequest(request: TrackedJob): void {
    const { job, spec } = request;
    const envelope = { epoch: this.epoch, incarnation: incarnation(0) };
    if (request.cancel) this.send({ kind: 'cancel', ...envelope, job });
    else if (!request.acknowledged && spec !== null)
      this.send({ kind: 'submit', ...envelope, spec });
    else this.send({ kind: 'get-job-status', ...envelope, job });
  }

  private onJobStatus(from: NodeId, message: JobStatus): void {
    this.epoch = message.epoch;
    this.address.recordResponse(from);
    const request = this.jobs.get(message.job);
    if (request === undefined || request.ended) return;
    const { status, error, counters, progress } = message;
    // Acknowledged jobs survive failover, so `unknown` only means that the job has not arrived yet.
    if (status === 'unknown') return;
    request.acknowledged = true;
    // Status messages can be reordered. Keep progress monotonic.
    request.progress = maxProgress(request.progress, progress);
    if (!isFinal(status)) return;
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
  };
}

/** Creates the state machine of a client process. The host must call `start` next. */
export function createClient(options: ClientOptions): Client {
  return new Client(options);
}
