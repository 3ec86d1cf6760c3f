/**
 * The interface through which hosts obtain job plans, task results and task durations. It is
 * implemented by real user code (`workload/memo.ts`) and by workload models
 * (`test/simulator/support/model`).
 *
 * A host simulates the I/O and the computation of one node. A workload model runs no code: it only
 * states the sizes and durations of tasks.
 */
import type { LispingError } from '@lisping/core';
import type { AttemptId, JobPlan, JobSpec, Microseconds, TaskError } from '@lisping/core/protocol';
import type { RemainingWork } from './deadline.ts';
import type { StoredMapOutput } from './replica/disk.ts';
import type { StoreView } from './observer.ts';
import type { MapResult, ReduceResult } from './task-result.ts';

/** A job, and the delay from the client's start until its submission. */
export interface SubmittedJob {
  readonly spec: JobSpec;
  readonly after: Microseconds;
}

/** The real state of the cluster, from which the remaining work is computed. */
export interface ClusterSnapshot {
  /** Returns the maps that have an intact output on a live replica. */
  readonly held: (job: JobSpec) => ReadonlySet<number>;
  readonly store: StoreView;
  /** The total slots of the live replicas. */
  readonly slots: number;
  readonly now: Microseconds;
}

export interface WorkloadPort {
  /** In submission order. */
  readonly jobs: readonly SubmittedJob[];
  /** The error with which planning fails, or null if it succeeds. */
  readonly planError: TaskError | null;
  plan(spec: JobSpec): JobPlan;
  map(attempt: AttemptId): MapResult;
  /** `outputs` has one entry per map, in task order. */
  reduce(attempt: AttemptId, outputs: readonly StoredMapOutput[]): ReduceResult;
  /** The attempt's duration on a healthy node, or null to derive it from the input size. */
  durationOf(attempt: AttemptId): Microseconds | null;
  remaining(snapshot: ClusterSnapshot): RemainingWork;
  /** Converts an error to the plain data that messages and journal entries carry. */
  taskError(error: LispingError): TaskError;
}
