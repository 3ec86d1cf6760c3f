// Sorts a dataset across all parts of its output, as TeraSort does (O'Malley, 2008).
//
// A first pass samples the keys, to give each part a range with about equally many rows. With the
// sample a, c, f, k, p, t and three parts, the second part starts at f and the third at p. The
// second pass sends each row to the part of its range, and the shuffle sorts within each part.
//
// The keys here are "sortable rows": a row's sort key, followed by the encoded row, which breaks
// ties.
import {
  compareUtf8,
  detach,
  ByteWriter,
  compareRanges,
  encodeUtf8,
  recordText,
  type Projection,
  type RowCodec,
  type SampleSize,
  type Span,
} from '@lisping/core';
import { hashOf, textOf } from './encoding.ts';
import type { Push } from './operator.ts';
import { endOfSortKey, rowOfSortable, writeSortable, type WriteSortKey } from './sort-keys.ts';
import type { Emit, MapSide, Shuffle } from './task.ts';

/**
 * The minimum size of a sample, if there are that many keys. A filter may leave far fewer rows than
 * expected.
 */
const SAMPLE_KEYS_MIN = 500;
/** Caps a sample at this multiple of its target size, in case there are more rows than expected. */
const SAMPLE_EXCESS = 4;
const HASH_DIGITS = 8;
/** The size of a sample that runs without the driver, as when a failure is minimized. */
const SMALLEST_SAMPLE: SampleSize = { keys: 0, rate: 0, keyLength: 0 };

/**
 * A sampled key: a prefix of a sortable row, and the number of rows that have that whole sortable
 * row.
 */
type Sampled = readonly [start: string, rows: number];

/**
 * Returns a shuffle that sorts rows by `sortKey` and then by their bytes. Its shuffle keys are the
 * sortable rows.
 */
export function sortRows(codec: RowCodec, sortKey: WriteSortKey): Shuffle {
  return {
    mapSides: [{ open: (emit) => emittingSortable(codec, sortKey, emit), encodes: 'whole' }],
    hasRowsInKeys: true,
    openReduce: (push) => (key: Span, copies) => {
      const row = codec.read(key.block, endOfSortKey(key) + 1);
      for (const _ of copies) push(row);
    },
    showKey: (key) => recordText(rowOfSortable(codec, key)),
  };
}

/** Returns the map side of `sortRows`, which emits each row as a sortable row. */
export function emittingSortable(codec: RowCodec, sortKey: WriteSortKey, emit: Emit): Push {
  const writer = codec.createWriter();
  const out = new ByteWriter();
  return (row) => {
    writeSortable(out, sortKey, writer, row);
    emit(out, undefined);
  };
}

/**
 * Returns a shuffle that samples the keys of `sortRows`. It produces a `Sampled` for each of the
 * distinct keys with the smallest hashes. This is a bottom-k sample (Cohen and Kaplan, 2007), which
 * does not depend on the splits. Each shuffle key is a hash followed by a prefix of the sampled
 * key, and each value is a count. Only the `projection` of each row is encoded.
 */
export function sampleKeys(sortKey: WriteSortKey, projection: Projection): Shuffle {
  const open: MapSide['open'] = (emit, { codec, instructions, atEnd }) => {
    const sample = new BottomK(instructions.sampleSize ?? SMALLEST_SAMPLE);
    atEnd(() => sample.trim().forEach((rows, key) => emit(key, String(rows))));
    const writer = codec.createWriter({ projection });
    const out = new ByteWriter();
    return (row) => {
      writeSortable(out, sortKey, writer, row);
      sample.add(out);
    };
  };
  return {
    mapSides: [{ open, encodes: 'whole' }],
    openReduce: (push, { instructions }) => {
      const sampleSize = instructions.sampleSize ?? SMALLEST_SAMPLE;
      let rank = 0;
      return (key: string, counts: Iterable<Span>) => {
        if (!isSampled(rank++, hashIn(key), sampleSize)) return;
        const rows = Array.from(counts, (count) => Number(String(count))).reduce((a, b) => a + b);
        push([key.slice(HASH_DIGITS), rows] satisfies Sampled);
      };
    },
    showKey: (key) => recordText(key.slice(HASH_DIGITS)),
  };
}

/**
 * Returns true if a key belongs in the sample. `rank` is the number of keys before it in hash
 * order. More rows can only increase the rank, so a key that is excluded once stays excluded.
 */
