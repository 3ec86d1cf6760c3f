// The rules for an output directory that exists already, on any file system.
import { realpathSync } from 'node:fs';
import { basename, dirname, posix, resolve, sep } from 'node:path';
import { isUrl, LispingError } from '@lisping/core';
import { isS3, type FileSystem } from './file-system.ts';

/** The files that Lisping and Hadoop write, including Hadoop's .crc checksums. */
const OUTPUT_FILE =
  /^(part-([mr]-)?\d{5,}(-[\da-f-]{36}\S*|(\.\w+)*)|_SUCCESS|\.(part-([mr]-)?\d{5,}|_SUCCESS)\S*\.crc)$/;
const OUTPUT_DIRECTORY = /^(_temporary|_logs)$/;
/** The file with which a job claims its output directory in S3. */
export const CLAIM = '_STARTED';

/** Throws the error of `FileSystem.committer`, which also explains `overwrite`. */
export async function assertReplaceable(
  files: FileSystem,
  location: string,
  overwrite: boolean | null,
): Promise<void> {
  const status = await files.status(location);
  if (status === null) return;
  const refuse = (message: string, hint?: string): never => {
    throw new LispingError('LISPING_E_OUTPUT_EXISTS', message, { hint });
  };
  if (status.kind !== 'directory')
    refuse(`Output path ${location} exists and is not a directory`, 'Choose another path.');
  if (overwrite !== true) {
    const hint = 'Pass `--overwrite` to replace it, or choose another directory.';
    refuse(`Output directory ${location} already exists`, overwrite === null ? undefined : hint);
  }
  const other = await firstForeignFile(files, location, '');
  if (other === null) return;
  refuse(
    `Cannot overwrite ${location}: it contains ${other}, which is not job output`,
    'Choose another output directory, or delete this one manually.',
  );
}

/**
 * Subdirectories count as output only below a `_SUCCESS` or a claim, and if they have none of their own.
 * Otherwise, a directory that holds the outputs of several runs could be deleted.
 */
async function firstForeignFile(
  files: FileSystem,
  top: string,
  prefix: string,
): Promise<string | null> {
  const entries = (await files.list(`${top}/${prefix}`.replace(/\/$/, ''))) ?? [];
  const marker = entries.find(({ name }) => name === '_SUCCESS' || name === CLAIM)?.name;
  if (marker !== undefined && prefix !== '') return prefix + marker;
  for (const { name, status } of entries) {
    const path = prefix + name;
    const kind = (status ?? (await files.status(`${top}/${path}`)))?.kind;
    if (name === CLAIM || (kind === 'file' ? OUTPUT_FILE : OUTPUT_DIRECTORY).test(name)) continue;
    const mayBeOutput = kind === 'directory' && (marker !== undefined || prefix !== '');
    const other = mayBeOutput ? await firstForeignFile(files, top, `${path}/`) : path;
    if (other !== null) return other;
  }
  return null;
}

export function createdMeanwhileError(location: string, cause?: unknown): LispingError {
  const message = `Output directory ${location} was created by another process while the job was running`;
  return new LispingError('LISPING_E_OUTPUT_EXISTS', message, { cause });
}

/** @throws `LISPING_E_FILE` if overwriting `output` would delete one of `locations`. */
export function assertOutputExcludes(output: string, locations: readonly string[]): void {
  const target = canonical(output);
  const inside = locations.find((location) => canonical(location).startsWith(target));
  if (inside === undefined) return;
  const message = `--overwrite would delete ${inside}, which is inside the output directory ${output}`;
  throw new LispingError('LISPING_E_FILE', message, { hint: 'Choose another output directory.' });
}

/** Resolves links, as far as the path exists, and appends a separator. One cluster has many URLs, so only their paths are compared. */
export function canonical(location: string): string {
  if (isS3(location)) return posix.normalize(`${location}/`);
  if (isUrl(location)) return `:${posix.normalize(`${location.replace(/^.*?\/\/[^/]*/, '')}/`)}`;
  try {
    const real = realpathSync.native(location);
    return real.endsWith(sep) ? real : real + sep;
  } catch {
    const path = resolve(location);
    return path === dirname(path) ? path : canonical(dirname(path)) + basename(path) + sep;
  }
}
