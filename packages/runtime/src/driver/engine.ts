// The interface between the driver, which plans every pass (one MapReduce job of a program), and
// the engines, which run its tasks: local threads, a live cluster, Hadoop and the simulator.
import type {
  CountedBroadcast,
  Counters,
  InputOutline,
  LispingError,
  PassOutline,
  PassRef,
  Split,
  TableTarget,
  Warning,
} from '@lisping/core';
import type { JobEnvironment } from '@lisping/runtime/host';
import type { FileRef } from '@lisping/storage/io';

/** Everything that determines the output of one pass, apart from its code. It is plain data. */
export interface PassPlan extends Omit<PassOutline, 'inputs' | 'reduces' | 'sideFiles'> {
  /**
   * The inputs of the pass. An inactive input belongs to a join strategy that was not chosen, and
   * has no files.
   */
  readonly inputs: readonly (InputOutline & { readonly isActive: boolean })[];
  /** The name under which a cluster lists the job of the pass, such as `sales.ts: distinct`. */
  readonly jobName: string;
  /**
   * The number of passes that have run before this one. Unlike `index`, it differs in each round of
   * a loop.
   */
  readonly step: number;
  /**
   * Identifies the pass in errors and progress reports. An auxiliary pass, such as the one that
   * samples keys for a sort, is identified as the main pass that it serves. Absent if the program
   * has no other pass.
   */
  readonly pass?: PassRef | undefined;
  /**
   * The files of all active inputs. An input that reads a `source` has one empty placeholder file.
   */
  readonly files: readonly (FileRef & { readonly input: number })[];
  /**
   * The splits: map task i reads split i. A split of a dataset may combine several files of one
   * input.
   */
  readonly splits: readonly Split[];
  /** The size of a split, or null if the block size decides. */
  readonly splitBytes: number | null;
  /** The number of reduce tasks. With 0, the pass is map-only, and each map task writes a part. */
  readonly reduces: number;
  /**
   * In a preview: the engine may end a pass that writes output once the first `limit` records are
   * written.
   */
  readonly limit?: number | undefined;
  /** Present if the pass writes the files of a Delta Lake or Iceberg table. */
  readonly target?: TableTarget | undefined;
  /**
   * True if a CSV file was divided at arbitrary offsets, so that a split may begin within a quoted
   * field. If a task of such a tentative pass fails, the driver scans the file and repeats the
   * pass. See `tentative.ts`.
   */
  readonly isTentative?: boolean;
  /**
   * The memory that a map task needs for the broadcast tables and Bloom filters that the driver has
   * chosen, if known.
   */
  readonly tableBytes?: number | undefined;
  /** The user's parameters, and the `TaskInstructions`. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly environment: JobEnvironment;
  readonly sideFiles: Readonly<Record<string, FileRef>>;
  /**
   * The pass's broadcast joins whose rows the summary reports, each with the row count of its
   * broadcast dataset.
   */
  readonly broadcasts: readonly (CountedBroadcast & { readonly rows: number })[];
}

/** The output of one task. */
export interface TaskPart {
  readonly file: FileRef;
  /** The part's record count and checksum, if the engine has computed them. */
  readonly summary?: { readonly records: number; readonly sha256: string };
}

export interface PassResult {
  /**
   * One part for each task that writes output, in task order. Null ends the run without an error.
   */
  readonly parts: readonly TaskPart[] | null;
  /** The counters, summed over the committed attempts. */
  readonly counters: Counters;
  /** True if the counters cover only a sample of the input, or are unavailable. */
  readonly isPartial?: boolean;
  /**
   * True if a task of a tentative pass has failed. The pass has then left no output and no running
   * task.
   */
  readonly isDiscarded?: true;
  /** The engine's own warnings. The warnings of tasks are encoded in the counters. */
  readonly warnings?: readonly Warning[];
  /**
   * Deletes the intermediate parts. The driver calls this function once no later pass reads them.
   */
  readonly discard?: () => Promise<void>;
}

