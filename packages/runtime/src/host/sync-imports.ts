// Passes changes of Node's modules on to their named imports, such as
// `import { env } from 'node:process'`.
import { syncBuiltinESMExports } from 'node:module';

let isSyncing = false;

/**
 * Updates the named imports of Node's modules. Use it wherever a job's reads of those modules may
 * be observed.
 */
export function syncImports(): void {
  isSyncing = true;
  try {
    syncBuiltinESMExports();
  } finally {
    isSyncing = false;
  }
}

/**
 * Returns true during `syncImports`. Node then calls the getter of every export, which is not a
 * read by the job.
 */
export function isSyncingImports(): boolean {
  return isSyncing;
}
