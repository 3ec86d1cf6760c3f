/**
 * Measures how long a job takes without faults. The makespan comes from one run, and generated
 * faults are spread over it. The baseline is a mean of several runs, with which a result compares
 * the job's times under faults.
 */
import type { Microseconds } from '@lisping/core/protocol';
import { maxStepDuration, type ClusterConfig } from '../cluster/config.ts';
import { NO_KNOBS, type Knobs } from '../cluster/knobs.ts';
import type { Observer } from '../cluster/protocol.ts';
import { scheduleSeed } from '../kernel/random.ts';
import type { SimulationOptions } from './options.ts';
import type { SimulationResult } from './result.ts';
import type { ScheduleFactory } from './schedule-factory.ts';

/** The seed of the fault-free run that measures the makespan. */
export const MAKESPAN_SEED = 'makespan';
/** The job's time without faults is the mean over the seeds of at most this many schedules. */
const BASELINE_SEEDS = 20;

/** Runs the job without faults, and returns its duration. */
export function measureMakespan(
  factory: ScheduleFactory,
  cluster: ClusterConfig,
  observers: readonly Observer[],
): Microseconds {
  const outcome = factory
    .schedule({ seed: MAKESPAN_SEED, faults: [], knobs: NO_KNOBS })
    .run(observers);
  if (outcome.completions.size > 0) return outcome.completedAt;
  // The job does not finish even without faults. The first schedule will report that.
  return maxStepDuration(cluster.map, 0) + maxStepDuration(cluster.reduce, 0);
}

type BaselineOptions = Pick<SimulationOptions, 'seed' | 'faults' | 'failRate' | 'knobs'>;

/** Measures the job's times without faults on demand, and keeps them. */
export class Baseline {
  private readonly factory: ScheduleFactory;
  private readonly options: BaselineOptions;
  private readonly knobsFor: (seed: string) => Knobs;
  /** The times that have been measured, by schedule. */
  private readonly baselineTimes: (Microseconds | undefined)[] = [];

  /** @param knobsFor Returns the knobs of the schedule with the given seed. */
  constructor(
    factory: ScheduleFactory,
    options: BaselineOptions,
    knobsFor: (seed: string) => Knobs,
  ) {
    this.factory = factory;
    this.options = options;
    this.knobsFor = knobsFor;
  }

  /**
   * Adds the job's time without faults to its times in the first `done` schedules. A schedule's
   * seed decides how long each task takes, so one run without faults could be off by more than the
   * faults cost. The baseline is therefore a mean, over the seeds of the first schedules.
   */
  addTo(bySchedule: ReadonlyMap<number, Microseconds>, done: number): SimulationResult['jobTimes'] {
    if (bySchedule.size === 0) return undefined;
    const { faults, failRate, knobs } = this.options;
    const { baselineTimes } = this;
    const hasFaults = faults !== null || failRate > 0;
    const timeWithoutFaults = (schedule: number): Microseconds | undefined =>
      hasFaults ? (baselineTimes[schedule] ?? this.measure(schedule)) : bySchedule.get(schedule);
    if (typeof knobs === 'function') return { bySchedule, faultFree: null, timeWithoutFaults };
    for (let index = baselineTimes.length; index < Math.min(done, BASELINE_SEEDS); index++)
      baselineTimes.push(timeWithoutFaults(index));
    const times = baselineTimes.filter((time) => time !== undefined);
    if (times.length === 0) return undefined;
    const faultFree = times.reduce((sum, time) => sum + time) / times.length;
    return { bySchedule, faultFree, timeWithoutFaults };
  }

  /** Runs a schedule without its faults. Returns undefined unless the job succeeds. */
  private measure(schedule: number): Microseconds | undefined {
    const seed = scheduleSeed(this.options.seed, schedule);
    const spec = { seed, faults: [], knobs: this.knobsFor(seed) };
    const completion = this.factory.schedule(spec).run([]).completions.get(this.factory.spec.job);
    return completion?.result.status === 'succeeded' ? completion.at : undefined;
  }
}