/** The minimum interval between two progress reports within a task. */
export const PROGRESS_INTERVAL_MS = 50;

/** The progress of the current phase of a job. */
export interface RunProgress {
  /** The job's name. In a pipeline, the name of the running job. */
  readonly job: string;
  /** The pass that is running, if the program has several. */
  readonly pass?: PassRef;
  /**
   * The current phase. `upload` and `download` occur only on a cluster, and count each file as a
   * task.
   */
  readonly phase: 'upload' | 'map' | 'reduce' | 'download';
  /** The number of finished tasks in the phase, and the total number. */
  readonly tasks: { readonly done: number; readonly total: number };
  /** The bytes that the phase has read or transferred. Both are 0 if the size is unknown. */
  readonly bytes: { readonly done: number; readonly total: number };
  /**
   * The completed fraction of the phase, from 0 to 1. A cluster reports it in the map and reduce
   * phases.
   */
  readonly phaseFraction?: number;
  /** True while the pass's application waits for YARN to start it. Only `submit()` reports it. */
  readonly isQueued?: boolean;
  /**
   * An estimate of the completed fraction of the whole run, from 0 to 1. It never falls. Each pass
   * has an equal share.
   */
  readonly fraction: number;
  /** True while the pass reads its input only to sample the keys of a sort. */
  readonly isSampling?: boolean;
  /** True if no tasks follow those of this phase. */
  readonly isLastPhase?: boolean;
}

/** Receives the progress of a pass. The driver adds what relates the pass to the run. */
export type OnProgress = (
  progress: Omit<RunProgress, 'job' | 'pass' | 'fraction' | 'isSampling' | 'isLastPhase'>,
) => void;

/** The fraction of a task's memory that its broadcast tables may use. */
export const TABLE_SHARE = 0.5;

export interface Engine {
  /**
   * The number of tasks that run at once. An engine sets it only if small tasks are cheap and the
   * input is local. The driver then sizes the tasks of a dataset to fill these slots.
   */
  readonly parallelism?: number | undefined;
  /** The smallest input for which another task is worth its startup cost. [default: 4 MiB] */
  readonly taskBytesMin?: number | undefined;
  /**
   * Returns a default for `--split-bytes` in a pass that reads an input of the program, or null for
   * the usual splits. Only the simulator has one, since it can change the parts of the output.
   */
  chooseSplitBytes?(files: readonly FileRef[]): number | null;
  /**
   * The memory that each task has for data. If absent, the driver broadcasts only within the size
   * limit that is the same on every engine (the fixed limit of `joins/chooser.ts`).
   */
  readonly taskMemoryBytes?: number | undefined;
  /**
   * True if the next pass may get only a part of the rows of a real run, as in a test on a sample.
   */
  readonly lacksRows?: boolean | undefined;
  /**
   * True if the engine can run a pass that `isTentative`. For an error that `isDiscardable`, and
   * for which `mayBlameCut` is true, the engine must then return `DISCARDED` instead of throwing.
   */
  readonly runsTentativePasses?: boolean | undefined;
  /**
   * True if the output may be divided into other parts than on other engines, as in
   * `lisping check`, which discards it. The driver then does not scan a CSV file only to get the
   * same parts.
   */
  readonly allowsOtherParts?: boolean;
  /**
   * Runs the tasks of a pass. The driver runs one pass at a time, and none after an error. A
   * returned part can be an input file or a side file of a later plan.
   *
   * @throws The error of the first task that fails permanently.
   */
  runPass(plan: PassPlan, onProgress: OnProgress, mayBlameCut?: MayBlameCut): Promise<PassResult>;
}

/**
 * Returns true if a tentative pass may have failed because it has cut a CSV file within a quoted
 * field. It calls the program.
 */
export type MayBlameCut = (error: LispingError) => Promise<boolean>;
