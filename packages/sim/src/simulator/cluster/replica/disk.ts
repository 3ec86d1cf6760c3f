/**
 * The disk of a replica, which holds map outputs by attempt. An output appears here once it is
 * synced, or when a crash tears it. A torn output has one segment that fails its checksum.
 */
import type { Segment } from '@lisping/core';
import {
  sameAttempt,
  type AttemptId,
  type ContentChecksum,
  type JobId,
  type LocalMapOutput,
  type TaskCounters,
} from '@lisping/core/protocol';
import { taskKey } from '../keys.ts';
import type { MapResult } from '../task-result.ts';

/** The segments of one map attempt. */
export class StoredMapOutput implements LocalMapOutput {
  readonly attempt: AttemptId;
  readonly segments: readonly Segment[];
  readonly checksums: readonly ContentChecksum[];
  readonly counters: TaskCounters;
  readonly lengths: readonly number[];
  /**
   * The partitions whose stored bytes no longer match their checksums, or null if there are none.
   */
  corruptPartitions: ReadonlySet<number> | null = null;

  constructor(attempt: AttemptId, { segments, sizes, checksums, counters }: MapResult) {
    this.attempt = attempt;
    this.segments = segments;
    this.lengths = sizes;
    this.checksums = checksums;
    this.counters = counters;
  }

  /** The size of a partition's segment in bytes. */
  sizeOf(partition: number): number {
    return this.lengths[partition] ?? 0;
  }

  /** Corrupts one segment, chosen by `draw` modulo the number of partitions. */
  tear(draw: number): void {
    const { length } = this.checksums;
    if (length > 0)
      this.corruptPartitions = new Set([...(this.corruptPartitions ?? []), (draw >>> 0) % length]);
  }
}

export class ReplicaDisk {
  /** The number of stored outputs. */
  size = 0;
  /** The outputs of all jobs by {@link taskKey}. Different tasks may share a key. */
  private readonly tasks = new Map<number, StoredMapOutput[]>();

  add(output: StoredMapOutput): void {
    const key = taskKey(output.attempt);
    const outputs = this.tasks.get(key);
    if (outputs === undefined) this.tasks.set(key, [output]);
    else outputs.push(output);
    this.size++;
  }

  find(attempt: AttemptId): StoredMapOutput | null {
    const outputs = this.tasks.get(taskKey(attempt));
    if (outputs === undefined) return null;
    for (const output of outputs) if (sameAttempt(output.attempt, attempt)) return output;
    return null;
  }

  discard(attempt: AttemptId): void {
    const key = taskKey(attempt);
    const outputs = this.tasks.get(key);
    const at = outputs?.findIndex((output) => sameAttempt(output.attempt, attempt)) ?? -1;
    if (outputs === undefined || at < 0) return;
    if (outputs.length === 1) this.tasks.delete(key);
    else outputs.splice(at, 1);
    this.size--;
  }

  /** Returns all outputs, grouped by task in insertion order. */
  outputs(): StoredMapOutput[] {
    const all: StoredMapOutput[] = [];
    for (const outputs of this.tasks.values()) all.push(...outputs);
    return all;
  }

  /** Returns the job's map attempts that have an intact output on this disk. */
  intactOutputs(job: JobId): AttemptId[] {
    return this.outputs()
      .filter(({ attempt, corruptPartitions }) => corruptPartitions === null && attempt.job === job)
      .map(({ attempt }) => attempt);
  }

  wipe(): void {
    this.tasks.clear();
    this.size = 0;
  }

  /** Corrupts one segment of every output, or deletes all outputs if `partition` is null. */
  corrupt(partition: number | null): void {
    if (partition === null) return this.wipe();
    for (const output of this.outputs()) output.tear(partition);
  }
}
