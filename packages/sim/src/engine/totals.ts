// Sums the results of the passes of a simulation.
import type { AnyJob } from '@lisping/core';
import type { Check, SimulationResult } from '@lisping/sim';
import type { PassesResult, ReportedPass } from './engine.ts';
import { allowForStops } from './expected-failures.ts';
import { sum, sumFaultsAndTasks } from './figures.ts';
import { contentHash } from './replay/content-hash.ts';

/** Returns the result of the last pass, with the figures and the checks of all. */
export function sumResults({ passes, last, schedule }: PassesResult): SimulationResult {
  const results = passes.map(({ result }) => result);
  const { error, verdict } = last.result;
  const hasStopped = verdict !== 'passed' && !last.options.keepGoing;
  const hasStops = sum(results, 'cancelled') + sum(results, 'failedJobs') > 0;
  const checksOf = (pass: ReportedPass): readonly Check[] =>
    hasStops ? reportedChecks(pass).map(allowForStops) : reportedChecks(pass);
  return {
    ...last.result,
    ...(error && { error: error.with({ pass: last.plan.pass }) }),
    schedules: hasStopped ? schedule + 1 : last.options.schedules,
    events: sum(results, 'events'),
    simulatedMicroseconds: sum(results, 'simulatedMicroseconds'),
    ...sumFaultsAndTasks(results),
    forcedRestarts: sum(results, 'forcedRestarts'),
    cancelled: sum(results, 'cancelled'),
    failedJobs: sum(results, 'failedJobs'),
    traceHash: combineHashes(results.map(({ traceHash }) => traceHash)),
    checks: combineChecks(passes.map((pass) => [pass.options.job, checksOf(pass)])),
  };
}

/**
 * Returns the checks of the reported schedule. The rerun of a nondeterministic job can get another
 * verdict, in which case the checks of the original run count.
 */
function reportedChecks({ result, reported }: ReportedPass): readonly Check[] {
  const haveBothPassed = result.verdict === 'passed' && reported.verdict === 'passed';
  return haveBothPassed ? reported.checks : result.checks;
}

/** Returns one hash for the traces of several passes. */
export function combineHashes(hashes: readonly string[]): string {
  return hashes.length === 1 ? hashes.join('') : contentHash(hashes.join(''));
}

/**
 * Lists the checks of several passes. Those of a pipeline name their job. A dataset has many
 * passes, so each check is listed once, with its worst result.
 */
export function combineChecks(passes: readonly (readonly [AnyJob, readonly Check[]])[]): Check[] {
  if (!passes.some(([job]) => job.kind === 'dataset')) {
    return passes.flatMap(([job, checks]) =>
      passes.length === 1
        ? checks
        : checks.map((check) => ({ ...check, title: `${job.name}: ${check.title}` })),
    );
  }
  const merged = new Map<string, Check>();
  for (const check of passes.flatMap(([, checks]) => checks)) {
    const known = merged.get(check.name);
    if (known === undefined || known.skipped === true || !check.ok) merged.set(check.name, check);
  }
  return [...merged.values()];
}
