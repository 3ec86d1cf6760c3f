/** The cases in which an injected fault excuses what would otherwise violate an invariant. */
import type { TaskError } from '@lisping/core/protocol';
import type { FaultKind } from '../cluster/faults/fault.ts';

/** Each excuse makes a checker more lenient, so `npm run swarm` prints how often each is needed. */
export const EXCUSES = [
  'a full disk or store fails the job',
  'a task fault fails the job',
  'a deleted output fails the job',
  'a disruption of fetches fails the job',
  'a permanent partition fails the job',
  'a record is blamed on fewer replicas, since some may be lost',
  'a slow clock extends a lease',
  'a clock jump leaves an empty directory',
  'a cancel is late, since the client searches for the primary',
] as const;

export type Excuse = (typeof EXCUSES)[number];

interface FatalFault {
  readonly kinds: readonly FaultKind[];
  readonly excuse: Excuse;
}

const TASK_FAULT: FatalFault = { kinds: ['task'], excuse: 'a task fault fails the job' };

/** The faults that can fail any job, by the code of the error. */
const CAUSES: Readonly<Record<string, FatalFault>> = {
  LISPING_E_DISK_FULL: {
    kinds: ['store-full', 'disk-full'],
    excuse: 'a full disk or store fails the job',
  },
  LISPING_E_TASK_FAILED: TASK_FAULT,
  LISPING_E_TASK_STUCK: TASK_FAULT,
  LISPING_E_TASK_DIED: TASK_FAULT,
  LISPING_E_OUTPUT_DELETED: { kinds: ['output-deleted'], excuse: 'a deleted output fails the job' },
};

/** Returns the excuse that one of the injected kinds of fault gives for a job's error, if any. */
export function findExcuse(
  error: TaskError | null,
  injected: { has(kind: FaultKind): boolean },
): Excuse | null {
  const cause = error === null ? undefined : CAUSES[error.code];
  return cause?.kinds.some((kind) => injected.has(kind)) === true ? cause.excuse : null;
}
