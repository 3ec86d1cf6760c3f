/**
 * Shrinks a failing schedule. The passes remove and simplify faults, and reduce the cluster and the
 * input, as long as the run still fails in the same way.
 *
 * Delta debugging alone can leave many faults, if the schedule reaches the critical moment only
 * through them. So the passes also try other seeds and shifted times. A finished search leaves no
 * unnecessary fault, but a shorter schedule may exist.
 */
import type { LispingError, RecordRef } from '@lisping/core';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { Check } from '../../checkers/index.ts';
import { Simulation } from '../../run/simulate.ts';
import type { CheckedSchedule } from '../../run/verdict.ts';
import type { SimulationOptions } from '../../run/options.ts';
import type { TimelineLine } from '../../kernel/timeline.ts';
import { combinedHash } from '../../kernel/trace-hash.ts';
import { withoutFault, type ShrinkCase } from './shrink-case.ts';
import { failureSignature, matchesFailure, type FailureSignature } from './failure-signature.ts';
import { removeKeyGroups, removeRecords, mergeSplits, keepOnlyRecord } from './input-passes.ts';
import { ShrinkRunner, type ShrinkRunnerOptions } from './runner.ts';
import { NO_KNOBS, type Knobs } from '../../cluster/knobs.ts';
import { FEW_FAULTS, isolateFailure, tryRandomSubsets } from './random-passes.ts';
import {
  removeFaults,
  replaceLastFault,
  mergeFaults,
  simplifyFaults,
  advanceLaterFault,
} from '../../faults/shrink/list-passes.ts';
import {
  resetKnobs,
  reduceReplicas,
  renumberReplicas,
  shrinkCluster,
  removeFaultedReplicas,
} from './cluster-passes.ts';

/** A shrunk failure. Its `ShrinkCase` fields reproduce it when passed to `simulate`. */
export interface ShrinkResult extends ShrinkCase {
  readonly verdict: 'failed' | 'no-convergence';
  /** The number of map tasks for the shrunk input. */
  readonly maps: number;
  /** The number of events in the shrunk run. */
  readonly events: number;
  readonly checks: readonly Check[];
  readonly error: LispingError | null;
  readonly timeline: readonly TimelineLine[];
  readonly traceHash: string;
  /** True if every fault was verified to be necessary. False for intermediate results. */
  readonly minimal: boolean;
  /** For each fault, the result without it: `passed`, or a different check, error or verdict. */
  readonly without: readonly string[];
  /** True if `inputs` is only a part of the original input. */
  readonly inputReduced: boolean;
  /** The size of the original schedule. */
  readonly from: { readonly events: number; readonly faults: number };
  /** The number of candidates that were run. */
  readonly runs: number;
}

/** The schedule to shrink. */
export interface ScheduleToShrink {
  readonly seed: string;
  readonly faults: readonly Fault[];
  readonly knobs?: Knobs;
}

/** Options for {@link shrink}. */
export interface ShrinkOptions {
  /** The search budget in simulated events. Defaults to 1,800,000. */
  readonly budget?: number;
  /** The name of the check that must keep failing. Defaults to the one that failed first. */
  readonly check?: string;
  /**
   * Called after every run with the fraction of the budget spent. `soFar` returns the best result
   * so far. Return `false` to stop the search.
   */
  readonly onStep?: (fraction: number, soFar: () => ShrinkResult | null) => boolean;
}

/** About two seconds of CPU time. */
const DEFAULT_BUDGET = 1_800_000;
const MAX_ROUNDS = 3;

/**
 * Shrinks a failing schedule by delta debugging (Zeller and Hildebrandt, 2002) and other passes.
 * Returns `null` if the failure does not reproduce, which means that the job or the simulator is
 * nondeterministic.
 *
 * @example
 * const result = simulate(options);
 * if (result.failing !== undefined) shrink(options, result.failing);
 */
export function shrink(
  options: SimulationOptions,
  { seed, faults, knobs = NO_KNOBS }: ScheduleToShrink,
  { budget = DEFAULT_BUDGET, check, onStep = () => true }: ShrinkOptions = {},
): ShrinkResult | null {
  const { replicas, reduces, splitBytes, inputs } = options;
  const first: ShrinkCase = { seed, faults, knobs, replicas, reduces, splitBytes, inputs };
  const before = runFresh(options, first);
  const found = failureSignature(before);
  if (found === null) return null;
  const failure: FailureSignature = check === undefined ? found : { ...found, check };
  const from = { events: before.outcome.events, faults: faults.length };
  // If the result reproduces only with memoized task results, search again without them.
  for (const clearMemo of [false, true]) {
    const onRun = (runner: ShrinkRunner): boolean => {
      const fraction = Math.min(1, runner.spent / budget);
      return onStep(fraction, () => verifiedResult(runner, config, from, null));
    };
    const config = { options, failure, budget, clearMemo, onRun };
    const runner = new ShrinkRunner(first, config);
    runPasses(runner, before.error?.record);
    const without = removeUnneededFaults(runner, config);
    const done = verifiedResult(runner, config, from, without);
    if (done !== null) return done;
  }
  return null;
}

