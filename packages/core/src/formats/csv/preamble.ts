// Reads what precedes the rows of a CSV file: the lines of `skipLines`, any titles, and the header.
//
// Every split reads the preamble, either from its own bytes or from `context.header`. The search
// for the header therefore never looks beyond the bytes that `context.header` can hold.
import { HEADER_BYTES_MAX, type FormatContext } from '@lisping/core';
import { isInvalid } from '../text/invalid-text.ts';
import { ByteWindow } from './byte-window.ts';
import {
  findHeader,
  HEADER_RECORDS_MAX,
  matchFirstRecord,
  type FoundHeader,
  type RawRecord,
} from './header.ts';
import { createContentTest, isRecord } from './non-rows.ts';
import { possibleDelimiters, type CheckedCsvOptions } from './options.ts';
import { findLineEnd, findRecordEnd, type RecordBytes } from './record-end.ts';

const BOM = Buffer.from('\uFEFF');
const TOP_LINES = 3;

/** What the start of a file says about its rows. */
export interface Preamble {
  /** The options for this file, with the delimiter of its header. */
  readonly options: CheckedCsvOptions;
  /** Null without the option `header`, and for a file without records. */
  readonly header: FoundHeader | null;
  /** The offset after the preamble. */
  readonly end: number;
  /** The offset of the first record after the preamble that is not blank. */
  readonly firstRow: number;
  /** The offset after the first few lines with content, among which a total may stand. */
  readonly topEnd: number;
}

/** A computation that yields whenever it needs more bytes of the file. */
type Reading<T> = Generator<void, T>;

/** The start of a line, which is where the record before it ends. */
type Position = Pick<RawRecord, 'end' | 'nextLine'>;

/** Takes the first bytes of a file, until it has found the preamble. */
export class PreambleReader {
  readonly #options: CheckedCsvOptions;
  readonly #path: string;
  readonly #context: FormatContext;
  readonly #window = new ByteWindow();
  readonly #reading: Reading<Preamble>;
  #length = 0;
  #isComplete = false;

  constructor(options: CheckedCsvOptions, path: string, context: FormatContext) {
    this.#options = options;
    this.#path = path;
    this.#context = context;
    this.#reading = this.#readPreamble();
  }

  /** Returns the preamble, or null if that depends on further bytes. */
  write(chunk: Uint8Array, isLast: boolean): Preamble | null {
    this.#window.add(chunk);
    this.#length += chunk.length;
    this.#isComplete = isLast;
    const step = this.#reading.next();
    return step.done === true ? step.value : null;
  }

  /** Returns the bytes that were written after the preamble. */
  bytesAfter({ end }: Preamble): Uint8Array {
    return this.#window.from(end);
  }

  *#readPreamble(): Reading<Preamble> {
    let start: Position = { end: 0, nextLine: 1 };
    while (start.nextLine <= this.#options.skipLines) {
      const skipped = yield* this.#read(start, this.#findSkippedEnd, Infinity);
      if (skipped === null) break;
      start = skipped;
      this.#window.discardBefore(start.end);
    }
    const header = this.#options.header ? yield* this.#readHeader(start) : null;
    const options = header?.options ?? this.#options;
    const last = header?.record ?? start;
    const hasContent = createContentTest(options);
    let firstRow: number | undefined;
    let top = last;
    for (let count = 0, rows = 0; count < HEADER_RECORDS_MAX && rows < TOP_LINES; count++) {
      const line = yield* this.#read(top, findLineEnd, HEADER_BYTES_MAX);
      if (line === null) break;
      const bytes = Buffer.from(line.text);
      if (hasContent(bytes, 0, bytes.length) && rows++ === 0) firstRow = top.end;
      top = line;
    }
    return { options, header, end: last.end, firstRow: firstRow ?? top.end, topEnd: top.end };
  }

  *#readHeader(start: Position): Reading<FoundHeader | null> {
    const first = yield* this.#readRecord(start, Infinity);
    if (first === null) return null;
    const header = matchFirstRecord(first, this.#options, this.#path);
    if (header !== null) return header;
    const others: RawRecord[] = [];
    for (let last = first; others.length < HEADER_RECORDS_MAX - 1;) {
      const next = yield* this.#readRecord(last, HEADER_BYTES_MAX);
      if (next === null) break;
      others.push(next);
      last = next;
    }
    return findHeader(first, others, this.#options, this.#path);
  }

  /** Reads the next record, after any empty lines and comments. */
  *#readRecord(from: Position, limit: number): Reading<RawRecord | null> {
    for (let at = from; ;) {
      const line = yield* this.#read(at, findLineEnd, limit);
      if (line === null) return null;
      if (isRecord(line.text, this.#options)) return yield* this.#read(at, this.#findEnd, limit);
      at = line;
      if (limit === Infinity) this.#window.discardBefore(at.end);
    }
  }

  readonly #findEnd = (source: RecordBytes): number | null =>
    findRecordEnd(source, this.#options, possibleDelimiters(this.#options));

  /** A skipped line may be any text, so an escape at its end has no meaning. */
  readonly #findSkippedEnd = (source: RecordBytes): number | null =>
    this.#options.quote === false ? findLineEnd(source) : this.#findEnd(source);

  /**
   * Reads the line or record at a position, without a byte order mark. Returns null at the end of
   * the file, or if `findEnd` would need the bytes beyond the offset `limit`.
   */
  *#read(
    { end: offset, nextLine: line }: Position,
    findEnd: (source: RecordBytes) => number | null,
    limit: number,
  ): Reading<RawRecord | null> {
    for (;;) {
      const available = this.#window.between(offset, Math.max(offset, limit));
      const bomLength = BOM.equals(available.subarray(0, BOM.length)) ? BOM.length : 0;
      const bytes = available.subarray(bomLength);
      const isClipped = this.#length >= limit;
      const length = findEnd({ bytes, isComplete: this.#isComplete && !isClipped });
      if (length === 0) return null;
      if (length !== null) {
        const text = this.#context.decode(bytes, 0, length).replace(/(?:\r\n?|\n)$/, '');
        const hasInvalidBytes =
          text.includes('\uFFFD') && isInvalid(this.#context, bytes, 0, length);
        const nextLine = line + text.split(/\r\n?|\n/).length;
        return { text, offset, end: offset + bomLength + length, line, nextLine, hasInvalidBytes };
      }
      if (isClipped) return null;
      // Wait for twice as many bytes, so that a long record is not searched again for each chunk.
      const wanted = Math.min(offset + 2 * available.length + 1, limit);
      while (!this.#isComplete && this.#length < wanted) yield;
    }
  }
}
