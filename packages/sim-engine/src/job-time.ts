// Says how much the faults have slowed a program. Its passes run one after the other, so their
// times add up.
import { formatCount } from '@lisping/core';
import type { Figures, SimulationResult } from '@lisping/sim';

/** The simulated time from the start of a program to its success, over all its passes. */
export interface JobTime {
  /** The number of schedules in which the program has succeeded. The others have no time. */
  readonly schedules: number;
  /** The mean of those schedules. With one schedule, this is the time of the job. */
  readonly meanMicroseconds: number;
  /** The longest of them. */
  readonly slowestMicroseconds: number;
  /**
   * The mean time of the first 20 schedules, or of all if there are fewer, without their faults.
   */
  readonly faultFreeMicroseconds: number;
}

/**
 * Adds up the times of the passes, for each schedule that has succeeded. Returns null if a pass has
 * no times, since it has never succeeded.
 */
export function programTimes(results: readonly Figures[]): NonNullable<Figures['jobTimes']> | null {
  const passes = results.flatMap(({ jobTimes }) => jobTimes ?? []);
  const last = passes.at(-1);
  if (last === undefined || passes.length < results.length) return null;
  // A schedule reaches the last pass only if it has succeeded in all earlier ones.
  const times = [...last.bySchedule.keys()].map((schedule): [number, number] => [
    schedule,
    sum(passes.map(({ bySchedule }) => bySchedule.get(schedule) ?? 0)),
  ]);
  const faultFree = Math.round(sum(passes.map((pass) => pass.faultFree)));
  return { bySchedule: new Map(times), faultFree };
}

/** Returns the index of the schedule with the longest of the {@link programTimes}, if any. */
export function findSlowestSchedule(results: readonly Figures[]): number | undefined {
  const program = programTimes(results);
  if (program === null) return undefined;
  const [schedule] = [...program.bySchedule].reduce((a, b) => (b[1] > a[1] ? b : a));
  return schedule;
}

/** Summarizes the {@link programTimes}. Returns null if there are none. */
export function sumJobTimes(results: readonly Figures[]): JobTime | null {
  const program = programTimes(results);
  if (program === null) return null;
  const times = [...program.bySchedule.values()];
  return {
    schedules: times.length,
    meanMicroseconds: Math.round(sum(times) / times.length),
    slowestMicroseconds: times.reduce((a, b) => Math.max(a, b)),
    faultFreeMicroseconds: program.faultFree,
  };
}

/**
 * Returns phrases such as `mean 37.0 s (1.37×)`, `slowest 43.0 s (1.59×)` and
 * `27.0 s without faults`. If no fault was injected, it leaves out the ratios, which would show
 * only how the seeds differ.
 */
export function describeJobTime(
  time: JobTime,
  { schedules, faults }: Pick<SimulationResult, 'schedules' | 'faults'>,
): string[] {
  const hasFaults = sum(Object.values(faults)) > 0;
  const describe = (microseconds: number): string => {
    const ratio = (microseconds / time.faultFreeMicroseconds).toFixed(2);
    return hasFaults ? `${seconds(microseconds)} (${ratio}×)` : seconds(microseconds);
  };
  const mean = describe(time.meanMicroseconds);
  const baseline = `${seconds(time.faultFreeMicroseconds)} without faults`;
  if (schedules === 1) return [mean, baseline];
  const label =
    time.schedules < schedules
      ? `mean of the ${formatCount(time.schedules)} that succeeded`
      : 'mean';
  return [`${label} ${mean}`, `slowest ${describe(time.slowestMicroseconds)}`, baseline];
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}

/** Formats a simulated time, as in `27.0 s`. */
export function seconds(microseconds: number): string {
  return `${(microseconds / 1e6).toFixed(1)} s`;
}
