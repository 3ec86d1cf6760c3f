// Polls the ResourceManager for an application's state, from submission until it ends.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, LispingError } from '@lisping/core';
import { fetchProgress, type JobProgress, type Status } from '../../yarn/mapreduce-job.ts';
import type { Application, ResourceManager } from '../../yarn/resource-manager.ts';
import type { JobHistory } from '../job-history.ts';
import type { Container } from '../memory.ts';
import { QueueWait, TaskWait } from '../waiting.ts';

const POLL_MS = 300;
/** How long to keep retrying an unreachable ResourceManager. */
const UNREACHABLE_TIMEOUT_MS = 120_000;
/** How long a submitted application may remain unknown to YARN. */
const UNKNOWN_TIMEOUT_MS = 30_000;
/** How long to keep retrying a kill request. */
const KILL_TIMEOUT_MS = 15_000;

export interface TrackedApplication {
  readonly resourceManager: ResourceManager;
  /**
   * Tells how the application has ended if YARN has forgotten it. By default, YARN keeps 1,000
   * finished applications, and none over a restart (yarn-default.xml).
   */
  readonly history: Pick<JobHistory, 'readEnding'>;
  readonly application: string;
  readonly onProgress: (progress: JobProgress) => void;
  /** Called when the application starts to wait in its queue, and when it starts to run. */
  readonly onQueueState?: (isQueued: boolean) => void;
  /** Receives the notes that explain a long wait. */
  readonly onNote: (text: string) => void;
  /** The containers of the tasks. They are unknown if another client has submitted the job. */
  readonly tasks?: readonly Container[];
}

/**
 * Waits until YARN has accepted or rejected the application (FAILED or KILLED, for example because
 * of a bad queue). Returns null if YARN does not know it, as after a restart without recovery, or a
 * failover before the application was saved.
 */
export async function waitUntilAccepted(tracked: TrackedApplication): Promise<Status | null> {
  const startedAt = performance.now();
  const { url: receiver } = tracked.resourceManager.service;
  for (let backoffMs = 5; ; backoffMs = Math.min(2 * backoffMs, POLL_MS)) {
    const found = await fetchStatus(tracked);
    switch (found?.state) {
      case undefined: // not known yet
        if (tracked.resourceManager.service.url !== receiver) return null;
        if (performance.now() - startedAt <= UNKNOWN_TIMEOUT_MS) break;
        // The client may have been suspended while the whole job ran.
        return await tracked.history.readEnding();
      case 'NEW':
      case 'NEW_SAVING':
      case 'SUBMITTED':
        break;
      case 'FAILED':
      case 'KILLED':
      case 'ACCEPTED':
      case 'RUNNING':
      case 'FINISHED':
        return found;
    }
    await sleep(backoffMs);
  }
}

/** Waits for the application to end and returns its final status, successful or not. */
export async function waitUntilEnded(tracked: TrackedApplication): Promise<Status> {
  const { application, onProgress, onQueueState, onNote } = tracked;
  let wasQueued: boolean | undefined;
  let wait: QueueWait | null = null;
  const taskWait = new TaskWait(application, tracked.tasks ?? [], onNote);
  for (;;) {
    const found = await fetchStatus(tracked);
    if (found === null) {
      const last = await tracked.history.readEnding();
      if (last === null) throw forgottenError(application);
      return last;
    }
    if (found.state === 'FINISHED' || found.state === 'FAILED' || found.state === 'KILLED') {
      return found;
    }
    taskWait.update(found);
    const isQueued = found.state !== 'RUNNING';
    if (isQueued !== wasQueued) onQueueState?.(isQueued);
    wasQueued = isQueued;
    if (isQueued) {
      wait ??= new QueueWait(application, onNote);
      wait.update(found.diagnostics);
    } else {
      wait = null;
      await reportProgress(tracked, onProgress);
    }
    await sleep(POLL_MS);
  }
}

/**
 * Reports the job's progress, and ignores errors: the application master may not be up yet, or may
 * have exited.
 */
