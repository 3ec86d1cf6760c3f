// Sends a job's keys for S3 to the primary at intervals. The primary keeps them only in memory, so
// it loses them in a restart, and temporary ones expire.
import { setTimeout as sleep } from 'node:timers/promises';
import type { JobId } from '@lisping/core/protocol';
import type { TransferContext } from './transfers.ts';

/**
 * The time between two sends. It is well below the time for which a replica waits for missing keys.
 */
const INTERVAL_MS = 2000;

/**
 * Starts sending the current keys for the S3 `urls`, together with the job's `credentials` for
 * other file systems. Returns a function that stops the sending.
 */
export function keepSendingKeys(
  { connection, fileSystems }: TransferContext,
  job: JobId,
  urls: readonly string[],
  credentials: string | null,
): () => void {
  const stop = new AbortController();
  const { signal } = stop;
  const send = async (): Promise<void> => {
    const current = await fileSystems.delegate(urls, credentials);
    await connection.api.putCredentials(job, current!, signal);
  };
  const repeat = async (): Promise<void> => {
    while (urls.length > 0) {
      // A task that lacks valid keys reports that itself.
      await send().catch(() => undefined);
      await sleep(INTERVAL_MS, undefined, { signal });
    }
  };
  repeat().catch(() => undefined); // it was stopped
  return () => stop.abort();
}
