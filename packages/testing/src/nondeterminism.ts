// Detects nondeterministic jobs in two ways: by rerunning the job's tasks in another order, and by
// rerunning a whole schedule and comparing the traces.
import { LispingError, type ErrorReport } from '@lisping/core';
import {
  checkDeterminism,
  describeDivergence,
  detectRetainedState,
  type SimulationResult,
} from '@lisping/sim';
import type { PipelineResult } from './pipeline.ts';
import type { LoadedSimulation } from './load.ts';

interface Nondeterminism {
  readonly verdict: 'failed';
  readonly error: ErrorReport;
  readonly stack: string;
  /** Both executions, starting at the last event on which they agree. */
  readonly divergence: readonly string[];
}

/** Reports the first job whose output depends on state that it keeps between records. */
export async function findLeakedState(
  { passOptions, results }: PipelineResult,
  { loadAnew }: LoadedSimulation,
): Promise<Nondeterminism | null> {
  if (loadAnew === null) return null;
  for (const [pass, options] of passOptions.entries()) {
    if (isStuck(results[pass])) continue; // A rerun would only time out again.
    const [copy, other] = [(await loadAnew())[pass], (await loadAnew())[pass]];
    if (copy === undefined || other === undefined)
      throw new Error(`Pass ${pass} is missing after a reload`);
    const difference = detectRetainedState([copy, other], options);
    if (difference !== null) {
      return asFailure(
        new LispingError(
          'LISPING_E_NONDETERMINISTIC',
          `The job ${copy.name} is nondeterministic: its output changed when its tasks were rerun or reordered: ${difference}`,
          { hint: STATE_HINT },
        ),
        [],
      );
    }
  }
  return null;
}

const STATE_HINT =
  'Do not keep state between records: a process may run any number of tasks, in any order. State that lasts for one task belongs in mapSetup() or reduceSetup(). Also avoid the clock, the locale, Math.random() and files.';

/** Reruns the reported schedule, and reports where the two executions diverge. */
export async function findDivergence(
  { passOptions, results }: PipelineResult,
  { jobs }: LoadedSimulation,
): Promise<Nondeterminism | null> {
  const result = results.at(-1);
  // A stuck task is stopped by a wall-clock timeout, so a rerun would diverge anyway.
  if (result === undefined || isStuck(result)) return null;
  const last = passOptions.at(-1);
  if (last === undefined) return null;
  const { trace: _, observe: __, onSchedule: ___, ...options } = last;
  const divergence = await checkDeterminism(options, result.resolved);
  if (divergence === null) return null;
  const { first, inUserCode } = divergence;
  const task = first?.event.event === 'executed' ? nameOf(first.event.attempt) : 'a task';
  const name = jobs[results.length - 1]?.name ?? '';
  const error = inUserCode
    ? new LispingError(
        'LISPING_E_NONDETERMINISTIC',
        `The job ${name} is nondeterministic: the output of ${task} changed when the same schedule was rerun`,
      )
    : new LispingError(
        'LISPING_E_NONDETERMINISTIC',
        'The simulator is nondeterministic: the same schedule diverged on a rerun',
        {
          hint: 'This is a bug in Lisping, not in your job. Please report it with the two events below.',
        },
      );
  return asFailure(error, describeDivergence(divergence));
}

function isStuck(result: SimulationResult | undefined): boolean {
  return result?.error?.code === 'LISPING_E_TASK_STUCK';
}

function asFailure(error: LispingError, divergence: readonly string[]): Nondeterminism {
  return { verdict: 'failed', error: error.toJSON(), stack: error.stack ?? '', divergence };
}

/** Returns the task of an attempt: `map-3` for `map-3/1.0`. */
function nameOf(attempt: string): string {
  return attempt.split('/')[0] ?? attempt;
}
