// Reads the progress and counters of a MapReduce job. The application master serves them while the
// job runs, through the ResourceManager's proxy, and the history server afterward.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, LispingError } from '@lisping/core';
import { sessionPrincipal } from '@lisping/storage/hdfs';
import * as v from 'valibot';
import { PROGRESS_COUNTER } from '../streaming/reporter.ts';
import { listOf } from './list-of.ts';
import type { Application } from './resource-manager.ts';
import { request, errorText, parseResponse, type RestResponse, type Service } from './rest.ts';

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

/** A Hadoop counter. */
export interface JobCounter {
  readonly group: string;
  readonly name: string;
  readonly total: number;
  readonly map: number;
  readonly reduce: number;
}

/** A server that implements the MapReduce REST API. */
export interface JobSource {
  readonly service: Service;
  /** The path prefix before `/jobs`. */
  readonly path: string;
}

/** Converts `application_T_N` to `job_T_N`. */
export function jobIdOf(application: string): string {
  return application.replace(/^application_/, 'job_');
}

/** The source for a running job: its application master. */
export function runningJob(resourceManager: Service, application: string): JobSource {
  const path = `/proxy/${application}/ws/v1/mapreduce`;
  return { service: { ...resourceManager, name: 'application master' }, path };
}

/** The source for a finished job: the history server. */
export function endedJob(historyServer: Service): JobSource {
  return { service: historyServer, path: '/ws/v1/history/mapreduce' };
}

export function historyServerAt(url: string, user: string): Service {
  const property = `mapreduce.jobhistory.webapp.${url.startsWith('https:') ? 'https.' : ''}address`;
  const unreachableHint = `Start it on that host with \`mapred --daemon start historyserver\` (in Hadoop 2, \`mr-jobhistory-daemon.sh start historyserver\`). If it runs elsewhere, pass --property ${property}=HOST:PORT.`;
  return { name: 'history server', url, user, unreachableHint };
}

/**
 * Logs in to the history server of a cluster with Kerberos. Call it before a job starts: the user's
 * ticket may expire before the job's counters are read, and a login outlasts the ticket.
 */
export async function logInToHistoryServer(historyServer: Service): Promise<void> {
  if (sessionPrincipal() === null) return;
  try {
    await request(historyServer, { path: '/ws/v1/history/info' });
  } catch (error) {
    if (!isLispingError(error)) throw error; // a job can run without a history server
  }
}

/**
 * How long to wait for a job to appear in the history server. The history server learns of a job
 * only after its application master has exited.
 */
const KNOWN_WITHIN_MS = 10_000;
const POLL_MS = 200;
/**
 * The most map tasks for which the progress of running tasks is fetched. With more, the number of
 * finished tasks shows the progress well, and summing the counters takes long.
 */
const DETAILED_MAPS_MAX = 100;

/** Repeats a history server request until it returns a result. Returns null on timeout. */
export async function pollHistory<T>(fetchResult: () => Promise<T | null>): Promise<T | null> {
  const until = performance.now() + KNOWN_WITHIN_MS;
  for (;;) {
    const response = await fetchResult();
    if (response !== null || performance.now() > until) return response;
    await sleep(POLL_MS);
  }
}

/** How an application stands or has ended. */
export type Status = Pick<Application, 'state' | 'finalStatus' | 'diagnostics'>;

/**
 * Returns how a job has ended, in the ResourceManager's terms, or null if the history server does
 * not know that. Source: "Job API" in Hadoop's HistoryServerRest.md.
 *
 * @throws LISPING_E_YARN for any other response without a job.
 */
export async function fetchEnding(historyServer: Service, job: string): Promise<Status | null> {
  const response = await requestJob(endedJob(historyServer), job, '');
  if (response.status === 404) return null;
  const found = parseResponse(ENDED_JOB, response);
  if (found === null) {
    const message = `Cannot get the job's state from the history server: HTTP ${response.status} ${errorText(response)}`;
    throw new LispingError('LISPING_E_YARN', message.trim());
  }
  const { state, diagnostics } = found.job;
  return { state: 'FINISHED', finalStatus: state === 'ERROR' ? 'FAILED' : state, diagnostics };
}

/** Returns null if the source does not know the job. */
export async function fetchProgress(source: JobSource, job: string): Promise<JobProgress | null> {
  const found = parseResponse(JOB, await requestJob(source, job, ''));
  if (found === null) return null;
  const { mapsCompleted, mapsTotal, mapsRunning, mapProgress } = found.job;
  const { reducesCompleted, reducesTotal, reduceProgress } = found.job;
  let mapPercent = 0;
  if (mapsRunning > 0 && mapsTotal <= DETAILED_MAPS_MAX) {
    const percentRead = await fetchPercentRead(source, job);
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
async function fetchPercentRead(source: JobSource, job: string): Promise<number | undefined> {
  const counters = (await fetchCounters(source, job)) ?? [];
  const { group, name } = PROGRESS_COUNTER;
  return counters.find((each) => each.group === group && each.name === name)?.total;
}

function taskProgress(done: number, total: number, percent: number): TaskProgress {
  const finished = total === 0 ? 1 : done / total;
  return { done, total, fraction: Math.min(1, Math.max(finished, percent / 100)) };
}

/**
 * Returns null if the source does not know the job.
 *
 * @throws LISPING_E_YARN for any other response without counters.
 */
export async function fetchCounters(source: JobSource, job: string): Promise<JobCounter[] | null> {
  const response = await requestJob(source, job, '/counters');
  const found = parseResponse(COUNTERS, response);
  if (found === null) {
    if (response.status === 404) return null;
    const message = `Cannot get counters from the ${source.service.name}: HTTP ${response.status} ${errorText(response)}`;
    throw new LispingError('LISPING_E_YARN', message);
  }
  return found.jobCounters.counterGroup.flatMap(({ counterGroupName, counter }) =>
    counter.map((each) => ({
      group: counterGroupName,
      name: each.name,
      total: each.totalCounterValue,
      map: each.mapCounterValue,
      reduce: each.reduceCounterValue,
    })),
  );
}

async function requestJob(
  { service, path }: JobSource,
  job: string,
  what: string,
): Promise<RestResponse> {
  return await request(service, { path: `${path}/jobs/${job}${what}` });
}

const JOB = v.object({
  job: v.object({
    mapsCompleted: v.number(),
    mapsTotal: v.number(),
    reducesCompleted: v.number(),
    reducesTotal: v.number(),
    // Only an application master has these. Progress is in percent.
    mapsRunning: v.optional(v.number(), 0),
    mapProgress: v.optional(v.number(), 0),
    reduceProgress: v.optional(v.number(), 0),
  }),
});

const ENDED_JOB = v.object({
  job: v.object({
    state: v.picklist(['SUCCEEDED', 'FAILED', 'KILLED', 'ERROR']),
    diagnostics: v.nullish(v.string(), ''),
  }),
});

const COUNTERS = v.object({
  jobCounters: v.object({
    // A failed job has no counter groups.
    counterGroup: v.optional(
      listOf(
        v.object({
          counterGroupName: v.string(),
          counter: listOf(
            v.object({
              name: v.string(),
              totalCounterValue: v.number(),
              mapCounterValue: v.number(),
              reduceCounterValue: v.number(),
            }),
          ),
        }),
      ),
      [],
    ),
  }),
});
