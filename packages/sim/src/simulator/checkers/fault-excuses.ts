/** Tells which job errors are a legitimate result of an injected fault, whatever the job does. */
import type { TaskError } from '@lisping/core/protocol';
import type { FaultKind } from '../cluster/faults/fault.ts';

const CAUSES: Readonly<Record<string, readonly FaultKind[]>> = {
  LISPING_E_DISK_FULL: ['store-full', 'disk-full'],
  LISPING_E_TASK_FAILED: ['task'],
  LISPING_E_TASK_STUCK: ['task'],
  LISPING_E_TASK_DIED: ['task'],
  LISPING_E_OUTPUT_DELETED: ['output-deleted'],
};

/** Returns the kinds of fault that can cause this error. */
export function faultsCausing(error: TaskError | null): readonly FaultKind[] {
  return error === null ? [] : (CAUSES[error.code] ?? []);
}

/** Returns true if one of the injected kinds of fault explains the job's error. */
export function isCausedByFault(
  error: TaskError | null,
  injected: { has(kind: FaultKind): boolean },
): boolean {
  return faultsCausing(error).some((kind) => injected.has(kind));
}
