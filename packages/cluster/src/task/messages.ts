// The interface between a replica and a task process.
//
//   stdin           the TaskOrder, as JSON
//   stdout, stderr  whatever the job prints
//   descriptor 3    to the replica: TaskMessages, one line of JSON each
//                   to a map task: the bytes of its file that it requests
import type { Counters, Split, TaskError } from '@lisping/core';
import type { MapRequest, Pass, ReduceRequest } from '@lisping/runtime/task';

export const CHANNEL_FD = 3;

/** The attempt that a task process runs. */
export interface TaskOrder {
  readonly pass: Pass;
  readonly request: MapRequest | ReduceRequest;
  /** The value of `context.attempt`. */
  readonly number: number;
  /** The file in which to keep the current record while the job's code runs, or null. */
  readonly recordFile: string | null;
}

/** A task process sends any number of `progress`, `header` and `more` messages, then one of the others. */
export type TaskMessage =
  /** The task is advancing, and has read this many bytes of its split or segments. */
  | { readonly kind: 'progress'; readonly bytes: number }
  /** The map needs the first `HEADER_BYTES_MAX` bytes of its file, before its split. */
  | { readonly kind: 'header' }
  /** The map needs the first of its `inputRanges`, or has read one and needs the next. */
  | { readonly kind: 'more' }
  /** The map's output is in the segment store. */
  | { readonly kind: 'mapped'; readonly counters: Counters }
  | { readonly kind: 'part'; readonly records: number; readonly counters: Counters }
  | { readonly kind: 'failed'; readonly error: TaskError };

const READ_AHEAD_BYTES = 64 * 1024;

/**
 * Yields the ranges in which a map reads its file: the split with some read-ahead for its last
 * record, then ranges of doubling size, in case that record is longer.
 */
export function* inputRanges(
  split: Split,
  size: number,
): Generator<{ start: number; end: number }, void> {
  let { start } = split;
  let end = start + split.length;
  for (let ahead = READ_AHEAD_BYTES; start < size; ahead *= 2) {
    end = Math.min(end + ahead, size);
    yield { start, end };
    start = end;
  }
}

/** The job parameter that carries the `JobEnvironment` as JSON. No `--param` can have this name. */
export const ENVIRONMENT_PARAMETER = '=environment';
