// A segment is the sorted, checksummed output of one map attempt for one partition. Each pair is
// stored as the key length and value length (varints), followed by the key and the value.
import { appendWords, ByteWriter, WORD_SLACK } from '../../bytes/byte-writer.ts';
import { checksum, type Checksum } from '../../bytes/checksum.ts';
import { putVarint } from '../../bytes/varint.ts';
import type { RecordStore } from './record-store.ts';
import { partitionSizes } from './sort-records.ts';

/** A segment in memory. Equal keys are in emit order. */
export interface Segment {
  readonly bytes: Uint8Array;
  readonly records: number;
  readonly checksum: Checksum;
}

/** A sorted sequence of pairs that is read in blocks. */
export interface SegmentSource {
  /** Returns some whole pairs, or null at the end. The next call may change or free them. */
  next(): Uint8Array | null;
}

/**
 * Creates a source for an in-memory segment.
 *
 * @example
 * executeReduce(config, segments.map(segmentSource), (chunk) => file.push(chunk.slice()));
 */
export function segmentSource(segment: Segment): SegmentSource {
  const blocks = [segment.bytes];
  return { next: () => blocks.pop() ?? null };
}

/**
 * Divides `order`, which lists the pairs sorted by partition and key, into one list per partition.
 */
export function splitByPartition(
  store: RecordStore,
  order: Uint32Array,
  reduces: number,
): Uint32Array[] {
  const sizes = partitionSizes(store);
  let end = 0;
  return Array.from({ length: reduces }, (_, partition) =>
    order.subarray(end, (end += sizes[partition] ?? 0)),
  );
}

/** Writes the segment that consists of the pairs in `order`. */
export function writeSegment(store: RecordStore, order: Uint32Array): Segment {
  const out = new ByteWriter();
  for (let at = 0; at < order.length;) at = appendPairs(out, Infinity, store, order, at);
  const bytes = out.take();
  return { bytes, records: order.length, checksum: checksum(bytes) };
}

const BATCH = 64;
/** The start, middle and end of each pair in a batch. Used only during a call of `appendPairs`. */
const bounds = new Int32Array(3 * BATCH + 1);

/**
 * Appends a batch of pairs from `order[from]` on, but stops once `out` has `bytesMax` bytes.
 * Returns the position of the next pair in `order`.
 *
 * Sorted order is random access. The first two loops only read, so that the processor waits for
 * many cache misses at once.
 */
export function appendPairs(
  out: ByteWriter,
  bytesMax: number,
  store: RecordStore,
  order: Uint32Array,
  from: number,
): number {
  const count = Math.min(BATCH, order.length - from);
  store.arena.reserve(WORD_SLACK);
  const { bytes, view } = store.arena;
  for (let i = 0; i < count; i++) {
    const pair = order[from + i]!;
    bounds[3 * i] = store.startOf(pair);
    bounds[3 * i + 1] = store.middleOf(pair);
    bounds[3 * i + 2] = store.endOf(pair);
  }
  let prefetched = 0;
  for (let i = 0; i < count; i++) {
    const start = bounds[3 * i]!;
    const end = bounds[3 * i + 2]!;
    prefetched |= bytes[start]! | bytes[(start + end) >>> 1]! | bytes[end]!;
  }
  bounds[3 * BATCH] = prefetched; // keeps the compiler from removing the loop
  let i = 0;
  for (; i < count && out.length < bytesMax; i++) {
    const start = bounds[3 * i]!;
    const middle = bounds[3 * i + 1]!;
    const end = bounds[3 * i + 2]!;
    appendLengths(out, middle - start, end - middle);
    appendWords(out, bytes, view, start, end);
  }
  return from + i;
}

/** The size of two varints. */
export const LENGTHS_BYTES_MAX = 10;

/** Starts a pair. The caller appends its key and value. */
export function appendLengths(out: ByteWriter, keyLength: number, valueLength: number): void {
  out.reserve(LENGTHS_BYTES_MAX);
  out.length = putVarint(out.bytes, putVarint(out.bytes, out.length, keyLength), valueLength);
}
