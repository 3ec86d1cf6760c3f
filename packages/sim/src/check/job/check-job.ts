// Implements `lisping check` for a job or a pipeline. The check has three phases:
//
// 1. Each property is tested on a sample of a few thousand records (`sampling-engine.ts`).
// 2. If the job has passed, and the sample is not its whole input, two whole runs are compared in
//    the time that remains (`compare/`).
// 3. If time is still left, the properties are tested on larger samples (`growing-sample.ts`).
//
// The second phase adds records, and no demands. It fails a job only for what the first phase would
// also reject, had its sample held the same records (`blame.ts`).
//
// A job can be wrong in ways that no fault reveals. For example, a combiner that averages averages
// is correct on one split, and a CSV file is often one split. So the properties work on parsed
// records, which can be split anywhere, whatever their format, and which stay well-formed when they
// are shrunk. They run the job dozens of times, so they get only a sample.
//
// How many records the later phases get depends on the speed of the machine, so `sim` leaves them
// out.
import type { ErrorCode } from '@lisping/core';
import {
  compareTwoRuns,
  compareWholeRuns,
  type Allowance,
  type Divergence,
  type Problem,
  type WholeRunResult,
} from '../compare/whole-runs.ts';
import type { TaskFailure } from '../engine/engine.ts';
import { withPlace } from '../error-origin.ts';
import type { Tested } from '../evidence.ts';
import { errorFinding, sideEffectOfTask } from '../properties/errors.ts';
import { recordsAt } from '../records.ts';
import type { Check } from '../request.ts';
import type { CheckResult, ComparedRows, PropertyResult } from '../result.ts';
import { hasPassed, propertyWarnings, toFailedResult } from '../verdict.ts';
import { blameDivergence, isInCombiner, type Obstacle } from './blame.ts';
import { ComparedJob } from './compared-job.ts';
import { checkFirstSample, growSample } from './growing-sample.ts';
import { propertyOf } from './properties/runs.ts';

/**
 * The errors that come from the memory or the temporary files of the check, and not from the job.
 */
const LIMITS_OF_CHECK: ReadonlySet<ErrorCode> = new Set([
  'LISPING_E_TASK_MEMORY',
  'LISPING_E_DISK_FULL',
  'LISPING_E_OUTPUT_WRITE',
  'LISPING_E_IO',
]);

const SLOW_CALL: Obstacle = {
  obstacle:
    'One call of reduce(), combine() or a cleanup function did not return in time, so it is slow or never ends',
};

const NO_OUTPUT_HINT =
  'The whole input gives no output either. If the function returns its result, call emit(key, value) instead.';

/** What two whole runs have shown. */
type Judgment =
  /**
   * `compared` has an obstacle if the runs have differed for a reason that is not the job's fault.
   */
  | { readonly kind: 'none'; readonly compared: ComparedRows }
  /** The property has failed, or has a warning that `--allow` may accept. */
  | {
      readonly kind: 'violation';
      readonly compared: ComparedRows;
      readonly property: PropertyResult;
    };

/** The whole runs of a job, and what they have shown. */
interface JudgedRuns {
  readonly runs: WholeRunResult;
  readonly judgment: Judgment;
}

export async function checkJob(check: Check): Promise<Tested> {
  const { settings, budget } = check;
  const first = await checkFirstSample(check);
  const { result } = first;
  if (!hasPassed(result, settings) || result.sample.isWhole || budget.meter.countsRows)
    return first;

  const job = new ComparedJob(check);
  const measuredRows = Math.max(1, result.passes[0]?.recordsIn ?? 0);
  const { runs, judgment } = await compareJob(job, result, {
    budget: check.overtime.budgetAfterSample(),
    mayOverrun: false,
    costPerRow: Math.max(1, first.scanCost) / measuredRows,
    measuredRows,
    hasMeasuredAll: false,
  });
  const withRuns = (sampled: CheckResult): CheckResult =>
    withJudgment(reviseEmptySampleWarning(sampled, runs, job.hasOutput), judgment, check);
  if (!hasPassed(withRuns(result), settings)) return { result: withRuns(result) };

  const last = await growSample(check, first);
  if (!hasPassed(last.result, settings)) return last;
  const shortfall = last.result.sample.isWhole ? undefined : (last.shortfall ?? runs.shortfall);
  return { result: withRuns(last.result), shortfall };
}

