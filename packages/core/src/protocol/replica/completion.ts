/**
 * How attempts end on a replica. A finished attempt is reported until the primary acknowledges the
 * report. A killed attempt is stopped and its output is deleted.
 */
import { sameAttempt, type AttemptId, type JobId } from '../ids.ts';
import { without, withItem } from '../lists.ts';
import type { TaskReportAck } from '../messages.ts';
import type { Outcome } from '../plan.ts';
import type { Run } from './run.ts';
import { send, type EndedAttempt, type ReplicaState } from './state.ts';

/** Ends a running attempt and reports its outcome. */
export function finishAttempt(state: ReplicaState, run: Run, outcome: Outcome): void {
  removeRun(state, run);
  state.outputs.close(run.attempt);
  if (outcome.kind !== 'mapped') state.effects.push({ kind: 'abandon', attempt: run.attempt });
  const ended = { attempt: run.attempt, outcome };
  state.ended = withItem(state.ended, ended);
  if (state.membership === 'member') sendReport(state, ended);
}

/** Retransmits the oldest page of unacknowledged reports. */
export function sendReports(state: ReplicaState): void {
  const { ended } = state;
  const count = Math.min(ended.length, state.timing.pageSize);
  for (let i = 0; i < count; i++) {
    const entry = ended[i];
    if (entry !== undefined) sendReport(state, entry);
  }
}

function sendReport(state: ReplicaState, { attempt, outcome }: EndedAttempt): void {
  send(state, {
    kind: 'report',
    epoch: state.epoch,
    incarnation: state.options.incarnation,
    attempt,
    outcome,
  });
}

/**
 * Slides the window of retransmitted reports: when one is acknowledged, sends the first report
 * beyond the window. The primary cannot detect lost assignments while the heartbeat's list of ended
 * attempts is truncated, so a backlog should drain at one page per round trip, not per heartbeat.
 */
function reportNext(state: ReplicaState, acked: AttemptId): void {
  const { ended } = state;
  const { pageSize } = state.timing;
  const next = ended[pageSize];
  if (next === undefined || state.membership !== 'member') return;
  if (ended.slice(0, pageSize).some(({ attempt }) => sameAttempt(attempt, acked)))
    sendReport(state, next);
}

/** Stops retransmitting a report, and deletes the attempt's output if the report was rejected. */
export function onReportAck(state: ReplicaState, { attempt, verdict }: TaskReportAck): void {
  reportNext(state, attempt);
  if (!removeEnded(state, attempt)) return;
  if (verdict === 'accepted') state.outputs.acknowledge(attempt);
  else discard(state, attempt);
}

/** Stops an attempt, deletes its output, and prevents a late assignment from starting it. */
export function killAttempt(state: ReplicaState, attempt: AttemptId): void {
  const run = state.runs.find((other) => sameAttempt(other.attempt, attempt));
  if (run !== undefined) {
    removeRun(state, run);
    state.effects.push({ kind: 'abandon', attempt });
  }
  removeEnded(state, attempt);
  discard(state, attempt);
  state.outputs.close(attempt);
}

/** Stops all attempts of an ended job and deletes its map outputs. */
export function dropJob(state: ReplicaState, job: JobId): void {
  for (const run of state.runs) if (run.attempt.job === job) killAttempt(state, run.attempt);
  state.ended = state.ended.filter((ended) => ended.attempt.job !== job);
  for (const attempt of state.outputs.dropJob(job)) {
    state.effects.push({ kind: 'discard', attempt });
  }
}

function discard(state: ReplicaState, attempt: AttemptId): void {
  if (state.outputs.remove(attempt)) state.effects.push({ kind: 'discard', attempt });
}

/** Removes an unacknowledged report. Returns false if there was none. */
function removeEnded(state: ReplicaState, attempt: AttemptId): boolean {
  const ended = state.ended.find((other) => sameAttempt(other.attempt, attempt));
  if (ended === undefined) return false;
  state.ended = without(state.ended, ended);
  return true;
}

function removeRun(state: ReplicaState, run: Run): void {
  state.runs = without(state.runs, run);
  state.pending = state.pending.filter((pending) => pending.run !== run);
}
