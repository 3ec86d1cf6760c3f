/**
 * Records the result of every attempt in a schedule, so that the schedule can be run again
 * identically for its timeline and trace. The memo cannot guarantee that for a nondeterministic
 * job, because its contents depend on the schedules that ran before.
 *
 * The memo is the cache of task results that all schedules (simulated runs) of a job share.
 */
import type { LispingError } from '@lisping/core';
import type { AttemptId, JobPlan, JobSpec, Microseconds, TaskError } from '@lisping/core/protocol';
import type { RemainingWork } from '../cluster/deadline.ts';
import type { StoredMapOutput } from '../cluster/replica/disk.ts';
import type { ClusterSnapshot, SubmittedJob, WorkloadPort } from '../cluster/workload-port.ts';
import type { MapResult, ReduceResult } from '../cluster/task-result.ts';

export class RecordingWorkload implements WorkloadPort {
  readonly jobs: readonly SubmittedJob[];
  readonly planError: TaskError | null;
  private readonly work: WorkloadPort;
  /** An earlier recording, whose results are returned in their original order. */
  private readonly previous: RecordingWorkload | null;
  private readonly maps: MapResult[] = [];
  private readonly reduces: ReduceResult[] = [];

  constructor(work: WorkloadPort, previous: RecordingWorkload | null) {
    this.jobs = work.jobs;
    this.planError = work.planError;
    this.work = work;
    this.previous = previous;
  }

  map(attempt: AttemptId): MapResult {
    const result = this.previous?.maps[this.maps.length] ?? this.work.map(attempt);
    this.maps.push(result);
    return result;
  }

  reduce(attempt: AttemptId, outputs: readonly StoredMapOutput[]): ReduceResult {
    const recorded = this.previous?.reduces[this.reduces.length];
    const result = recorded ?? this.work.reduce(attempt, outputs);
    this.reduces.push(result);
    return result;
  }

  /**
   * Returns the error of an attempt whose side effect was blocked, even if a retry has succeeded.
   */
  findSideEffect(): LispingError | null {
    const errors = [...this.maps, ...this.reduces].map(({ error }) => error);
    return errors.find((error) => error?.code === 'LISPING_E_SIDE_EFFECT') ?? null;
  }

  plan(spec: JobSpec): JobPlan {
    return this.work.plan(spec);
  }

  durationOf(attempt: AttemptId): Microseconds | null {
    return this.work.durationOf(attempt);
  }

  remaining(snapshot: ClusterSnapshot): RemainingWork {
    return this.work.remaining(snapshot);
  }

  taskError(error: LispingError): TaskError {
    return this.work.taskError(error);
  }
}
