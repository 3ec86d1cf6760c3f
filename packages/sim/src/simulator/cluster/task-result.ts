/** The results of executing a task, whether by user code or by a workload model. */
import type { LispingError, Segment } from '@lisping/core';
import type { ContentChecksum, TaskCounters } from '@lisping/core/protocol';

/** The contents of a part file. */
export interface PartContent {
  readonly bytes: Uint8Array;
  readonly checksum: ContentChecksum;
  readonly records: number;
  /** Set by workload models, whose parts have a size but no bytes. */
  readonly modeledSize?: number;
}

export function sizeOfPart({ bytes, modeledSize }: PartContent): number {
  return modeledSize ?? bytes.length;
}

interface TaskResult {
  readonly counters: TaskCounters;
  readonly error: LispingError | null;
  /** The attempt number if user code read it. Null if the result is the same for every attempt. */
  readonly attempt: number | null;
}

export interface MapResult extends TaskResult {
  readonly segments: readonly Segment[];
  readonly checksums: readonly ContentChecksum[];
  /** The output of a map-only job. */
  readonly part: PartContent | null;
  /** The size of each segment in bytes. */
  readonly sizes: readonly number[];
}

export interface ReduceResult extends TaskResult {
  readonly part: PartContent | null;
}
