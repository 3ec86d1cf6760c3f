// The error for a job file without a program.
import { LispingError } from './lisping-error.ts';

/** The error for a file or function that should provide a program, but does not. */
export function notAJobError(message: string): LispingError {
  return new LispingError('LISPING_E_JOB_SHAPE', message, {
    hint: "Export a dataset, as in `export default read('words', lines()).distinct()`, or a job, as in `export default job({ map(record, emit) { ... } })`.",
  });
}