/**
 * Applies the steps of shrinking. Each step tries smaller cases, and `runner.best` is the smallest
 * that still fails. The steps that can remove much come first, since a smaller case makes all later
 * runs cheaper. The finer steps then repeat until none succeeds. The number given to `removeFaults`
 * is how many other seeds it tries for each shorter list.
 */
function runPasses(runner: ShrinkRunner, record: RecordRef | undefined): void {
  // Removing faults can end at a long list of which each is needed, so some steps start again from
  // this earlier list.
  let origin = runner.best.faults;
  if (record !== undefined) keepOnlyRecord(runner, record);
  resetKnobs(runner);
  removeFaults(runner, 0);
  if (runner.best.faults.length > 1) removeFaults(runner, 3);
  while (runner.best.faults.length > FEW_FAULTS && removeFaultedReplicas(runner, origin)) {
    mergeFaults(runner);
    removeFaults(runner, 0);
    origin = runner.best.faults;
  }
  if (runner.best.faults.length > FEW_FAULTS) tryRandomSubsets(runner, origin);
  if (record?.kind === 'key') removeKeyGroups(runner);
  shrinkCluster(runner);
  for (let round = 0; round < MAX_ROUNDS && !runner.exhausted; round++) {
    const { best } = runner;
    if (runner.best.faults.length > 1) removeFaults(runner, 6);
    mergeFaults(runner);
    if (runner.best.faults.length > 1) replaceLastFault(runner);
    removeRecords(runner);
    mergeSplits(runner);
    reduceReplicas(runner);
    renumberReplicas(runner);
    simplifyFaults(runner);
    resetKnobs(runner);
    if (runner.best === best) break;
  }
  while (runner.best.faults.length > FEW_FAULTS && advanceLaterFault(runner))
    simplifyFaults(runner);
  isolateFailure(runner);
}

/** Runs a case in a fresh simulation, as a replay does. */
function runFresh(options: SimulationOptions, testCase: ShrinkCase): CheckedSchedule {
  return freshSimulation(options, testCase).runTrial(testCase);
}

function freshSimulation(options: SimulationOptions, testCase: ShrinkCase): Simulation {
  return new Simulation({ ...options, ...testCase, makespan: 0 });
}

type ShrinkGoal = Pick<ShrinkRunnerOptions, 'options' | 'failure'>;

/**
 * Removes faults until each one is needed for the failure. For each that remains, returns how the
 * run ends without it: `passed`, or another failed check, error or verdict.
 */
function removeUnneededFaults(
  runner: ShrinkRunner,
  { options, failure }: ShrinkGoal,
): readonly string[] {
  for (;;) {
    const { best } = runner;
    const without = best.faults.map((_, index) => runFresh(options, withoutFault(best, index)));
    const unneeded = without.findIndex((run) => matchesFailure(run, failure));
    if (unneeded < 0) return without.map(describeResult);
    runner.best = withoutFault(best, unneeded);
  }
}

/** Verifies the best case in a fresh simulation. Returns `null` if it does not reproduce. */
function verifiedResult(
  { best, runs }: ShrinkRunner,
  { options, failure }: ShrinkGoal,
  from: ShrinkResult['from'],
  without: readonly string[] | null,
): ShrinkResult | null {
  const simulation = freshSimulation(options, best);
  const run = simulation.runTrial(best);
  if (!matchesFailure(run, failure)) return null;
  const inputReduced = best.inputs !== options.inputs;
  const minimal = without !== null;
  return {
    ...best,
    ...runDetails(simulation, run),
    maps: simulation.maps,
    minimal,
    without: without ?? [],
    from,
    runs,
    inputReduced,
  };
}

function describeResult(run: CheckedSchedule): string {
  const failure = failureSignature(run);
  return failure === null ? 'passed' : (failure.check ?? failure.error ?? failure.verdict);
}

function runDetails(
  simulation: Simulation,
  run: CheckedSchedule,
): Pick<ShrinkResult, 'verdict' | 'events' | 'checks' | 'error' | 'timeline' | 'traceHash'> {
  const { outcome, checks, error, verdict } = run;
  return {
    verdict: verdict === 'no-convergence' ? verdict : 'failed',
    events: outcome.events,
    checks,
    error,
    timeline: simulation.replayForTimeline(run).lines(run.checks),
    traceHash: combinedHash([outcome.hash]),
  };
}
