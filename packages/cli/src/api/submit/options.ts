// The options of `submit()`.
import type { RunProgress, SettingOptions } from '@lisping/runtime/driver';
import type { OverwriteOptions } from '@lisping/storage/io';

/** The options of `submit()` that select a Hadoop cluster and the way to submit to it. */
export interface ClusterOptions {
  /**
   * The ResourceManager's web address, such as `http://HOST:8088`. Separate HA ResourceManagers
   * with commas. [default: from `HADOOP_CONF_DIR`]
   */
  readonly resourceManager?: string | undefined;
  /**
   * The NameNode's web address, such as `http://HOST:9870`. Separate HA NameNodes with commas.
   * [default: `LISPING_NAMENODE`, or from the cluster's configuration]
   */
  readonly nameNode?: string | undefined;
  /** Submits through YARN's REST API or the local `hadoop` command. [default: auto-detect] */
  readonly via?: 'http' | 'cli' | undefined;
  /** The YARN queue. [default: from `HADOOP_CONF_DIR`, or chosen by the cluster] */
  readonly queue?: string | undefined;
  /** Hadoop properties for the job, like `hadoop -D`. */
  readonly properties?: Readonly<Record<string, string>> | undefined;
  /** Uploads the running Node.js binary, for clusters without Node.js. [default: false] */
  readonly shipNode?: boolean | undefined;
}

/** The options of `submit()`. Relative HDFS paths start at the user's home directory. */
export interface SubmitOptions extends SettingOptions, ClusterOptions, OverwriteOptions {
  /**
   * Files, directories, globs or comma-separated lists in HDFS or S3. Omit it for a job with a
   * `source`. For a program with named inputs, an object gives the paths of each.
   */
  readonly input?:
    string | readonly string[] | Readonly<Record<string, string | readonly string[]>> | undefined;
  /**
   * The output directory in HDFS or S3. It must not exist, unless `overwrite` or
   * `overwritePartitions` is set.
   */
  readonly output: string;
  /**
   * Also downloads the files that the job has written to this local directory, which must not
   * exist.
   */
  readonly fetch?: string | undefined;
  /**
   * A pass of a dataset that reads at most this many bytes runs on this machine, unless it is the
   * first. With 0, all passes run on YARN. [default: 32 MiB]
   */
  readonly localBytes?: number | undefined;
  /**
   * Whether to continue a run that has failed or lost its client, if it has the same program,
   * options and input. `true` also continues a program whose top level reads the clock, with the
   * earlier time. `false` always starts over. [default: continue, unless the program reads the
   * clock]
   */
  readonly resume?: boolean | undefined;
  /** Stops at a mistake that the compiler finds in a TypeScript job file. [default: true] */
  readonly types?: boolean | undefined;
  /** Writes the parts as `part-00000.gz` and so on. */
  readonly compress?: 'gzip' | undefined;
  /**
   * Kills the application and removes its files. Complete output stays, and so do finished passes,
   * for a retry.
   */
  readonly signal?: AbortSignal | undefined;
  /** Called each time Hadoop is polled. The job may end before a phase is seen to finish. */
  readonly onProgress?: ((progress: SubmitProgress) => void) | undefined;
  /** Receives messages about the route, each accepted application, and retries. */
  readonly onNotice?: ((message: string) => void) | undefined;
}

/**
 * The progress of a phase of a submission, in the shape that `run()` reports. On YARN, `bytes` is
 * always 0 of 0. So is `tasks` with the `hadoop` command, which reports only `phaseFraction`.
 */
export interface SubmitProgress extends RunProgress {
  /**
   * The part of the phase that is done, from 0 to 1. On YARN, it includes the work of running
   * tasks.
   */
  readonly phaseFraction: number;
  /** The id of the YARN application. Each pass has its own, and one on this machine has null. */
  readonly application: string | null;
}
