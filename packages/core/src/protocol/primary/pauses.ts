/**
 * Keeps a pause of the primary out of the durations that it measures. The primary cannot tell a
 * pause from a forward jump of its clock, and has observed nothing in either case.
 *
 * For example, a replica fails to reach a source at 8 s, and the clock jumps by 600 s. Moving that
 * time to 608 s keeps the failure as evidence, where it would otherwise have expired.
 */
import type { Microseconds } from '../ids.ts';
import type { Job, PrimaryState } from './state.ts';

/** Moves the start of each running measurement forward by the length of a pause. */
export function discountPause(state: PrimaryState, pause: Microseconds): void {
  for (const job of state.jobs) {
    shiftFailures(job, pause);
    shiftAttempts(job, pause);
  }
  for (const { unreachable } of state.replicas.values()) {
    for (const [source, failedAt] of unreachable ?? []) unreachable?.set(source, failedAt + pause);
  }
  // A cleanup must wait for delayed store operations, which a clock jump does not speed up.
  for (const cleanup of state.cleanups) cleanup.at += pause;
}

/** Shifts the times since which a job's attempts have been unable to run or to fetch. */
function shiftFailures(job: Job, pause: Microseconds): void {
  if (job.outage !== null) job.outage.since += pause;
  if (job.stall !== null) job.stall.startedAt += pause;
  for (const live of job.running.reduce) {
    if (live.failingSince !== null) live.failingSince += pause;
  }
}

/**
 * Shifts the times that speculation uses. Otherwise every running attempt would count as a
 * straggler, and its duration would then raise the mean so far that no real straggler does.
 */
function shiftAttempts(job: Job, pause: Microseconds): void {
  job.mapsAvailableAt += pause;
  for (const live of [...job.running.map, ...job.running.reduce]) {
    live.startedAt += pause;
    live.progress.advancedAt += pause;
  }
}
