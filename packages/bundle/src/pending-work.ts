// Detects timers and callbacks that a job left pending. Job functions are synchronous, so such work
// would run after its task has ended. It ships with the job, so it must not import esbuild.
import { LispingError } from '@lisping/core';

/**
 * The resources that a job can start. Message ports are excluded, since printing activates them. So are
 * immediates, since garbage collection schedules one for a native addon's objects. A job's own
 * immediates run before the task ends, so their calls of `emit` are still reported.
 */
const USER_RESOURCE = /^(Timeout|FSReq|GetAddrInfo|TCP|ProcessWrap)/;
const POLL_MS = 20;
const DRAIN_TIMEOUT_MS = 10_000;
const SHORT_DRAIN_TIMEOUT_MS = 500;

/** Call before a job runs. The result returns a `LISPING_E_ASYNC` error if the job has left work pending. */
export function watchPendingWork(): () => LispingError | null {
  const count = (): number =>
    process.getActiveResourcesInfo().filter((name) => USER_RESOURCE.test(name)).length;
  const before = count();
  return () => {
    const pending = count() - before;
    if (pending <= 0) return null;
    const noun = pending === 1 ? 'timer or callback' : 'timers or callbacks';
    return new LispingError('LISPING_E_ASYNC', `The job finished with ${pending} pending ${noun}`);
  };
}

/**
 * Waits for the event loop to drain, so that late errors and emits are reported. Thread pool work
 * (crypto, zlib) is not listed as a resource, yet its callbacks may still emit, so the wait is long if
 * nothing is listed. A timer or server that the job file started on import would never drain, so the
 * wait is short otherwise.
 */
export async function waitUntilIdle(): Promise<void> {
  // Let zero-delay timers, which Node delays by 1 ms, and then immediates run.
  await new Promise((resolve) => setTimeout(resolve, 1));
  await new Promise((resolve) => setImmediate(resolve));
  const began = performance.now();
  await new Promise<void>((resolve) => {
    const end = (): void => {
      clearInterval(poll);
      process.off('beforeExit', end);
      resolve();
    };
    const poll = setInterval(() => {
      const isQuiet = process.getActiveResourcesInfo().every((name) => name === 'CloseReq');
      if (performance.now() - began > (isQuiet ? DRAIN_TIMEOUT_MS : SHORT_DRAIN_TIMEOUT_MS)) end();
    }, POLL_MS).unref();
    process.once('beforeExit', end);
  });
}
