/**
 * Workload models: jobs described by task durations and byte counts instead of user code and
 * records. They run on the real protocol.
 */
import { jobId, type JobSpec, type Microseconds } from '@lisping/core/protocol';
import { transferTime } from '../../../../src/simulator/kernel/network.ts';
import { DEFAULT_CLUSTER_CONFIG } from '../../../../src/simulator/cluster/config.ts';

/** The map tasks or the reduce tasks of one job. */
export interface ModelTasks {
  readonly count: number;
  /**
   * The compute time of each task on a healthy node, by task number. The last entry applies to all
   * remaining tasks.
   */
  readonly durations: readonly Microseconds[];
}

/** One job of a workload model. */
export interface ModelJob {
  /** Unique within the workload. */
  readonly id: string;
  /** The delay between the client's start and the submission of this job. */
  readonly after: Microseconds;
  readonly maps: ModelTasks;
  /** A count of 0 makes the job map-only. */
  readonly reduces: ModelTasks;
  /** The three byte counts are totals for the job, divided evenly among its tasks. */
  readonly inputBytes: number;
  readonly shuffleBytes: number;
  readonly outputBytes: number;
}

/** A named set of jobs that share one cluster. */
export interface ModelWorkload {
  readonly name: string;
  readonly jobs: readonly ModelJob[];
}

export function taskDuration({ durations }: ModelTasks, task: number): Microseconds {
  return durations[Math.min(task, durations.length - 1)] ?? 0;
}

/** The slot time that a set of tasks needs. */
interface SlotTime {
  /** The total over all tasks. */
  readonly sum: Microseconds;
  /** The critical path. */
  readonly longest: Microseconds;
}

/** Returns a job's compute time plus the time to transfer its bytes sequentially. */
export function jobSlotTime(job: ModelJob): SlotTime {
  const [maps, reduces] = [computeTime(job.maps), computeTime(job.reduces)];
  const transfer = transferTime(DEFAULT_CLUSTER_CONFIG.network, job.shuffleBytes + job.outputBytes);
  return {
    sum: maps.sum + reduces.sum + transfer,
    longest: maps.longest + reduces.longest + Math.ceil(transfer / partCount(job)),
  };
}

function computeTime(tasks: ModelTasks): SlotTime {
  let sum = 0;
  let longest = 0;
  for (let task = 0; task < tasks.count; task++) {
    const duration = taskDuration(tasks, task);
    sum += duration;
    if (duration > longest) longest = duration;
  }
  return { sum, longest };
}

/** Returns the number of output parts: one per reduce, or one per map in a map-only job. */
export function partCount({ maps, reduces }: ModelJob): number {
  return Math.max(1, reduces.count === 0 ? maps.count : reduces.count);
}

/** Returns the specification that the client submits. */
export function jobSpec(job: ModelJob): JobSpec {
  return {
    job: jobId(job.id),
    name: job.id,
    input: 'model',
    splitBytes: Math.ceil(job.inputBytes / Math.max(1, job.maps.count)),
    reduces: job.reduces.count,
    output: `output/${job.id}`,
    code: 'model',
    pass: 0,
    parameters: {},
  };
}
