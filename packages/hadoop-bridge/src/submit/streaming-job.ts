// Describes one Hadoop Streaming job, independently of how it is submitted.
import type { InputFile, Split } from '@lisping/core';
import type { Properties } from './http/job-xml.ts';

/** A file to place in every task's working directory. */
export interface ShippedFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/**
 * A file or archive in HDFS that the distributed cache links as `name` in each task's directory.
 */
export interface CacheEntry {
  readonly name: string;
  /** An absolute HDFS path. */
  readonly path: string;
}

/**
 * The planned input of a pass. All paths are absolute HDFS paths. With a manifest, they may also be
 * S3 URLs.
 */
export interface StreamingInput {
  readonly files: readonly InputFile[];
  readonly splits: readonly Split[];
  /** The split size, or null if the block size decides. */
  readonly splitBytes: number | null;
  /**
   * The paths and patterns that expand to exactly `files`, or null if the files must be listed one
   * by one.
   */
  readonly paths: readonly string[] | null;
  readonly recursive: boolean;
  /**
   * The manifest: a file with one line per split, which Hadoop reads in place of the input. Each
   * map task then reads its split itself. `offsets` has the byte offset of each task's line. Null
   * if Hadoop reads the input.
   */
  readonly manifest: { readonly path: string; readonly offsets: readonly number[] } | null;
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
  /** The YARN queue, or null for that of the configuration. */
  readonly queue: string | null;
  /**
   * The S3 credentials from `FileSystems.delegate`. They are secret, so they are kept out of the
   * job configuration.
   */
  readonly s3Credentials?: string | undefined;
  readonly input: StreamingInput;
  /** An absolute HDFS path. */
  readonly output: string;
}