function isSampled(rank: number, hash: number, { keys, rate }: SampleSize): boolean {
  return rank < SAMPLE_KEYS_MIN || (hash < rate * 2 ** 32 && rank < keys * SAMPLE_EXCESS);
}

function hashIn(key: string): number {
  return Number.parseInt(key.slice(0, HASH_DIGITS), 16);
}

/** Counts the keys of one task that may be in the sample. */
class BottomK {
  readonly #size: SampleSize;
  #counts = new Map<string, number>();
  /** A key with a greater hash cannot be in the sample. `trim` lowers this bound. */
  #hashMax = Infinity;
  #trimAt = 2 * SAMPLE_KEYS_MIN;

  constructor(size: SampleSize) {
    this.#size = size;
  }

  add(whole: ByteWriter): void {
    const hash = hashOf(whole);
    if (hash > this.#hashMax) return;
    // The cut may split a surrogate pair, whose first half alone could not be encoded.
    const start = textOf(whole)
      .slice(0, this.#size.keyLength)
      .replace(/[\ud800-\udbff]$/, '');
    const key = hash.toString(16).padStart(HASH_DIGITS, '0') + start;
    const count = this.#counts.get(key);
    this.#counts.set(count === undefined ? detach(key) : key, (count ?? 0) + 1);
    if (this.#counts.size >= this.#trimAt) this.trim();
  }

  /** Drops the keys that cannot be in the sample, and returns the counts of the others. */
  trim(): ReadonlyMap<string, number> {
    const sorted = [...this.#counts].sort(([a], [b]) => compareUtf8(a, b));
    const dropped = sorted.find(([key], rank) => !isSampled(rank, hashIn(key), this.#size));
    if (dropped !== undefined) this.#hashMax = hashIn(dropped[0]);
    this.#counts = new Map(sorted.filter(([key]) => hashIn(key) <= this.#hashMax));
    this.#trimAt = 2 * Math.max(this.#counts.size, SAMPLE_KEYS_MIN);
    return this.#counts;
  }
}

/**
 * Returns a range partitioner, which finds a key's part by binary search. `readSample` yields the
 * rows of `sampleKeys`.
 */
export function createRangePartitioner(
  readSample: () => Iterable<unknown>,
): (key: ByteWriter, parts: number) => number {
  let starts: Uint8Array[] | undefined;
  return ({ bytes, length }, parts) => {
    starts ??= startsOfParts([...readSample()] as Sampled[], parts).map((start) =>
      encodeUtf8(start),
    );
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      const start = starts[middle]!;
      if (compareRanges(bytes, 0, length, start, 0, start.length) < 0) high = middle - 1;
      else low = middle;
    }
    return low;
  };
}

/**
 * Returns the first key of each part that gets rows. Each gets about the same share of the sample.
 */
function startsOfParts(sampled: readonly Sampled[], parts: number): string[] {
  // Merge the sampled keys that have the same prefix, since no range boundary can separate them.
  const counts = new Map<string, number>();
  for (const [start, rows] of sampled) counts.set(start, (counts.get(start) ?? 0) + rows);
  const sample = [...counts].sort(([a], [b]) => compareUtf8(a, b));
  const limit = fairShare(
    sample.map(([, rows]) => rows),
    parts,
  );
  const weightOf = ([, rows]: Sampled): number => Math.min(rows, limit);
  const share = sample.reduce((sum, each) => sum + weightOf(each), 0) / parts;
  const starts = [''];
  let before = 0;
  for (const each of sample) {
    const middle = before + weightOf(each) / 2;
    if (before > 0 && middle >= starts.length * share && starts.length < parts)
      starts.push(each[0]);
    before += weightOf(each);
  }
  return starts;
}

/**
 * Returns the cap on a sampled key's weight. Equal rows cannot be split across parts, so a key that
 * is more frequent than the cap gets a part to itself. The cap is the mean size of the remaining
 * parts: for the counts 90, 4, 3 and 3 in three parts, it is 5.
 */
function fairShare(counts: number[], parts: number): number {
  if (counts.length <= parts) return 1;
  let rest = counts.reduce((sum, count) => sum + count, 0);
  let free = parts;
  for (const count of counts.sort((a, b) => b - a)) {
    if (count <= rest / free) break;
    rest -= count;
    free--;
  }
  return rest / free;
}
