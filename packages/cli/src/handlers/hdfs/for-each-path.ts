// Applies an operation to each path in turn. As with `hdfs dfs`, one failing path does not stop the
// others.
import { isLispingError, LispingError, type ErrorCode } from '@lisping/core';
import { isPattern } from '@lisping/storage/io';

interface PathResults<T> {
  /** The results for the paths that succeeded, in argument order. */
  readonly results: readonly T[];
  /** The first error. Its message also counts the other paths that failed or were skipped. */
  readonly error: LispingError | undefined;
}

/** Errors that every remaining path would hit too, often after a long timeout. */
const FATAL_CODES: readonly ErrorCode[] = [
  'LISPING_E_CONFIG',
  'LISPING_E_DISK_FULL',
  'LISPING_E_HDFS_SAFE_MODE',
  'LISPING_E_HDFS_STANDBY',
  'LISPING_E_NETWORK',
];

/** Stops early on a fatal error, or when `signal` is aborted. */
export async function forEachPath<T>(
  paths: readonly string[],
  signal: AbortSignal,
  operation: (path: string) => Promise<T>,
): Promise<PathResults<T>> {
  const results: T[] = [];
  const errors: LispingError[] = [];
  for (const path of paths) {
    if (signal.aborted) break;
    try {
      results.push(await operation(path));
    } catch (error) {
      if (signal.aborted) break; // The abort caused this error.
      if (!isLispingError(error)) throw error;
      errors.push(withGlobHint(path, error));
      if (FATAL_CODES.includes(error.code)) break;
    }
  }
  if (signal.aborted) {
    const message = `Interrupted after ${results.length} of ${paths.length} paths`;
    const hint = 'No partial files remain. Run the command again for the remaining paths.';
    return { results, error: new LispingError('LISPING_E_INTERRUPTED', message, { hint }) };
  }
  return { results, error: combineErrors(errors, paths.length - results.length - errors.length) };
}

function withGlobHint(path: string, error: LispingError): LispingError {
  if (error.code !== 'LISPING_E_HDFS_MISSING' || !isPattern(path)) return error;
  const hint = 'The glob matches nothing in HDFS. List the directory with `lisping hdfs ls`.';
  return new LispingError(error.code, error.message, { hint, cause: error });
}

function combineErrors(errors: readonly LispingError[], skipped: number): LispingError | undefined {
  const [first] = errors;
  if (first === undefined || (errors.length === 1 && skipped === 0)) return first;
  const parts = [first.message];
  if (errors.length > 1) parts.push(`${errors.length - 1} more failed`);
  if (skipped > 0) parts.push(`${skipped} more skipped`);
  return new LispingError(first.code, parts.join('; '), { hint: first.hint, cause: first });
}
