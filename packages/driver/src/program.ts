// The driver's view of the user's code, which may be loaded in another thread.
import { outlineOf, runParser, withInput } from '@lisping/core';
import type { AnyJob, ByteRange, PassOutline, Reading } from '@lisping/core';
import { readAll, type FileRef, type FileSystem } from '@lisping/io';

export interface Program {
  readonly passes: readonly PassOutline[];
  /** Calls the `planSplits` or `scanSplits` of the format of one input. */
  planSplits(request: SplitRequest): Promise<readonly ByteRange[]>;
}

export interface SplitRequest {
  readonly pass: number;
  readonly file: FileRef;
  readonly splitBytes: number;
}

/** Describes jobs that are loaded on this thread. */
export function programOf(jobs: readonly AnyJob[], files: Pick<FileSystem, 'read'>): Program {
  return {
    passes: jobs.map(outlineOf),
    planSplits({ pass, file, splitBytes }) {
      const { input } = withInput(jobs[pass]!, file.input);
      return runReading(
        files,
        file,
        input!.planSplits?.(file, splitBytes) ?? input!.scanSplits!(file, splitBytes),
      );
    },
  };
}

/** Performs the reads of a computation on a file, and returns its result. */
export async function runReading<T>(
  files: Pick<FileSystem, 'read'>,
  file: FileRef,
  reading: Reading<T>,
): Promise<T> {
  let step = runParser(file.path, () => reading.next());
  while (step.done !== true) {
    const bytes = await readAll(files, file, step.value);
    step = runParser(file.path, () => reading.next(bytes));
  }
  return step.value;
}
