// Logs the primary's decisions, as it journals them.
import { attemptName, type JournalEntry } from '@lisping/core/protocol';
import { formatNodeId } from '../transport/address.ts';
import type { Logger } from '../transport/log.ts';

/** Logs an entry. An error's record is left out, because it is the user's data. */
export function logEntry(log: Logger, entry: JournalEntry): void {
  const event = entry.kind;
  if (event === 'replica-joined') {
    const replica = formatNodeId(entry.replica);
    log.info({ event, replica, address: entry.endpoint }, 'Replica joined');
  } else if (event === 'replica-lost') {
    const replica = formatNodeId(entry.replica);
    if (entry.drained) log.info({ event: 'replica-left', replica }, 'Replica left');
    else log.warn({ event, replica }, 'Replica lost');
  } else if (event === 'job-submitted') {
    const { job, name, splits, reduces } = entry.plan;
    log.info({ event, job, jobName: name, maps: splits.length, reduces }, 'Job submitted');
  } else if (event === 'job-rejected') {
    const { job, status, error } = entry;
    log.warn({ event, job, status, code: error?.code, reason: error?.message }, 'Job rejected');
  } else if (event === 'job-outcome' && entry.error !== null) {
    const { code, message: reason } = entry.error;
    log.warn({ event: 'job-failing', job: entry.job, code, reason }, 'Job is failing');
  } else if (event === 'job-ended') {
    log.info({ event, job: entry.job, status: entry.status }, `Job ${entry.status}`);
  } else if ('attempt' in entry) {
    const attempt = { event, job: entry.attempt.job, attempt: attemptName(entry.attempt) };
    if (event === 'attempt-failed') {
      const { code, message: reason, where } = entry.error;
      log.warn({ ...attempt, code, reason, where }, 'Attempt failed');
    } else if (event === 'process-lost') {
      log.warn({ ...attempt, replica: formatNodeId(entry.replica) }, 'Task process crashed');
    } else log.debug(attempt, 'Attempt committed');
  }
}
