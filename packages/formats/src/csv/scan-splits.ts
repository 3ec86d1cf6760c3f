// Finds the boundaries of records in CSV whose quoted fields may contain line breaks. In valid CSV,
// a line break ends a record if the number of quotes before it is even.
//
// For example, in `1,"a LF b" LF`, the first LF follows one quote and is data. The second follows two and ends the
// record.
import { HEADER_BYTES_MAX, SPLIT_SLOP, type ByteRange, type RangeReader } from '@lisping/core';
import { csvHeaderLength } from './header.ts';
import type { CheckedCsvOptions } from './options.ts';

const SKIP_CHUNK_BYTES = 4 * 1024 * 1024;
const SEARCH_CHUNK_BYTES = 4096;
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
  const isLastSplit = (start: number): boolean => size - start <= splitBytes * SPLIT_SLOP;
  if (isLastSplit(0)) return [{ start: 0, length: size }];

  const head = yield { start: 0, length: HEADER_BYTES_MAX };
  const scanner = new RecordScanner(options, csvHeaderLength(options, head) ?? size, size);
  const starts: number[] = [];
  let nextStart = 0;
  while (nextStart < size) {
    starts.push(nextStart);
    if (isLastSplit(nextStart)) break;
    yield* scanner.skipAhead(nextStart + splitBytes);
    nextStart = yield* scanner.findRecordEnd();
  }
  // A split begins with the LF before its first record.
  const cuts = starts.map((start) => Math.max(0, start - 1));
  return cuts.map((start, index) => ({ start, length: (cuts[index + 1] ?? size) - start }));
}

/** Moves forward through a file from the start of a record, and tracks whether it is within a quoted field. */
class RecordScanner {
  readonly #quote: number | null;
  readonly #fileSize: number;
  #offset: number;
  #isQuoted = false;

  constructor({ quote }: CheckedCsvOptions, offset: number, fileSize: number) {
    this.#quote = quote === false ? null : quote.charCodeAt(0);
    this.#offset = offset;
    this.#fileSize = fileSize;
  }

  /** Moves to an offset within the file, unless the scanner is already past it. */
  *skipAhead(target: number): RangeReader<void> {
    while (this.#offset < target) {
      const length = Math.min(target - this.#offset, SKIP_CHUNK_BYTES);
      const bytes = yield { start: this.#offset, length };
      if (this.#quote !== null && parityOf(bytes, this.#quote) === 1)
        this.#isQuoted = !this.#isQuoted;
      this.#offset += bytes.length;
    }
  }

  /** Moves past the next LF outside quotes, or else to the end of the file. Returns the new offset. */
  *findRecordEnd(): RangeReader<number> {
    while (this.#offset < this.#fileSize) {
      const bytes = yield { start: this.#offset, length: SEARCH_CHUNK_BYTES };
      for (const byte of bytes) {
        this.#offset++;
        if (byte === this.#quote) this.#isQuoted = !this.#isQuoted;
        if (byte === LF && !this.#isQuoted) return this.#offset;
      }
    }
    return this.#offset;
  }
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
