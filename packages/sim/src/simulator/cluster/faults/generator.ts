/** The interface of a fault generator: a function from a seed and a cluster to a fault schedule. */
import type { Microseconds, Timing } from '@lisping/core/protocol';
import type { Fault, FaultKind } from './fault.ts';
import type { StartTrialRun } from './injection-point.ts';

/** The cluster and workload to generate faults for. Times are in microseconds. */
export interface FaultGeneratorOptions {
  /** The number of replicas, at least 1. */
  readonly replicas: number;
  /** The duration of a fault-free run. Most faults begin within it. */
  readonly makespan: Microseconds;
  /** The number of map tasks. [default: 1] */
  readonly maps?: number;
  /** The number of reduce tasks. [default: 1] */
  readonly reduces?: number;
  /** The number of jobs. [default: 1] */
  readonly jobs?: number;
  /**
   * The protocol's timing, if not the default. Fault durations are drawn around its timers.
   * @internal
   */
  readonly timing?: Timing;
  /** Without it, no fault is aimed at an event. One trial may run at a time. @internal */
  readonly startTrialRun?: StartTrialRun;
  /** Fault kinds to exclude. */
  readonly without?: readonly FaultKind[];
  /** Called with the name of each scenario that contributes faults to the schedule. @internal */
  readonly onScenario?: (name: string) => void;
}

/** Generates the faults of one schedule. The same seed and options must give the same faults. */
export type FaultGenerator = (seed: string, options: FaultGeneratorOptions) => readonly Fault[];
