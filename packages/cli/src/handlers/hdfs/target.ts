// Validates the target of `lisping hdfs put` and `get`, so that no copy overwrites another.
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { LispingError, shellCommand, usageError } from '@lisping/core';
import { statusOrNull, type Hdfs } from '@lisping/storage/hdfs';
import { toLocation } from '@lisping/storage/io';

const PASS_A_DIRECTORY = 'Pass an existing directory as the target.';

/**
 * Returns whether the target must be a directory: it ends in a slash, or there are several sources.
 *
 * @throws LISPING_E_USAGE if two sources have the same base name.
 */
export function needsDirectory(sources: readonly string[], target: string): boolean {
  const sourceByName = new Map<string, string>();
  for (const source of sources) {
    const name = basename(source);
    const other = sourceByName.get(name);
    if (other !== undefined) {
      const message = `Both ${other} and ${source} would be copied to "${name}" in ${target}`;
      throw usageError(message, 'Copy them separately, to different names.');
    }
    sourceByName.set(name, source);
  }
  return sources.length > 1 || toLocation(target).endsWith('/');
}

/**
 * @throws LISPING_E_HDFS_MISSING if `path` does not exist, LISPING_E_HDFS_EXISTS if it is a file.
 */
export async function requireHdfsDirectory(hdfs: Hdfs, path: string): Promise<void> {
  const status = await statusOrNull(hdfs, path);
  if (status === null) {
    const hint = `Create it with ${shellCommand`lisping hdfs mkdir ${path}`}.`;
    throw new LispingError('LISPING_E_HDFS_MISSING', `No such HDFS directory: ${path}`, { hint });
  }
  if (status.kind === 'directory') return;
  throw new LispingError('LISPING_E_HDFS_EXISTS', `Not an HDFS directory: ${path}`, {
    hint: PASS_A_DIRECTORY,
  });
}

/** @throws LISPING_E_FILE unless `path` is a directory. */
export async function requireLocalDirectory(path: string): Promise<void> {
  const stats = await stat(path).catch(() => null);
  if (stats === null) {
    const hint = `Create it with ${shellCommand`mkdir -p ${path}`}.`;
    throw new LispingError('LISPING_E_FILE', `No such directory: ${path}`, { hint });
  }
  if (stats.isDirectory()) return;
  throw new LispingError('LISPING_E_FILE', `Not a directory: ${path}`, { hint: PASS_A_DIRECTORY });
}
