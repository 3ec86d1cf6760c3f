// Explains the schedules that have passed although their job has failed, because a fault such as a
// full disk left it no other way.
import type { ErrorReport } from '@lisping/core';
import type { Check } from '@lisping/sim';

/** The schedules in which one pass has failed as its faults demand. */
export interface ExpectedFailure {
  /** The index of the pass. */
  readonly pass: number;
  /** The number of schedules. For a pass in a loop, that is the sum over its rounds. */
  readonly count: number;
  /** The number of the schedule that `error` comes from, counted from 1. */
  readonly schedule: number;
  /** The job's error in that schedule. Its code says which fault has caused it. */
  readonly error: Pick<ErrorReport, 'code' | 'message'>;
}

/**
 * Rewords the check of the job's deadline for a simulation in which faults have stopped the job. A
 * reader would take "finishes" to mean that the job has succeeded in every schedule.
 */
export function allowForStops(check: Check): Check {
  if (check.name !== 'finished-in-time' || !check.ok) return check;
  return { ...check, title: 'The job ends in time, even if a fault stops it' };
}
