// Sends a job's keys for S3 to the primary at intervals. The primary keeps them only in memory, so it
// loses them in a restart, and temporary ones expire.
import { setTimeout as sleep } from 'node:timers/promises';
import type { JobId } from '@lisping/protocol';
import type { TransferContext } from './transfers.ts';

/** Well within the time for which a replica waits for the keys. */
const INTERVAL_MS = 2000;

/** `urls` are in S3, and `credentials` may cover other file systems too. Returns a function that stops it. */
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
