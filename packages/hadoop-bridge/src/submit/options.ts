// The options of a submission, and the events that it reports.
import type { PortableBundle } from '@lisping/runtime/bundle';
import type { PassRef, ProgramOutline } from '@lisping/core';
import type {
  Engine,
  InputArgument,
  Program,
  RunProgress,
  RunSettings,
} from '@lisping/runtime/driver';
import type { HdfsOptions } from '@lisping/storage/hdfs';
import type {
  FileRef,
  FileSystems,
  Location,
  OverwriteOptions,
  WriteMode,
} from '@lisping/storage/io';
import type { RouteOptions, Via } from './route.ts';
import type { PassPlace } from './pass-runner.ts';

/** The options of a `Submission`. */
export interface SubmitOptions
  extends
    Omit<RouteOptions, 'environment'>,
    Pick<OverwriteOptions, 'addColumns' | 'allowShrink' | 'allowShrinkOf' | 'delta'> {
  readonly outline: ProgramOutline;
  /** Returns the program of `outline`, which reads from `files`. */
  readonly connect: (files: FileSystems) => Program;
  /**
   * Calls the `final` of a pass with the files of its tasks' pairs. It is required if a pass has a
   * `final`.
   */
  readonly callFinal?: ((pass: number, results: readonly FileRef[]) => Promise<void>) | undefined;
  /** How to run small passes on the client. If absent, every pass runs on YARN. */
  readonly local?: LocalPasses | undefined;
  /** True resumes even a program that has read the clock, and false resumes no run. */
  readonly resume?: boolean | undefined;
  readonly settings: RunSettings;
  /** The bundle that contains all passes. */
  readonly bundle: PortableBundle;
  /**
   * Paths or patterns in HDFS or S3, or comma-separated lists of them. Empty for a job with a
   * `source`.
   */
  readonly inputs: readonly InputArgument[];
  readonly output: Location;
  readonly mode: WriteMode;
  /** Writes the parts as `part-00000.gz` and so on. */
  readonly compress?: 'gzip' | undefined;
  /** Further options of the HDFS client. */
  readonly hdfs?: Omit<HdfsOptions, 'nameNodes' | 'user'>;
  /** The YARN queue, or null for that of the configuration. */
  readonly queue: string | null;
  /** Upload the running Node binary, for clusters that have no Node. */
  readonly shipNode: boolean;
  /** A new local directory to download the output to, or null to leave it in HDFS only. */
  readonly fetch: Location | null;
  readonly onEvent: (event: SubmitEvent) => void;
  /**
   * Supplies HADOOP_CONF_DIR, HADOOP_HOME and PATH, and the settings of S3. Default: `process.env`.
   */
  readonly environment?: NodeJS.ProcessEnv;
}

/** How the client runs the small passes of a dataset. */
export interface LocalPasses {
  /** The maximum input size, including side files, of a pass that runs on the client. */
  readonly bytes: number;
  /**
   * Returns an engine whose parts are local files. After `Submission.kill`, the caller must stop
   * the engine's tasks.
   */
  readonly engine: (options: {
    readonly memoryBytes: number;
    readonly signal: AbortSignal;
    readonly onNotice: (message: string) => void;
  }) => Engine;
}

/** A progress event of a submission. */
export type SubmitEvent =
  | { readonly kind: 'route'; readonly via: Via; readonly reason: string }
  | {
      readonly kind: 'pass';
      readonly pass: PassRef;
      readonly total: number;
      readonly ranOn: PassPlace['ranOn'];
    }
  /** The application is being sent to YARN, and may be running from now on. */
  | { readonly kind: 'submitted'; readonly application: string }
  | { readonly kind: 'accepted'; readonly application: string }
  /** This client has attached to an earlier client's application, which may still be running. */
  | { readonly kind: 'adopted'; readonly application: string }
  | { readonly kind: 'progress'; readonly progress: RunProgress }
  | { readonly kind: 'note'; readonly text: string };
