// Warns of an input whose files may not have arrived. A run on such an input would publish a total
// of 0, for example, so the warning is a stop.
import { createWarning, type Warning } from '@lisping/core';
import { contains, unescapeName, type InputFinder } from '@lisping/io';
import { isMarkedComplete, SUCCESS } from './complete-directories.ts';
import type { InputRequest } from './input-request.ts';

/**
 * Warns of each plain path that has no files. `globs` are the locations of these paths. A path may
 * be empty if it is the run's own output, or if a job has marked it as complete.
 */
export async function emptyPathWarnings(
  globs: readonly string[],
  finder: InputFinder,
  { output, outputLocation = output }: InputRequest,
): Promise<Warning[]> {
  const warnings: Warning[] = [];
  for (const glob of globs) {
    const path = unescapeName(glob);
    if (outputLocation !== undefined && contains(outputLocation, path)) continue;
    if (await isMarkedComplete(glob, finder)) continue;
    const hint = `Check that the export has finished and has succeeded, and check the path. To mark a directory as complete without files, create a file called ${SUCCESS} in it.`;
    warnings.push(createWarning('LISPING_W_EMPTY_INPUT', `The input ${path} has no files`, hint));
  }
  return warnings;
}
