// The sentence on which the report of a passed simulation opens: what the faults did and cost.
import { formatCount, formatSeconds, plural } from '@lisping/core';
import type { SimReply } from '@lisping/sim/engine';

type Figures = Pick<
  SimReply,
  'schedules' | 'faults' | 'endedAttempts' | 'cancelled' | 'failedJobs' | 'jobTime'
>;

/**
 * Returns a sentence such as `5 crashes ended 8 running attempts, and the job took 37.0 s, or 1.48×
 * its 25.0 s without faults.`
 */
export function simHeadline(figures: Figures): string {
  const { schedules, faults } = figures;
  const count = Object.values(faults).reduce((a, b) => a + b, 0);
  const scope = schedules === 1 ? '' : ` in ${plural(schedules, 'schedule')}`;
  if (count === 0) return `No fault was injected${scope}, and the job ${describeEnd(figures)}.`;

  const { endedAttempts, jobTime } = figures;
  const areCrashes = faults['crash'] === count;
  const injected = areCrashes ? plural(count, 'crash', 'crashes') : plural(count, 'fault');
  let effect = `${scope} ended ${plural(endedAttempts, 'running attempt')}`;
  // A fault such as a partition costs time, and has attempts killed, although it ends none itself.
  if (endedAttempts === 0 && areCrashes) effect = `${scope} ended no running attempt`;
  else if (endedAttempts === 0) effect = ` ${count === 1 ? 'was' : 'were'} injected${scope}`;
  const statement = `${injected}${effect}, and the job ${describeEnd(figures)}`;
  if (jobTime === null) return `${statement}.`;
  const { meanMicroseconds, slowestMicroseconds, faultFreeMicroseconds, baseline } = jobTime;
  if (faultFreeMicroseconds === null) return `${statement}.`;
  const compare = (microseconds: number): string =>
    `or ${(microseconds / faultFreeMicroseconds).toFixed(2)}× its ${formatSeconds(faultFreeMicroseconds, 1)}`;
  if (baseline === 'mean') return `${statement}, ${compare(meanMicroseconds)} without faults.`;
  const slowest =
    schedules === 1 ? '' : `. The slowest took ${formatSeconds(slowestMicroseconds, 1)}`;
  return `${statement}${slowest}, ${compare(slowestMicroseconds)} with the same settings and no faults.`;
}

/** Returns the words after `the job`, such as `took 37.0 s on average`. */
function describeEnd({ schedules, cancelled, failedJobs, jobTime }: Figures): string {
  const succeeded = schedules - cancelled - failedJobs;
  if (schedules === 1) {
    if (cancelled > 0) return 'was canceled';
    if (failedJobs > 0) return 'failed, as expected';
    return jobTime === null ? 'succeeded' : `took ${formatSeconds(jobTime.meanMicroseconds, 1)}`;
  }
  const successes = `succeeded in ${succeeded === 0 ? 'none' : formatCount(succeeded)} of the schedules`;
  if (jobTime === null) return successes;
  const took = `took ${formatSeconds(jobTime.meanMicroseconds, 1)} on average`;
  return succeeded === schedules ? took : `${successes}, where it ${took}`;
}
