// Runs one pass of a job on the cluster, over HTTP or through the `hadoop` command.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, LispingError, type InputFile } from '@lisping/core';
import type { Hdfs } from '../hdfs/hdfs.ts';
import type { HdfsOptions } from '../hdfs/options.ts';
import { getApplicationToken } from '../security/application-token.ts';
import { cancelToken } from '../security/delegation-token.ts';
import {
  fetchCounters,
  endedJob,
  historyServerAt,
  jobIdOf,
  pollHistory,
  type JobProgress,
} from '../yarn/mapreduce-job.ts';
import type { Application, NewApplication, ResourceManager } from '../yarn/resource-manager.ts';
import type { Service } from '../yarn/rest.ts';
import { waitForContainerExit } from '../yarn/running-container.ts';
import {
  killWithRetry,
  waitUntilEnded,
  killedError,
  rejectedError,
  type TrackedApplication,
} from './http/poll.ts';
import { submitThroughCommand } from './cli/hadoop-command.ts';
import { submitApplication } from './http/submit-application.ts';
import type { HadoopCounter } from './output/counters.ts';
import type { CommandRoute, HttpRoute } from './route.ts';
import { prepareSubmission, stagingDirectory } from './http/prepare.ts';
import { countMaps, type StreamingJob } from './streaming-job.ts';

export interface RunningPass {
  /** Resolves when the job succeeds; to null if its counters are unavailable. */
  readonly counters: Promise<readonly HadoopCounter[] | null>;
  /** Whether the job was submitted and is not known to have ended. */
  mayRun(): boolean;
  /** Kills the job, which makes `counters` reject. */
  kill(): Promise<void>;
}

/** Progress callbacks of a pass. */
interface PassEvents {
  readonly onSubmitted: (application: string) => void;
  readonly onAccepted: (application: string) => void;
  readonly onTasks: (of: 'map' | 'reduce', done: number, total: number) => void;
}

export interface PassOptions {
  readonly job: StreamingJob;
  readonly hdfs: Hdfs;
  /** The options of `hdfs`. */
  readonly hdfsOptions: HdfsOptions;
  readonly user: string;
  readonly files: readonly InputFile[];
  /** The HDFS paths and patterns that expand to `files`. */
  readonly inputs: readonly string[];
  readonly events: PassEvents;
}

export function runThroughCommand(
  { command, cluster }: CommandRoute,
  options: PassOptions,
): RunningPass {
  const { job, hdfs, user, files, inputs, events } = options;
  let accepted: string | null = null;
  const running = submitThroughCommand(command, {
    job,
    inputs,
    fileSystem: cluster.fileSystem,
    inputBytes: files.reduce((sum, { size }) => sum + size, 0),
    maps: countMaps(job, files),
    onSubmitted: events.onSubmitted,
    onAccepted: (application) => {
      accepted = application;
      events.onAccepted(application);
    },
    onProgress: (map, reduce) =>
      map < 100 ? events.onTasks('map', map, 100) : events.onTasks('reduce', reduce, 100),
  });
  const kill = async (): Promise<void> => {
    await running.kill();
    if (accepted !== null) await deleteUntilGone(hdfs, stagingDirectory(cluster, user, accepted));
  };
  return { ...running, kill };
}

