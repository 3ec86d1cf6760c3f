// The warning for a job file that cannot be evaluated again for each task.
import { createWarning, type CompiledProgram, type Warning } from '@lisping/core';
import { keepsTaskState } from './harness/harness.ts';

/**
 * Warns that tasks will share variables, if one of the file's jobs has setup or cleanup functions
 * and so keeps state. A dataset program needs no warning: its functions must not keep state, which
 * `lisping check` tests separately.
 */
export function sharedStateWarnings(path: string, { kind, passes }: CompiledProgram): Warning[] {
  if (kind === 'dataset' || !passes.some(keepsTaskState)) return [];
  const message = `${path} or one of its imports uses top-level await, so simulated tasks share module-level variables. In a real run, each task has its own`;
  return [createWarning('LISPING_W_SHARED_STATE', message)];
}
