/**
 * Compacts the journal. A checkpoint is the shortest list of entries whose replay rebuilds the
 * primary's journaled state. It is the inverse of apply.ts, and has to change with that file.
 */
import type { JournalEntry } from '../journal-entries.ts';
import type { Job, PrimaryState, Task } from './state.ts';

/** Returns the entries with which a journal file begins. */
export function checkpointOf(state: PrimaryState): JournalEntry[] {
  const entries: JournalEntry[] = [];
  for (const { id, inJournal, endpoint } of state.replicas.values()) {
    if (inJournal) entries.push({ kind: 'replica-joined', replica: id, endpoint });
  }
  for (const job of state.jobs) addJob(entries, job);
  entries.unshift({
    kind: 'checkpoint',
    entries: entries.length,
    forgottenJobs: state.forgottenJobs,
    endedJobs: [...state.ended],
    cleanups: [...state.pendingCleanups.values()],
  });
  return entries;
}

function addJob(entries: JournalEntry[], job: Job): void {
  const { plan, client, status, error } = job;
  entries.push({ kind: 'job-submitted', plan, client });
  for (const task of job.maps) addTask(entries, task);
  for (const task of job.reduces) addTask(entries, task);
  if (status === 'succeeding' || status === 'failing' || status === 'cancelling') {
    entries.push({ kind: 'job-outcome', job: plan.job, outcome: status, error });
  }
}

function addTask(entries: JournalEntry[], task: Task): void {
  const { canonical, committed, error } = task;
  // Only the latest error is ever reported, so it stands in for the earlier ones.
  if (error !== null) {
    for (const attempt of task.failures) entries.push({ kind: 'attempt-failed', attempt, error });
  }
  entries.push(...task.processesLost);
  if (canonical !== null) {
    const { checksumsDigest: _derived, ...output } = canonical;
    entries.push({ kind: 'map-committed', ...output });
  }
  if (committed !== null) entries.push({ kind: 'part-committed', ...committed });
}
