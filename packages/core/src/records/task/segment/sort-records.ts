// The map-side sort: stable, by partition and then by unsigned key bytes.
//
// Comparing keys in the arena would miss the cache on every comparison. Instead, the prefixes of
// the keys are sorted along with the pair numbers. Ranges of equal prefixes are then sorted again
// by their next bytes. Those are fetched for a batch of ranges in one loop, so that the cache
// misses overlap. A batch is sorted completely before the next one starts, so that long keys are
// still in the cache.
//
// A prefix has 11 bytes. So of `b`, `temperature-min` and `temperature-max`, the first round places
// `b`, and a second round orders the other two by `-min` and `-max`.
import {
  exceedsPrefix,
  PREFIX_BYTES,
  PREFIX_READ_BYTES,
  prefixLength,
  prefixWord,
} from './key-prefix.ts';
import { ENTRY, radixSort } from './radix-sort.ts';
import type { RecordStore } from './record-store.ts';

const PAIR = 3; // the position of the pair's number in an entry
/** The keys of this many entries fit in the processor's cache. */
const BATCH_SIZE = 1024 * ENTRY;

/**
 * Triples of `from`, `to` and `depth`: ranges whose entries agree in partition and in `depth` key
 * bytes.
 */
type Batch = number[];
const RANGE = 3;
const CACHE_LINE = 64;

/** Returns the pair numbers in sorted order. The result is valid until `store` is sorted again. */
export function sortRecords(store: RecordStore): Uint32Array {
  const size = store.count * ENTRY;
  // The spare capacity covers a later buffer with slightly more pairs.
  if (store.sortSpace.length < 2 * size) store.sortSpace = new Int32Array(2 * size + (size >> 3));
  const entries = store.sortSpace.subarray(0, size);
  const scratch = store.sortSpace.subarray(size);
  store.arena.reserve(PREFIX_READ_BYTES);
  const pending: Batch[] = [groupByPartition(store, entries)];
  for (let ranges = pending.pop(); ranges !== undefined; ranges = pending.pop()) {
    locateKeys(store, entries, ranges);
    loadPrefixes(store.arena.view, entries, ranges);
    const ties: number[] = [];
    for (let i = 0; i < ranges.length; i += RANGE) {
      radixSort(entries, scratch, ranges[i]!, ranges[i + 1]!);
      pushTies(entries, ranges[i]!, ranges[i + 1]!, ranges[i + 2]! + PREFIX_BYTES, ties);
    }
    pushBatches(ties, pending);
  }
  return pairsOf(entries, new Uint32Array(scratch.buffer, scratch.byteOffset, store.count));
}

/** Returns the number of pairs in each partition, up to the last one that has any. */
export function partitionSizes(store: RecordStore): Int32Array {
  const sizes = new Int32Array(lastPartition(store) + 1);
  if (sizes.length === 1) return sizes.fill(store.count);
  for (let pair = 0; pair < store.count; pair++) sizes[store.partitionOf(pair)]!++;
  return sizes;
}

function lastPartition(store: RecordStore): number {
  let last = 0;
  for (let pair = 0; pair < store.count; pair++) last = Math.max(last, store.partitionOf(pair));
  return last;
}

/** Writes the pair numbers with a counting sort, and returns the ranges that need sorting. */
function groupByPartition(store: RecordStore, entries: Int32Array): number[] {
  const ranges: number[] = [];
  let end = 0;
  const positions = partitionSizes(store).map((size) => {
    const start = end;
    end += size * ENTRY;
    if (size > 1) ranges.push(start, end, 0);
    return start;
  });
  for (let pair = 0; pair < store.count; pair++) {
    const partition = store.partitionOf(pair);
    entries[positions[partition]! + PAIR] = pair;
    positions[partition]! += ENTRY;
  }
  return ranges;
}

/**
 * Puts the start and the end of each key into its entry, and reads the key at the depth of its
 * range. These loops do not branch on what they read, so the processor waits for many cache misses
 * at once.
 */
function locateKeys(store: RecordStore, entries: Int32Array, ranges: Batch): void {
  const { bytes } = store.arena;
  for (let i = 0; i < ranges.length; i += RANGE) {
    const depth = ranges[i + 2]!;
    for (let at = ranges[i]!, to = ranges[i + 1]!; at < to; at += ENTRY) {
      entries[at] = store.startOf(entries[at + PAIR]!) + depth;
      entries[at + 1] = store.middleOf(entries[at + PAIR]!);
    }
  }
  for (let i = 0; i < ranges.length && ranges[i + 2]! > 0; i += RANGE) {
    for (let at = ranges[i]!, to = ranges[i + 1]!; at < to; at += ENTRY) {
      const start = entries[at]!;
      entries[at + 2] = bytes[start]! | bytes[Math.min(start + CACHE_LINE, entries[at + 1]!)]!;
    }
  }
}

/**
 * Returns how many further bytes all keys of a range share. Long equal keys would otherwise take a
 * round for each prefix.
 */
function sharedBytes(view: DataView, entries: Int32Array, from: number, to: number): number {
  const first = entries[from]!;
  let shared = entries[from + 1]! - first;
  for (let at = from + ENTRY; at < to && shared > 0; at += ENTRY) {
    const start = entries[at]!;
    const last = Math.min(shared, entries[at + 1]! - start) - 4;
    shared = 0;
    while (
      shared <= last &&
      view.getInt32(first + shared, true) === view.getInt32(start + shared, true)
    )
      shared += 4;
  }
  return shared;
}

/**
 * Replaces the key bounds in each entry with the key's next prefix, after skipping the bytes that
 * its range shares.
 */
function loadPrefixes(view: DataView, entries: Int32Array, ranges: Batch): void {
  for (let i = 0; i < ranges.length; i += RANGE) {
    const shared = sharedBytes(view, entries, ranges[i]!, ranges[i + 1]!);
    ranges[i + 2]! += shared;
    for (let at = ranges[i]!, to = ranges[i + 1]!; at < to; at += ENTRY) {
      const start = entries[at]! + shared;
      const length = prefixLength(entries[at + 1]! - start);
      entries[at] = prefixWord(view, start, length, 0);
      entries[at + 1] = prefixWord(view, start, length, 1);
      entries[at + 2] = prefixWord(view, start, length, 2);
    }
  }
}

/** Queues the ranges of entries whose order is still undecided. */
function pushTies(entries: Int32Array, from: number, to: number, depth: number, ties: Batch): void {
  for (let begin = from, end = from; begin < to; begin = end) {
    end = begin + ENTRY;
    const third = entries[begin + 2]!;
    if (!exceedsPrefix(third)) continue;
    while (
      end < to &&
      entries[end + 2] === third &&
      entries[end + 1] === entries[begin + 1] &&
      entries[end] === entries[begin]
    ) {
      end += ENTRY;
    }
    if (end - begin > ENTRY) ties.push(begin, end, depth);
  }
}

function pushBatches(ranges: Batch, batches: Batch[]): void {
  for (let begin = 0, end = 0; begin < ranges.length; begin = end) {
    for (let size = 0; end < ranges.length && size < BATCH_SIZE; end += RANGE)
      size += ranges[end + 1]! - ranges[end]!;
    batches.push(ranges.slice(begin, end));
  }
}

function pairsOf(entries: Int32Array, pairs: Uint32Array): Uint32Array {
  for (let i = 0; i < pairs.length; i++) pairs[i] = entries[i * ENTRY + PAIR]!;
  return pairs;
}
