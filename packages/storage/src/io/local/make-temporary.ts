// Creates directories for temporary files.
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryErrors } from '../errors.ts';

/**
 * Creates a directory with a unique name. `parent` must be the system's temporary directory, or lie
 * in it.
 */
export function makeTemporaryDirectory(parent: string, prefix: string): string {
  return withTemporaryErrors(parent, () => mkdtempSync(join(parent, prefix)));
}
