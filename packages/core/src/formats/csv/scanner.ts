// The fast path of CSV: finds the fields of a well-formed record in its bytes. It declines every
// other record, which csv-parse then reads, so csv-parse defines the syntax and reports every
// error.
//
// For example, for `7,"a,b",x` it records only the positions of the two delimiters and of the end.
// Text is decoded on demand. A record is also declined if it has an "unusual string": one that
// needs the slow path, such as the comment prefix, a separate escape character, or the U+FFFD that
// stands for invalid bytes.
//
// csv-parse alone is slow, and the faster libraries differ from it on dirty input. Differential
// tests keep the scanner equal to csv-parse. A file of unusual records is read at the speed of
// csv-parse.
import type { Decoder } from '@lisping/core';
import type { CheckedCsvOptions } from './options.ts';
import { FIELDS_MAX } from './width.ts';

/** How much csv-parse reads before the scanner resumes. It amortizes the creation of a parser. */
export const FALLBACK_BYTES_MIN = 1024;

/** The result of `scan` for a record with a misplaced quote, or with too many fields. */
export const INVALID_RECORD = -1;
/** The result of `scan` if the bytes end inside quotes. */
export const OPEN_QUOTE = -2;

const TAB = 0x09;
const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const LETTER_A = 0x41;
const ASCII_END = 0x80;

/** A byte times this number is a word with that byte in all four places. */
const ONES = 0x0101_0101;

/** The flag of a byte that ends a field without quotes. */
const ENDS_FIELD = 1;
/** The flag of a byte that may start an unusual string. */
const SUSPECT = 2;

/** Reads the fields of a record. It is valid until the next record is scanned. */
export interface ScannedRecord {
  readonly bytes: Uint8Array;
  /** The number of fields. */
  readonly width: number;
  /** Returns the position of a field's first byte, which may be its opening quote. */
  start(index: number): number;
  /** Returns the position after a field's last byte. */
  end(index: number): number;
  isQuoted(index: number): boolean;
  /** Compares a field with a text, usually without decoding the record. */
  equals(index: number, text: string): boolean;
  /** Whether its fields from this one on have only spaces and tabs, and no quotes. */
  isBlankFrom(index: number): boolean;
  /** Whether its first field starts with a letter, or with another byte from `A` on. */
  startsWithLetter(): boolean;
  field(index: number): string;
  fields(): string[];
}

/**
 * Creates a scanner, or returns null if the dialect has none.
 *
 * @param decode - Decodes UTF-8 or a single-byte encoding. It is called only for a whole record.
 * @param unusual - A record that contains one of these strings is declined.
 */
export function createScanner(
  options: CheckedCsvOptions,
  decode: Decoder,
  unusual: readonly string[] = [],
): Scanner | null {
  return options.isScannable ? new Scanner(options, decode, unusual) : null;
}

/** Scans one record at a time, and decodes it only if the caller asks for text. */
export class Scanner implements ScannedRecord {
  bytes: Uint8Array = new Uint8Array(0);
  width = 0;
  readonly #decode: Decoder;
  readonly #delimiter: number;
  readonly #quote: number; // -1 without quoting
  readonly #mark: string; // the quote as text
  readonly #doublesQuotes: boolean;
  readonly #unusual: string[];
  readonly #flags = new Uint8Array(256); // by byte
  readonly #syntaxFlags: number; // those of the delimiter and the quote
  /** Field `i` lies between the bytes at `#bounds[i]` and `#bounds[i + 1]`, exclusive. */
  readonly #bounds = [0];
  /** The same positions in `#text`. */
  readonly #textBounds = [-1];
  #text: string | null = null;
  #isSuspect = false;
  /** False if a byte has a flag that `skipPlain` does not look for. */
  readonly #skipsWords: boolean;
  /** The bytes of `#view`. */
  #viewed: Uint8Array | null = null;
  #view: DataView = new DataView(new ArrayBuffer(0));

