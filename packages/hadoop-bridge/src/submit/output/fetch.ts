// Prepares the local directory of `--fetch`, and recognizes one that an earlier client of the same
// command has filled.
import { isLispingError, type LispingError } from '@lisping/core';
import {
  hashContent,
  listFiles,
  isHidden,
  localFileSystem,
  namingAt,
  OutputCommitter,
  respell,
  type FileRef,
  type FileSystem,
  type Location,
} from '@lisping/storage/io';
import type { CommittedPart } from './parts.ts';

export type Fetch =
  | { readonly kind: 'none' }
  | { readonly kind: 'new'; readonly committer: OutputCommitter }
  /**
   * The directory exists. That is an `error`, unless it is the download of a run that is only being
   * reported.
   */
  | { readonly kind: 'existing'; readonly directory: Location; readonly error: LispingError };

/**
 * Opens the directory, and tests that files can be staged for it, so that the download does not
 * fail after the job.
 */
export async function openFetch(directory: Location | null): Promise<Fetch> {
  if (directory === null) return { kind: 'none' };
  let committer: OutputCommitter | undefined;
  try {
    committer = await OutputCommitter.open(localFileSystem, directory, {
      mode: { kind: 'create' },
      lacksFlags: true,
    });
    await committer.setupJob();
    return { kind: 'new', committer };
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_OUTPUT_EXISTS') throw error;
    return { kind: 'existing', directory, error };
  } finally {
    await committer?.abortJob();
  }
}

/** Returns true if a local directory has exactly these parts, with the same bytes. */
export async function isCopyOf(
  directory: Location,
  files: FileSystem,
  parts: readonly CommittedPart[],
): Promise<boolean> {
  const listed = (await listFiles(localFileSystem, directory)).filter(
    ({ path }) => !isHidden(path),
  );
  const copies = new Map(listed.map(({ path, ref }) => [path, ref]));
  if (copies.size !== parts.length) return false;
  for (const { name, file } of parts) {
    const copy = copies.get(respell(name, namingAt(directory)));
    if (copy === undefined || (await hashFile(files, copy)) !== (await hashFile(files, file)))
      return false;
  }
  return true;
}

async function hashFile(files: FileSystem, file: FileRef): Promise<string> {
  return (await hashContent(files.read(file, { start: 0, length: file.size }))).value;
}
