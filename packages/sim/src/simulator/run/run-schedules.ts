/**
 * The loop over the schedules of a simulation, for jobs and workload models alike.
 *
 * The loop always visits the schedules in order. A pool may run them ahead of time on other
 * threads, but the loop accepts such a summary only if running the schedule itself would have
 * produced the same one. The result is therefore the same with any pool, or with none.
 *
 * A schedule is one simulated run of the job. Schedules affect each other only through the memo,
 * the cache of task results, of which each thread has its own. So a summary lists the entries of
 * its thread's memo. If the loop's memo lacks one of them, the loop runs the schedule itself.
 *
 * Giving each thread its own range of schedules would be simpler. But a nondeterministic job caches
 * whichever result comes first, so the verdict would depend on the number of threads.
 */
import { LispingError } from '@lisping/core';
import type { JobCompleted, Microseconds } from '@lisping/core/protocol';
import type { Check } from '../checkers/index.ts';
import type { ScheduleOutcome } from '../cluster/cluster.ts';
import type { Memo } from '../workload/memo.ts';
import { FailureGroups, firstFailedCheck, type FailureGroup } from './failure-groups.ts';
import type { SimulationOptions } from './options.ts';
import {
  scheduleStats,
  ScheduleTotals,
  type ScheduleStats,
  type SimulationResult,
} from './result.ts';

/** What the loop needs to know about a schedule. It is plain data, so it can cross threads. */
export interface ScheduleSummary extends ScheduleStats {
  readonly verdict: SimulationResult['verdict'];
  /** What has failed first, or null if the schedule has passed. */
  readonly failedCheck: string | null;
  readonly memo: SimulationResult['memo'];
  /** The signatures of the memoized task results that the schedule may have used. */
  readonly assumes: readonly string[];
}

/** Runs the schedule with the given index out of order. Returns null if it must run in order. */
export type RunAhead = (schedule: number) => ScheduleSummary | null;

/**
 * Called for each schedule in order. Returns its summary, or null to have the caller run it. While
 * it waits for another thread, a pool can use `runAhead` for later schedules.
 */
export type SchedulePool = (
  schedule: number,
  simulation: { readonly makespan: Microseconds; readonly runAhead: RunAhead },
) => ScheduleSummary | null;

interface ScheduleRun {
  readonly outcome: ScheduleOutcome;
  /** The final status of the first job, or null if the client never received one. */
  readonly completion: JobCompleted | null;
  readonly checks: readonly Check[];
  readonly error?: LispingError | null;
  readonly verdict: SimulationResult['verdict'];
}

/** A simulation that can run any of its schedules. */
interface ScheduleRunner<Run extends ScheduleRun> {
  readonly makespan: Microseconds;
  readonly memo: Memo;
  runSchedule(schedule: number): Run;
}

interface LoopOptions extends Pick<
  SimulationOptions,
  'schedules' | 'skipped' | 'keepGoing' | 'reportsSlowest'
> {
  /** Called after each schedule, with its number from 1. Return false to stop. */
  readonly onSchedule?: (done: number, hasOutput: boolean, tally: Tally) => boolean;
}

/** What the loop has counted in the schedules so far. */
export interface Tally {
  readonly totals: ScheduleTotals;
  /** When the job succeeded, by the index of each schedule in which it did. */
  readonly successTimes: ReadonlyMap<number, Microseconds>;
  readonly hasFailed: boolean;
}

interface LoopResult<Run> extends Tally {
  /** The first failing schedule, or else the last one, or with `reportsSlowest` the slowest. */
  readonly reported: Run & { readonly schedule: number };
  /** The last schedule in which the job succeeded. */
  readonly succeeded: Run | null;
  readonly failureGroups: readonly FailureGroup[];
  readonly memo: SimulationResult['memo'];
}

interface Visited<Run> {
  readonly schedule: number;
  readonly summary: ScheduleSummary;
  /** Null if the summary came from the pool. */
  run: Run | null;
}

