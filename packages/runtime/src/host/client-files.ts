// Recognizes a file that a task on a cluster lacks, although its client has it. The client lists
// its files in `runtime/src/bundle/client-facts.ts`.
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';

/** The function as it is before `watchUnbundled` intercepts it. */
const { existsSync } = fs;

/** Returns the form in which a path is sent to a cluster, which does not show the name. */
export function digestOfPath(path: string): string {
  const normal = join(path, '.').replaceAll(sep, '/');
  return createHash('sha256').update(normal).digest('base64url').slice(0, 10);
}

/** Returns true if only the client has `path`. `clientFiles` are results of `digestOfPath`. */
export function isOnlyOnClient(path: string, clientFiles: ReadonlySet<string>): boolean {
  if (clientFiles.size === 0) return false;
  // The working directory of a task stands for that of the client.
  const spellings = [relative('.', path), resolve(path)];
  if (!spellings.some((each) => clientFiles.has(digestOfPath(each)))) return false;
  try {
    return !existsSync(path);
  } catch {
    return true; // the sandbox denies access
  }
}
