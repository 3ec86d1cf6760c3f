import type {
  InjectionPoint,
  TrialRun,
} from '../../../src/simulator/cluster/faults/injection-point.ts';

/** Returns a trial that has these points, and in which no race can be aimed. */
export function trialRunWith(points: readonly InjectionPoint[]): TrialRun {
  return { now: 0, runTo: () => undefined, finish: () => points, add() {}, end() {} };
}