/** Runs schedules until one fails or all are done. */
export function runSchedules<Run extends ScheduleRun>(
  runner: ScheduleRunner<Run>,
  { schedules, skipped, keepGoing, reportsSlowest, onSchedule }: LoopOptions,
  pool: SchedulePool | undefined,
): LoopResult<Run> {
  const totals = new ScheduleTotals();
  const memo = { hits: 0, misses: 0 };
  const simulation = { makespan: runner.makespan, runAhead: runAheadInLoop(runner) };
  let reported: Visited<Run> | null = null;
  let succeeded: Visited<Run> | null = null;
  let slowest: Visited<Run> | null = null;
  const successTimes = new Map<number, Microseconds>();
  const failureGroups = new FailureGroups();
  let hasFailed = false;
  for (let schedule = 0; schedule < schedules; schedule++) {
    if (skipped?.has(schedule) === true) continue;
    const summary = pool?.(schedule, simulation) ?? null;
    const isValid = summary?.assumes.every((entry) => runner.memo.signatures.has(entry)) === true;
    const visited = isValid ? { schedule, summary, run: null } : visit(runner, schedule);
    totals.add(visited.summary);
    memo.hits += visited.summary.memo.hits;
    memo.misses += visited.summary.memo.misses;
    const { status, completedAt, failedCheck } = visited.summary;
    if (failedCheck !== null) failureGroups.add(failedCheck, schedule);
    const hasOutput = status === 'succeeded' && completedAt !== undefined;
    if (hasOutput) {
      succeeded = visited;
      successTimes.set(schedule, completedAt);
      if (completedAt > (slowest?.summary.completedAt ?? -1)) slowest = visited;
    }
    if (!hasFailed) reported = visited;
    hasFailed ||= visited.summary.verdict !== 'passed';
    const shouldContinue =
      onSchedule?.(schedule + 1, hasOutput, { totals, successTimes, hasFailed }) ?? true;
    if (!shouldContinue || (hasFailed && !keepGoing)) break;
  }
  if (reported === null) throw new LispingError('LISPING_E_USAGE', 'schedules must be at least 1');
  if (reportsSlowest === true && !hasFailed) reported = slowest ?? reported;
  return {
    totals,
    successTimes,
    hasFailed,
    memo,
    failureGroups: failureGroups.list(),
    reported: { ...fullRun(runner, reported), schedule: reported.schedule },
    succeeded: succeeded === null ? null : fullRun(runner, succeeded),
  };
}

function visit<Run extends ScheduleRun>(
  runner: ScheduleRunner<Run>,
  schedule: number,
): Visited<Run> {
  const { hits, misses } = runner.memo;
  const run = runner.runSchedule(schedule);
  const memo = { hits: runner.memo.hits - hits, misses: runner.memo.misses - misses };
  const stats = scheduleStats(run.outcome, run.completion);
  const { verdict, checks, error = null } = run;
  const failedCheck = verdict === 'passed' ? null : firstFailedCheck(checks, error);
  return { schedule, run, summary: { verdict, failedCheck, memo, assumes: [], ...stats } };
}

/** Reruns a schedule that is known only by its summary. */
function fullRun<Run extends ScheduleRun>(runner: ScheduleRunner<Run>, visited: Visited<Run>): Run {
  const { schedule, summary } = visited;
  const run = (visited.run ??= runner.runSchedule(schedule));
  if (run.verdict === summary.verdict && run.outcome.hash === summary.hash) return run;
  throw new LispingError(
    'LISPING_E_NONDETERMINISTIC',
    `The job is nondeterministic: the result of schedule ${schedule + 1} changed when it was rerun`,
  );
}

/** Runs ahead on the loop's own thread, where the memo must be filled only in schedule order. */
function runAheadInLoop(runner: ScheduleRunner<ScheduleRun>): RunAhead {
  return (schedule) => {
    runner.memo.isFrozen = true;
    try {
      return summarizeIfCached(runner, schedule);
    } catch {
      return null; // The error recurs in order, unless an earlier schedule ends the loop.
    } finally {
      runner.memo.isFrozen = false;
    }
  };
}

/** Runs ahead on another thread, which has a memo of its own. */
export function runAheadInHelper(runner: ScheduleRunner<ScheduleRun>): RunAhead {
  return (schedule) => {
    // The first run may add results to the memo, and then gives no summary. A second run can reuse
    // them.
    const summary = summarizeIfCached(runner, schedule) ?? summarizeIfCached(runner, schedule);
    return summary === null ? null : { ...summary, assumes: [...runner.memo.signatures] };
  };
}

/** Returns null for a schedule that fills the memo, because later schedules depend on it. */
function summarizeIfCached(
  runner: ScheduleRunner<ScheduleRun>,
  schedule: number,
): ScheduleSummary | null {
  const { fills } = runner.memo;
  const { summary } = visit(runner, schedule);
  return runner.memo.fills === fills ? summary : null;
}
