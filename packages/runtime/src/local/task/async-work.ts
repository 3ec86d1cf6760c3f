// Detects asynchronous work that a job started. Job functions must be synchronous, because anything
// that a timer or promise emits later is lost. The check runs before the output is committed.
import { describeThrown, isLispingError, LispingError } from '@lisping/core';
import { waitUntilIdle } from '@lisping/runtime/host';

/** Catches uncaught exceptions and unhandled rejections, which would otherwise end the thread. */
export interface AsyncErrorListener {
  /** Waits for pending work to run, then throws the first error caught, if any. */
  settled(): Promise<void>;
}

/** Starts listening for the rest of this thread's life. */
export function listenForAsyncErrors(): AsyncErrorListener {
  let first: LispingError | null = null;
  const onError = (cause: unknown): void => void (first ??= toAsyncError(cause));
  process.on('uncaughtException', onError);
  process.on('unhandledRejection', onError);
  return {
    async settled() {
      await waitUntilIdle();
      if (first !== null) throw first;
    },
  };
}

/** Collects the evidence that a job has deferred work. */
export interface AsyncWorkWatcher {
  /** Pass this as `onLate` in each task's configuration. */
  readonly onLate: (error: LispingError) => void;
  /**
   * Awaits `settled`, then throws the error of a late call, or else `pending`, which reports
   * leftover timers.
   */
  check(settled: () => Promise<void>, pending: LispingError | null): Promise<void>;
}

/**
 * Starts watching. `lisping sim` and `lisping check` both use this, so they reject the same jobs.
 *
 * @example
 * const watcher = watchForAsyncWork();
 * runTasks({ onLate: watcher.onLate });
 * await watcher.check(settled, pendingWork());
 */
export function watchForAsyncWork(): AsyncWorkWatcher {
  let late: LispingError | null = null;
  return {
    onLate: (error) => void (late ??= error),
    async check(settled, pending) {
      // An error thrown by a timer is more useful than the fact that a timer was pending.
      await settled();
      const first = late ?? pending;
      if (first !== null) throw first;
    },
  };
}

/** A late `emit` already throws `LISPING_E_ASYNC`. Anything else is wrapped. */
function toAsyncError(cause: unknown): LispingError {
  if (isLispingError(cause) && cause.code === 'LISPING_E_ASYNC') return cause;
  return new LispingError(
    'LISPING_E_ASYNC',
    `A timer or promise in the job threw ${describeThrown(cause)}`,
    {
      cause,
    },
  );
}
