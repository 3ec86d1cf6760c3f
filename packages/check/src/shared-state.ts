// The warning for a job file that cannot be evaluated again for each task.
import { createWarning, type CompiledProgram, type Warning } from '@lisping/core';
import { keepsTaskState } from './harness.ts';

/**
 * Returns no warning unless one of the file's jobs keeps state for the duration of a task. A dataset may keep none, and
 * its audit tests that on separate instances.
 */
export function sharedStateWarnings(path: string, { kind, passes }: CompiledProgram): Warning[] {
  if (kind === 'dataset' || !passes.some(keepsTaskState)) return [];
  const message = `${path} or one of its imports uses top-level await, so simulated tasks share module-level variables. In a real run, each task has its own`;
  return [createWarning('LISPING_W_SHARED_STATE', message)];
}
