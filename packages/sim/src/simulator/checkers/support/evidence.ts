/**
 * Finds the journal entry that must be committed before a primary may send a message or issue a
 * store operation. For example, the evidence for publishing a part is the `part-committed` entry of
 * the same attempt. `JournalFirstChecker` and `AcknowledgedChecker` use it.
 */
import {
  isFinal,
  sameAttempt,
  type AttemptId,
  type JobStatus,
  type Message,
  type NodeId,
  type StoreOperation,
} from '@lisping/core/protocol';
import type { AttemptHistory } from './attempt-history.ts';
import type { Committed, CommittedLog } from './committed-log.ts';

/** The supporting entry. Null if it is missing, and undefined if none is required. */
export type Evidence = Committed<unknown> | null | undefined;

/** Returns the entry that supports a primary's message. */
export function evidenceOfMessage(
  journal: CommittedLog,
  history: AttemptHistory,
  to: NodeId,
  message: Message,
): Evidence {
  switch (message.kind) {
    case 'assign':
      return journal.registrationOf(to, message.epoch) === null ? null : journal.submitted;
    case 'register-response':
      return message.registered ? journal.registrationOf(to, message.epoch) : undefined;
    case 'report-ack':
      return message.verdict === 'rejected'
        ? undefined
        : ofReport(journal, history, message.attempt);
    case 'job-status':
      return ofJobStatus(journal, message);
    case 'location-response':
      return ofLocations(journal, message.locations.entries);
    case 'heartbeat-response':
    case 'submit':
    case 'get-job-status':
    case 'get-cluster-status':
    case 'cluster-status':
    case 'cancel':
    case 'register':
    case 'heartbeat':
    case 'report':
    case 'fetch-failure':
    case 'location-request':
    case 'epoch-notice':
      return undefined;
  }
}

/** Returns the entry that supports a primary's store operation. */
export function evidenceOfOperation(journal: CommittedLog, operation: StoreOperation): Evidence {
  const { outcome } = journal;
  switch (operation.kind) {
    case 'make-output':
    case 'make-temporary':
      return journal.submitted;
    case 'publish': {
      const winner = journal.parts[operation.attempt.task] ?? null;
      const part = winner?.entry.part;
      const isWinner =
        winner !== null &&
        sameAttempt(winner.entry.attempt, operation.attempt) &&
        part?.checksum === operation.part.checksum &&
        part.length === operation.part.length;
      return isWinner ? winner : null;
    }
    case 'make-success':
      return journal.success;
    case 'delete-temporary':
      return outcome;
    case 'delete-output':
      return outcome?.entry.outcome === 'succeeding' ? null : outcome;
    case 'upload':
      return null;
  }
}

/** A report is journaled if its attempt committed, reproduced a committed output, or failed. */
function ofReport(journal: CommittedLog, history: AttemptHistory, attempt: AttemptId): Evidence {
  const part = journal.parts[attempt.task];
  const isPart = attempt.kind === 'reduce' || journal.submitted?.entry.reduces === 0;
  if (isPart && part !== undefined && sameAttempt(part.entry.attempt, attempt)) return part;
  const map = isPart ? undefined : journal.maps[attempt.task];
  if (map !== undefined) {
    const produced = history.recordOf(attempt).execution?.checksums;
    const { checksums } = map.entry;
    if (produced !== undefined && checksums.every((checksum, i) => checksum === produced[i]))
      return map;
  }
  return journal.failures.find(({ entry }) => sameAttempt(entry.attempt, attempt)) ?? null;
}

function ofJobStatus(journal: CommittedLog, { status }: JobStatus): Evidence {
  if (status === 'unknown' || status === 'expired') return undefined;
  if (status === 'succeeding') return journal.success;
  if (status === 'running') return journal.submitted;
  if (!isFinal(status)) return journal.outcome?.entry.outcome === status ? journal.outcome : null;
  const { ended, refused } = journal;
  if (ended?.entry.status === status) return ended;
  return refused?.entry.status === status ? refused : null;
}

/** Reduces may learn only of map output versions that are journaled. */
function ofLocations(
  journal: CommittedLog,
  entries: readonly { readonly map: number; readonly version: number }[],
): Evidence {
  for (const { map, version } of entries) {
    const won = journal.maps[map];
    if (won === undefined || won.entry.version < version) return null;
  }
  return undefined;
}
