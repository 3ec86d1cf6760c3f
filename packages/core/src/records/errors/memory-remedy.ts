// A task does not know its host, so the host adds to an error how to give a task more memory.
import type { LispingError } from './lisping-error.ts';

/** Extends the hint of an error that more memory would avoid. `remedy` is an imperative clause. */
export function withMemoryRemedy(error: LispingError, remedy: string): LispingError {
  if (error.code !== 'LISPING_E_JOIN_MEMORY') return error;
  return error.replacing({ hint: `${error.hint} To give a task more memory, ${remedy}.` });
}
