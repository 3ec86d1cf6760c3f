// The sentence on which the report of a passed simulation opens: what the faults did and cost.
import { formatCount, formatSeconds, plural } from '@lisping/core';
import type { SimReply } from '@lisping/sim/engine';
import { describeFaultCost, type EncodedRun } from '@lisping/sim/report';

type Figures = Pick<SimReply, 'schedules' | 'faults' | 'cancelled' | 'failedJobs' | 'jobTime'>;

/**
 * Returns a sentence such as `5 crashes cost 8 attempts, and the job took 37.0 s, or 1.48× its
 * 25.0 s without faults.` Lost work is known only for `runs`, which the page draws. If they are
 * only some of the schedules or rounds, it gets a sentence of its own.
 */
export function simHeadline(
  figures: Figures,
  runs: readonly Pick<EncodedRun, 'faults' | 'losses'>[],
): string {
  const { schedules, faults } = figures;
  const count = Object.values(faults).reduce((a, b) => a + b, 0);
  const scope = schedules === 1 ? '' : ` in ${plural(schedules, 'schedule')}`;
  if (count === 0) return `No fault was injected${scope}, and the job ${describeEnd(figures)}.`;

  const end = `and the job ${describeEnd(figures)}${describeSlowdown(figures)}`;
  const cost = describeFaultCost(runs);
  const isAllDrawn = schedules === 1 && runs.flatMap((run) => run.faults).length === count;
  if (isAllDrawn) return `${cost}, ${end}.`;
  const injected = plural(count, 'fault was', 'faults were');
  return `${injected} injected${scope}, ${end}. In the Timeline, ${cost}.`;
}

/** Returns the words that compare the job's time with its time without faults, if it has one. */
function describeSlowdown({ schedules, jobTime }: Figures): string {
  if (jobTime === null) return '';
  const { meanMicroseconds, slowestMicroseconds, faultFreeMicroseconds, baseline } = jobTime;
  if (faultFreeMicroseconds === null) return '';
  const compare = (microseconds: number): string =>
    `or ${(microseconds / faultFreeMicroseconds).toFixed(2)}× its ${formatSeconds(faultFreeMicroseconds, 1)}`;
  if (baseline === 'mean') return `, ${compare(meanMicroseconds)} without faults`;
  const slowest =
    schedules === 1 ? '' : `. The slowest took ${formatSeconds(slowestMicroseconds, 1)}`;
  return `${slowest}, ${compare(slowestMicroseconds)} with the same settings and no faults`;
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
