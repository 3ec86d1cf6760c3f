// The public `check()`, which checking.ts implements.
import type { CheckResult } from '@lisping/sim/check';
import type { Program } from '../job-path.ts';
import type { CheckOptions } from './options.ts';

export type { CheckOptions };

/**
 * Tests the properties of a job, a pipeline or a dataset on its input as `lisping
 * check` does, and resolves to what `--json` reports. A job that fails resolves too, with its
 * `verdict` and `error`.
 *
 * @param job - The path or URL of a job file, which runs on a worker thread and gets the command's
 * verdict. Or a job object, which runs on the calling thread: its tasks share their state.
 * @throws A `LispingError` for invalid options, a job or input that cannot be loaded, or an aborted
 * `signal` (`LISPING_E_INTERRUPTED`).
 * @example
 * const { verdict, properties } = await check('word-count.ts', { input: 'books' });
 * await check(wordCount, { input: { lines: ['a b', 'b'] }, seed: 'ci' });
 */
export async function check(
  job: Program | string | URL,
  options: CheckOptions = {},
): Promise<CheckResult & { readonly wallMilliseconds: number }> {
  const began = performance.now();
  // Imported on demand, because every job file that imports `lisping` loads this module.
  const { checkJob } = await import('./checking.ts');
  const result = await checkJob(job, options, 'function');
  return { ...result, wallMilliseconds: Math.round(performance.now() - began) };
}
