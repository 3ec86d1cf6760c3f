// Formats messages, journal entries and effects for transcripts.
import { unreachable } from '@lisping/core';
import {
  attemptName,
  nodeId,
  type AttemptId,
  type ClusterStatus,
  type Effect,
  type JournalEntry,
  type LocationPage,
  type MapOutputLocation,
  type Message,
  type Outcome,
  type ScoreboardEntry,
  type StoreOperation,
  type TaskCounters,
} from '../../../../src/protocol/index.ts';
import { letterOf, type Contents } from './contents.ts';
import { nodeName } from './names.ts';

const list = (attempts: readonly AttemptId[]): string => attempts.map(attemptName).join(', ');

/** Formats a labeled list such as `; running map-0/1.0`. Empty if there are no attempts. */
const clause = (word: string, attempts: readonly AttemptId[]): string =>
  attempts.length === 0 ? '' : `; ${word} ${list(attempts)}`;

/** Returns true for periodic messages, which are logged only after `verbose on`. */
export function isRoutine(message: Message): boolean {
  switch (message.kind) {
    case 'heartbeat':
    case 'get-job-status':
    case 'location-request':
      return true;
    case 'heartbeat-response': {
      const { attemptsToKill, endedJobs, resync } = message;
      return attemptsToKill.length + endedJobs.length === 0 && !resync;
    }
    case 'location-response':
      return message.locations.entries.length === 0;
    case 'job-status':
      return message.status === 'unknown';
    case 'submit':
    case 'cancel':
    case 'get-cluster-status':
    case 'cluster-status':
    case 'register':
    case 'report':
    case 'fetch-failure':
    case 'register-response':
    case 'assign':
    case 'report-ack':
    case 'epoch-notice':
      return false;
    default:
      return unreachable(message);
  }
}

export function describeMessage(contents: Contents, message: Message): string {
  switch (message.kind) {
    case 'submit':
      return `submit ${message.spec.job}`;
    case 'get-job-status':
    case 'cancel':
      return `${message.kind} ${message.job}`;
    case 'get-cluster-status':
    case 'cluster-status':
      return message.kind;
    case 'job-status':
      return `job-status ${message.job} ${message.status}${message.error ? `, ${message.error.code}` : ''}`;
    case 'register': {
      const { outputs, running, page, pages } = message;
      const paged = pages > 1 ? `, page ${page + 1} of ${pages}` : '';
      const names = outputs.map((summary) => summary.attempt);
      return `register${paged}${clause('outputs', names)}${clause('attempts', running)}`;
    }
    case 'heartbeat': {
      const { number, running, ended } = message;
      const draining = message.draining ? '; draining' : '';
      return `heartbeat ${number}${clause('running', running)}${clause('ended', ended)}${draining}`;
    }
    case 'report':
      return `report ${attemptName(message.attempt)} ${describeOutcome(contents, message.outcome)}`;
    case 'fetch-failure': {
      const { attempt, source, problem, outputs } = message;
      const where = `${list(outputs)} at ${nodeName(nodeId(source))}`;
      return `fetch-failure ${attemptName(attempt)}: ${problem} ${where}`;
    }
    case 'location-request':
      return `location-request ${message.job} from ${message.cursor}`;
    case 'register-response':
      return `${message.registered ? 'registered' : 'page received'}${clause('kill', message.attemptsToKill)}`;
    case 'heartbeat-response':
      return describeHeartbeatResponse(message);
    case 'assign':
      return `assign ${attemptName(message.attempt)}`;
    case 'report-ack':
      return `${message.verdict} ${attemptName(message.attempt)}`;
    case 'location-response':
      return `locations ${describePage(message.locations)}`;
    case 'epoch-notice':
      return `epoch-notice ${message.epoch}`;
    default:
      return unreachable(message);
  }
}

function describeHeartbeatResponse(
  message: Extract<Message, { kind: 'heartbeat-response' }>,
): string {
  const { number, attemptsToKill, endedJobs, resync } = message;
  const ended = endedJobs.length === 0 ? '' : `; ended jobs ${endedJobs.join(', ')}`;
  const again = resync ? '; resync' : '';
  return `heartbeat-response ${number}${clause('kill', attemptsToKill)}${ended}${again}`;
}

function describePage({ entries }: LocationPage): string {
  return entries.map(describeLocation).join(', ');
}

/** Formats a location such as `map-0@replica-1`. The version is shown if it is not 1. */
function describeLocation({ map, version, source }: MapOutputLocation): string {
  const name = version === 1 ? `map-${map}` : `map-${map} v${version}`;
  return source < 0 ? `${name} lost` : `${name}@${nodeName(nodeId(source))}`;
}

