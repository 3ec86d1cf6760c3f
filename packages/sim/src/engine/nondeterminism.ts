// Detects a nondeterministic job by rerunning a schedule and comparing the traces.
import { LispingError } from '@lisping/core';
import { checkDeterminism, describeDivergence } from '@lisping/sim';
import type { ReportedPass } from './engine.ts';

export interface Nondeterminism {
  readonly error: LispingError;
  /** Both executions, starting at the last event on which they agree. */
  readonly divergence: readonly string[];
}

/** Reruns a pass of the reported schedule, and reports where the two executions diverge. */
export async function findDivergence(
  { options, reported }: ReportedPass,
  onRerun: (done: number, total: number) => void,
): Promise<Nondeterminism | null> {
  // A stuck task is stopped by a wall-clock timeout, so a rerun would diverge anyway.
  if (reported.error?.code === 'LISPING_E_TASK_STUCK') return null;
  const { skipped: _, ...rest } = options;
  const divergence = await checkDeterminism(rest, reported.resolved, onRerun);
  if (divergence === null) return null;
  const { first, inUserCode } = divergence;
  const id = first?.event.event === 'executed' ? first.event.id : undefined;
  const task = id === undefined ? 'a task' : `${id.kind}-${id.task}`;
  const { name } = options.job;
  const error = inUserCode
    ? new LispingError(
        'LISPING_E_NONDETERMINISTIC',
        `Job "${name}" is nondeterministic: the output of ${task} changed when the same schedule was rerun`,
      )
    : new LispingError(
        'LISPING_E_NONDETERMINISTIC',
        'The simulator is nondeterministic: the same schedule diverged on a rerun',
        {
          hint: 'This is a bug in Lisping, not in your job. Please report it with the two events below.',
        },
      );
  return { error, divergence: describeDivergence(divergence) };
}