/** Compares the whole runs of a job, whose result on its sample is `sampled`. */
async function compareJob(
  job: ComparedJob,
  sampled: CheckResult,
  allowance: Allowance,
): Promise<JudgedRuns> {
  const { check } = job;
  const judged = (runs: WholeRunResult): JudgedRuns => ({ runs, judgment: judge(runs, job) });
  let found = judged(await compareWholeRuns(job, allowance, ['reversed', 'shuffled']));
  if (reliesOnFileOrder(found)) {
    // The shuffled run reads each file forward, so it still applies.
    const { obstacle } = found.judgment.compared;
    const forward = await compareWholeRuns(job, allowance, ['shuffled']);
    found = judged({
      ...forward,
      compared: { ...(obstacle && { obstacle }), ...forward.compared },
    });
  }
  const { problem } = found.runs;
  const differsOnPart = problem?.kind === 'differed' && problem.scope.describeRead !== undefined;
  if (!differsOnPart || hasPassed(withJudgment(sampled, found.judgment, check), check.settings))
    return found;

  // The runs have differed on the first records, whose number depends on the speed of the machine.
  // That may be chance: the sum of just these records may lie where it is rounded up in one order,
  // and down in the other. So the whole input decides, if there is time to compare it.
  const comparison = { rows: Infinity, layout: problem.layout };
  const ofAll = await compareTwoRuns(job, comparison, allowance.budget.part(1));
  if (ofAll.kind === 'late' || ofAll.kind === 'threw') return found;
  if (ofAll.kind === 'failed' && isSlowCall(ofAll, job)) return found;
  return judged(
    ofAll.kind === 'agreed' ? { compared: ofAll.first.extent } : { ...found.runs, problem: ofAll },
  );
}

/** Returns true if only the reversed run has gone wrong, in a way that is legal for a `map`. */
function reliesOnFileOrder({ runs: { problem }, judgment }: JudgedRuns): boolean {
  return judgment.kind === 'none' && problem?.kind !== 'failed' && problem?.layout === 'reversed';
}

/**
 * Revises the warning that the sample gave no output, once the whole runs have shown whether the
 * sample was the cause. The warning stays as it is if those runs were not compared. It also stays
 * if a pass got no records from the sample, since the whole runs do not test all properties.
 */
function reviseEmptySampleWarning(
  result: CheckResult,
  { compared, problem }: WholeRunResult,
  hasOutput: boolean,
): CheckResult {
  const wereCompared = compared.records > 0 || problem?.kind === 'differed';
  if (!wereCompared || result.passes.some(({ recordsIn }) => recordsIn === 0)) return result;
  const warnings = result.warnings.flatMap((warning) => {
    if (warning.code !== 'LISPING_W_EMPTY_OUTPUT') return warning;
    if (hasOutput) return [];
    return compared.isWhole ? { ...warning, hint: NO_OUTPUT_HINT } : warning;
  });
  return { ...result, warnings };
}

function judge({ compared, problem }: WholeRunResult, job: ComparedJob): Judgment {
  const found = findSideEffect(job) ?? (problem && judgeProblem(problem, job));
  if (found === undefined) return { kind: 'none', compared };
  if ('obstacle' in found) return { kind: 'none', compared: { ...compared, ...found } };
  return { kind: 'violation', compared, property: withPlace(found, job.check) };
}

function withJudgment(result: CheckResult, judgment: Judgment, check: Check): CheckResult {
  if (judgment.kind === 'none') return withCompared(result, judgment.compared);
  const { property, compared } = judgment;
  if (property.status === 'failed') return withFailure(result, property);
  const warned = withWarning(result, property);
  const obstacle = 'Their outputs differ, which is allowed for this job';
  return hasPassed(warned, check.settings)
    ? withCompared(warned, { ...compared, obstacle })
    : warned;
}

function withCompared(result: CheckResult, compared: ComparedRows): CheckResult {
  return { ...result, sample: { ...result.sample, compared } };
}

