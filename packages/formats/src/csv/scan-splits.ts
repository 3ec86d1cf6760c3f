// Finds the boundaries of records in CSV whose quoted fields may contain line breaks. In valid CSV,
// a line break ends a record if the number of quotes before it is even.
//
// For example, in `1,"a LF b" LF`, the first LF follows one quote and is data. The second follows two and ends the
// record.
import { HEADER_BYTES_MAX, type ByteRange, type RangeReader } from '@lisping/core';
import { csvHeaderLength } from './header.ts';
import type { CheckedCsvOptions } from './options.ts';

const CHUNK_BYTES = 4 * 1024 * 1024;
const LF = 0x0a;

/** Whether every quote of a file opens or closes a field, unless the job fails. */
export function hasPairedQuotes(options: CheckedCsvOptions): boolean {
  const { isScannable, quote, escape, comment, relaxQuotes, skipsMalformed } = options;
  return isScannable && escape === quote && comment === null && !relaxQuotes && !skipsMalformed;
}

/** Divides a file into ranges of about `splitBytes` that are cut between records. It reads most of the file. */
export function* scanSplits(
  options: CheckedCsvOptions,
  size: number,
  splitBytes: number,
): RangeReader<ByteRange[]> {
  const quote = options.quote === false ? -1 : options.quote.charCodeAt(0);
  const starts = [0];
  const hasMore = (): boolean => size - starts.at(-1)! > splitBytes * 1.1;
  let at = hasMore()
    ? (csvHeaderLength(options, yield { start: 0, length: HEADER_BYTES_MAX }) ?? size)
    : size;
  let quotes = 0; // only its parity is exact
  while (at < size && hasMore()) {
    const before = starts.at(-1)! + splitBytes - at;
    const bytes = yield { start: at, length: before > 0 ? Math.min(before, CHUNK_BYTES) : 4096 };
    let used = before > 0 ? bytes.length : 0;
    if (before > 0 && quote >= 0) quotes += parityOf(bytes, quote);
    while (used < bytes.length) {
      const byte = bytes[used++];
      if (byte === quote) quotes++;
      if (byte !== LF || quotes % 2 === 1) continue;
      if (at + used < size) starts.push(at + used);
      break;
    }
    at += used;
  }
  // A split begins with the LF before its first record.
  const cuts = starts.map((start) => Math.max(0, start - 1));
  return cuts.map((start, index) => ({ start, length: (cuts[index + 1] ?? size) - start }));
}

/** Returns 1 if a byte occurs an odd number of times, and 0 otherwise. */
function parityOf(bytes: Uint8Array, byte: number): number {
  const aligned = bytes.byteOffset % 4 === 0 ? bytes : new Uint8Array(bytes);
  const words = new Int32Array(aligned.buffer, aligned.byteOffset, aligned.length >> 2);
  // A word has an even number of bytes, so the other bytes have the same parity as the matches.
  const tests = xorOfTests(words, Math.imul(byte, 0x0101_0101));
  let odd = (tests >> 7) ^ (tests >> 15) ^ (tests >> 23) ^ (tests >> 31);
  for (const each of bytes.subarray(4 * words.length)) if (each === byte) odd ^= 1;
  return odd & 1;
}

/** A test sets the high bit of each byte that differs from the pattern (Warren, "Hacker's Delight", 6-1). */
function xorOfTests(words: Int32Array, pattern: number): number {
  let all = 0;
  for (let at = 0, length = words.length | 0, mask = pattern | 0; at < length; at++) {
    const other = words[at]! ^ mask;
    all ^= ((other & 0x7f7f_7f7f) + 0x7f7f_7f7f) | other;
  }
  return all;
}
