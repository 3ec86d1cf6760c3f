// Reads the progress of a running MapReduce job. The application master serves it through the
// ResourceManager's proxy.
import * as v from 'valibot';
import { PROGRESS_COUNTER } from '../streaming/reporter.ts';
import { listOf } from './list-of.ts';
import type { Application } from './resource-manager.ts';
import { request, parseResponse, type RestResponse, type Service } from './rest.ts';

/** How far the two phases of a job have come. */
export interface JobProgress {
  readonly maps: TaskProgress;
  readonly reduces: TaskProgress;
}

interface TaskProgress {
  readonly done: number;
  readonly total: number;
  /** The part of the phase that is done, from 0 to 1, including the work of running tasks. */
  readonly fraction: number;
}

/** Converts `application_T_N` to `job_T_N`. */
export function jobIdOf(application: string): string {
  return application.replace(/^application_/, 'job_');
}

/**
 * The most map tasks for which the progress of running tasks is fetched. With more, the number of
 * finished tasks shows the progress well, and summing the counters takes long.
 */
const DETAILED_MAPS_MAX = 100;

/** How an application stands or has ended. */
export type Status = Pick<Application, 'state' | 'finalStatus' | 'diagnostics'>;

/** Returns null if the application master does not answer for the job. */
export async function fetchProgress(
  resourceManager: Service,
  application: string,
): Promise<JobProgress | null> {
  const requestJob = (what: string): Promise<RestResponse> =>
    request(
      { ...resourceManager, name: 'application master' },
      { path: `/proxy/${application}/ws/v1/mapreduce/jobs/${jobIdOf(application)}${what}` },
    );
  const found = parseResponse(JOB, await requestJob(''));
  if (found === null) return null;
  const { mapsCompleted, mapsTotal, mapsRunning, mapProgress } = found.job;
  const { reducesCompleted, reducesTotal, reduceProgress } = found.job;
  let mapPercent = 0;
  if (mapsRunning > 0 && mapsTotal <= DETAILED_MAPS_MAX) {
    const percentRead = findPercentRead(await requestJob('/counters'));
    mapPercent = percentRead === undefined ? mapProgress : percentRead / mapsTotal;
  }
  return {
    maps: taskProgress(mapsCompleted, mapsTotal, mapPercent),
    reduces: taskProgress(reducesCompleted, reducesTotal, reduceProgress),
  };
}

/**
 * Returns the sum of `PROGRESS_COUNTER`, or undefined if Hadoop reads the splits for the mappers.
 */
function findPercentRead(response: RestResponse): number | undefined {
  return parseResponse(COUNTERS, response)
    ?.jobCounters.counterGroup.find((each) => each.counterGroupName === PROGRESS_COUNTER.group)
    ?.counter.find(({ name }) => name === PROGRESS_COUNTER.name)?.totalCounterValue;
}

function taskProgress(done: number, total: number, percent: number): TaskProgress {
  const finished = total === 0 ? 1 : done / total;
  return { done, total, fraction: Math.min(1, Math.max(finished, percent / 100)) };
}

const JOB = v.object({
  job: v.object({
    mapsCompleted: v.number(),
    mapsTotal: v.number(),
    reducesCompleted: v.number(),
    reducesTotal: v.number(),
    // Progress is in percent.
    mapsRunning: v.optional(v.number(), 0),
    mapProgress: v.optional(v.number(), 0),
    reduceProgress: v.optional(v.number(), 0),
  }),
});

const COUNTER_GROUP = v.object({
  counterGroupName: v.string(),
  counter: listOf(v.object({ name: v.string(), totalCounterValue: v.number() })),
});
const COUNTERS = v.object({
  jobCounters: v.object({ counterGroup: v.optional(listOf(COUNTER_GROUP), []) }),
});