function describeOutcome(contents: Contents, outcome: Outcome): string {
  switch (outcome.kind) {
    case 'mapped':
      return `mapped ${describeChecksums(contents, outcome.checksums)}`;
    case 'stored':
      return `stored ${contents.text(outcome.part.checksum)}`;
    case 'failed':
    case 'unavailable':
      return `${outcome.kind}, ${outcome.error.code}`;
    case 'process-lost':
      return `process lost${outcome.record === null ? '' : ` in record ${outcome.record}`}`;
    case 'aborted':
      return `aborted: ${outcome.reason}`;
    default:
      return unreachable(outcome);
  }
}

/** All segments of one map output have the same letter, so the first one identifies it. */
function describeChecksums(contents: Contents, checksums: readonly number[]): string {
  const [first] = checksums;
  return first === undefined ? 'nothing' : letterOf(contents.text(first));
}

export function describeEntry(contents: Contents, entry: JournalEntry): string {
  switch (entry.kind) {
    case 'checkpoint': {
      const jobs = (label: string, ids: readonly string[]): string =>
        ids.length === 0 ? '' : `; ${label} ${ids.join(', ')}`;
      const ended = jobs(
        'ended',
        entry.endedJobs.map(([job]) => job),
      );
      const cleanups = jobs(
        'to clean up',
        entry.cleanups.map(({ job }) => job),
      );
      const forgotten = entry.forgottenJobs === 0 ? '' : `; ${entry.forgottenJobs} forgotten`;
      return `checkpoint of ${entry.entries} entries${ended}${forgotten}${cleanups}`;
    }
    case 'job-cleaned':
      return `job-cleaned ${entry.job}`;
    case 'replica-joined':
    case 'replica-lost':
      return `${entry.kind} ${nodeName(entry.replica)}`;
    case 'job-submitted':
      return `job-submitted ${entry.plan.job}: ${entry.plan.splits.length} maps, ${entry.plan.reduces} reduces`;
    case 'job-rejected':
      return `job-rejected ${entry.job} ${entry.status}`;
    case 'map-committed': {
      const version = entry.version === 1 ? '' : ` v${entry.version}`;
      const letter = describeChecksums(contents, entry.checksums);
      return `map-committed ${attemptName(entry.attempt)} ${letter}${version}`;
    }
    case 'part-committed':
      return `part-committed ${attemptName(entry.attempt)} ${contents.text(entry.part.checksum)}`;
    case 'attempt-failed':
      return `attempt-failed ${attemptName(entry.attempt)} ${entry.error.code}`;
    case 'process-lost': {
      const where = `record ${entry.record} at ${nodeName(entry.replica)}`;
      return `process-lost ${attemptName(entry.attempt)} in ${where}`;
    }
    case 'job-outcome':
      return `job-outcome ${entry.job} ${entry.outcome}${entry.error ? `, ${entry.error.code}` : ''}`;
    case 'job-ended':
      return `job-ended ${entry.job} ${entry.status}`;
    default:
      return unreachable(entry);
  }
}

export function describeOperation(operation: StoreOperation): string {
  switch (operation.kind) {
    case 'upload':
    case 'publish':
      return `${operation.kind} ${attemptName(operation.attempt)}`;
    case 'make-output':
    case 'delete-output':
      return `${operation.kind} ${operation.output}`;
    case 'make-temporary':
    case 'delete-temporary':
    case 'make-success':
      return `${operation.kind} ${operation.output} for ${operation.job}`;
    default:
      return unreachable(operation);
  }
}

export function describeCompletion(effect: Extract<Effect, { kind: 'job-completed' }>): string {
  const { job, status, error, counters } = effect;
  return `job-completed ${job} ${status}${error ? `, ${error.code}` : ''}${describeCounters(counters)}`;
}

function describeCounters(counters: TaskCounters | null): string {
  if (counters === null) return '';
  return ` (${Object.entries(counters)
    .map(([name, value]) => `${name} ${value}`)
    .join(', ')})`;
}

export function describeReplica({ id, state, running, mapOutputs }: ScoreboardEntry): string {
  return `${nodeName(id)}  ${state.padEnd(9)}  attempts ${running}  outputs ${mapOutputs}`;
}

/** Formats a cluster status as one line per entry. */
export function describeStatus({ replicas, jobs, attempts, failures }: ClusterStatus): string[] {
  const percent = (fraction: number): string => `${Math.round(fraction * 100)}%`;
  return [
    ...replicas.map(describeReplica),
    ...jobs.map(
      ({ id, status, progress, counters, wait }) =>
        `job ${id} ${status}, map ${percent(progress.mapProgress)}, ` +
        `reduce ${percent(progress.reduceProgress)}` +
        describeCounters(Object.keys(counters).length === 0 ? null : counters) +
        (wait === null ? '' : `. ${wait.message}`),
    ),
    ...attempts.map(
      ({ attempt, replica, progress }) =>
        `${attemptName(attempt)} on ${nodeName(replica)} at ${percent(progress)}`,
    ),
    ...failures.map(
      ({ attempt, replica, error }) =>
        `${attemptName(attempt)} on ${nodeName(replica)} failed, ${error.code}`,
    ),
  ];
}
