// Renames a path in HDFS. RENAME is not idempotent: after a lost response, a retry would fail
// although the first attempt succeeded. So the client checks both paths before it retries.
// The first attempt may also take effect after that check, and then leaves the retry without a
// source (Hadoop's FSDirRenameOp.validateRenameSource). So every later failure is checked too.
import { shellCommand } from '@lisping/core';
import type { Operation, Requester } from '../http/client.ts';
import { alreadyExistsError, HdfsFailure, permanentFailure } from '../failure.ts';
import type { FileStatus } from '../hdfs.ts';
import { childOf, parentOf } from '../hdfs-path.ts';
import { temporaryPathIn } from '../temporary-path.ts';
import { deletePath, statusOrNull } from './metadata.ts';
import { parseBoolean, isSameFile } from '../http/schemas.ts';
import { createRetryPolicy, backOff } from '../http/retry.ts';

/** Renames an existing file or directory to `target`. */
export async function renamePath(
  client: Requester,
  source: FileStatus,
  target: string,
  overwrite: boolean,
): Promise<void> {
  const policy = createRetryPolicy(client.retry);
  for (let isRetry = false; ; isRetry = true) {
    try {
      if (await renameOnce(client, source, target, overwrite)) return;
      if (isRetry && (await didRename(client, source, target))) return;
      return await replaceOrExplain(client, source, target, overwrite);
    } catch (error) {
      if (!(error instanceof HdfsFailure) || !(error.indeterminate || isRetry)) throw error;
      if (await didRename(client, source, target)) return;
      const backoffMs = error.indeterminate ? policy.nextBackoff(error) : null;
      if (backoffMs === null) throw error;
      await backOff(error, backoffMs, client.onWait);
    }
  }
}

/** Returns false if HttpFS has declined, which gives no reason. */
async function renameOnce(
  client: Requester,
  source: FileStatus,
  target: string,
  overwrite: boolean,
): Promise<boolean> {
  const renamed = await client.request(renameOperation(source, target, overwrite), (reply) =>
    reply.text === '' ? null : parseBoolean(reply),
  );
  // HttpFS ignores `renameoptions`: it returns a boolean, never overwrites, and moves into
  // directories.
  if (renamed === true) await undoMoveIntoDirectory(client, source, target);
  return renamed ?? true;
}

/** Completes a rename that HttpFS has declined, if it was to overwrite a file. Otherwise throws. */
async function replaceOrExplain(
  client: Requester,
  source: FileStatus,
  target: string,
  overwrite: boolean,
): Promise<void> {
  const existing = await statusOrNull(client, target);
  if (existing === null) throw renameFailedError(source, target);
  if (!overwrite || existing.kind === 'directory') throw alreadyExistsError(existing.kind, target);
  await replace(client, source, existing);
}

/** Emulates an overwrite. The old file is moved aside first, so a failure never loses it. */
async function replace(client: Requester, source: FileStatus, old: FileStatus): Promise<void> {
  const target = old.path;
  const aside = { ...old, path: temporaryPathIn(parentOf(target)) };
  await renamePath(client, old, aside.path, false);
  try {
    await renamePath(client, source, target, false);
  } catch (error) {
    await restore(client, aside, target);
    throw error;
  }
  try {
    await deletePath(client, aside.path, false);
  } catch {
    client.onWait(`Could not delete ${aside.path}, the previous version of ${target}`);
  }
}

async function restore(client: Requester, aside: FileStatus, target: string): Promise<void> {
  try {
    await renamePath(client, aside, target, false);
  } catch (cause) {
    const message = `Could not replace ${target}. The original file is now at ${aside.path}`;
    throw new HdfsFailure('LISPING_E_HDFS', message, {
      retryAction: 'fail',
      hint: `When HDFS is available again, run ${shellCommand`hdfs dfs -mv ${aside.path} ${target}`} and retry.`,
      cause,
    });
  }
}

function renameOperation({ path }: FileStatus, destination: string, overwrite: boolean): Operation {
  const parameters = { destination, renameoptions: overwrite ? 'OVERWRITE' : 'NONE' };
  return { method: 'PUT', op: 'RENAME', path, parameters, idempotent: false };
}

/** Whether an indeterminate rename took effect. Throws if neither outcome matches. */
async function didRename(client: Requester, source: FileStatus, target: string): Promise<boolean> {
  const from = await statusOrNull(client, source.path);
  const to = await statusOrNull(client, target);
  if (from !== null && isSameFile(from, source)) return false;
  if (from === null && to !== null && isSameFile(to, source)) return true;
  throw permanentFailure(
    'LISPING_E_HDFS_OUTCOME_UNKNOWN',
    `Cannot tell whether ${source.path} was renamed to ${target}: another client changed one of them`,
  );
}

/** If `target` is a directory, HttpFS has moved the source into it. Moves it back and throws. */
async function undoMoveIntoDirectory(
  client: Requester,
  source: FileStatus,
  target: string,
): Promise<void> {
  const now = await statusOrNull(client, target);
  if (now !== null && isSameFile(now, source)) return;
  const inside = childOf(target, source.path.slice(source.path.lastIndexOf('/') + 1));
  const moved = now?.kind === 'directory' ? await statusOrNull(client, inside) : null;
  if (moved === null || !isSameFile(moved, source)) throw wrongTargetError(source, target);
  await client.request(renameOperation(moved, source.path, false), (reply) => reply);
  throw permanentFailure('LISPING_E_HDFS_EXISTS', `${target} is a directory in HDFS`);
}

function wrongTargetError({ path }: FileStatus, target: string): HdfsFailure {
  return permanentFailure(
    'LISPING_E_HDFS_OUTCOME_UNKNOWN',
    `HDFS renamed ${path}, but not to ${target}`,
  );
}

function renameFailedError({ path }: FileStatus, target: string): HdfsFailure {
  return permanentFailure(
    'LISPING_E_HDFS',
    `HDFS could not rename ${path} to ${target}`,
    'Check that the parent directory of the target exists.',
  );
}