export function runOverHttp(
  route: HttpRoute,
  application: NewApplication,
  options: PassOptions,
): RunningPass {
  const { job, hdfs, hdfsOptions, user, files, events } = options;
  const { resourceManager, cluster, configuration } = route;
  const staging = stagingDirectory(cluster, user, application.id);
  const tracked: TrackedApplication = {
    resourceManager,
    application: application.id,
    onProgress: (progress) => reportProgress(progress, events),
  };
  let isSubmitted = false;
  let ended = false;
  let killed = false;
  let hasStarted = false;
  const kill = async (): Promise<void> => {
    killed = true;
    if (isSubmitted) await killWithRetry(tracked, () => ended);
  };
  const follow = async (submission: object): Promise<Application> => {
    isSubmitted = true; // from here on the job may be running, even if the request seems to fail
    events.onSubmitted(application.id);
    const first = await submitApplication(tracked, submission, {
      isRecoverable: route.configuration.get('yarn.resourcemanager.recovery.enabled') === 'true',
      isKilled: () => killed,
      onReceived: async () => {
        if (killed) await kill();
      },
    });
    ended = isLispingError(first) || first.state === 'FAILED' || first.state === 'KILLED';
    hasStarted = !ended;
    if (isLispingError(first)) throw first;
    if (first.state === 'FAILED') throw rejectedError(application.id, first.diagnostics);
    events.onAccepted(application.id);
    const last = await waitUntilEnded(tracked);
    ended = true;
    return last;
  };
  const run = async (token: string | null): Promise<readonly HadoopCounter[] | null> => {
    const submission = await prepareSubmission({
      job,
      inputs: files,
      hdfs,
      cluster,
      user,
      application,
      token,
    });
    try {
      ended = killed;
      if (killed)
        throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted before the job was submitted');
      const last = await follow(submission);
      if (last.state === 'KILLED') {
        await waitForMasterExit(resourceManager, application.id);
        await deleteUntilGone(hdfs, staging);
      }
      return await outcomeOf(historyServerAt(cluster.historyServer, user), application.id, last);
    } finally {
      // The application master deletes the staging directory, unless it was killed or never
      // started.
      if (ended) await hdfs.delete(staging, { recursive: true }).catch(() => false);
    }
  };
  const mayRun = (): boolean => isSubmitted && !ended;
  const runWithToken = async (): Promise<readonly HadoopCounter[] | null> => {
    const { url } = resourceManager.service;
    const token = await getApplicationToken(hdfsOptions, configuration, url);
    try {
      return await run(token);
    } finally {
      // YARN cancels the token of an application that it has started, after aggregating the logs.
      if (token !== null && !hasStarted && !mayRun()) await cancelToken(hdfsOptions, token);
    }
  };
  return { counters: runWithToken(), mayRun, kill };
}

/** A master that is still running would recreate the staging directory to write its history. */
async function waitForMasterExit(
  resourceManager: ResourceManager,
  application: string,
): Promise<void> {
  try {
    const last = (await resourceManager.masters(application)).at(-1);
    if (last !== undefined) await waitForContainerExit(last, resourceManager.service);
  } catch (error) {
    if (!isLispingError(error)) throw error; // best effort
  }
}

/** A container counts as exited once its shell has, but the JVM's last writes can still arrive. */
const QUIET_MS = 500;
const DELETE_ATTEMPTS = 10;

/** Deletes a directory repeatedly until it stops reappearing. */
async function deleteUntilGone(hdfs: Hdfs, directory: string): Promise<void> {
  for (let attempt = 0; attempt < DELETE_ATTEMPTS; attempt++) {
    if (!(await hdfs.delete(directory, { recursive: true }).catch(() => false))) return;
    await sleep(QUIET_MS);
  }
}

function reportProgress({ maps, reduces }: JobProgress, { onTasks }: PassEvents): void {
  if (maps.done < maps.total || reduces.total === 0) onTasks('map', maps.done, maps.total);
  else onTasks('reduce', reduces.done, reduces.total);
}

async function outcomeOf(
  historyServer: Service,
  application: string,
  { state, finalStatus, diagnostics }: Application,
): Promise<readonly HadoopCounter[] | null> {
  if (finalStatus === 'SUCCEEDED') return await countersFrom(historyServer, application);
  const isKilled = state === 'KILLED' || finalStatus === 'KILLED';
  if (isKilled) throw killedError(application, diagnostics);
  const reason = diagnostics.trim() === '' ? '' : `: ${diagnostics.trim()}`;
  throw new LispingError('LISPING_E_HADOOP_JOB', `${application} failed${reason}`);
}

/** The job has succeeded, so a history server failure only means that there are no counters. */
async function countersFrom(
  historyServer: Service,
  application: string,
): Promise<readonly HadoopCounter[] | null> {
  try {
    const source = endedJob(historyServer);
    return await pollHistory(async () => await fetchCounters(source, jobIdOf(application)));
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}
