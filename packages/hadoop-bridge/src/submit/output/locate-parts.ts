// Finds the files of a job in its output, after the commit.
import { compareStrings, LispingError } from '@lisping/core';
import { fileAt, inParallel, type FileSystem } from '@lisping/io';
import type { CommittedOutput } from './job-output.ts';
import type { FoundParts, StoredPart } from './parts.ts';

const CONCURRENCY = 8;

/** Returns the result of a commit to `output`. A duplicate append has committed no part. */
export async function describeCommit(
  files: FileSystem,
  output: string,
  { parts, ...result }: Omit<CommittedOutput, 'parts'> & { readonly parts: FoundParts },
): Promise<CommittedOutput> {
  return {
    ...result,
    parts: result.commit?.isDuplicate === true ? [] : await locateParts(files, output, parts),
  };
}

/** Finds the committed parts by their names, since the output may also hold the files of other runs. */
export function locateParts(
  files: FileSystem,
  output: string,
  { stored, empty }: FoundParts,
): Promise<StoredPart[]> {
  const parts = [...stored, ...empty].sort((a, b) => compareStrings(a.name, b.name));
  return inParallel(CONCURRENCY, parts, async ({ name, format }) => {
    const location = `${output}/${name}`;
    const status = await files.status(location);
    if (status !== null) return { name, format, file: fileAt(location, status) };
    const message = `The output was committed, but another client has since removed ${location}`;
    throw new LispingError('LISPING_E_OUTPUT_TAKEN', message);
  });
}
