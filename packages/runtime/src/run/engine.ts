// The interface between a run and the engine that executes its passes: worker threads, or a cluster.
// Everything else about a run is the same for both.
import type { Counters } from '@lisping/core';
import type { ResolvedFile } from '../input/input-port.ts';
import type { Part } from '../output/part-file.ts';
import type { JobOutline, Pass } from '../task/messages.ts';
import type { RunObserver } from './observer.ts';
import type { RunInputs } from './run-inputs.ts';

/** The minimum interval between two progress reports within a task. */
export const PROGRESS_INTERVAL_MS = 50;

/** The progress of the current phase of a job. */
export interface RunProgress {
  /** The job's name. In a pipeline, that of the job that is running. */
  readonly job: string;
  /** `upload` and `download` occur only on a cluster. Their tasks are files. */
  readonly phase: 'upload' | 'map' | 'reduce' | 'download';
  /** The tasks of the phase that have finished, and all of them. */
  readonly tasks: { readonly done: number; readonly total: number };
  /** The bytes that the phase has read or transferred. Both are 0 if the size is unknown. */
  readonly bytes: { readonly done: number; readonly total: number };
  /** The part of the phase that is done, from 0 to 1. A cluster reports it for its tasks. */
  readonly fraction?: number;
}

/** What a run provides to its engine. */
export interface EngineContext {
  /** The path of the job file, or null for job objects. */
  readonly jobFile: string | null;
  readonly inputs: RunInputs;
  /** Aborts when the run has ended. The engine must then stop writing to the workspace. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RunProgress) => void;
  readonly onNotice: (message: string) => void;
  /** Present if the run writes a report. */
  readonly observer?: RunObserver | undefined;
}

/** One job of a run, with its input. */
export interface PassRequest extends Pick<
  Pass,
  'index' | 'reduces' | 'parameters' | 'plan' | 'capturesResults'
> {
  readonly job: JobOutline;
  /** The number of jobs in the pipeline. */
  readonly passes: number;
  /** The run's input, or the parts of the previous pass. */
  readonly files: readonly ResolvedFile[];
  /** The side files by name, all of them on this machine. */
  readonly sideFiles: ReadonlyMap<string, ResolvedFile>;
  /** Null splits at block boundaries. */
  readonly splitBytes: number | null;
}

export interface PassResult {
  readonly parts: readonly Part[];
  readonly counters: Counters;
}

/**
 * Runs the tasks of a pass. It leaves the parts of the last pass in `plan.parts`, and any captured
 * results in the workspace. It throws the error of the first task that fails for good.
 */
export type Engine = (request: PassRequest) => Promise<PassResult>;

/** A run's use of a cluster. It ends with one call of `release` or `abandon`. */
export interface ClusterSession {
  connect(context: EngineContext): Promise<Engine>;
  /** Deletes the cluster's copy of the output, which has been delivered. Returns the job id. */
  release(): Promise<string>;
  /** Cleans up after the run has failed with `error`, and returns the error to report. */
  abandon(error: unknown): Promise<unknown>;
}
