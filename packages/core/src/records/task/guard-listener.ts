// Connects the guards that the bundler puts around the operators of a job file to the task that is
// running the job's code. A guard has no context, so the task announces itself here.
import type { DescribeWarning, WarningKind } from '../errors/warnings.ts';

/** Receives what the guards find. In a task, it is the task's `CounterSet`. */
export interface GuardListener {
  warn(kind: WarningKind, describe: DescribeWarning): void;
  /** Absent if the rows are not real ones, so that their properties prove nothing. */
  add?(counter: string, n: number): void;
}

/** `listener` is null outside a task, as at the top level of a job file. Guards then do nothing. */
export const guards: { listener: GuardListener | null } = { listener: null };

/** Calls `run`, during which the guards report to `listener`. */
export function withGuards<T>(listener: GuardListener | null, run: () => T): T {
  const outer = guards.listener;
  guards.listener = listener;
  try {
    return run();
  } finally {
    guards.listener = outer;
  }
}
