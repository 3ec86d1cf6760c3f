/**
 * Fails a job if the fetches of one of its reduces keep failing. The remedies of fetch-failures.ts
 * move maps and reduces between replicas, which never ends if too few of the replicas can reach
 * each other.
 *
 * A successful fetch is no sign of progress, because a reduce that has moved fetches the same
 * segments again. Progress is a reduce that has more segments than any of its earlier attempts had.
 *
 * The first repair of a map's output does not count toward the timeout either. Suppose that one
 * corrupt disk holds 50 outputs. The reduces find them a page at a time, which can take long, but
 * each re-run leaves one damaged output fewer. A map that is damaged a second time does count.
 */
import type { Microseconds } from '../ids.ts';
import type { FetchFailure } from '../messages.ts';
import { SHUFFLE_SHARE, type TaskError } from '../plan.ts';
import { proposeOutcome } from './commit.ts';
import type { LiveAttempt, PrimaryState, ReplicaRecord, ShuffleStall, Task } from './state.ts';
import { describeFailingSources } from './wait-reason.ts';

/**
 * The time between two reports counts in full if the reducer was retrying one source, and fetched
 * nothing else. Otherwise it counts for at most this fraction of the timeout, so that two failures
 * cannot fail a job whose maps take long to run again, or whose segments take long to fetch.
 */
const MAX_GAP_FRACTION = 1 / 4;

/** Ends the stall of a reduce if it has all its segments, or more than ever before. */
export function recordShuffleProgress(task: Task, progress: number): void {
  const shuffled = Math.min(progress, SHUFFLE_SHARE);
  if (shuffled < SHUFFLE_SHARE && shuffled <= task.bestShuffleProgress) return;
  task.bestShuffleProgress = shuffled;
  task.job.shuffleStalls.delete(task);
}

/**
 * Records a failed fetch, and fails the job if the stall has lasted for the shuffle timeout.
 *
 * @param isFirstRepair The remedy is the first re-run of the listed maps for a damaged output.
 */
export function recordFailedFetch(
  state: PrimaryState,
  now: Microseconds,
  { task, advancedAt }: LiveAttempt,
  source: ReplicaRecord,
  { problem, failures }: FetchFailure,
  isFirstRepair: boolean,
): void {
  const { shuffleTimeout } = state.timing;
  const { job } = task;
  const stall = job.shuffleStalls.get(task) ?? {
    startedAt: now,
    duration: 0,
    reportedAt: now,
    problem,
    sources: [],
  };
  job.shuffleStalls.set(task, stall);
  const gap = isFirstRepair ? 0 : Math.max(0, now - stall.reportedAt);
  // An attempt that has advanced since the last report has fetched other segments in the gap.
  const wasOnlyRetrying = failures > 1 && advancedAt <= stall.reportedAt;
  stall.duration += wasOnlyRetrying ? gap : Math.min(gap, shuffleTimeout * MAX_GAP_FRACTION);
  stall.reportedAt = now;
  if (problem !== stall.problem) stall.sources = [];
  stall.problem = problem;
  if (!stall.sources.includes(source.endpoint)) stall.sources.push(source.endpoint);
  if (stall.duration >= shuffleTimeout)
    proposeOutcome(state, job, 'failing', stallError(task, stall));
}

function stallError({ job, index }: Task, stall: ShuffleStall): TaskError {
  const seconds = Math.floor((stall.reportedAt - stall.startedAt) / 1_000_000);
  const message = `The shuffle of reduce task ${index} has made no progress for ${seconds} s. ${describeFailingSources(job, stall.problem)}`;
  const code = 'LISPING_E_SHUFFLE_STALLED';
  if (stall.problem === 'unreachable') return { code, message };
  const hint =
    'Check the disks and the memory of the replicas, and that nothing else deletes files in their --data-dir.';
  return { code, message, hint };
}
