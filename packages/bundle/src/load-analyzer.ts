// Loads the analyzer of the user's functions where a run is planned. It must not ship with a job.
import { isJob, isPipeline, notAJobError, type AnyJob, type FunctionAnalyzer } from '@lisping/core';
import { loadPasses } from './load-passes.ts';

/** What determines the passes of a program, apart from its code. */
export interface PlanningOptions {
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** [default: true] */
  readonly optimize?: boolean | undefined;
}

/** Returns undefined if `exported`, the default export of a job file, has no use for an analyzer. */
export async function loadAnalyzer(
  exported: unknown,
  { optimize = true }: PlanningOptions,
): Promise<FunctionAnalyzer | undefined> {
  if (!optimize || isJob(exported) || isPipeline(exported)) return undefined;
  return (await import('./analysis/index.ts')).createAnalyzer();
}

/**
 * Like `loadPasses`, for a program that runs on the thread that plans it.
 *
 * @throws `LISPING_E_JOB_SHAPE` for a function that returns no dataset.
 */
export async function loadOptimizedPasses(
  program: unknown,
  options: PlanningOptions,
): Promise<readonly AnyJob[]> {
  const analyzer = await loadAnalyzer(program, options);
  const passes = loadPasses(program, options.parameters, { analyzer });
  if (passes !== null) return passes;
  throw notAJobError('The function did not return a dataset');
}
