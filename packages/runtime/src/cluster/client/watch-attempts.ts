// Copies the primary's log of a job's attempts to the run's observer, for `--report`.
import type { JobId } from '@lisping/core/protocol';
import type { RunObserver } from '@lisping/runtime/local';
import type { Connection } from './connection.ts';

const POLL_INTERVAL_MS = 500;
const REQUEST_TIMEOUT_MS = 3000;

/**
 * Makes the primary record the job's attempts, and polls for them. Returns a function that reads
 * the rest and stops. A failed request leaves a gap in the report, and never fails the run.
 */
export async function watchAttempts(
  { api }: Connection,
  job: JobId,
  observer: RunObserver,
): Promise<() => Promise<void>> {
  /** `offset` converts the primary's clock to this machine's. */
  let log: { readonly created: number; readonly offset: number; length: number } | undefined;
  const read = async (): Promise<void> => {
    const from = log?.length ?? 0;
    const page = await api.readAttempts(job, from, AbortSignal.timeout(REQUEST_TIMEOUT_MS));
    if (log?.created !== page.created) {
      if (log !== undefined) observer.onGap('the primary restarted or was unreachable');
      log = { created: page.created, offset: performance.now() - page.now, length: 0 };
      if (from > 0) return await read();
    }
    for (const event of page.events) observer.onAttempt({ ...event, at: event.at + log.offset });
    log.length += page.events.length;
    if (page.more) await read();
  };
  const onFailure = (): void => observer.onGap('the primary did not respond');
  await read().catch(onFailure);
  let polling: Promise<void> | null = null;
  const timer = setInterval(() => {
    polling ??= read()
      .catch(() => undefined)
      .finally(() => (polling = null));
  }, POLL_INTERVAL_MS).unref();
  let stopped: Promise<void> | undefined;
  return () => {
    clearInterval(timer);
    return (stopped ??= Promise.resolve(polling).then(read).catch(onFailure));
  };
}
