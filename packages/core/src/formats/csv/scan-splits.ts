// Finds the boundaries of records in CSV whose quoted fields may contain line breaks. In valid CSV,
// a line break ends a record if the number of quotes before it is even.
//
// For example, in `1,"a LF b" LF`, the first LF follows one quote and is data. The second follows
// two and ends the record.
import {
  decodeUtf8,
  HEADER_BYTES_MAX,
  planSplits,
  type ByteRange,
  type RangeReader,
} from '@lisping/core';
import type { CheckedCsvOptions } from './options.ts';
import { PreambleReader } from './preamble.ts';

const CHUNK_BYTES = 4 * 1024 * 1024;
const LF = 0x0a;

/** Whether every quote of a file opens or closes a field, unless the job fails. */
export function hasPairedQuotes(options: CheckedCsvOptions): boolean {
  const { isScannable, quote, escape, comment, relaxQuotes, skipsMalformed } = options;
  return isScannable && escape === quote && comment === null && !relaxQuotes && !skipsMalformed;
}

/**
 * Divides a file at the multiples of `splitBytes`, like a file of lines. A parser starts after the
 * first LF in its range, so a cut whose next LF lies within quotes moves to the end of that record.
 * The scan reads most of the file.
 *
 * A cut moves only if a parser would otherwise fail. So a tentative pass, which skips the scan, has
 * had exactly these ranges if it succeeds (`runtime/src/driver/planning/tentative.ts`).
 */
export function* scanSplits(
  options: CheckedCsvOptions,
  { path, size }: { readonly path: string; readonly size: number },
  splitBytes: number,
): RangeReader<ByteRange[]> {
  const whole = [{ start: 0, length: size }];
  const multiples = planSplits([{ path, size }], splitBytes, () => true)
    .map(({ start }) => start)
    .sort((a, b) => a - b);
  if (multiples.length === 1) return whole;

  const head = yield { start: 0, length: Math.min(size, HEADER_BYTES_MAX) };
  const reader = new PreambleReader(options, path, { decode: decodeUtf8, count() {}, warn() {} });
  const preamble = reader.write(head, size < HEADER_BYTES_MAX);
  if (preamble === null) return whole;
  const scanner = new QuoteScanner(options, preamble.end, size);

  const cuts = [0];
  for (const multiple of multiples) {
    if (multiple <= (cuts.at(-1) ?? 0)) continue;
    // Each parser skips the preamble, so a cut may lie anywhere in it.
    const cut = multiple < preamble.end ? multiple : yield* scanner.findCut(multiple);
    if (cut === size) break;
    cuts.push(cut);
  }
  return cuts.map((start, index) => ({ start, length: (cuts[index + 1] ?? size) - start }));
}

/**
 * Moves forward through a file from the start of a record, and tracks whether it is within a quoted
 * field.
 */
class QuoteScanner {
  readonly #quote: number | null;
  readonly #fileSize: number;
  #offset: number;
  /** The bytes from `#offset` on that have already been read. */
  #buffer: Uint8Array = new Uint8Array(0);
  #isQuoted = false;

  constructor({ quote }: CheckedCsvOptions, offset: number, fileSize: number) {
    this.#quote = quote === false ? null : quote.charCodeAt(0);
    this.#offset = offset;
    this.#fileSize = fileSize;
  }

  /**
   * Returns `wanted`, unless the next LF from there lies within quotes. It then returns the offset
   * of the next LF outside quotes, or else the size of the file. `wanted` must exceed the previous
   * result.
   */
  *findCut(wanted: number): RangeReader<number> {
    yield* this.#moveToLineFeed(wanted);
    if (!this.#isQuoted) return wanted;
    while (this.#isQuoted && this.#offset < this.#fileSize)
      yield* this.#moveToLineFeed(this.#offset + 1);
    return this.#offset;
  }

  /** Moves forward to the first LF at or after `from`, or else to the end of the file. */
  *#moveToLineFeed(from: number): RangeReader<void> {
    while (this.#offset < this.#fileSize) {
      if (this.#buffer.length === 0) {
        const length = Math.min(this.#fileSize - this.#offset, CHUNK_BYTES);
        this.#buffer = yield { start: this.#offset, length };
      }
      const found = this.#buffer.indexOf(LF, Math.max(0, from - this.#offset));
      const passed = found < 0 ? this.#buffer : this.#buffer.subarray(0, found);
      if (this.#quote !== null && parityOf(passed, this.#quote) === 1)
        this.#isQuoted = !this.#isQuoted;
      this.#offset += passed.length;
      this.#buffer = this.#buffer.subarray(passed.length);
      if (found >= 0) return;
    }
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

/**
 * A test sets the high bit of each byte that differs from the pattern (Warren, "Hacker's Delight",
 * 6-1).
 */
function xorOfTests(words: Int32Array, pattern: number): number {
  let all = 0;
  for (let at = 0, length = words.length | 0, mask = pattern | 0; at < length; at++) {
    const other = words[at]! ^ mask;
    all ^= ((other & 0x7f7f_7f7f) + 0x7f7f_7f7f) | other;
  }
  return all;
}
