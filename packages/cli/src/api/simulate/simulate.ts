// The public `simulate()`, which simulation.ts implements.
import type { Program } from '../job-path.ts';
import type { BuiltInJob, SimulateOptions, SimulateResult } from './options.ts';

/**
 * Tests a job, a pipeline or a dataset on a simulated cluster as `lisping sim` does, and resolves
 * to what `--json` reports. A job that fails the test resolves too, with its `verdict` and `error`.
 *
 * @param job - The path or URL of a job file, which runs on a worker thread and gets the command's
 * verdict. Or a job object, which runs on the calling thread: its tasks share their state.
 * @throws A `LispingError` for invalid options, a mistake in the types of a job file, a job or
 * input that cannot be loaded, a job that exits or leaves a timer, or an aborted `signal`
 * (`LISPING_E_INTERRUPTED`).
 * @example
 * const { verdict, error } = await simulate('word-count.ts', {
 *   input: 'books',
 *   failRate: 0.1,
 * });
 * await simulate(wordCount, {
 *   input: { lines: ['a b', 'b'] },
 *   faults: 'swarm',
 *   schedules: 100,
 * });
 */
export async function simulate(
  job: Program | string | URL | BuiltInJob,
  options: SimulateOptions = {},
): Promise<SimulateResult> {
  // Imported on demand, because every job file that imports `lisping` loads this module.
  const { simulateJob } = await import('./simulation.ts');
  return (await simulateJob(job, options)).result;
}
