// Describes one Hadoop Streaming job, independently of how it is submitted.
import { planSplits, type InputFile } from '@lisping/core';
import type { Properties } from './http/job-xml.ts';

/** A file to place in every task's working directory. */
export interface ShippedFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** A file or archive in HDFS that the distributed cache links as `name` in each task's directory. */
export interface CacheEntry {
  readonly name: string;
  /** An absolute HDFS path. */
  readonly path: string;
}

export interface StreamingJob {
  readonly name: string;
  /** A command line in Streaming's syntax: words, optionally grouped by quotes. */
  readonly mapper: string;
  /** Null for a map-only job. */
  readonly reducer: string | null;
  readonly properties: Properties;
  readonly files: readonly ShippedFile[];
  /** Files that are in HDFS already, to link into every task's working directory. */
  readonly links?: readonly CacheEntry[];
  readonly archives: readonly CacheEntry[];
  /** The YARN queue, or null to let the cluster choose. */
  readonly queue: string | null;
  /** Null to split at the block boundaries of the input files. */
  readonly splitBytes: number | null;
  readonly splittable: boolean;
  /** An absolute HDFS path. */
  readonly output: string;
}

/** The number of map tasks that the job has for these files. */
export function countMaps(
  { splitBytes, splittable }: StreamingJob,
  files: readonly InputFile[],
): number {
  return planSplits(files, splitBytes, splittable).length;
}
