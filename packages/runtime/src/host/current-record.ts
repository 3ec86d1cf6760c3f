// Publishes a task's current record or key in shared memory. Another thread can read it while the
// job is stuck in a loop, and after it has run out of memory.

/**
 * Tracks the input position. It is updated before `map` is called, since `map` may never return.
 */
export interface CurrentRecord {
  /** A map task starts reading `input`, or a task has finished if it is null. */
  readonly begin: (input: string | null) => void;
  /** The job is working on the record at `offset`. Null while the engine reads, sorts or spills. */
  readonly at: (offset: number | null) => void;
  /** The job is reducing `key`, or no key if it is null. */
  readonly atKey: (key: string | null) => void;
}

const TEXT_BYTES = 512;
const HEADER_BYTES = 16;
const NO_RECORD = -1;
/** Takes the place of the offset while the text is a key. */
const KEY = -2;

/** Two Float64 values (the offset and the text's length in bytes), followed by the path or key. */
export type SharedRecord = SharedArrayBuffer;

export function createSharedRecord(): SharedRecord {
  return new SharedArrayBuffer(HEADER_BYTES + TEXT_BYTES);
}

/** Creates the object through which a task publishes its position in `shared`. */
export function createRecordWriter(shared: SharedRecord): CurrentRecord {
  const header = new Float64Array(shared, 0, 2);
  const bytes = Buffer.from(shared, HEADER_BYTES);
  const set = (offset: number, text = ''): void => {
    header[0] = offset;
    header[1] = bytes.write(text);
  };
  return {
    begin: (input) => set(NO_RECORD, input?.slice(-TEXT_BYTES / 4)), // keeps the file's name
    at: (byte) => void (header[0] = byte ?? NO_RECORD),
    atKey: (key) => (key === null ? set(NO_RECORD) : set(KEY, JSON.stringify(key.slice(0, 100)))),
  };
}

/**
 * Describes the current record or key. It takes no lock, so the path and offset may briefly
 * disagree. Hadoop's heartbeat runs it from its source text, so it must not refer to anything
 * outside.
 */
export function describeSharedRecord(shared: SharedRecord): string | null {
  const [offset = -1, length = 0] = new Float64Array(shared, 0, 2);
  if (length === 0 || offset === -1) return null;
  const text = Buffer.from(shared, 16, length).toString();
  return offset < 0 ? `the key ${text}` : `the record at byte ${offset} of ${text}`;
}