/** Returns the failure for a side effect that was blocked, even if the job has caught its error. */
function findSideEffect({ check, monitor, runningPass }: ComparedJob): PropertyResult | undefined {
  if (monitor.sideEffect === undefined) return undefined;
  const finding = sideEffectOfTask(monitor.sideEffect, check.locate);
  return { ...finding, name: 'side-effects', pass: runningPass };
}

function judgeProblem(problem: Problem, job: ComparedJob): PropertyResult | Obstacle {
  switch (problem.kind) {
    case 'differed':
      return judgeDivergence(problem, job);
    case 'failed':
      return judgeError(problem, job);
    case 'hung':
      if (isSlowCall(problem, job)) return SLOW_CALL;
      if (problem.layout !== 'reversed') return judgeError(problem, job);
      // A real task never reads its records backward, so a `map` that then loops may be correct.
      return { obstacle: 'The job does not end if its records are reversed' };
  }
}

/**
 * Returns true if the watchdog has interrupted a call whose work grows with the input. Such a call
 * may just be slow, as when `reduce` compares all pairs of a large group. A real run waits for it.
 */
function isSlowCall({ error }: TaskFailure, job: ComparedJob): boolean {
  return error.code === 'LISPING_E_TASK_STUCK' && job.isInGrowingCall;
}

/**
 * Judges two runs that have differed. The first does not combine small groups, so it can finish
 * where a real run would fail. A combiner's error in input order is therefore reported as it is.
 */
function judgeDivergence(divergence: Divergence, job: ComparedJob): PropertyResult | Obstacle {
  const { cause, failure } = divergence;
  const failsInRealRun = cause === 'division' && failure?.isCertain === true;
  if (failsInRealRun && isInCombiner(failure)) return judgeError(failure, job);
  return blameDivergence(divergence, job);
}

/** Reports an error of the run in input order, as a real run would. */
function judgeError(failure: TaskFailure, job: ComparedJob): PropertyResult | Obstacle {
  const { error } = failure;
  const { locate, watchers } = job.check;
  if (isSlowCall(failure, job)) return SLOW_CALL;
  // A timeout outside the job's functions may come from a slow disk.
  const isSlow = error.code === 'LISPING_E_TASK_STUCK' && job.monitor.running === null;
  if (isSlow || LIMITS_OF_CHECK.has(error.code)) return { obstacle: error.message };
  const located = watchers.explainUnbundled(error.with({ where: locate(error) }), locate);
  const finding = errorFinding(located, recordsAt(error.record), { mayBeIncomplete: false });
  return { ...finding, name: propertyOf(error), pass: job.runningPass };
}

/** Replaces the result that a property had on the sample by its failure. */
function withFailure(result: CheckResult, failed: PropertyResult): CheckResult {
  // The warning about an intermediate order says that the pipeline's output is unchanged. A failure
  // that shows two different outputs contradicts that, so it replaces the warning.
  const isStale = ({ warningCode }: PropertyResult): boolean =>
    warningCode === 'LISPING_W_INTERMEDIATE_ORDER' && failed.counterexample?.outputs.length === 2;
  const dropped = result.properties.filter((each) => isStale(each) || isSame(each, failed));
  const properties = replaceProperty(result.properties, failed).filter((each) => !isStale(each));
  return toFailedResult({ ...result, properties }, failed, propertyWarnings(dropped));
}

/** Adds a warning that `--allow` may accept, unless the sample has already given such a warning. */
function withWarning(result: CheckResult, warning: PropertyResult): CheckResult {
  const isKnown = ({ name, failsAs }: PropertyResult): boolean =>
    name === 'splits' && failsAs !== undefined;
  if (result.properties.some(isKnown)) return result;
  return {
    ...result,
    properties: replaceProperty(result.properties, warning),
    warnings: [...result.warnings, ...propertyWarnings([warning])],
  };
}

/** Puts a result in the place of the earlier one for its property and pass, or else at the end. */
function replaceProperty(all: readonly PropertyResult[], latest: PropertyResult): PropertyResult[] {
  const at = all.findIndex((each) => isSame(each, latest));
  return at < 0 ? [...all, latest] : all.with(at, latest);
}

function isSame(a: PropertyResult, b: PropertyResult): boolean {
  return a.name === b.name && a.pass === b.pass;
}
