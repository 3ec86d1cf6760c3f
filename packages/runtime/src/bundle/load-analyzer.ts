// Imports the analyzer, which reads the source of the user's functions for the optimizer and for
// warnings. Only the planning of a run needs it, so it must not ship with a job.
import {
  foldFunctionsOf,
  isJob,
  isPipeline,
  notAJobError,
  type CompiledProgram,
  type SourceAnalyzer,
} from '@lisping/core';
import { compileExport, installGuards } from '@lisping/runtime/host';
import { CALLER_LOCATOR } from './evaluate/source-locator.ts';

/** The settings of a run that determine the passes of its program. */
export interface PlanningOptions {
  readonly parameters: Readonly<Record<string, string>>;
  readonly optimize: boolean;
}

/**
 * Returns undefined if `exported`, the default export of a job file, has no use for an analyzer.
 */
export async function loadAnalyzer(exported: unknown): Promise<SourceAnalyzer | undefined> {
  if (isJob(exported) || isPipeline(exported)) {
    const jobs = isJob(exported) ? [exported] : exported.jobs;
    if (jobs.every((job) => foldFunctionsOf(job).length === 0)) return undefined;
  }
  return (await import('./analysis/index.ts')).createAnalyzer();
}

/**
 * Like `compileExport`, for a program that runs on the thread that plans it.
 *
 * @throws `LISPING_E_JOB_SHAPE` for a function that returns no dataset.
 */
export async function compileInThread(
  program: unknown,
  options: PlanningOptions,
): Promise<CompiledProgram> {
  installGuards();
  const analyzer = await loadAnalyzer(program);
  const compiled = compileExport(program, options.parameters, {
    analyzer,
    optimize: options.optimize,
    locate: (error) => CALLER_LOCATOR.find(error),
  });
  if (compiled !== null) return compiled;
  throw notAJobError('The function did not return a dataset');
}