async function reportProgress(
  { resourceManager, application }: TrackedApplication,
  onProgress: (progress: JobProgress) => void,
): Promise<void> {
  try {
    const progress = await fetchProgress(resourceManager.service, application);
    if (progress !== null) onProgress(progress);
  } catch (error) {
    if (!isLispingError(error)) throw error;
  }
}

/** Gets the status, retrying through a network outage, because the job keeps running meanwhile. */
export async function fetchStatus({
  resourceManager,
  application,
}: TrackedApplication): Promise<Application | null> {
  try {
    return await retryWhileUnreachable(async () => await resourceManager.application(application));
  } catch (error) {
    throw isLispingError(error) ? lostContactError(application, error) : error;
  }
}

/** Retries a ResourceManager request with backoff. Throws the last error on timeout. */
export async function retryWhileUnreachable<T>(action: () => Promise<T>): Promise<T> {
  const startedAt = performance.now();
  for (let backoffMs = POLL_MS; ; backoffMs = Math.min(2 * backoffMs, 10_000)) {
    try {
      return await action();
    } catch (error) {
      if (!isLispingError(error) || error.code === 'LISPING_E_INTERRUPTED') throw error;
      if (performance.now() - startedAt > UNREACHABLE_TIMEOUT_MS) throw error;
    }
    await sleep(backoffMs);
  }
}

/**
 * Repeats the kill request until the application has ended or `isOver` returns true, because a
 * failover can lose a request that was accepted. On timeout, throws if the last request failed.
 */
export async function killWithRetry(
  { resourceManager, application }: TrackedApplication,
  isOver: () => boolean,
): Promise<void> {
  const startedAt = performance.now();
  while (!isOver()) {
    try {
      const hasEnded = await resourceManager.kill(application);
      if (hasEnded || performance.now() - startedAt > KILL_TIMEOUT_MS) return;
    } catch (error) {
      if (!isLispingError(error) || performance.now() - startedAt > KILL_TIMEOUT_MS) throw error;
    }
    await sleep(POLL_MS);
  }
}

export function lostContactError(application: string, cause: LispingError): LispingError {
  const message = `Lost contact with ${application}, which may still be running. ${cause.message}`;
  // Waiting does not help if the user's ticket has expired during the job.
  if (cause.code === 'LISPING_E_KERBEROS') return cause.replacing({ message });
  return new LispingError('LISPING_E_NETWORK', message, {
    hint: 'Wait until YARN is reachable again.',
    cause,
  });
}

/** Returns the error for an application that was submitted, but of which YARN has no record. */
export function unknownApplicationError(application: string): LispingError {
  const message = `YARN received ${application} but has no record of it`;
  return new LispingError('LISPING_E_YARN', message, {
    hint: 'The ResourceManager was probably restarted. Submit the job again.',
  });
}

/** Returns the error for an application that YARN failed before accepting it. */
export function rejectedError(application: string, diagnostics: string): LispingError {
  const reason = inOneLine(diagnostics);
  return new LispingError(
    'LISPING_E_YARN',
    `YARN rejected ${application}${reason === '' ? '' : `: ${reason}`}`,
    { hint: reason.includes('Failed to renew token') ? RENEWAL_HINT : undefined },
  );
}

const RENEWAL_HINT =
  "YARN could not renew the job's HDFS token. Check yarn.resourcemanager.principal, and that --namenode names this cluster's NameNodes and not a gateway. Or use --via cli.";

/** Returns the error for an application that a user, another program or YARN itself killed. */
export function killedError(application: string, diagnostics: string): LispingError {
  const reason = inOneLine(diagnostics);
  return new LispingError(
    'LISPING_E_YARN',
    `${application} was killed${reason === '' ? '' : `: ${reason}`}`,
    { hint: 'The job itself did not fail. Find out who killed it, then submit it again.' },
  );
}

function inOneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim();
}

/** Returns the error for an application of which neither YARN nor its history file has the end. */
export function forgottenError(application: string): LispingError {
  const message = `YARN has no record of ${application}, and the job has not recorded its end`;
  return new LispingError('LISPING_E_YARN', message, {
    hint: 'The ResourceManager was probably restarted while the job ran.',
  });
}
