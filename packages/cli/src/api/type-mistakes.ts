// The type check with which `run()`, `submit()` and `simulate()` start.
import type { LispingError } from '@lisping/core';
import { RUNNING_COPY } from '../running-copy.ts';

interface TypeOptions {
  readonly types?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Checks the types of a TypeScript job file, unless `types` is false. If `signal` aborts, it
 * returns, so that the caller reports the interruption in its own words.
 *
 * @throws `LISPING_E_TYPES` for a mistake, or `LISPING_E_INCONCLUSIVE` if the compiler cannot
 * finish.
 */
export async function rejectTypeMistakes(job: string, options: TypeOptions): Promise<void> {
  const error = await findTypeError(job, options);
  if (error !== null) throw error;
}

/** Returns the error that `rejectTypeMistakes` would throw, or null. */
export async function findTypeError(
  job: string,
  { types = true, signal }: TypeOptions,
): Promise<LispingError | null> {
  if (!types) return null;
  // Imported on demand, because every job file that imports `lisping` loads this module.
  const { findTypeMistake } = await import('@lisping/sim/check/types');
  const error = await findTypeMistake(job, { running: RUNNING_COPY, signal });
  return signal?.aborted === true ? null : error;
}
