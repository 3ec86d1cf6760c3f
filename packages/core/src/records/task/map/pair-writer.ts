// Encodes emitted pairs into a `RecordStore` for sorting.
import type { PairEncoder } from './pair-encoder.ts';
import { RecordStore } from '../segment/record-store.ts';

const TAB = 0x09;

/** A destination for pairs whose keys are already encoded and partitioned. */
export interface EncodedPairs {
  writeEncoded(
    key: Uint8Array,
    start: number,
    end: number,
    value: unknown,
    partition: number,
  ): void;
}

/** Buffers the pairs of one task. */
export class PairWriter implements EncodedPairs {
  readonly store: RecordStore = new RecordStore();
  readonly #encoder: PairEncoder;

  constructor(encoder: PairEncoder) {
    this.#encoder = encoder;
  }

  /** Encodes, partitions and stores a pair. */
  write(key: unknown, value: unknown): void {
    const { arena } = this.store;
    const start = arena.length;
    this.#encoder.writeKey(arena, key);
    this.finish(start, value, this.#encoder.partitionOf(key, arena.bytes, start, arena.length));
  }

  /** Like `write`, for a key given as a byte range. Requires `encoder.takesRanges`. */
  writeRange(bytes: Uint8Array, from: number, to: number, value: unknown): void {
    const { arena } = this.store;
    const start = arena.length;
    this.#encoder.writeKeyRange(arena, bytes, from, to);
    this.finish(
      start,
      value,
      this.#encoder.partitionOf(undefined, arena.bytes, start, arena.length),
    );
  }

  writeEncoded(
    key: Uint8Array,
    start: number,
    end: number,
    value: unknown,
    partition: number,
  ): void {
    const { arena } = this.store;
    const at = arena.length;
    arena.writeBytes(key, start, end);
    this.finish(at, value, partition);
  }

  /** Completes the pair whose encoded key is at `start` in the arena. */
  finish(start: number, value: unknown, partition: number): void {
    const { arena } = this.store;
    const { sortValues } = this.#encoder;
    if (sortValues) arena.writeByte(TAB);
    const middle = arena.length;
    this.#encoder.writeValue(arena, value);
    this.store.commit(start, sortValues ? arena.length : middle, partition);
  }
}
