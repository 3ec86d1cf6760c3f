/**
 * Reduces attempts, messages and effect results to integers. A key identifies something within a
 * run and seeds its random draws. A digest covers the rest of its contents and feeds the trace
 * hash. This is the hot path, so nothing here builds a string.
 *
 * For example, a heartbeat's key covers its sender, receiver, incarnation, epoch and number, and
 * decides its latency. The attempts that it lists go into the digest, so they do not affect the
 * latency.
 */
import { mixKey } from '@lisping/runtime/host/instruments';
import {
  checksumsDigest,
  jobHash,
  type AttemptId,
  type EffectResult,
  type HeartbeatResponse,
  type JobId,
  type LocationPage,
  type MapOutputLocation,
  type Message,
  type MessageKind,
  type NodeId,
} from '@lisping/core/protocol';

let lastJob: JobId | null = null;
let lastJobHash = 0;

/** Caches the most recent hash, because consecutive keys usually belong to the same job. */
function jobKey(job: JobId): number {
  if (job !== lastJob) {
    lastJobHash = jobHash(job);
    lastJob = job;
  }
  return lastJobHash;
}

export function taskKey({ job, kind, task }: AttemptId): number {
  return mixKey(jobKey(job), task * 2 + (kind === 'map' ? 0 : 1));
}

export function attemptKey(attempt: AttemptId): number {
  return mixKey(mixKey(taskKey(attempt), attempt.epoch), attempt.number);
}

/** A small integer for each message kind, for keys and lookup tables. */
export const MESSAGE_CODE: Readonly<Record<MessageKind, number>> = {
  heartbeat: 1,
  'heartbeat-response': 2,
  assign: 3,
  report: 4,
  'report-ack': 5,
  'location-request': 6,
  'location-response': 7,
  register: 8,
  'register-response': 9,
  'fetch-failure': 10,
  submit: 11,
  'get-job-status': 12,
  cancel: 13,
  'job-status': 14,
  'epoch-notice': 15,
  'get-cluster-status': 17,
  'cluster-status': 18,
};

/**
 * The code of a heartbeat response that carries nothing but the acknowledgment. These are very
 * common, and a separate code lets observers skip them.
 */
export const BARE_RESPONSE = 16;

/**
 * The kernel's `KeyReader` for MapReduce messages. {@link read} stores its results in the fields,
 * because allocating an object per message would cost more than the hashing.
 */
export class MessageKeys {
  /** The two 32-bit halves of the key. */
  low = 0;
  high = 0;
  /** A digest of the fields that are not part of the key. */
  content = 0;
  kind: MessageKind | null = null;
  /** One of {@link MESSAGE_CODE}, or {@link BARE_RESPONSE}. */
  code = 0;
  /** Whether one incarnation can send the same key twice, so that occurrences must be counted. */
  repeats = false;

  read(from: NodeId, to: NodeId, message: Message): void {
    this.low = mixKey(mixKey(0x51ed270b, from), to);
    this.high = Math.imul(from + 0x3c6ef372, 0x85ebca6b) ^ to;
    this.add(message.incarnation);
    this.add(message.epoch);
    this.content = 0;
    this.kind = message.kind;
    this.repeats = true;
    this.readBody(message);
  }

  digestOf(result: EffectResult): number {
    return resultDigest(result);
  }

  private readBody(message: Message): void {
    switch (message.kind) {
      case 'heartbeat':
        this.begin(MESSAGE_CODE.heartbeat);
        this.add(message.number);
        this.repeats = false;
        this.digest(message.lastAcked);
        this.digest(message.outputsDigest);
        this.digestAttempts(message.running);
        for (const fraction of message.progress) this.digest(Math.floor(fraction * 1_000_000));
        this.digestAttempts(message.ended);
        for (const { cursor } of message.cursors) this.digest(cursor);
        return;
      case 'heartbeat-response':
        this.begin(MESSAGE_CODE['heartbeat-response']);
        this.add(message.number);
        this.digest(message.resync ? 1 : 0);
        this.digestAttempts(message.attemptsToKill);
        this.digest(message.endedJobs.length);
        // A heartbeat gets only one regular response. Requests to resync can repeat.
        if (!message.resync) this.markUnique();
        if (isBare(message)) this.code = BARE_RESPONSE;
        return;
      case 'assign':
        this.begin(MESSAGE_CODE.assign);
        this.addAttempt(message.attempt);
        this.digest(message.heartbeatSeen);
        return;
      case 'report':
        this.begin(MESSAGE_CODE.report);
        this.addAttempt(message.attempt);
        this.digestOutcome(message);
        return;
      case 'report-ack':
        this.begin(MESSAGE_CODE['report-ack']);
        this.addAttempt(message.attempt);
        this.digest(message.verdict === 'accepted' ? 1 : 2);
        return;
      case 'location-request':
        this.begin(MESSAGE_CODE['location-request']);
        this.addJob(message.job);
        this.add(message.partition);
        this.add(message.cursor);
        return;
      case 'location-response':
        this.begin(MESSAGE_CODE['location-response']);
        this.addJob(message.locations.job);
        this.add(message.locations.partition);
        this.add(message.locations.from);
        this.digestPage(message.locations);
        return;
      case 'register':
        this.begin(MESSAGE_CODE.register);
        this.add(message.snapshot);
        this.add(message.page);
        this.digest(message.pages);
        this.digestAttempts(message.running);
        for (const output of message.outputs) this.digest(output.checksums);
        return;
      case 'register-response':
        this.begin(MESSAGE_CODE['register-response']);
        this.add(message.snapshot);
        this.add(message.page);
        this.digest(message.registered ? 1 : 2);
        this.digestAttempts(message.attemptsToKill);
        return;
      case 'fetch-failure':
        this.begin(MESSAGE_CODE['fetch-failure']);
        this.addAttempt(message.attempt);
        this.add(message.source);
        this.digest(message.problem.length);
        this.digestAttempts(message.outputs);
        return;
      case 'submit':
        this.begin(MESSAGE_CODE.submit);
        this.addJob(message.spec.job);
        return;
      case 'get-job-status':
        this.begin(MESSAGE_CODE['get-job-status']);
        this.addJob(message.job);
        return;
      case 'cancel':
        this.begin(MESSAGE_CODE.cancel);
        this.addJob(message.job);
        return;
      case 'job-status':
        this.begin(MESSAGE_CODE['job-status']);
        this.addJob(message.job);
        this.add(message.status.length);
        this.digest(message.progress.mapsDone);
        this.digest(message.progress.reducesDone);
        return;
      case 'get-cluster-status':
      case 'cluster-status':
      case 'epoch-notice':
        this.begin(MESSAGE_CODE[message.kind]);
        return;
    }
  }