  constructor(
    { delimiter, quote, escape, comment }: CheckedCsvOptions,
    decode: Decoder,
    unusual: readonly string[],
  ) {
    this.#decode = decode;
    this.#delimiter = delimiter.charCodeAt(0);
    this.#quote = quote === false ? -1 : quote.charCodeAt(0);
    this.#mark = quote || '';
    this.#doublesQuotes = escape === quote;
    this.#unusual = [...unusual];
    if (comment !== null) this.#unusual.push(comment);
    if (escape !== quote && escape !== false) this.#unusual.push(escape);
    for (const byte of Buffer.from(`\r\n${delimiter}${this.#mark}`)) this.#flags[byte] = ENDS_FIELD;
    for (const text of this.#unusual) {
      const first = text.charCodeAt(0);
      // Invalid bytes decode to U+FFFD, so its own encoding is not the only one to look for.
      if (first >= ASCII_END) this.#flags.fill(SUSPECT, ASCII_END);
      else this.#flags[first]! |= SUSPECT;
    }
    this.#skipsWords = this.#flags.every(
      (flag, byte) =>
        flag === 0 ||
        byte <= CR ||
        byte >= ASCII_END ||
        [this.#delimiter, this.#quote].includes(byte),
    );
    this.#syntaxFlags = this.#flags[this.#delimiter]! | (this.#flags[this.#quote] ?? 0);
  }

