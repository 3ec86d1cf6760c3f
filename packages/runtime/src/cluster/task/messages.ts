// The interface between a replica and a task process.
//
//   stdout, stderr  what the job writes to these descriptors directly, and V8's fatal errors
//   descriptor 3    frames to the replica
//   descriptor 4    frames from the replica
//   descriptor 5    a file for the current record, if the process traces records
//
// A frame is the index of its kind as a byte, the length of its payload as 32 bits, and the
// payload.
import type { Counters, FileRange, SegmentInfo } from '@lisping/core';
import type { JobEnvironment } from '@lisping/runtime/host';
import type { TaskError } from '@lisping/core/protocol';
import type { AttemptRequest, TaskSettings } from '@lisping/runtime/local/task';

export const TO_REPLICA_FD = 3;
export const FROM_REPLICA_FD = 4;
export const RECORD_FD = 5;

/** The modules in a process's directory: its entry point, and the job. */
export const HOST_MODULE = 'host.mjs';
export const JOB_MODULE = 'job.mjs';

const FRAME_KINDS = [
  'message', // a TaskOrder or a TaskMessage, as JSON
  'input', // bytes of a file that a map has requested
  'output', // bytes of the part, or of a map's sorted runs
  'results', // bytes of the captured pairs
  'print', // bytes written to `process.stdout` or `process.stderr`
] as const;
export const FRAME_HEADER_BYTES = 5;

export interface Frame {
  readonly kind: (typeof FRAME_KINDS)[number];
  readonly payload: Buffer;
}

export function encodeFrame(kind: Frame['kind'], payload: Uint8Array): Buffer {
  const header = Buffer.of(FRAME_KINDS.indexOf(kind), 0, 0, 0, 0);
  header.writeUInt32LE(payload.length, 1);
  return Buffer.concat([header, payload]);
}

export function encodeMessage(message: TaskOrder | TaskMessage): Buffer {
  return encodeFrame('message', Buffer.from(JSON.stringify(message)));
}

/** `kind` is undefined if the bytes are not a frame's header. */
export function decodeHeader(header: Buffer): { kind: Frame['kind'] | undefined; length: number } {
  return { kind: FRAME_KINDS[header.readUInt8(0)], length: header.readUInt32LE(1) };
}

/** An attempt for a task process to run. The next one is sent only after its result. */
export interface TaskOrder {
  readonly settings: TaskSettings;
  readonly environment: JobEnvironment;
  readonly request: AttemptRequest;
  /** The value of `context.attempt`. */
  readonly number: number;
  /** Whether to keep the current record in `RECORD_FD` while the job's code runs. */
  readonly isTraced: boolean;
}

interface Success {
  readonly counters: Counters;
  /** The attempt has left nothing behind that could affect another. */
  readonly isReusable: boolean;
}

/**
 * For each order, a process sends any number of `progress`, `prefetch` and `read`, then one of the
 * others.
 */
export type TaskMessage =
  /**
   * The ranges that a map will probably read next, in place of those of its previous such message.
   */
  | { readonly kind: 'prefetch'; readonly ranges: readonly FileRange[] }
  /** The task is advancing, and has read this many bytes of its split or segments. */
  | { readonly kind: 'progress'; readonly bytes: number }
  /**
   * The map needs a range of the file at this position in its slices. It has received all of the
   * previous range.
   */
  | ({ readonly kind: 'read' } & FileRange)
  | ({ readonly kind: 'mapped'; readonly segments: readonly SegmentInfo[] } & Success)
  | ({ readonly kind: 'part'; readonly records: number } & Success)
  | { readonly kind: 'failed'; readonly error: TaskError };
