/**
 * Interleaves similar runs, one event at a time. Small runs are dominated by instruction cache
 * misses, and interleaved runs execute the same code back to back.
 */
import type { ScheduleOutcome } from '../../packages/sim/src/simulator/cluster/cluster.ts';
import type { VariantRun } from './variant-runner.ts';

/** With more runs than this, their data no longer fits in the cache. */
export const INTERLEAVED_RUNS = 8;

interface FinishedRun {
  readonly run: VariantRun;
  readonly outcome: ScheduleOutcome;
}

/** Runs each schedule to its end with its checkers. Each run must use a different lane. */
export function runInterleaved(runs: readonly VariantRun[]): readonly FinishedRun[] {
  for (const { schedule, checks } of runs) schedule.begin(checks.observers);
  let running = runs.map(({ schedule }) => schedule);
  while (running.length > 0) running = running.filter((schedule) => schedule.step());
  return runs.map((run) => ({ run, outcome: run.schedule.outcome() }));
}
