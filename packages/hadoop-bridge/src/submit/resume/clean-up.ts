// Deletes what a run leaves in HDFS: when the run ends, when a new run replaces it, or when it has
// been abandoned.
import { isLispingError } from '@lisping/core';
import {
  childOf,
  deleteReceipt,
  inParallel,
  nullOnLispingError,
  type FileSystem,
} from '@lisping/storage/io';
import type { Context } from '../context.ts';
import { RunLog } from './run-log.ts';
import { Workspace } from './workspace.ts';

const CONCURRENCY = 8;
const HOUR_MS = 3_600_000;
/**
 * A run is abandoned once its log has not changed for this many days, and its application has
 * ended.
 */
export const RETENTION_DAYS = 7;
/** Starts the name of each log in the user's staging directory. */
export const LOG_PREFIX = '.lisping-log-';

/**
 * Ends the log's current run, which this client owns. It kills the application of an earlier
 * client, and deletes the run's files.
 */
export async function endRun(context: Context, log: RunLog): Promise<void> {
  if (!log.isDiscarded) await log.recordDiscarded();
  const { pending, plannedCommit, start } = log;
  if (pending !== undefined && pending.client !== log.client)
    await killApplication(context, pending.application);
  // A client that has died, or has failed after a pass, has not deleted that pass's history.
  await inParallel(CONCURRENCY, log.applications, (application) =>
    context.hdfs.delete(context.launcher.historyOf(application).directory, { recursive: true }),
  );
  await Workspace.delete(context, start);
  if (plannedCommit !== undefined)
    await deleteReceipt(context.fileSystems, plannedCommit.record, start.runId);
}

/** Ends a run, and deletes its log. The same command is then a new run. */
export async function removeRun(context: Context, log: RunLog): Promise<void> {
  await log.takeOver();
  await endRun(context, log);
  await log.delete();
}

/** Kills an application unless it has ended, and waits for its end. */
async function killApplication({ launcher, options }: Context, application: string): Promise<void> {
  const running = launcher.attach(application, {
    properties: options.properties,
    onProgress() {},
    onNote() {},
  });
  const ended = running.counters.catch((error: unknown) => {
    if (!isLispingError(error) || running.mayRun()) throw error;
  });
  await Promise.all([running.kill(), ended]);
}

/**
 * Changes a log every hour, so that its run does not count as abandoned. Returns a function that
 * stops doing so.
 */
export function startHeartbeat(log: RunLog): () => void {
  const timer = setInterval(() => void nullOnLispingError(log.writeHeartbeat()), HOUR_MS).unref();
  return () => clearInterval(timer);
}

/**
 * Removes the user's abandoned runs, whatever their outputs. `own` is a log that this client has
 * just written. Its time stands for the present, so that only the NameNode's clock matters.
 *
 * A log that is corrupt, or has a later format, is skipped: its files and its application are
 * unknown.
 */
export async function removeAbandonedRuns(context: Context, own: RunLog): Promise<void> {
  const { fileSystems: files, logs } = context;
  const nowMs = await findLastChange(files, own.directory);
  if (nowMs === undefined) return;
  const isExpired = (timeMs: number | undefined): boolean =>
    timeMs !== undefined && nowMs - timeMs > RETENTION_DAYS * 24 * HOUR_MS;
  const removeIfAbandoned = async (directory: string): Promise<void> => {
    const log = await RunLog.read(files, directory);
    const application = log?.pending?.application;
    if (application !== undefined && (await context.launcher.mayRun(application))) return;
    if (!isExpired(await findLastChange(files, directory))) return;
    if (log === null) return await files.delete(directory);
    await removeRun(context, log);
    context.onNote(
      `Deleted the temporary files of a run into ${log.start.roots.join(' and ')}, which was abandoned over ${RETENTION_DAYS} days ago`,
    );
  };
  for (const { name, status } of (await files.list(logs)) ?? []) {
    if (name.startsWith(LOG_PREFIX) && isExpired(status?.modifiedMs))
      await nullOnLispingError(removeIfAbandoned(childOf(logs, name)));
  }
}

/** Returns when a file was last added to a directory, in milliseconds since 1970. */
async function findLastChange(files: FileSystem, directory: string): Promise<number | undefined> {
  return (await files.status(directory))?.modifiedMs;
}
