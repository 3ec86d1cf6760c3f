// A stable sort of entries of four integers: the three words of a key prefix, and a payload. An MSD
// radix sort divides large ranges, and one insertion sort over everything then orders the small
// ones.
//
// For example, keys that start with `ab`, `aa` and `ac` agree in their first byte. The sort skips
// the shared bits, takes the next 8 or 16 as a digit, and moves each entry to the bucket of its
// digit. It repeats that in each large bucket.
import { SIGN } from './key-prefix.ts';

/** The number of integers in an entry. Positions and sizes in this file count integers. */
export const ENTRY = 4;
const INSERTION_MAX = 20 * ENTRY;
/** A range of this size is divided by 16 bits at a time, and a smaller one by 8. */
const WIDE_DIGIT_MIN = 2 ** 15 * ENTRY;

const positions = new Int32Array(2 ** 16); // by digit; used only during a call of `divide`

/** Sorts `entries[from, to)` in place. `scratch` must be as long as the range. */
export function radixSort(
  entries: Int32Array,
  scratch: Int32Array,
  from: number,
  to: number,
): void {
  if (to - from > INSERTION_MAX) {
    const ranges = [from, to];
    while (ranges.length > 0) {
      const end = ranges.pop()!;
      divide(entries, scratch, ranges.pop()!, end, ranges);
    }
  }
  insertionSort(entries, from, to);
}

/** Orders a range by the first digit in which its prefixes differ, and queues the large buckets. */
function divide(
  entries: Int32Array,
  scratch: Int32Array,
  from: number,
  to: number,
  ranges: number[],
): void {
  let word = 0;
  let varying = varyingBits(entries, from, to);
  while (varying === 0 && ++word < 3) varying = varyingBits(entries, from + word, to);
  if (varying === 0) return;
  const top = 32 - Math.clz32(varying);
  const bits = Math.min(top, to - from >= WIDE_DIGIT_MIN ? 16 : 8);
  const shift = top - bits;
  const mask = (1 << bits) - 1;
  positions.fill(0, 0, mask + 1);
  countDigits(entries, from + word, to, shift, mask);
  locateBuckets(from, mask, ranges);
  distribute(entries, scratch, from, to, word, shift, mask);
  entries.set(scratch.subarray(0, to - from), from);
}

// Each loop has its own function. V8 would otherwise compile the first while it runs, and discard
// that code on reaching the second, for which it has no type feedback yet.

function varyingBits(entries: Int32Array, from: number, to: number): number {
  const first = entries[from]!;
  let bits = 0;
  for (let at = from; at < to; at += ENTRY) bits |= entries[at]! ^ first;
  return bits;
}

function countDigits(
  entries: Int32Array,
  from: number,
  to: number,
  shift: number,
  mask: number,
): void {
  for (let at = from; at < to; at += ENTRY) {
    positions[((entries[at]! ^ SIGN) >> shift) & mask]! += ENTRY;
  }
}

/** Replaces the size of each bucket with its position. */
function locateBuckets(from: number, mask: number, ranges: number[]): void {
  for (let digit = 0, at = 0; digit <= mask; digit++) {
    const size = positions[digit]!;
    positions[digit] = at;
    if (size > INSERTION_MAX) ranges.push(from + at, from + at + size);
    at += size;
  }
}

function distribute(
  entries: Int32Array,
  scratch: Int32Array,
  from: number,
  to: number,
  word: number,
  shift: number,
  mask: number,
): void {
  for (let at = from; at < to; at += ENTRY) {
    const digit = ((entries[at + word]! ^ SIGN) >> shift) & mask;
    const target = positions[digit]!;
    positions[digit] = target + ENTRY;
    scratch[target] = entries[at]!;
    scratch[target + 1] = entries[at + 1]!;
    scratch[target + 2] = entries[at + 2]!;
    scratch[target + 3] = entries[at + 3]!;
  }
}

function insertionSort(entries: Int32Array, from: number, to: number): void {
  for (let next = from + ENTRY; next < to; next += ENTRY) {
    const first = entries[next]!;
    const second = entries[next + 1]!;
    const third = entries[next + 2]!;
    const payload = entries[next + 3]!;
    let at = next;
    for (; at > from; at -= ENTRY) {
      const x = entries[at - 4]!;
      const y = entries[at - 3]!;
      const z = entries[at - 2]!;
      if (x !== first ? x < first : y !== second ? y < second : z <= third) break;
      entries[at] = x;
      entries[at + 1] = y;
      entries[at + 2] = z;
      entries[at + 3] = entries[at - 1]!;
    }
    entries[at] = first;
    entries[at + 1] = second;
    entries[at + 2] = third;
    entries[at + 3] = payload;
  }
}
