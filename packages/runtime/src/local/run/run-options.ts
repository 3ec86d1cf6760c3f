// The options of `run()`.
import type {
  Compaction,
  RunInput,
  RunProgress,
  SettingOptions,
  WithSettings,
} from '@lisping/runtime/driver';
import type { OverwriteOptions, WriteMode } from '@lisping/storage/io';

/** The options of `run()`. */
export interface RunOptions extends SettingOptions, OverwriteOptions {
  /**
   * Paths, rows, a file in memory, an iterable or async iterable of rows, or a stream of bytes. `-`
   * reads stdin. A stream is copied to a temporary file. For a program with named inputs, an object
   * gives the data of each, as in `{ orders: [{ id: 1 }], users: 'users.csv' }`. Omit it for a job
   * with a `source`.
   */
  readonly input?: RunInput | undefined;
  /**
   * The output directory, local, in HDFS or in S3. It must not exist, unless `overwrite` or
   * `overwritePartitions` is set. `-` writes the output to stdout. Omit it to iterate over the
   * results instead.
   */
  readonly output?: string | undefined;
  /** Writes the parts as `part-00000.gz` and so on. It requires an output directory. */
  readonly compress?: 'gzip' | undefined;
  /** The number of threads for a job file. [default: the available cores, if memory allows] */
  readonly workers?: number | undefined;
  /**
   * The limit for the buffers of all workers together, in MiB.
   * [default: 256 per worker, if memory allows]
   */
  readonly maxMemory?: number | undefined;
  /** The NameNode's web address, for `hdfs://` paths. [default: as for `lisping run`] */
  readonly nameNode?: string | undefined;
  /** Runs a job file on the cluster whose primary listens at this `HOST:PORT`. */
  readonly on?: string | undefined;
  /** The path of the file that holds the cluster's secret. Required with `on`. */
  readonly secretFile?: string | undefined;
  /**
   * Follows the job with this id and fetches its output, instead of submitting a new one. The code,
   * input and options must be those that the job was submitted with.
   */
  readonly attach?: string | undefined;
  /** Stops at a mistake that the compiler finds in a TypeScript job file. [default: true] */
  readonly types?: boolean | undefined;
  /** The seconds to wait for a primary that has gone away during the run. [default: 600] */
  readonly reconnectTimeout?: number | undefined;
  /**
   * Writes an HTML report with a timeline of the attempts to this file, also if the job fails or is
   * interrupted. The result, or the error that is thrown, then has the property `report`.
   */
  readonly report?: string | undefined;
  /**
   * Stops the run, cancels its job on a cluster, and removes its files. A job object stops only
   * between tasks.
   */
  readonly signal?: AbortSignal | undefined;
  /** Called as tasks read their input and finish. */
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
  /** Receives messages about retries, a job that is stuck on a record, and waits for a cluster. */
  readonly onNotice?: ((message: string) => void) | undefined;
  /** Receives what a job file prints. [default: stdout, or stderr if `output` is `-`] */
  readonly jobOutput?: NodeJS.WritableStream | undefined;
}

/** The options of `run()`, with their settings resolved. */
export type ResolvedRunOptions = WithSettings<RunOptions> & {
  /** What the `OverwriteOptions` mean. [default: `create`] */
  readonly mode?: WriteMode;
  /**
   * Present if the run copies the rows of a compaction, which has the input files and the
   * committer.
   */
  readonly compaction?: Compaction;
};
