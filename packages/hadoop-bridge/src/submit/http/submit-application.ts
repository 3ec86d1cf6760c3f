// Submits an application to YARN. A lost response does not mean that the submission failed: the job
// could be running unobserved, writing to an output directory that Lisping would then release.
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode, isLispingError, type LispingError } from '@lisping/core';
import { fetchStatus, type TrackedApplication } from './poll.ts';

/** After a lost response, how long to wait for the application to show up in YARN. */
const ARRIVES_WITHIN_MS = 3000;
const POLL_MS = 300;

/** These errors mean that the request was never sent. */
const NOT_SENT_CODES: readonly unknown[] = [
  'ECONNREFUSED',
  'ENOTFOUND',
  'EHOSTUNREACH',
  'ENETUNREACH',
];

/**
 * Returns null if YARN has the application, or the error if it definitely does not.
 *
 * @throws LISPING_E_NETWORK if the outcome is unknown, so the job may be running.
 */
export async function submitApplication(
  tracked: TrackedApplication,
  body: object,
): Promise<LispingError | null> {
  try {
    return await tracked.resourceManager.submit(body);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    const { cause } = error;
    const wasNotSent = NOT_SENT_CODES.includes(errorCode(cause));
    return wasNotSent || !(await hasArrived(tracked)) ? error : null;
  }
}

async function hasArrived(tracked: TrackedApplication): Promise<boolean> {
  for (let waitedMs = 0; waitedMs <= ARRIVES_WITHIN_MS; waitedMs += POLL_MS) {
    if ((await fetchStatus(tracked)) !== null) return true;
    await sleep(POLL_MS);
  }
  return false;
}
