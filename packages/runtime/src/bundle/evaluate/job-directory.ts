// The temporary directory from which a bundled job is imported. If the thread dies before removing
// it, the supervisor does so. If the process crashes, the next run does.
import { readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import {
  isAlive,
  makeTemporaryDirectory,
  pidNamespaceId,
  removeQuietly,
  TEMPORARY_TAGS,
} from '@lisping/storage/io';

/** Directories are named lisping-job-NAMESPACE-PID-THREAD-RND. */
const PREFIX = `lisping-${TEMPORARY_TAGS.job}-`;

/** Creates a directory for this thread. Returns its real path, which is what stack traces show. */
export function makeJobDirectory(): string {
  const visible = `${PREFIX}${pidNamespaceId()}-`;
  removeWhere((name) => {
    return name.startsWith(visible) && !isAlive(Number(name.slice(visible.length).split('-')[0]));
  });
  return realpathSync(makeTemporaryDirectory(tmpdir(), prefixOf(threadId)));
}

/**
 * Calls `use` with a function that returns a temporary directory. It is created on the first call.
 */
export async function withJobDirectory<T>(
  use: (directory: () => string) => Promise<T>,
): Promise<T> {
  let path: string | undefined;
  try {
    return await use(() => (path ??= makeJobDirectory()));
  } finally {
    if (path !== undefined) removeQuietly(path);
  }
}

/** Removes the directories of one thread of this process. */
export function removeJobDirectories(thread: number): void {
  const prefix = prefixOf(thread);
  removeWhere((name) => name.startsWith(prefix));
}

function prefixOf(thread: number): string {
  return `${PREFIX}${pidNamespaceId()}-${process.pid}-${thread}-`;
}

/** Ignores a temporary directory that cannot be listed. */
function removeWhere(isStale: (name: string) => boolean): void {
  try {
    for (const name of readdirSync(tmpdir()).filter(isStale)) {
      removeQuietly(join(tmpdir(), name));
    }
  } catch {
    return;
  }
}
