/** Short descriptions of messages, effects, results and journal entries, for trace events. */
import { unreachable } from '@lisping/core';
import {
  attemptName,
  nodeId,
  type AttemptId,
  type Effect,
  type EffectResult,
  type JournalEntry,
  type Message,
  type StoreOperation,
} from '@lisping/core/protocol';
import { nodeName } from '../cluster/nodes.ts';

/** The parts of an attempt's name. `job` is present if several jobs run. */
export interface TracedAttempt extends Pick<AttemptId, 'kind' | 'task' | 'number'> {
  readonly job?: string;
}

export function traceAttempt({ kind, task, number, job }: AttemptId, jobs: number): TracedAttempt {
  return { kind, task, number, ...(jobs > 1 && { job }) };
}

export type AttemptNamer = (attempt: AttemptId) => string;

/** Names attempts as `map-3/1.0`, or as `map-3/1.0 of word-count` if there are several jobs. */
export function attemptNamer(jobs: number): AttemptNamer {
  return jobs === 1 ? attemptName : (attempt) => `${attemptName(attempt)} of ${attempt.job}`;
}

/** Identifies a message among those of its kind: a sequence number, an attempt, a job or a page. */
export function messageSubject(message: Message, nameOf: AttemptNamer): string {
  switch (message.kind) {
    case 'heartbeat':
    case 'heartbeat-response':
      return `${message.number}`;
    case 'assign':
    case 'report-ack':
    case 'fetch-failure':
    case 'report':
      return nameOf(message.attempt);
    case 'register':
    case 'register-response':
      return `${message.snapshot}.${message.page}`;
    case 'submit':
      return message.spec.job;
    case 'get-job-status':
    case 'cancel':
      return message.job;
    case 'job-status':
      return `${message.job} ${message.status}`;
    case 'location-request':
      return `${message.job} from ${message.cursor}`;
    case 'location-response':
      return `${message.locations.job} from ${message.locations.from}`;
    case 'get-cluster-status':
    case 'cluster-status':
    case 'epoch-notice':
      return `epoch ${message.epoch}`;
    default:
      return unreachable(message);
  }
}

/** The attempt, job or epoch that an effect concerns, or an empty string. */
export function effectSubject(effect: Effect, nameOf: AttemptNamer): string {
  if ('attempt' in effect) return nameOf(effect.attempt);
  if (effect.kind === 'store') return operationSubject(effect.operation, nameOf);
  if ('epoch' in effect) return `epoch ${effect.epoch}`;
  return '';
}

/** The attempt or job that a store operation concerns. */
export function operationSubject(operation: StoreOperation, nameOf: AttemptNamer): string {
  return 'attempt' in operation ? nameOf(operation.attempt) : operation.job;
}

/** How an effect ended. */
export function describeResult(result: EffectResult): string {
  switch (result.kind) {
    case 'fetched':
      return result.statuses.every((status) => status === 'ok')
        ? `fetched ${result.statuses.length}`
        : `fetched ${result.statuses.join(' ')}`;
    case 'store':
      return result.status;
    case 'failed':
    case 'plan-failed':
      return `${result.kind} ${result.error.code}`;
    case 'journal-created':
      return result.created;
    case 'journal-written':
      return result.ok ? 'written' : 'failed';
    case 'journal-list':
      return `${result.epochs.length} epochs`;
    case 'journal-read':
      return `${result.entries.length} entries`;
    case 'mapped':
    case 'part':
    case 'process-lost':
    case 'unavailable':
    case 'disk-full':
    case 'unreachable':
    case 'planned':
    case 'journal-failed':
    case 'journal-corrupt':
      return result.kind;
    default:
      return unreachable(result);
  }
}

/** Summarizes a message's payload. Empty if the kind and the subject say it all. */
export function messageDetail(message: Message): string {
  switch (message.kind) {
    case 'heartbeat':
      return `${message.running.length} running`;
    case 'heartbeat-response':
      return message.resync ? 'resync' : '';
    case 'register-response':
      return message.registered ? 'registered' : '';
    case 'report':
      return message.outcome.kind;
    case 'report-ack':
      return message.verdict;
    case 'fetch-failure':
      return `${nodeName(nodeId(message.source))} ${message.problem}`;
    case 'location-response':
      return `${message.locations.entries.length} locations`;
    case 'job-status':
      return message.status;
    case 'assign':
    case 'register':
    case 'submit':
    case 'get-job-status':
    case 'cancel':
    case 'location-request':
    case 'get-cluster-status':
    case 'cluster-status':
    case 'epoch-notice':
      return '';
    default:
      return unreachable(message);
  }
}

/** A journal entry in a trace. Its subject is an attempt, a replica, a status, or empty. */
export interface TracedEntry {
  readonly kind: JournalEntry['kind'];
  readonly subject: string;
}

export function traceEntry(entry: JournalEntry, nameOf: AttemptNamer): TracedEntry {
  return { kind: entry.kind, subject: entrySubject(entry, nameOf) };
}

/** Lists entries for display, as in `map-committed map-3/1.0, replica-lost replica-7`. */
export function describeEntries(entries: readonly TracedEntry[]): string {
  return entries.map(({ kind, subject }) => `${kind} ${subject}`.trim()).join(', ');
}

function entrySubject(entry: JournalEntry, nameOf: AttemptNamer): string {
  if ('attempt' in entry) return nameOf(entry.attempt);
  if (entry.kind === 'replica-joined' || entry.kind === 'replica-lost')
    return nodeName(entry.replica);
  if (entry.kind === 'job-outcome') return entry.outcome;
  if (entry.kind === 'job-ended' || entry.kind === 'job-rejected') return entry.status;
  return '';
}