  /**
   * Finds the fields of the record that starts at `from`. Returns the position of its line break,
   * or `to` if it has none, or else `INVALID_RECORD` or `OPEN_QUOTE`.
   */
  scan(bytes: Uint8Array, from: number, to: number): number {
    const flags = this.#flags;
    const bounds = this.#bounds;
    const delimiter = this.#delimiter;
    const quote = this.#quote;
    // The union of the flags of the record's bytes. It starts as those of the delimiter and the
    // quote, which the loops below pass over, although either may start an unusual string.
    let seen = this.#syntaxFlags;
    let width = 0;
    let at = from;
    bounds[0] = from - 1;
    if (bytes !== this.#viewed) {
      this.#viewed = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    const view = this.#view;
    const lastWord = this.#skipsWords ? to - 4 : -1;
    const quotes = Math.imul(quote, ONES);
    const delimiters = Math.imul(delimiter, ONES);
    for (; ; at++) {
      if (at < to && bytes[at] === quote) {
        // Each round reads from one quote to the next, so a doubled quote starts another.
        do {
          at = skipPlain(view, at + 1, lastWord, quotes, quotes);
          for (; at < to && bytes[at] !== quote; at++) seen |= flags[bytes[at]!]!;
          if (at === to) return OPEN_QUOTE;
          at++;
        } while (this.#doublesQuotes && at < to && bytes[at] === quote);
      } else {
        for (at = skipPlain(view, at, lastWord, delimiters, quotes); at < to; at++) {
          const flag = flags[bytes[at]!]!;
          if (flag === 0) continue;
          if ((flag & ENDS_FIELD) !== 0) break;
          seen |= flag;
        }
      }
      bounds[++width] = at;
      if (at === to || bytes[at] !== delimiter) break;
      if (width === FIELDS_MAX) return INVALID_RECORD;
    }
    if (at < to && bytes[at] !== LF && bytes[at] !== CR) return INVALID_RECORD;
    this.bytes = bytes;
    this.width = width;
    this.#text = null;
    this.#isSuspect = (seen & SUSPECT) !== 0;
    return at;
  }

  /** Whether the record contains an unusual string. If so, the caller must decline it. */
  isUnusual(): boolean {
    return this.#isSuspect && this.#unusual.some((part) => this.#decoded().includes(part));
  }

  start(index: number): number {
    return this.#bounds[index]! + 1;
  }

  end(index: number): number {
    return this.#bounds[index + 1]!;
  }

  isQuoted(index: number): boolean {
    const start = this.start(index);
    return start < this.end(index) && this.bytes[start] === this.#quote;
  }

  equals(index: number, text: string): boolean {
    const first = this.bytes[this.start(index) + (this.isQuoted(index) ? 1 : 0)]!;
    if (text !== '' && first < ASCII_END && first !== text.charCodeAt(0)) return false;
    return this.field(index) === text;
  }

  isBlankFrom(index: number): boolean {
    const { bytes } = this;
    for (let at = this.start(index), end = this.#bounds[this.width]!; at < end; at++) {
      const byte = bytes[at];
      if (byte !== this.#delimiter && byte !== SPACE && byte !== TAB) return false;
    }
    return true;
  }

  startsWithLetter(): boolean {
    const start = this.start(0);
    return this.bytes[this.bytes[start] === this.#quote ? start + 1 : start]! >= LETTER_A;
  }

  field(index: number): string {
    const start = this.start(index);
    const length = this.end(index) - start;
    if (length === 0) return '';
    const first = this.bytes[start]!;
    if (length === 1 && first < ASCII_END) return String.fromCharCode(first);
    const text = this.#decoded();
    const from = this.#textBounds[index]! + 1;
    const to = this.#textBounds[index + 1]!;
    if (first !== this.#quote) return text.slice(from, to);
    const mark = this.#mark;
    const inner = text.slice(from + 1, to - 1);
    return inner.includes(mark) ? inner.split(mark + mark).join(mark) : inner;
  }

  fields(): string[] {
    const fields = new Array<string>(this.width);
    for (let index = 0; index < fields.length; index++) fields[index] = this.field(index);
    return fields;
  }

  /** Decodes the record once. A field is a slice of it, and so does not retain the whole chunk. */
  #decoded(): string {
    return (this.#text ??= this.#decodeRecord());
  }

  #decodeRecord(): string {
    const { bytes, width } = this;
    const bounds = this.#bounds;
    const from = this.start(0);
    const text = this.#decode(bytes, from, bounds[width]!);
    const isBytePerUnit = text.length === bounds[width]! - from;
    for (let index = 1, position = -1; index <= width; index++) {
      const start = bounds[index - 1]! + 1;
      position +=
        1 + (isBytePerUnit ? bounds[index]! - start : utf16Length(bytes, start, bounds[index]!));
      this.#textBounds[index] = position;
    }
    return text;
  }
}

/**
 * Skips four bytes at a time, up to the first that is at most CR, is not ASCII, or equals the bytes
 * of either pattern. It reads no word that starts after `last`, so the caller must look at the
 * remaining bytes.
 *
 * Subtracting n from each byte of a word sets the high bit of the first byte that is less than n.
 * After an XOR with a pattern, an equal byte is less than 1. See Warren, Hacker's Delight, section
 * 6-1.
 */
function skipPlain(view: DataView, from: number, last: number, one: number, other: number): number {
  let at = from;
  for (; at <= last; at = (at + 4) | 0) {
    const word = view.getInt32(at, true);
    const found =
      (word | (word - (CR + 1) * ONES) | ((word ^ one) - ONES) | ((word ^ other) - ONES)) &
      0x8080_8080;
    if (found !== 0) return (at + 3 - (Math.clz32(found & -found) >> 3)) | 0;
  }
  return at;
}

/** Returns the position of the first line break in `[from, to)`, or else `to`. */
export function findLineBreak(bytes: Uint8Array, from: number, to: number): number {
  let at = from;
  while (at < to && bytes[at] !== LF && bytes[at] !== CR) at++;
  return at;
}

/**
 * Returns the length of the string that a range decodes to. The range must be valid UTF-8, or the
 * result is wrong. Invalid bytes decode to U+FFFD, and the readers decline a record that has one.
 */
function utf16Length(bytes: Uint8Array, start: number, end: number): number {
  let length = 0;
  for (let at = start; at < end; at++) {
    const byte = bytes[at]!;
    if ((byte & 0xc0) !== 0x80) length += byte >= 0xf0 ? 2 : 1;
  }
  return length;
}
