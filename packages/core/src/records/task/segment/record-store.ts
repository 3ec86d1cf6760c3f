// The map output buffer. Encoded pairs share one byte buffer, and their metadata one integer array,
// to avoid an object per pair.
//
// With `sortValues`, the sort key is `key TAB value` and the value is empty, like a two-field key
// on Hadoop. Sorting and merging then need no special case.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { free } from '../../bytes/free.ts';

const FIELDS = 4; // start, middle, end and partition
const PAIRS_MIN = 256;

/** Encoded pairs, numbered in emit order. */
export class RecordStore {
  /** A pair has its sort key in `[startOf, middleOf)`, and its value from there to `endOf`. */
  readonly arena: ByteWriter = new ByteWriter();
  count = 0;
  /** The working memory of `sortRecords`, which the next sort reuses. */
  sortSpace: Int32Array = new Int32Array(0);
  #metadata = new Int32Array(PAIRS_MIN * FIELDS);

  startOf(pair: number): number {
    return this.#metadata[FIELDS * pair]!;
  }

  middleOf(pair: number): number {
    return this.#metadata[FIELDS * pair + 1]!;
  }

  endOf(pair: number): number {
    return this.#metadata[FIELDS * pair + 2]!;
  }

  partitionOf(pair: number): number {
    return this.#metadata[FIELDS * pair + 3]!;
  }

  /** Adds the pair that was just appended to the arena at `start`. */
  commit(start: number, middle: number, partition: number): void {
    const at = FIELDS * this.count;
    if (at === this.#metadata.length) this.reserve(2 * this.count);
    const metadata = this.#metadata;
    metadata[at] = start;
    metadata[at + 1] = middle;
    metadata[at + 2] = this.arena.length;
    metadata[at + 3] = partition;
    this.count++;
  }

  /** Ensures capacity for the metadata of `pairs` pairs in total. */
  reserve(pairs: number): void {
    if (FIELDS * pairs <= this.#metadata.length) return;
    const grown = new Int32Array(FIELDS * pairs);
    grown.set(this.#metadata);
    this.#metadata = grown;
  }

  /** Removes all pairs but keeps the capacity. */
  clear(): void {
    this.arena.length = 0;
    this.count = 0;
  }

  /** Frees the memory of a store that will not be used again. */
  free(): void {
    for (const array of [this.arena.bytes, this.#metadata, this.sortSpace]) free(array);
  }
}

/** Returns the bytes in use, not counting spare capacity. */
export function heldBytes({ arena, count }: RecordStore): number {
  return arena.length + FIELDS * Int32Array.BYTES_PER_ELEMENT * count;
}
