// Publishes the worker's current record in shared memory. The main thread can read it even while the
// job is stuck in a loop and the worker cannot answer messages.
import type { RecordRef } from '@lisping/core';

/** Tracks the input position. It is updated before `map` is called, since `map` may never return. */
export interface CurrentRecord {
  /** A map task starts reading `input`, or has finished reading if it is null. */
  readonly begin: (input: string | null) => void;
  /** The job is working on the record at `offset`. Null while the engine reads, sorts or spills. */
  readonly at: (offset: number | null) => void;
}

/** A longer path is cut to its end, which is the more informative part. */
const PATH_BYTES = 512;
const HEADER_BYTES = 16;
const NO_RECORD = -1;

/** Two Float64 values (the offset and the path's length in bytes), followed by the path. */
export type SharedRecord = SharedArrayBuffer;

export function createSharedRecord(): SharedRecord {
  return new SharedArrayBuffer(HEADER_BYTES + PATH_BYTES);
}

/** Creates the worker's side. */
export function createRecordWriter(shared: SharedRecord): CurrentRecord {
  const [offset, pathBytes, path] = viewsOf(shared);
  return {
    begin: (input) => {
      offset[0] = NO_RECORD;
      pathBytes[0] = input === null ? 0 : path.write(input.slice(-PATH_BYTES / 4));
    },
    at: (byte) => void (offset[0] = byte ?? NO_RECORD),
  };
}

/** Reads the current record without locking, so the path and offset may briefly disagree. */
export function readSharedRecord(shared: SharedRecord): Pick<RecordRef, 'input' | 'offset'> | null {
  const [offset, pathBytes, path] = viewsOf(shared);
  const [length = 0] = pathBytes;
  const [byte = NO_RECORD] = offset;
  if (length === 0 || byte === NO_RECORD) return null;
  return { input: path.toString('utf8', 0, length), offset: byte };
}

function viewsOf(shared: SharedRecord): [Float64Array, Float64Array, Buffer] {
  const path = Buffer.from(shared, HEADER_BYTES);
  return [new Float64Array(shared, 0, 1), new Float64Array(shared, 8, 1), path];
}