  private begin(code: number): void {
    this.code = code;
    this.add(code);
  }

  private add(field: number): void {
    this.low = mixKey(this.low, field);
    this.high = Math.imul(this.high ^ field, 0xc2b2ae35) + (this.high >>> 13);
  }

  /** Marks the key as the only occurrence, which saves counting it. */
  private markUnique(): void {
    this.repeats = false;
    this.low = mixKey(this.low, 0);
  }

  private addJob(job: JobId): void {
    this.add(jobKey(job));
  }

  private addAttempt(attempt: AttemptId): void {
    this.addJob(attempt.job);
    this.add(attempt.task * 2 + (attempt.kind === 'map' ? 0 : 1));
    this.add(attempt.epoch);
    this.add(attempt.number);
  }

  private digest(field: number): void {
    this.content = mixKey(this.content, field);
  }

  private digestAttempts(attempts: readonly AttemptId[]): void {
    let sum = attempts.length;
    for (const { task, kind, epoch, number } of attempts) {
      sum = Math.imul(sum, 31) + task * 64 + epoch * 8 + number * 2 + (kind === 'map' ? 0 : 1);
    }
    this.digest(sum);
  }

  private digestPage(page: LocationPage): void {
    this.digest(page.from);
    this.digest(page.entries.length * 2 + (page.more ? 1 : 0));
    for (const entry of page.entries) this.digest(locationKey(entry));
  }

  private digestOutcome(message: Message & { readonly kind: 'report' }): void {
    const { outcome } = message;
    this.digest(outcome.kind.length);
    if (outcome.kind === 'mapped') this.digest(checksumsDigest(outcome.checksums));
    if (outcome.kind === 'stored') {
      this.digest(outcome.part.length);
      this.digest(outcome.part.checksum);
      this.digest(outcome.consumed);
    }
  }
}

function isBare({ resync, attemptsToKill, endedJobs }: HeartbeatResponse): boolean {
  return !resync && attemptsToKill.length === 0 && endedJobs.length === 0;
}

function locationKey(location: MapOutputLocation): number {
  const { map, version, source, attempt } = location;
  return Math.imul(map + 1, 0x9e3779b1) ^ (version * 8192 + source * 16 + attempt.number);
}

function resultDigest(result: EffectResult): number {
  switch (result.kind) {
    case 'mapped':
      return mixKey(1, checksumsDigest(result.checksums));
    case 'part':
      return mixKey(mixKey(2, result.part.length), result.part.checksum);
    case 'failed':
      return mixKey(3, result.error.record?.offset ?? 0);
    case 'process-lost':
      return mixKey(4, result.record ?? -1);
    case 'fetched':
      return mixKey(5, statusesDigest(result));
    case 'unreachable':
      return 6;
    case 'store':
      return mixKey(7, result.status.length);
    case 'planned':
      return mixKey(8, result.plan.splits.length);
    case 'plan-failed':
      return 9;
    case 'journal-list':
      return mixKey(10, result.epochs.length);
    case 'journal-created':
      return mixKey(11, result.created.length);
    case 'journal-read':
      return mixKey(12, result.entries.length);
    case 'journal-failed':
    case 'journal-corrupt':
      return mixKey(20, result.kind.length);
    case 'journal-written':
      return mixKey(13, result.ok ? 1 : 0);
    case 'disk-full':
      return 14;
    case 'unavailable':
      return 15;
  }
}

function statusesDigest(result: EffectResult & { readonly kind: 'fetched' }): number {
  let digest = 0;
  for (const status of result.statuses) digest = Math.imul(digest, 31) + status.length;
  return digest;
}
