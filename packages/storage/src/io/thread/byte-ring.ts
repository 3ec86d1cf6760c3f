// A single-producer, single-consumer ring buffer in shared memory. The writer never blocks; the
// reader can block until it is notified. The fixed size provides backpressure.

const RING_BYTES = 4 * 1024 * 1024; // a power of two, so the 32-bit counters can wrap

/** The memory shared by both threads. `control` holds the Int32 words below. */
export interface RingMemory {
  readonly bytes: SharedArrayBuffer;
  readonly control: SharedArrayBuffer;
}

/** Bytes written and taken since the last reset, modulo 2^32. The difference is the fill level. */
const WRITTEN = 0;
const TAKEN = 1;
/** Incremented on every notification. The reader waits on this word. */
const SEQUENCE = 2;
/** 1 if the writer is waiting for half of the ring to become free. */
const WRITER_BLOCKED = 3;
const CONTROL_WORDS = 4;

export function createRingMemory(): RingMemory {
  return {
    bytes: new SharedArrayBuffer(RING_BYTES),
    control: new SharedArrayBuffer(CONTROL_WORDS * Int32Array.BYTES_PER_ELEMENT),
  };
}

export interface RingWriter {
  /** Empties the ring. The reader must not be reading. */
  reset(): void;
  /** Returns the number of bytes that fit. A short write asks the reader for a wake-up. */
  write(chunk: Uint8Array): number;
  /** Wakes the reader. */
  notify(): void;
}

export function ringWriter(memory: RingMemory): RingWriter {
  const bytes = new Uint8Array(memory.bytes);
  const control = new Int32Array(memory.control);
  const notify = (): void => {
    Atomics.add(control, SEQUENCE, 1);
    Atomics.notify(control, SEQUENCE);
  };
  const freeBytes = (): number => RING_BYTES - filled(control);
  const put = (chunk: Uint8Array): number => {
    const count = Math.min(chunk.length, freeBytes());
    const at = Atomics.load(control, WRITTEN) & (RING_BYTES - 1);
    const first = Math.min(count, RING_BYTES - at);
    bytes.set(chunk.subarray(0, first), at);
    bytes.set(chunk.subarray(first, count), 0);
    Atomics.add(control, WRITTEN, count);
    if (count > 0) notify();
    return count;
  };
  return {
    reset: () => {
      for (const word of [WRITTEN, TAKEN, WRITER_BLOCKED]) Atomics.store(control, word, 0);
    },
    write: (chunk) => {
      let count = put(chunk);
      if (count === chunk.length) return count;
      Atomics.store(control, WRITER_BLOCKED, 1);
      // Avoid a lost wake-up: the reader may have drained the ring before the flag was set.
      if (freeBytes() >= RING_BYTES / 2) {
        Atomics.store(control, WRITER_BLOCKED, 0);
        count += put(chunk.subarray(count));
      }
      return count;
    },
    notify,
  };
}

export interface RingReader {
  /** Moves available bytes into `buffer` and returns their number, which may be 0. */
  take(buffer: Uint8Array): number;
  /** Returns true, once, when the writer is blocked and half of the ring is free. */
  shouldWakeWriter(): boolean;
  /** Read this before checking for data, and pass it to `wait` if there is none. */
  sequence(): number;
  /** Blocks until the sequence number differs from `sequence`. */
  wait(sequence: number): void;
}

export function ringReader(memory: RingMemory): RingReader {
  const bytes = new Uint8Array(memory.bytes);
  const control = new Int32Array(memory.control);
  return {
    take: (buffer) => {
      const count = Math.min(buffer.length, filled(control));
      const at = Atomics.load(control, TAKEN) & (RING_BYTES - 1);
      const first = Math.min(count, RING_BYTES - at);
      buffer.set(bytes.subarray(at, at + first));
      buffer.set(bytes.subarray(0, count - first), first);
      Atomics.add(control, TAKEN, count);
      return count;
    },
    shouldWakeWriter: () =>
      filled(control) <= RING_BYTES / 2 && Atomics.exchange(control, WRITER_BLOCKED, 0) === 1,
    sequence: () => Atomics.load(control, SEQUENCE),
    wait: (sequence) => void Atomics.wait(control, SEQUENCE, sequence),
  };
}

function filled(control: Int32Array): number {
  return (Atomics.load(control, WRITTEN) - Atomics.load(control, TAKEN)) | 0;
}
