// Finds the records in a stream of JSON: the items of each top-level array, and every other
// top-level value.
//
// For example, `[{"a":"]"}, [2]] 3{}` has the records `{"a":"]"}`, `[2]`, `3` and `{}`.
//
// The splitter checks the syntax between records. Within a record it only follows strings and
// counts brackets to find the end, and leaves the rest to the receiver, which parses the record
// anyway.
import { copyOf, type RecordParser } from '@lisping/core';
import { EXCERPT_BYTES } from '../text/record-limit.ts';
import {
  BACKSLASH,
  CLOSE_LIST,
  CLOSE_OBJECT,
  COMMA,
  isWhiteSpace,
  LF,
  OPEN_LIST,
  OPEN_OBJECT,
  QUOTE,
} from './characters.ts';

/** What an error shows if no input is left at its position. */
const END_OF_FILE = '<end of file>';
const BOM = [0xef, 0xbb, 0xbf];
const PUNCTUATION = new Set([QUOTE, COMMA, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT]);

/** Takes the splitter's results. The splitter's `offset` and `line` locate each of them. */
export interface JsonReceiver {
  /** Receives a record, which may be invalid JSON. It must not retain `bytes`. */
  record(bytes: Uint8Array, from: number, to: number): void;
  invalid(detail: string, excerpt: string): never;
  /** Receives the first bytes of a record that exceeds the limit. */
  tooLarge(head: Uint8Array): never;
}

/** The place between two records. All but `top` are within a top-level array. */
type Gap = 'top' | 'after-bracket' | 'after-item' | 'after-comma';

/** Splits one whole file. */
export class JsonSplitter implements RecordParser {
  /** The file position of the current record, or of an error between records. */
  offset = 0;
  /** The line of `offset`, counted from 1. */
  line = 1;

  /** Without a limit, an unclosed string or bracket would keep the rest of the file in memory. */
  readonly #recordBytesMax: number;
  readonly #receiver: JsonReceiver;
  /** The file position of the current chunk. */
  #base = 0;
  #lineBreaks = 0;
  /** The number of bytes of an incomplete byte order mark that have been read. */
  #bomBytes = 0;
  #gap: Gap = 'top';
  /**
   * The kind of the current record. A `word` is a number or a literal, which has no closing
   * character.
   */
  #record: 'none' | 'word' | 'enclosed' = 'none';
  /** The bytes of the current record from earlier chunks. */
  #pieces: Uint8Array[] = [];
  #depth = 0;
  #isInString = false;
  /** True if the previous chunk has ended with a backslash that escapes the next byte. */
  #isEscaped = false;

  constructor(recordBytesMax: number, receiver: JsonReceiver) {
    this.#recordBytesMax = recordBytesMax;
    this.#receiver = receiver;
  }

  write(chunk: Uint8Array): boolean {
    let at = 0;
    while (at < chunk.length)
      at = this.#record === 'none' ? this.#readGap(chunk, at) : this.#readRecord(chunk, at);
    this.#base += chunk.length;
    return true;
  }

  end(): void {
    this.#assertNoPartialBom();
    if (this.#record === 'enclosed') {
      const open = this.#isInString ? 'string' : 'bracket';
      this.#receiver.invalid(
        `the file ends with an unclosed ${open} in this record`,
        this.#head().toString(),
      );
    }
    if (this.#gap !== 'top') {
      this.#locate(0);
      this.#receiver.invalid('the file ends before the "]" of its array', END_OF_FILE);
    }
    if (this.#record === 'word') this.#emitPieces();
  }

  #assertNoPartialBom(): void {
    if (this.#bomBytes > 0) this.#receiver.invalid('expected a value', '\uFFFD');
  }

