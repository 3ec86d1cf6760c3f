// Claims and cleans up the output directory. Without an atomic claim, two concurrent submissions
// could both find it missing, then overwrite and delete each other's parts.
import { isLispingError, LispingError } from '@lisping/core';
import { childOf, exists, type FileStatus, type Hdfs } from '@lisping/hdfs';

/**
 * Creates the output directory atomically. MKDIRS succeeds on an existing directory but RENAME does
 * not, so this creates the unused sibling path `temporary` and renames it.
 *
 * @throws LISPING_E_HDFS_EXISTS if another client created the directory first.
 */
export async function claimOutput(hdfs: Hdfs, output: string, temporary: string): Promise<void> {
  await hdfs.mkdirs(temporary);
  try {
    await hdfs.rename(temporary, output);
  } catch (error) {
    await removeQuietly(hdfs, temporary);
    if (!isLispingError(error) || error.code !== 'LISPING_E_HDFS_EXISTS') throw error;
    const text = `Another client has just created the output directory ${output}`;
    throw new LispingError('LISPING_E_HDFS_EXISTS', text, {
      hint: 'It was left unchanged. Choose another --output, or find out what else writes there.',
      cause: error,
    });
  }
}

/** Whether this is a directory without _SUCCESS, whose job is still running or has failed. */
async function isUnfinished(hdfs: Hdfs, { kind, path }: FileStatus): Promise<boolean> {
  return kind === 'directory' && !(await exists(hdfs, childOf(path, '_SUCCESS')));
}

/** Removes the output of a failed job, unless another job has since completed there. */
export async function removeFailedOutput(hdfs: Hdfs, output: string): Promise<void> {
  try {
    if (!(await isUnfinished(hdfs, await hdfs.status(output)))) return;
  } catch (error) {
    if (isLispingError(error)) return; // it does not exist, or its state is unknown
    throw error;
  }
  await removeQuietly(hdfs, output);
}

export function removeQuietly(hdfs: Hdfs, path: string): Promise<void> {
  return ignoreFileErrors(hdfs.delete(path, { recursive: true }));
}

/** Awaits `cleanup`, and ignores any `LispingError`. A failed cleanup must not mask the failure that led to it. */
export async function ignoreFileErrors(cleanup: Promise<unknown>): Promise<void> {
  try {
    await cleanup;
  } catch (error) {
    if (!isLispingError(error)) throw error;
  }
}

/**
 * Rethrows `error`, converting `LISPING_E_OUTPUT_EXISTS` to `LISPING_E_HDFS_EXISTS`. An existing output then
 * has the same error code whether the committer, `claimOutput` or Hadoop itself finds it.
 */
export function rethrowAsHdfsExists(error: unknown): never {
  if (!isLispingError(error) || error.code !== 'LISPING_E_OUTPUT_EXISTS') throw error;
  throw new LispingError('LISPING_E_HDFS_EXISTS', error.message, {
    hint: error.hint,
    cause: error,
  });
}
