// Finds the files of a job in its output, after the commit.
import { compareStrings, LispingError } from '@lisping/core';
import { fileAt, inParallel, type FileSystem } from '@lisping/io';
import type { StoredPart } from './parts.ts';

const CONCURRENCY = 8;

/** Finds the committed parts by their names, since the output may also hold the files of other runs. */
export function locateParts(
  files: FileSystem,
  parts: readonly Omit<StoredPart, 'file'>[],
  locate: (name: string) => string,
): Promise<StoredPart[]> {
  const sorted = parts.toSorted((a, b) => compareStrings(a.name, b.name));
  return inParallel(CONCURRENCY, sorted, async ({ name, format }) => {
    const location = locate(name);
    const status = await files.status(location);
    if (status !== null) return { name, format, file: fileAt(location, status) };
    const message = `The output was committed, but another client has since removed ${location}`;
    throw new LispingError('LISPING_E_OUTPUT_TAKEN', message);
  });
}