  /**
   * Takes one byte between records, or starts a record at it. Returns the position at which to
   * continue.
   */
  #readGap(chunk: Uint8Array, at: number): number {
    const byte = chunk[at]!;
    // Joining files with `cat` leaves a byte order mark between top-level values.
    if (this.#gap === 'top' && byte === BOM[this.#bomBytes]) {
      if (this.#bomBytes === 0) this.#locate(at);
      this.#bomBytes = (this.#bomBytes + 1) % BOM.length;
      return at + 1;
    }
    this.#assertNoPartialBom();
    if (byte === LF) this.#lineBreaks++;
    if (isWhiteSpace(byte)) return at + 1;
    const next = advanceGap(this.#gap, byte);
    if (next !== null) {
      this.#gap = next;
      return at + 1;
    }
    this.#locate(at);
    if (this.#gap === 'after-item')
      this.#receiver.invalid('expected "," or "]" after an item', String.fromCharCode(byte));
    const isEnclosed = byte === OPEN_OBJECT || byte === OPEN_LIST || byte === QUOTE;
    if (!isEnclosed && PUNCTUATION.has(byte)) {
      const found = String.fromCharCode(byte);
      this.#receiver.invalid(`expected a value, got "${found}"`, found);
    }
    this.#record = isEnclosed ? 'enclosed' : 'word';
    return at;
  }

  /**
   * Continues the current record, and emits it if it ends. Returns the position at which to
   * continue.
   */
  #readRecord(chunk: Uint8Array, from: number): number {
    const end = this.#record === 'word' ? findWordEnd(chunk, from) : this.#findClose(chunk, from);
    const to = end ?? chunk.length;
    const isTooLarge = this.#base + to - this.offset > this.#recordBytesMax;
    const isInOneChunk = end !== null && this.#pieces.length === 0;
    if (isTooLarge || !isInOneChunk) this.#pieces.push(copyOf(chunk, from, to));
    if (isTooLarge) this.#receiver.tooLarge(this.#head());
    if (end === null) return to;

    this.#record = 'none';
    if (this.#gap !== 'top') this.#gap = 'after-item';
    if (isInOneChunk) this.#receiver.record(chunk, from, to);
    else this.#emitPieces();
    return to;
  }

  /**
   * Returns the position after the record's closing quote or bracket, or null if that is in a later
   * chunk.
   */
  #findClose(chunk: Uint8Array, from: number): number | null {
    const { length } = chunk;
    let depth = this.#depth;
    let isInString = this.#isInString;
    let at = this.#isEscaped ? from + 1 : from;
    while (at < length) {
      if (isInString) {
        at = findQuote(chunk, at);
        if (at >= length) break;
      }
      const byte = chunk[at++];
      if (byte === QUOTE) isInString = !isInString;
      else if (byte === OPEN_OBJECT || byte === OPEN_LIST) depth++;
      else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) depth--;
      else if (byte === LF) this.#lineBreaks++;
      if (depth === 0 && !isInString) break;
    }
    this.#depth = depth;
    this.#isInString = isInString;
    this.#isEscaped = at > length;
    return depth === 0 && !isInString ? at : null;
  }

  #emitPieces(): void {
    const bytes = Buffer.concat(this.#pieces);
    this.#pieces = [];
    this.#receiver.record(bytes, 0, bytes.length);
  }

  #locate(at: number): void {
    this.offset = this.#base + at;
    this.line = this.#lineBreaks + 1;
  }

  /** Returns the start of the current record. */
  #head(): Buffer {
    const length = this.#pieces.reduce((sum, piece) => sum + piece.length, 0);
    return Buffer.concat(this.#pieces, Math.min(length, EXCERPT_BYTES));
  }
}

/**
 * Returns the place after a bracket or comma of a top-level array, or null if `byte` is none that
 * may come here.
 */
function advanceGap(gap: Gap, byte: number): Gap | null {
  if (byte === COMMA && gap === 'after-item') return 'after-comma';
  if (byte === OPEN_LIST && gap === 'top') return 'after-bracket';
  if (byte === CLOSE_LIST && (gap === 'after-item' || gap === 'after-bracket')) return 'top';
  return null;
}

/**
 * Returns the position of the next unescaped quote, or else the chunk's length, plus 1 if it ends
 * within an escape.
 */
function findQuote(chunk: Uint8Array, from: number): number {
  const { length } = chunk;
  let at = from;
  for (; at < length; at++) {
    const byte = chunk[at];
    if (byte === QUOTE) break;
    if (byte === BACKSLASH) at++;
  }
  return at;
}

/** Returns the position after a number or literal, or null if it may continue in the next chunk. */
function findWordEnd(chunk: Uint8Array, from: number): number | null {
  for (let at = from; at < chunk.length; at++) {
    const byte = chunk[at]!;
    if (isWhiteSpace(byte) || PUNCTUATION.has(byte)) return at;
  }
  return null;
}
