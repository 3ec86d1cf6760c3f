// The interface between the driver, which plans every pass, and the engines, which run its tasks:
// local threads, a live cluster, Hadoop and the simulator.
import type { Counters, InputOutline, PassOutline, PassRef, Split, Warning } from '@lisping/core';
import type { JobEnvironment } from '@lisping/host';
import type { FileRef } from '@lisping/io';

/** Everything that determines the output of one pass, apart from its code. It is plain data. */
export interface PassPlan extends Omit<PassOutline, 'inputs' | 'reduces' | 'sideFiles'> {
  /** An input that is not active belongs to another way to run a join, and has no files. */
  readonly inputs: readonly (InputOutline & { readonly isActive: boolean })[];
  /** The name under which a cluster lists the job of the pass, such as `sales.ts: join on id`. */
  readonly jobName: string;
  /** The number of passes that have run before it. A loop runs the job `index` more than once. */
  readonly step: number;
  /** The name of the pass in errors and progress, or that of its join. Absent if the program has no other pass. */
  readonly pass?: PassRef | undefined;
  /** The files of all inputs. An input that reads a `source` has one, which is empty. */
  readonly files: readonly (FileRef & { readonly input: number })[];
  /** Map task i reads split i. That of a dataset may have several files of one input. */
  readonly splits: readonly Split[];
  /** The size of a split, or null if the block size decides. */
  readonly splitBytes: number | null;
  /** With 0, the pass is map-only, and each map task writes a part. */
  readonly reduces: number;
  /** In a preview, the engine may end a pass that writes output once it has this many of its first records. */
  readonly limit?: number | undefined;
  /** The memory that a map task needs for the tables that the driver has chosen to broadcast, if it is known. */
  readonly tableBytes?: number | undefined;
  /** The user's parameters, and the `TaskInstructions`. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly environment: JobEnvironment;
  readonly sideFiles: Readonly<Record<string, FileRef>>;
}

/** The output of one task. */
export interface TaskPart {
  readonly file: FileRef;
  /** Absent if the engine has not counted the records and hashed the bytes. */
  readonly summary?: { readonly records: number; readonly sha256: string };
}

export interface PassResult {
  /** One for each task that writes output, in task order. Null ends the run without an error. */
  readonly parts: readonly TaskPart[] | null;
  /** The sum over the committed attempts. */
  readonly counters: Counters;
  /** The counters cover only a sample of the input, or are unavailable. */
  readonly isPartial?: boolean;
  /** The engine's own warnings. Those of tasks travel in the counters. */
  readonly warnings?: readonly Warning[];
  /** Deletes intermediate parts. The driver calls it once no later pass reads them. */
  readonly discard?: () => Promise<void>;
}

/** The minimum interval between two progress reports within a task. */
export const PROGRESS_INTERVAL_MS = 50;

/** The progress of the current phase of a job. */
export interface RunProgress {
  /** The job's name. In a pipeline, that of the job that is running. */
  readonly job: string;
  /** The pass that is running, if the program has several. */
  readonly pass?: PassRef;
  /** `upload` and `download` occur only on a cluster. Their tasks are files. */
  readonly phase: 'upload' | 'map' | 'reduce' | 'download';
  /** The tasks of the phase that have finished, and all of them. */
  readonly tasks: { readonly done: number; readonly total: number };
  /** The bytes that the phase has read or transferred. Both are 0 if the size is unknown. */
  readonly bytes: { readonly done: number; readonly total: number };
  /** The part of the phase that is done, from 0 to 1. A cluster reports it for its tasks. */
  readonly fraction?: number;
}

/** Receives the progress of a pass. The driver adds its name. */
export type OnProgress = (progress: Omit<RunProgress, 'job' | 'pass'>) => void;

/** The tables of a task may take this share of its memory. */
export const TABLE_SHARE = 0.5;

export interface Engine {
  /** The number of tasks that run at once, if small tasks are cheap and the input is close by. */
  readonly parallelism?: number | undefined;
  /** A task that reads less costs more to start than it saves. [default: 4 MiB] */
  readonly taskBytesMin?: number | undefined;
  /** The memory that each task has for data. Without it, the driver broadcasts only within its fixed limit. */
  readonly taskMemoryBytes?: number | undefined;
  /**
   * Runs the tasks of a pass. The driver calls it for one pass at a time, and not again after a
   * failure. A part that it returns can be an input file or a side file of a later plan.
   *
   * @throws The error of the first task that fails for good.
   */
  runPass(plan: PassPlan, onProgress: OnProgress): Promise<PassResult>;
}
