/**
 * Decides whether a schedule has passed. The checkers report the violated invariants. The verdict
 * also depends on how each job has ended: a job may fail only if a knob or a generated fault
 * explains it. For example, a store that stays full may fail a job, but a crashed replica may not.
 */
import { LispingError } from '@lisping/core';
import type { JobCompleted, JobId } from '@lisping/core/protocol';
import { findExcuse } from '../checkers/fault-excuses.ts';
import type { Check } from '../checkers/index.ts';
import type { ScheduleOutcome } from '../cluster/cluster.ts';
import type { PartContent } from '../cluster/task-result.ts';
import { INPUT_MISSING, OUTPUT_CONFLICT } from '../oracle/expected.ts';
import type { Memo } from '../workload/memo.ts';
import type { RecordingWorkload } from '../workload/recording.ts';
import type { SimulationResult } from './result.ts';
import type { ScheduleSpec } from './schedule-factory.ts';

/** A schedule that has run, with its verdict. */
export interface CheckedSchedule extends ScheduleSpec {
  /** The recorded result of each attempt. */
  readonly work: RecordingWorkload;
  readonly outcome: ScheduleOutcome;
  /** The final status of the first job, or null if the client never received one. */
  readonly completion: JobCompleted | null;
  /** The output of the first job in partition order. Empty unless it succeeded. */
  readonly parts: readonly PartContent[];
  readonly checks: readonly Check[];
  readonly error: LispingError | null;
  readonly verdict: SimulationResult['verdict'];
}

type FinishedSchedule = Omit<CheckedSchedule, 'error' | 'verdict'>;

/** What a verdict needs to know about the simulation of a schedule. */
interface VerdictContext {
  /** The jobs that the schedule has submitted, in order. */
  readonly jobs: readonly JobId[];
  /** Whether a generator has drawn the faults. A fixed list of faults excuses no failure. */
  readonly hasGeneratedFaults: boolean;
  /** Whether the job fails in the oracle's sequential run too. */
  readonly failsInOracle: boolean;
  /** Has the original errors of the job's code. */
  readonly memo: Pick<Memo, 'originalError'>;
}

export function decideVerdict(run: FinishedSchedule, context: VerdictContext): CheckedSchedule {
  const { outcome, checks } = run;
  const violated = checks.some((check) => !check.ok);
  const sideEffect = run.work.findSideEffect();
  if (sideEffect !== null) return { error: sideEffect, verdict: 'failed', ...run };
  if (outcome.end === 'stuck') {
    const error = new LispingError('LISPING_E_NO_CONVERGENCE', outcome.diagnosis);
    return { error, verdict: 'no-convergence', ...run };
  }
  const completions = context.jobs.map((job) => outcome.completions.get(job)?.result ?? null);
  const acceptable = completions.every((completion) => isAcceptable(completion, run, context));
  const failed =
    completions.find((completion) => completion !== null && completion.error !== null) ?? null;
  const error = failed === null || failed.error === null ? null : errorOf(failed.error, context);
  return { error, verdict: acceptable && !violated ? 'passed' : 'failed', ...run };
}

function isAcceptable(
  completion: JobCompleted | null,
  run: FinishedSchedule,
  context: VerdictContext,
): boolean {
  if (completion?.status === 'succeeded') return true;
  if (completion?.status === 'cancelled') return run.outcome.applied.has('cancel');
  return completion !== null && isExpectedFailure(completion, run, context);
}

/** Whether a knob or a generated fault explains the job's failure. */
function isExpectedFailure(
  completion: JobCompleted,
  { outcome: { applied }, knobs }: FinishedSchedule,
  { jobs, hasGeneratedFaults, failsInOracle }: VerdictContext,
): boolean {
  // The job must fail if a map's output changes after a reduce has committed. The output checker
  // verifies that one had.
  if (
    knobs.nondeterministicMaps === true &&
    completion.error?.code === 'LISPING_E_NONDETERMINISTIC_MAP'
  ) {
    return true;
  }
  if (knobs.compaction === true && completion.error?.code === 'LISPING_E_JOB_EXPIRED') return true;
  // The output checker verifies that fetches had failed for long enough.
  if (completion.error?.code === 'LISPING_E_SHUFFLE_STALLED')
    return hasGeneratedFaults || knobs.permanentPartition !== undefined;
  if (knobs.noInput === true) return completion.error?.code === INPUT_MISSING.code;
  if (knobs.outputExists !== undefined && completion.job === jobs[0]) {
    if (completion.error?.code === OUTPUT_CONFLICT[knobs.outputExists].code) return true;
  }
  return hasGeneratedFaults && !failsInOracle && findExcuse(completion.error, applied) !== null;
}

function errorOf(
  error: NonNullable<JobCompleted['error']>,
  { memo }: VerdictContext,
): LispingError {
  const { code, message, hint, record, where } = error;
  return memo.originalError(error) ?? new LispingError(code, message, { record, where, hint });
}
