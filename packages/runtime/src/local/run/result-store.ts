// Keeps the result files of finished runs until their callers have read them.
//
// Each workspace has a listening socket, and a caller may never read its results. So the unread
// results of all runs share one workspace, which is removed with the last of them.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  removeQuietly,
  renameWithRetrySync,
  withWriteErrors,
  type LocalWorkspace,
} from '@lisping/storage/io';

export interface StoredResults {
  readonly paths: readonly string[];
  /** Deletes the files. It never throws, and may be called again. */
  remove(): void;
}

interface Store {
  readonly workspace: LocalWorkspace;
  readonly unread: Set<StoredResults>;
}

let current: Store | undefined;
let storedFiles = 0;

/**
 * Moves result files into the store, and takes over the run's `workspace`: it becomes the store, or
 * is removed.
 */
export function storeResults(files: readonly string[], workspace: LocalWorkspace): StoredResults {
  const store = findStoreBeside(workspace) ?? { workspace, unread: new Set() };
  const paths = files.map((file) => {
    const path = join(store.workspace.path, `results-${storedFiles++}`);
    withWriteErrors(path, () => renameWithRetrySync(file, path));
    return path;
  });
  if (store.workspace !== workspace) workspace.remove();
  const results: StoredResults = {
    paths,
    remove() {
      if (!store.unread.delete(results)) return;
      for (const path of paths) removeQuietly(path);
      if (store.unread.size === 0) store.workspace.remove();
    },
  };
  store.unread.add(results);
  current = store;
  return results;
}

/**
 * Returns the store that is in use, unless `TMPDIR` has changed, or a cleaner of old files has
 * deleted the store.
 */
function findStoreBeside(workspace: LocalWorkspace): Store | undefined {
  if (current === undefined || current.unread.size === 0) return undefined;
  const { path } = current.workspace;
  return dirname(path) === dirname(workspace.path) && existsSync(path) ? current : undefined;
}
