// Checks that a run still has the files that it has written. No version lists them before the
// commit, so a vacuum deletes them once they are a week old (`upkeep/vacuum.ts`). A commit would
// then lack their rows, or leave the table unreadable.
//
// The check costs one request for each file, but needs no clock.
import { LispingError } from '@lisping/core';
import { requestAll, type FileSystem } from '@lisping/storage/io';
import type { NewFile } from '../lake-table.ts';

/** Throws unless the staging area still lists each of the `written` paths. */
export function assertStillStaged(
  written: readonly string[],
  staged: readonly { readonly path: string }[],
  table: string,
): void {
  const paths = new Set(staged.map(({ path }) => path));
  const lost = written.find((path) => !paths.has(path));
  if (lost !== undefined) throw lostFileError(lost, table);
}

/** Throws unless all files that a commit is about to add exist. */
export async function assertStillStored(
  files: FileSystem,
  added: readonly NewFile[],
  table: string,
): Promise<void> {
  await requestAll(added, async ({ location }) => {
    if ((await files.status(location)) === null) throw lostFileError(location, table);
  });
}

function lostFileError(file: string, table: string): LispingError {
  const message = `The run's new file ${file} is missing, so nothing was committed to the table ${table}`;
  return new LispingError('LISPING_E_OUTPUT_WRITE', message, {
    hint: 'Run the command again. A vacuum deletes uncommitted files after 7 days, so give it a longer `--retain` if a load takes that long.',
  });
}
