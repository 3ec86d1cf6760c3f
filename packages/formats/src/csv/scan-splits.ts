// Finds the boundaries of records in CSV whose quoted fields may contain line breaks. In valid CSV,
// a line break ends a record if the number of quotes before it is even.
import { HEADER_BYTES_MAX, type ByteRange, type Reading } from '@lisping/core';
import { csvHeaderLength } from './header.ts';
import type { CheckedCsvOptions } from './options.ts';

const CHUNK_BYTES = 4 * 1024 * 1024;
const LF = 0x0a;

/** Whether every quote of a file opens or closes a field, unless the job fails. */
export function hasPairedQuotes(options: CheckedCsvOptions): boolean {
  const { isScannable, quote, escape, comment, relaxQuotes, skipsMalformed } = options;
  return isScannable && escape === quote && comment === null && !relaxQuotes && !skipsMalformed;
}

/** Implements `InputFormat.scanSplits`. */
export function* scanSplits(
  options: CheckedCsvOptions,
  size: number,
  splitBytes: number,
): Reading<ByteRange[]> {
  const quote = options.quote === false ? -1 : options.quote.charCodeAt(0);
  const starts = [0];
  const hasMore = (): boolean => size - starts.at(-1)! > splitBytes * 1.1;
  let at = hasMore()
    ? (csvHeaderLength(options, yield { start: 0, length: HEADER_BYTES_MAX }) ?? size)
    : size;
  let quotes = 0;
  while (at < size && hasMore()) {
    const before = starts.at(-1)! + splitBytes - at;
    const bytes = yield { start: at, length: before > 0 ? Math.min(before, CHUNK_BYTES) : 4096 };
    let used = before > 0 ? bytes.length : 0;
    if (before > 0 && quote >= 0) quotes += count(bytes, quote);
    while (used < bytes.length) {
      const byte = bytes[used++];
      if (byte === quote) quotes++;
      if (byte !== LF || quotes % 2 === 1) continue;
      if (at + used < size) starts.push(at + used);
      break;
    }
    at += used;
  }
  return starts.map((start, index) => ({ start, length: (starts[index + 1] ?? size) - start }));
}

/** Counts a byte four at a time, with the test of Warren, "Hacker's Delight", section 6-1. */
function count(bytes: Uint8Array, byte: number): number {
  const [ONES, LOW_BITS] = [0x0101_0101, 0x7f7f_7f7f];
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let [at, found] = [0, 0];
  for (const last = bytes.length - 4; at <= last; at += 4) {
    const other = words.getInt32(at, true) ^ Math.imul(byte, ONES);
    const matches = ~(((other & LOW_BITS) + LOW_BITS) | other | LOW_BITS);
    found += Math.imul(matches >>> 7, ONES) >>> 24;
  }
  for (; at < bytes.length; at++) if (bytes[at] === byte) found++;
  return found;
}
