// Checks the side files that are on this machine.
import { accessSync, constants, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { checkSideFileName, errorCode, isUrl, sideFileError, type InputFile } from '@lisping/core';

/**
 * Returns a side file with its absolute path. `path` is literal, and not a glob.
 *
 * @throws `LISPING_E_SIDE_FILE` unless it is a readable regular file with a valid name.
 */
export function localSideFile(name: string, path: string): InputFile {
  checkSideFileName(name);
  if (isUrl(path)) throw sideFileError(name, path, 'must be a local path for this command');
  try {
    accessSync(path, constants.R_OK);
  } catch (error) {
    const code = errorCode(error);
    throw sideFileError(
      name,
      path,
      code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`,
    );
  }
  const stats = statSync(path);
  if (!stats.isFile()) throw sideFileError(name, path, 'is not a regular file');
  return { path: resolve(path), size: stats.size };
}
