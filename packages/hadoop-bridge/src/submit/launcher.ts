// The interface through which the engine starts a Streaming job and follows it. It hides the route:
// `http/launcher.ts` implements it with YARN's REST API, and `cli/launcher.ts` with the `hadoop`
// command.
import type { OnProgress } from '@lisping/runtime/driver';
import type { Hdfs, HdfsOptions } from '@lisping/storage/hdfs';
import type { ResourceManager } from '../yarn/resource-manager.ts';
import type { Service } from '../yarn/rest.ts';
import type { Properties } from './http/job-xml.ts';
import type { JobHistory } from './job-history.ts';
import type { Container } from './memory.ts';
import type { HadoopCounter } from './output/counters.ts';
import type { StreamingInput, StreamingJob } from './streaming-job.ts';

export interface RunningPass {
  /**
   * Resolves to the job's counters when the job succeeds, or to null if the counters are
   * unavailable.
   */
  readonly counters: Promise<readonly HadoopCounter[] | null>;
  /** Whether the job was submitted and is not known to have ended, even if `hadoop` has exited. */
  mayRun(): boolean;
  /** Kills the job, or the `hadoop` command that has yet to submit it. `counters` then rejects. */
  kill(): Promise<void>;
}

/** Progress callbacks of a pass. */
export interface PassEvents {
  /** The containers that the pass requests for its tasks, which a note on a long wait names. */
  readonly tasks: readonly Container[];
  /**
   * Called when the application has an id. Over HTTP, the application is submitted only after the
   * promise has resolved. The `hadoop` command cannot be made to wait.
   */
  readonly onAllocated: (application: string) => Promise<void>;
  readonly onSubmitted: (application: string) => void;
  readonly onAccepted: (application: string) => void;
  readonly onTrackingUrl: (url: string) => void;
  readonly onProgress: OnProgress;
  readonly onNote: (text: string) => void;
}

export interface Launcher {
  /** The maximum container size in MB, or infinity if it is unknown. */
  readonly memoryMax: number;
  /**
   * Whether Hadoop's map task i is guaranteed to read line i of a manifest, the file that lists the
   * splits for mappers that read their input themselves.
   */
  readonly keepsTaskOrder: boolean;
  /** Serves the logs that YARN has aggregated. A cluster may lack it. */
  readonly historyServer: Service;
  /**
   * Returns the history of an application. The caller deletes its directory once it has no more use
   * for it, unless the application was killed or never accepted.
   */
  readonly historyOf: (application: string) => JobHistory;
  readonly resourceManager: ResourceManager | null;
  /** @throws LISPING_E_YARN if the cluster would refuse the queue or the size of the tasks. */
  check(queue: string | null): Promise<void>;
  /**
   * Whether Hadoop can be made to read exactly the planned splits. If not, the pass needs a
   * manifest.
   */
  computesSplits(input: StreamingInput): Promise<boolean>;
  /** Returns the function that submits the job. */
  prepare(job: StreamingJob, events: PassEvents): Promise<() => RunningPass>;
  /**
   * Follows an application that another client has submitted. The `hadoop` command can only kill
   * one that is still running.
   */
  attach(application: string, options: AttachOptions): RunningPass;
  /**
   * Returns false if an application that another client has submitted is known not to be running.
   */
  mayRun(application: string): Promise<boolean>;
}

/** The part of a launcher that depends on the route. */
export type RouteLauncher = Omit<Launcher, 'historyServer' | 'historyOf'>;

export interface AttachOptions extends Pick<PassEvents, 'onProgress' | 'onNote'> {
  readonly properties: Properties;
}

export interface Clients {
  readonly hdfs: Hdfs;
  /** The options with which `hdfs` was created. */
  readonly hdfsOptions: HdfsOptions;
}

export type LauncherClients = Clients & Pick<Launcher, 'historyOf'>;

export interface PassOptions extends LauncherClients {
  readonly job: StreamingJob;
  readonly events: PassEvents;
}
