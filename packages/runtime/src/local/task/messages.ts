// The requests that a task worker takes and the responses that it gives. All are plain data.
import type { Counters, ProgramOutline, SegmentInfo, TaskSlices, Warning } from '@lisping/core';
import type { PassPlan, RunSettings, Program } from '@lisping/runtime/driver';
import type { FileRef, Part, UnhashedPart } from '@lisping/storage/io';

/** What the tasks of one pass share. */
export interface TaskSettings extends Pick<PassPlan, 'index' | 'reduces' | 'parameters'> {
  /** The number of map tasks. */
  readonly maps: number;
  /** The local paths of the side files, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** The budget for the buffers of one task. */
  readonly memoryBytes: number;
  /** Holds the map output, the parts and the captured pairs. */
  readonly directory: string;
  /** Stands for `directory` in errors. */
  readonly displayPath: string;
  /** Whether to record the output pairs for `readResults`. */
  readonly capturesResults: boolean;
  /** True if every attempt of a map must write the same bytes, as on a live cluster. */
  readonly isRepeatable?: boolean;
  /** A task that writes a part stops after this many pairs, and only captures them. */
  readonly limit?: number | undefined;
}

export interface MapRequest {
  readonly kind: 'map';
  readonly task: number;
  /**
   * The byte ranges of the files to read. A job with a `source` supplies its own records, so its
   * file is not opened.
   */
  readonly slices: TaskSlices<FileRef>;
}

export interface ReduceRequest {
  readonly kind: 'reduce';
  readonly task: number;
  /** The file that holds each map's segment, if they are not in the segment store. */
  readonly fetched?: { readonly path: string; readonly segments: readonly SegmentInfo[] };
}

export type AttemptRequest = MapRequest | ReduceRequest;

/** The result of an attempt, with details for the run's progress and summary. */
export type TaskResult = { readonly counters: Counters } &
  /** The map's segments are in the segment store. `lengths` has their sizes in bytes. */
  (
    | { readonly kind: 'mapped'; readonly lengths: readonly number[]; readonly spills: number }
    | { readonly kind: 'part'; readonly part: Part | UnhashedPart }
  );

/** Asks for the stops that the evaluation of the job file has raised, and that are not allowed. */
export interface EvaluationStopsRequest extends Pick<RunSettings, 'allow' | 'files'> {
  readonly kind: 'evaluation-stops';
}

type ProgramMethod = Exclude<keyof Program, keyof ProgramOutline>;

/** Calls a method of the `Program` that the worker has evaluated. */
export type ProgramCall = {
  [Kind in ProgramMethod]: { readonly kind: Kind; readonly argument: Parameters<Program[Kind]>[0] };
}[ProgramMethod];

type ProgramResponses = { readonly [Kind in ProgramMethod]: Awaited<ReturnType<Program[Kind]>> };

export type WorkerRequest =
  | { readonly kind: 'outline' }
  | EvaluationStopsRequest
  | ProgramCall
  | { readonly kind: 'task'; readonly settings: TaskSettings; readonly request: AttemptRequest }
  /** Calls a job's `final` with the pairs in the files `results`. */
  | { readonly kind: 'final'; readonly index: number; readonly results: readonly string[] };

/** The response to each kind of request. */
export interface WorkerResponses extends ProgramResponses {
  readonly outline: ProgramOutline;
  readonly 'evaluation-stops': readonly Warning[];
  readonly task: TaskResult;
  readonly final: undefined;
}

/** What a task reports while it runs. */
export type TaskEvent =
  /** The attempt has read this many bytes of its split or segments. */
  | { readonly kind: 'read'; readonly bytes: number }
  /** The attempt with this number has failed, and the next one starts. */
  | { readonly kind: 'retry'; readonly attempt: number; readonly message: string };

export type OnTaskEvent = (event: TaskEvent) => void;
