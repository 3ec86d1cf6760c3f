// Builds the dictionary of a column chunk. It compares encoded values, so one hash table serves all
// types, and -0 stays different from 0.
//
// For example, the values DE, FR, DE, DE become the entries DE, FR and the indexes 0, 1, 0, 0.
import { ByteWriter } from '@lisping/core';
import { ReusedArray } from '../columnar/reused-array.ts';
import { locateValues, type PlainValues } from './plain.ts';

/** An index has at most 16 bits. */
const ENTRIES_MAX = 0xffff;
/**
 * The dictionary is abandoned if the first `TRIAL_ENTRIES` different values come in fewer than
 * `TRIAL_RUNS` runs of equal values, so that hardly any value returns after its run. Such a column
 * is nearly unique, or is sorted, and compresses better without a dictionary.
 */
const TRIAL_ENTRIES = 2048;
const TRIAL_RUNS = TRIAL_ENTRIES + TRIAL_ENTRIES / 16;
const WORD_BYTES = 4;

// All chunks share these buffers, because V8 runs a full garbage collection after every 30 MB or so
// of new ones.
const WORD_ENTRIES = new ByteWriter();
const INDEXES = new ReusedArray();
const SLOTS = new ReusedArray();

/** The dictionary of a chunk. It is valid until the next one is built. */
export interface Dictionary {
  /** The different values, in the order of their first occurrence. */
  readonly entries: PlainValues;
  /** The entry of each value. */
  readonly indexes: Uint16Array;
  /** The bits of an index. */
  readonly bitWidth: number;
}

/** Returns null unless the dictionary and its indexes have at most half the size of the values. */
export function buildDictionary(values: PlainValues): Dictionary | null {
  const { layout, count, bytes } = values;
  // The hash table compares whole words. A boolean or a decimal that is shorter would gain little
  // from an index.
  const isShort = layout.type !== 'BYTE_ARRAY' && layout.width < WORD_BYTES;
  if (isShort || count < 2) return null;
  const indexes = INDEXES.takeUint16(count);
  const hasWords = layout.width === WORD_BYTES || layout.width === 2 * WORD_BYTES;
  // A buffer of strings is not kept, since one string may be huge.
  const entries = hasWords ? WORD_ENTRIES : new ByteWriter();
  entries.length = 0;
  const size = (hasWords ? indexWords : indexValues)(values, entries, indexes);
  if (size === null) return null;
  const bitWidth = Math.max(1, 32 - Math.clz32(size - 1));
  if (entries.length + (count * bitWidth) / 8 > bytes.length / 2) return null;
  return { entries: locateValues(entries, layout, new Int32Array(size + 1)), indexes, bitWidth };
}

/** Fills `entries` and `indexes`. Returns the number of entries, or null if there are too many. */
function indexValues(
  { count, bytes, view, starts }: PlainValues,
  entries: ByteWriter,
  indexes: Uint16Array,
): number | null {
  const sizeMax = Math.min(ENTRIES_MAX, count >> 1);
  const entryStarts = new Int32Array(sizeMax);
  // A table with linear probing, which is at most half full. A slot has 0, or one more than an
  // index.
  const shift = Math.clz32(sizeMax) - 1;
  const slots = SLOTS.takeUint16(1 << (32 - shift)).fill(0);
  const mask = slots.length - 1;
  let size = 0;
  let runs = 0;
  let previous = -1;
  for (let at = 0; at < count; at++) {
    const start = starts[at]!;
    const end = starts[at + 1]!;
    let slot = hashValue(view, start, end) >>> shift;
    let index = slots[slot]! - 1;
    while (index >= 0 && !areEqual(view, start, end, entries.view, entryStarts[index]!)) {
      slot = (slot + 1) & mask;
      index = slots[slot]! - 1;
    }
    if (index < 0) {
      if (size === sizeMax || (size === TRIAL_ENTRIES && runs < TRIAL_RUNS)) return null;
      index = size++;
      slots[slot] = size;
      entryStarts[index] = entries.length;
      entries.writeBytes(bytes, start, end);
    }
    indexes[at] = index;
    if (index !== previous) runs++;
    previous = index;
  }
  return size;
}

/**
 * Does what `indexValues` does for values of 4 or 8 bytes, which it can compare as two integers.
 */
function indexWords(
  { layout, count, bytes }: PlainValues,
  entries: ByteWriter,
  indexes: Uint16Array,
): number | null {
  const sizeMax = Math.min(ENTRIES_MAX, count >> 1);
  // This is 1 for 8 bytes. For 4 bytes it is 0, and a value's only word serves as both `low` and
  // `high`.
  const wide = layout.width >> 3;
  const words = new Int32Array(bytes.buffer, 0, count << wide);
  entries.reserve(sizeMax * layout.width);
  const known = new Int32Array(entries.bytes.buffer, 0, sizeMax << wide);
  const shift = Math.clz32(sizeMax) - 1;
  const slots = SLOTS.takeUint16(1 << (32 - shift)).fill(0);
  let size = 0;
  let runs = 0;
  for (let at = 0, previous = -1; at < count; at++) {
    const low = words[at << wide]!;
    const high = words[(at << wide) + wide]!;
    let slot = Math.imul(low ^ Math.imul(high, 0x85eb_ca6b), 0x9e37_79b1) >>> shift;
    let index = slots[slot]! - 1;
    while (index >= 0 && (known[index << wide] !== low || known[(index << wide) + wide] !== high)) {
      slot = (slot + 1) & (slots.length - 1);
      index = slots[slot]! - 1;
    }
    if (index < 0) {
      if (size === sizeMax || (size === TRIAL_ENTRIES && runs < TRIAL_RUNS)) return null;
      index = size++;
      slots[slot] = size;
      known[index << wide] = low;
      known[(index << wide) + wide] = high;
    }
    indexes[at] = index;
    if (index !== previous) runs++;
    previous = index;
  }
  entries.length = size * layout.width;
  return size;
}

/**
 * The high bits of the result are the best. A value has at least one word, and its last may
 * overlap.
 */
function hashValue(view: DataView, start: number, end: number): number {
  const last = end - WORD_BYTES;
  let hash = Math.imul(view.getInt32(last, true), 0x85eb_ca6b);
  for (let at = start; at < last; at += WORD_BYTES)
    hash = Math.imul((hash >>> 15) ^ hash ^ view.getInt32(at, true), 0x9e37_79b1);
  return hash;
}

/**
 * Compares a value with an entry. A BYTE_ARRAY starts with its length, so nothing is read beyond a
 * shorter entry.
 */
function areEqual(
  view: DataView,
  start: number,
  end: number,
  entries: DataView,
  entryStart: number,
): boolean {
  const last = end - WORD_BYTES;
  const distance = entryStart - start;
  for (let at = start; at < last; at += WORD_BYTES)
    if (view.getInt32(at, true) !== entries.getInt32(at + distance, true)) return false;
  return view.getInt32(last, true) === entries.getInt32(last + distance, true);
}
