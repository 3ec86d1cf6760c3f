/** Describes a run that is stuck: the limit that it has reached, and the work that remains. */
import { formatCount } from '@lisping/core';
import type { RemainingWork } from './deadline.ts';

interface StuckRun {
  readonly events: number;
  readonly maxEvents: number;
  readonly jobs: number;
  readonly completedJobs: number;
  readonly remaining: RemainingWork;
  /** The names of the primaries that are up. */
  readonly primaries: readonly string[];
}

export function diagnose(run: StuckRun): string {
  const { maps, reduces, slots } = run.remaining;
  return (
    `${describeWait(run)}. Remaining maps: ${maps}, remaining reduces: ${reduces}, ` +
    `live slots: ${slots}, live primaries: ${run.primaries.join(', ') || 'none'}`
  );
}

function describeWait({ events, maxEvents, jobs, completedJobs }: StuckRun): string {
  if (events >= maxEvents)
    return `The run reached its limit of ${formatCount(events)} events, which suggests a livelock`;
  if (completedJobs === jobs) return 'The cluster did not finish cleaning up';
  if (jobs === 1) return 'The job did not finish in time';
  return `Only ${completedJobs} of ${jobs} jobs finished in time`;
}
