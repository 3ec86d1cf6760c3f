// Detects nondeterministic jobs in two ways: by testing the properties `purity`, `retry` and `state`, and by
// rerunning a whole schedule and comparing the traces.
import { propertiesOf, propertyError, type Subject, type PropertyResult } from '@lisping/check';
import { mainPassesOf, isLispingError, LispingError, type ErrorReport } from '@lisping/core';
import { checkDeterminism, describeDivergence, type SimulationResult } from '@lisping/sim';
import { failedProperty, sampleInput } from './job-properties.ts';
import type { PassesResult } from './engine.ts';
import type { LoadedSimulation } from './load.ts';
import type { SimRequest } from './messages.ts';

interface Nondeterminism {
  readonly verdict: 'failed';
  readonly error: ErrorReport;
  readonly stack: string;
  /** Both executions, starting at the last event on which they agree. */
  readonly divergence: readonly string[];
  /** The property that failed, if any. */
  readonly properties: readonly PropertyResult[];
}

type OnRerun = (done: number, total: number) => void;

/**
 * Prefers the counterexample of a property, whose records, outputs and source line say more than
 * the two events at which a rerun of the schedule diverges.
 */
export async function findNondeterminism(
  run: PassesResult,
  loaded: LoadedSimulation,
  sample: SimRequest['sample'],
  shouldRerun: boolean,
  onRerun: OnRerun,
): Promise<Nondeterminism | null> {
  const found = await findFailedProperty(run, loaded, onRerun, sample);
  if (found !== null || !shouldRerun) return found;
  const divergence = await findDivergence(run, onRerun);
  if (divergence === null || sample === 'all') return divergence;
  // The cause may be in a record outside the sample.
  return (await findFailedProperty(run, loaded, onRerun, 'all')) ?? divergence;
}

const TESTED: ReadonlySet<string> = new Set(['purity', 'retry', 'state']);

/** Reports the first pass that lacks one of these properties on its sample. */
async function findFailedProperty(
  { passOptions, results, summary }: PassesResult,
  { loadAnew }: LoadedSimulation,
  onRerun: OnRerun,
  sample: SimRequest['sample'],
): Promise<Nondeterminism | null> {
  if (loadAnew === null) return null;
  const { jobs, locator } = await loadAnew();
  const tested = new Set<number>();
  for (const [step, options] of passOptions.entries()) {
    const { index, name, round } = summary.passes[step]!;
    const pass = jobs.length > 1 ? (options.job.links?.index ?? index) : index; // it may be auxiliary
    // A rerun would only time out again. Of a loop, one round is a sample.
    if (isStuck(results[step]) || (tested.has(pass) && sample !== 'all')) continue;
    onRerun(step, passOptions.length);
    const subject = subjectOf(
      { ...options, job: jobs[pass] ?? options.job },
      { pass, sample, locate: (error) => locator?.find(error) },
    );
    if (subject === null || subject.records.length === 0) continue;
    tested.add(pass);
    const failed = failedProperty(
      propertiesOf(subject.job).flatMap(([each, test]) => (TESTED.has(each) ? test(subject) : [])),
    );
    if (failed !== undefined)
      return {
        ...asFailure(
          propertyError(failed).with(
            mainPassesOf(jobs).length > 1 ? { pass: { index, name, ...(round && { round }) } } : {},
          ),
          [],
        ),
        properties: [failed],
      };
  }
  return null;
}

/** Returns null if the input cannot be read, which the simulation has already reported. */
function subjectOf(...args: Parameters<typeof sampleInput>): Subject | null {
  try {
    return sampleInput(...args).selected;
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}

/** Reruns the reported schedule, and reports where the two executions diverge. */
async function findDivergence(
  { passOptions, results }: PassesResult,
  onRerun: OnRerun,
): Promise<Nondeterminism | null> {
  const result = results.at(-1);
  // A stuck task is stopped by a wall-clock timeout, so a rerun would diverge anyway.
  if (result === undefined || isStuck(result)) return null;
  const last = passOptions.at(-1);
  if (last === undefined) return null;
  const { trace: _, observe: __, onSchedule: ___, ...options } = last;
  const divergence = await checkDeterminism(options, result.resolved, onRerun);
  if (divergence === null) return null;
  const { first, inUserCode } = divergence;
  const task = first?.event.event === 'executed' ? nameOf(first.event.attempt) : 'a task';
  const { name } = last.job;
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
  return asFailure(error, describeDivergence(divergence));
}

function isStuck(result: SimulationResult | undefined): boolean {
  return result?.error?.code === 'LISPING_E_TASK_STUCK';
}

function asFailure(error: LispingError, divergence: readonly string[]): Nondeterminism {
  return {
    verdict: 'failed',
    error: error.toJSON(),
    stack: error.stack ?? '',
    divergence,
    properties: [],
  };
}

/** Returns the task of an attempt: `map-3` for `map-3/1.0`. */
function nameOf(attempt: string): string {
  return attempt.split('/')[0] ?? attempt;
}
