// Captures a job's output pairs, for its `final` function or for the caller of `run()`. The printed
// parts cannot be parsed back ("3" and 3 look the same), so the pairs are also serialized to files.
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import {
  isDeeperThan,
  isLispingError,
  isOutputFormat,
  LispingError,
  threwError,
  type AnyJob,
  type Result,
  type RowCodec,
} from '@lisping/core';
import { createRowCodec } from '@lisping/core/formats';
import type { FileWriter } from '@lisping/storage/io';

/** Records the output pairs of one attempt. */
interface Capture {
  readonly add: (key: unknown, value: unknown) => void;
  /** Throws the first write error of `add`, where the job could have swallowed it. */
  finish(): void;
  close(): void;
}

const LENGTH_BYTES = 4;
const CHUNK_BYTES = 256 * 1024;
/** `deserialize` overflows the stack of the main thread at less than 2,000 levels. */
const CLONED_DEPTH_MAX = 500;

export function captureResults(file: FileWriter): Capture {
  const errors: unknown[] = [];
  const codec = createRowCodec();
  return {
    add(key, value) {
      const record = encodeResult([key, value], codec);
      try {
        if (errors.length === 0) file.write(record);
      } catch (error) {
        errors.push(error);
      }
    },
    finish() {
      if (errors.length > 0) throw errors[0];
      file.finish();
    },
    close: () => file.close(),
  };
}

/** Returns the file in the directory of a pass that holds a task's captured pairs. */
export function resultsPath(directory: string, task: number): string {
  return join(directory, `results-${task}`);
}

/**
 * Prints rows in their internal encoding. They go only to the caller of `run()`, and JSON would
 * refuse NaN and bytes.
 */
export function withEncodedOutput(job: AnyJob): AnyJob {
  const isPlainOutput = isOutputFormat(job.output) && job.output.archived === undefined;
  if (job.kind === 'job' || !isPlainOutput) return job;
  const codec = createRowCodec(job.rowColumns);
  const format = (row: unknown): string => `${codec.toText(row)}\n`;
  return { ...job, output: { openOutput: () => ({ header: '', format }) } };
}

/**
 * A structured clone cannot hold a Decimal, and a very deep one cannot be read back. Such a result
 * is stored as an encoded row, which is a string.
 */
function serializeResult(result: Result, codec: RowCodec): Buffer {
  let clone: Buffer | undefined;
  try {
    clone = serialize(result);
    // Each level takes more than one byte.
    if (clone.length < CLONED_DEPTH_MAX || !isDeeperThan(result, CLONED_DEPTH_MAX)) return clone;
    return serializeAsRow(result, codec);
  } catch {
    // A job with its own output format may emit what only a clone can hold, such as a cycle.
    return clone ?? serializeAsRow(result, codec);
  }
}

function serializeAsRow([key, value]: Result, codec: RowCodec): Buffer {
  return serialize(codec.toText(value === undefined ? [key] : [key, value]));
}

function deserializeResult(body: Buffer, codec: RowCodec): Result {
  const stored: unknown = deserialize(body);
  // Written by `serializeResult`.
  const [key, value] = (typeof stored === 'string' ? codec.fromText(stored) : stored) as Result;
  return [key, value];
}

function encodeResult(result: Result, codec: RowCodec): Buffer {
  const body = serializeResult(result, codec);
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32LE(body.length);
  return Buffer.concat([length, body]);
}

/** Calls the job's `final` with the results of all tasks. */
export function callFinal({ final }: AnyJob, paths: readonly string[]): void {
  try {
    // The results can be iterated more than once, like an array.
    const returned: unknown = final?.({ [Symbol.iterator]: () => readResults(paths) });
    if (returned instanceof Promise)
      throw new LispingError('LISPING_E_ASYNC', 'final() returned a Promise');
  } catch (cause) {
    if (isLispingError(cause)) throw cause;
    throw threwError('final', cause);
  }
}

/** Yields the captured pairs in the order of their files. */
export function* readResults(paths: readonly string[]): Generator<Result> {
  for (const path of paths) yield* resultsIn(path);
}

/** Reads one chunk at a time, because the file may not fit in memory. */
function* resultsIn(path: string): Generator<Result> {
  const codec = createRowCodec();
  const { size } = statSync(path);
  let position = 0;
  let unread: Buffer = Buffer.alloc(0);
  const take = (length: number): Buffer => {
    if (unread.length < length)
      unread = readChunk(path, position, Math.min(Math.max(length, CHUNK_BYTES), size - position));
    // A regular file gives a short read only at its end.
    if (unread.length < length)
      throw new LispingError('LISPING_E_SEGMENT_CORRUPT', `${path} is truncated`);
    const bytes = unread.subarray(0, length);
    unread = unread.subarray(length);
    position += length;
    return bytes;
  };
  while (position < size) {
    const length = take(LENGTH_BYTES).readUInt32LE();
    // A deserialized byte array is a view of its source. The copy keeps it from retaining the whole
    // chunk.
    yield deserializeResult(Buffer.from(take(length)), codec);
  }
}

/**
 * Reads up to `length` bytes. It closes the file each time, because a caller may abandon its
 * iterator without ending it.
 */
function readChunk(path: string, position: number, length: number): Buffer {
  const chunk = Buffer.allocUnsafe(length);
  const fd = openSync(path, 'r');
  try {
    return chunk.subarray(0, readSync(fd, chunk, 0, length, position));
  } finally {
    closeSync(fd);
  }
}
