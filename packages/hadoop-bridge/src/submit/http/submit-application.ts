// Submits an application to YARN. A lost response does not mean that the submission failed: the job
// could be running unobserved, writing to an output directory that Lisping would then release.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, type LispingError } from '@lisping/core';
import { mayHaveArrived } from '../../yarn/failover.ts';
import type { Status } from '../../yarn/mapreduce-job.ts';
import {
  fetchStatus,
  unknownApplicationError,
  waitUntilAccepted,
  type TrackedApplication,
} from './poll.ts';

/** After a lost response, how long to wait for the application to show up in YARN. */
const ARRIVES_WITHIN_MS = 3000;
const POLL_MS = 300;
const SENDS_MAX = 3;

interface SendOptions {
  /**
   * Whether ResourceManager recovery is enabled, so that after a failover YARN knows every started
   * application.
   */
  readonly isRecoverable: boolean;
  readonly isKilled: () => boolean;
  /** Called when YARN has received the application. */
  readonly onReceived: () => Promise<void>;
}

/**
 * Submits the application. Returns its status once YARN has accepted or failed it, or an error if
 * YARN definitely does not have it. If a failover lost the application, resubmits it. A
 * resubmission cannot run the job twice: YARN starts an application only after persisting it, and
 * ignores an id that it already knows.
 *
 * @throws LISPING_E_NETWORK if the outcome is unknown, so the job may be running.
 */
export async function submitApplication(
  tracked: TrackedApplication,
  body: object,
  { isRecoverable, isKilled, onReceived }: SendOptions,
): Promise<Status | LispingError> {
  for (let sends = 1; ; sends++) {
    const { url: receiver } = tracked.resourceManager.service;
    const error = await send(tracked, body);
    if (error === null) await onReceived();
    const outcome =
      error ?? (await waitUntilAccepted(tracked)) ?? unknownApplicationError(tracked.application);
    const isLost = isLispingError(outcome) && tracked.resourceManager.service.url !== receiver;
    if (!isLost || !isRecoverable || isKilled() || sends === SENDS_MAX) return outcome;
  }
}

/**
 * Sends the submission once. Returns null if YARN has received the application, and otherwise the
 * error.
 */
async function send(tracked: TrackedApplication, body: object): Promise<LispingError | null> {
  try {
    return await tracked.resourceManager.submit(body);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return mayHaveArrived(error) && (await hasArrived(tracked)) ? null : error;
  }
}

async function hasArrived(tracked: TrackedApplication): Promise<boolean> {
  for (let waitedMs = 0; waitedMs <= ARRIVES_WITHIN_MS; waitedMs += POLL_MS) {
    if ((await fetchStatus(tracked)) !== null) return true;
    await sleep(POLL_MS);
  }
  return false;
}
