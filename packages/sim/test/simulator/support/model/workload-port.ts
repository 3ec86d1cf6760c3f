/**
 * Serves a workload model to the simulated hosts. Durations and sizes come from the model.
 * Checksums are derived from the job, task and partition, so all attempts of a task produce the
 * same ones.
 */
import { assert, type LispingError } from '@lisping/core';
import { mixKey } from '@lisping/runtime/host/instruments';
import {
  jobHash,
  type AttemptId,
  type ContentChecksum,
  type JobId,
  type JobPlan,
  type JobSpec,
  type Microseconds,
  type PlannedSplit,
  type TaskCounters,
  type TaskError,
} from '@lisping/core/protocol';
import type { RemainingWork } from '../../../../src/simulator/cluster/deadline.ts';
import type {
  ClusterSnapshot,
  SubmittedJob,
  WorkloadPort,
} from '../../../../src/simulator/cluster/workload-port.ts';
import {
  jobSlotTime,
  jobSpec,
  partCount,
  taskDuration,
  type ModelJob,
  type ModelWorkload,
} from './model.ts';
import type { MapResult, ReduceResult } from '../../../../src/simulator/cluster/task-result.ts';

const NO_BYTES = new Uint8Array(0);
/** Modeled tasks have no counters and never throw. */
const NO_ERROR = { counters: {} satisfies TaskCounters, error: null, attempt: null };

/** A job with its derived values cached. */
interface PreparedJob {
  readonly model: ModelJob;
  readonly spec: JobSpec;
  readonly hash: number;
  /** The size of each segment of a map output, in bytes. */
  readonly sizes: readonly number[];
  readonly partBytes: number;
}

export class ModelWorkloadPort implements WorkloadPort {
  readonly jobs: readonly SubmittedJob[];
  readonly planError: null = null;
  private readonly prepared: ReadonlyMap<JobId, PreparedJob>;
  private lastUsed: PreparedJob | null = null;

  constructor({ jobs }: ModelWorkload) {
    const prepared = jobs.map(prepareJob);
    this.prepared = new Map(prepared.map((job) => [job.spec.job, job]));
    this.jobs = prepared
      .map(({ spec, model }) => ({ spec, after: model.after }))
      .sort((a, b) => a.after - b.after);
  }

  plan(spec: JobSpec): JobPlan {
    const { maps } = this.job(spec.job).model;
    const split: PlannedSplit = { file: 0, start: 0, length: spec.splitBytes, identity: 0 };
    return { ...spec, splits: new Array<PlannedSplit>(maps.count).fill(split) };
  }

  durationOf({ job, kind, task }: AttemptId): Microseconds {
    const { model } = this.job(job);
    return taskDuration(kind === 'map' ? model.maps : model.reduces, task);
  }

  map(attempt: AttemptId): MapResult {
    const { spec, hash, sizes } = this.job(attempt.job);
    const checksums: ContentChecksum[] = [];
    for (let partition = 0; partition < spec.reduces; partition++) {
      checksums.push(modelChecksum(hash, attempt.task, partition));
    }
    const part = spec.reduces > 0 ? null : this.part(attempt);
    const segments: MapResult['segments'] = [];
    const result = { segments, sizes, checksums, part, ...NO_ERROR };
    return result;
  }

  reduce(attempt: AttemptId): ReduceResult {
    const result = { part: this.part(attempt), ...NO_ERROR };
    return result;
  }

  private part({ job, task }: AttemptId): NonNullable<ReduceResult['part']> {
    const { hash, partBytes } = this.job(job);
    return {
      bytes: NO_BYTES,
      modeledSize: partBytes,
      checksum: modelChecksum(hash, task, -1),
      records: 0,
    };
  }

  taskError({ code, message }: LispingError): TaskError {
    return { code, message };
  }

  /**
   * Estimates the remaining work from the published parts alone. Finished maps of a job with
   * reduces are counted again, so the estimate errs on the high side.
   */
  remaining({ store, slots, now }: ClusterSnapshot): RemainingWork {
    const published = new Map(store.outputs().map(({ job, parts }) => [job, parts.size]));
    let maps = 0;
    let reduces = 0;
    let sum = 0;
    let longest = 0;
    let wait = 0;
    for (const { model, spec } of this.prepared.values()) {
      const done = published.get(spec.job) ?? 0;
      if (done === partCount(model)) continue;
      const load = jobSlotTime(model);
      const isMapOnly = spec.reduces === 0;
      maps += model.maps.count - (isMapOnly ? done : 0);
      reduces += isMapOnly ? 0 : spec.reduces - done;
      sum += load.sum;
      longest = Math.max(longest, load.longest);
      wait = Math.max(wait, model.after - now);
    }
    // Graham's bound for list scheduling, counted from the last submission.
    const makespan = wait + sum / Math.max(1, slots) + longest + this.shuffleTime(maps, reduces);
    return { maps, reduces, slots, makespan };
  }

  /** Allows one round trip per task for the shuffle. */
  private shuffleTime(maps: number, reduces: number): Microseconds {
    return reduces === 0 ? 0 : (maps + reduces) * ROUND_TRIP;
  }

  private job(id: JobId): PreparedJob {
    const { lastUsed: last } = this;
    if (last !== null && last.spec.job === id) return last;
    const job = this.prepared.get(id);
    assert(job !== undefined, 'the job is part of the workload');
    this.lastUsed = job;
    return job;
  }
}

/** An upper estimate for the round trip of a small request. */
const ROUND_TRIP: Microseconds = 5_000;

function prepareJob(model: ModelJob): PreparedJob {
  const spec = jobSpec(model);
  const { maps, reduces, shuffleBytes, outputBytes } = model;
  const segments = Math.max(1, maps.count * reduces.count);
  return {
    model,
    spec,
    hash: jobHash(spec.job),
    sizes: new Array<number>(spec.reduces).fill(Math.floor(shuffleBytes / segments)),
    partBytes: Math.floor(outputBytes / partCount(model)),
  };
}

/** Uses 30 bits, so that V8 stores the checksum as an unboxed small integer. */
function modelChecksum(hash: number, task: number, partition: number): ContentChecksum {
  return mixKey(mixKey(hash, task), partition) >>> 2;
}
