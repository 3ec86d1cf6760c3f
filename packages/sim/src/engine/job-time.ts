// Says how much the faults have slowed a program. Its passes run one after the other, so their
// times add up.
import { formatCount, formatSeconds } from '@lisping/core';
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
   * The time of that slowest schedule without its faults, as its replay prints it. Null if the job
   * does not succeed without them.
   */
  readonly slowestFaultFreeMicroseconds: number | null;
  /**
   * The time without faults of the schedules that `baseline` names. Null if the job does not
   * succeed without them, which the swarm's settings can cause.
   */
  readonly faultFreeMicroseconds: number | null;
  /**
   * `mean`: the mean of the first 20 schedules, or of all if there are fewer. `slowest`: the
   * slowest schedule alone, with its own settings, because the swarm draws other settings for each.
   */
  readonly baseline: 'mean' | 'slowest';
}

/**
 * Adds up the times of the passes, for each schedule that has succeeded. Returns null if a pass has
 * no times, since it has never succeeded.
 */
export function programTimes(
  results: readonly Figures[],
): Pick<NonNullable<Figures['jobTimes']>, 'bySchedule' | 'faultFree'> | null {
  const passes = results.flatMap(({ jobTimes }) => jobTimes ?? []);
  const last = passes.at(-1);
  if (last === undefined || passes.length < results.length) return null;
  // A schedule reaches the last pass only if it has succeeded in all earlier ones.
  const times = [...last.bySchedule.keys()].map((schedule): [number, number] => [
    schedule,
    sum(passes.map(({ bySchedule }) => bySchedule.get(schedule) ?? 0)),
  ]);
  const faultFree = sumIfKnown(passes.map((pass) => pass.faultFree));
  return { bySchedule: new Map(times), faultFree };
}

/** Returns the index of the schedule with the longest of the {@link programTimes}, if any. */
export function findSlowestSchedule(results: readonly Figures[]): number | undefined {
  const program = programTimes(results);
  if (program === null) return undefined;
  const [schedule] = [...program.bySchedule].reduce((a, b) => (b[1] > a[1] ? b : a));
  return schedule;
}

/**
 * Summarizes the {@link programTimes}. Returns null if there are none. It runs no schedule, so the
 * slowest one gets no time without faults.
 */
export function sumJobTimes(results: readonly Figures[]): JobTime | null {
  const program = programTimes(results);
  if (program === null) return null;
  const times = [...program.bySchedule.values()];
  return {
    schedules: times.length,
    meanMicroseconds: Math.round(sum(times) / times.length),
    slowestMicroseconds: times.reduce((a, b) => Math.max(a, b)),
    slowestFaultFreeMicroseconds: null,
    faultFreeMicroseconds: program.faultFree,
    baseline: program.faultFree === null ? 'slowest' : 'mean',
  };
}

/** Like {@link sumJobTimes}, but runs the slowest schedule again without its faults. */
export function measureJobTime(results: readonly Figures[]): JobTime | null {
  const time = sumJobTimes(results);
  if (time === null) return null;
  const slowest = findSlowestSchedule(results) ?? 0;
  const own = sumIfKnown(
    results.map(({ jobTimes }) => jobTimes?.timeWithoutFaults(slowest) ?? null),
  );
  return {
    ...time,
    slowestFaultFreeMicroseconds: own,
    faultFreeMicroseconds: time.faultFreeMicroseconds ?? own,
  };
}

/**
 * Returns phrases such as `mean 37.0 s (1.37×)`, `slowest 43.0 s (1.54× its 28.0 s without faults)`
 * and `27.0 s without faults`. If no fault was injected, it leaves out the ratios, which would show
 * only how the seeds differ. In a swarm, only the slowest schedule has a ratio.
 */
export function describeJobTime(
  time: JobTime,
  { schedules, faults }: Pick<SimulationResult, 'schedules' | 'faults'>,
): string[] {
  const { meanMicroseconds, slowestMicroseconds, faultFreeMicroseconds: faultFree } = time;
  const hasFaults = sum(Object.values(faults)) > 0;
  const withRatio = (microseconds: number, base: number | null): string => {
    const seconds = formatSeconds(microseconds, 1);
    if (!hasFaults || base === null) return seconds;
    const of = base === faultFree ? '' : ` its ${formatSeconds(base, 1)} without faults`;
    return `${seconds} (${(microseconds / base).toFixed(2)}×${of})`;
  };
  const isOwn = time.baseline === 'slowest';
  const condition = isOwn ? 'with its settings and no faults' : 'without faults';
  const baseline = faultFree === null ? [] : [`${formatSeconds(faultFree, 1)} ${condition}`];
  if (schedules === 1) return [withRatio(meanMicroseconds, faultFree), ...baseline];
  const label =
    time.schedules < schedules
      ? `mean of the ${formatCount(time.schedules)} that succeeded`
      : 'mean';
  return [
    `${label} ${withRatio(meanMicroseconds, isOwn ? null : faultFree)}`,
    `slowest ${withRatio(slowestMicroseconds, time.slowestFaultFreeMicroseconds)}`,
    ...baseline,
  ];
}

/** Returns the rounded sum, or null if a value is null. */
function sumIfKnown(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length < values.length ? null : Math.round(sum(known));
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}
