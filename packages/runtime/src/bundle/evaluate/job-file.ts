// Resolves the PROGRAM argument of the command line to a file.
import { accessSync, constants, statSync } from 'node:fs';
import { extname, join, resolve } from 'node:path';
import { LispingError } from '@lisping/core';
import { nullOnError } from '../cache-directory.ts';

const EXTENSIONS = ['.ts', '.mts', '.js', '.mjs'];

/**
 * Returns the absolute path of a job file. A directory means the job.ts, job.mts, job.js or job.mjs
 * in it.
 *
 * @throws `LISPING_E_NO_JOB` if the file is missing, unreadable or has another extension.
 */
export function findJobFile(path: string): string {
  // A path that cannot be examined counts as missing.
  const stats = nullOnError(() => statSync(path));
  if (stats === null) throw new LispingError('LISPING_E_NO_JOB', `Job file not found: ${path}`);
  if (!stats.isDirectory()) return checkedExtension(path);
  for (const extension of EXTENSIONS) {
    const candidate = join(path, `job${extension}`);
    if (nullOnError(() => statSync(candidate))?.isFile() === true) return readable(candidate);
  }
  throw new LispingError('LISPING_E_NO_JOB', `No job file in directory ${path}`, {
    hint: 'Add a job.ts, job.mts, job.js or job.mjs to it, or pass the path of the job file.',
  });
}

export function hasJobExtension(path: string): boolean {
  return EXTENSIONS.includes(extname(path));
}

function checkedExtension(path: string): string {
  if (hasJobExtension(path)) return readable(path);
  throw new LispingError(
    'LISPING_E_NO_JOB',
    `Job file must end in .ts, .mts, .js or .mjs: ${path}`,
  );
}

/** Checks the permissions first, because esbuild would report them as a compile error. */
function readable(path: string): string {
  try {
    accessSync(path, constants.R_OK);
  } catch {
    throw new LispingError('LISPING_E_NO_JOB', `Permission denied reading job file ${path}`, {
      hint: 'Make the file readable, or run the command as its owner.',
    });
  }
  return resolve(path);
}
