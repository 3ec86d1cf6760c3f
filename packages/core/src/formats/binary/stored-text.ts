// Decodes the strings of a binary format, and finds the records that have invalid UTF-8.
//
// A string is decoded before its record is known, and may end up in no record at all, as in a field
// that the schema leaves out. So an invalid string is only marked, and from then on each finished
// record is searched for the mark.
import { type Decoder, type FormatContext, recordText } from '@lisping/core';
import { createMalformedHandler, malformedError, type OnMalformed } from '../malformed.ts';
import {
  acceptsInvalidText,
  allowsInvalidText,
  createRejectingHandler,
  isInvalid,
} from '../text/invalid-text.ts';
import { hasInvalidMark, markInvalid, removeMarks } from '../text/marked-text.ts';

/** The file whose strings are decoded. */
export interface TextSource {
  /** The name of the format, such as `parquet`. */
  readonly format: string;
  readonly file: string;
  readonly context: FormatContext;
  /** The option `malformed: 'skip'`. Absent if the format does not have that option. */
  readonly skipsMalformed?: boolean | undefined;
}

/** The strings of one split. */
export class StoredText {
  readonly #source: TextSource;
  readonly #onMalformed: OnMalformed;
  #blockStart = 0;
  /** The first string of the current block that has been marked, if any. */
  #firstInvalid: string | null = null;

  constructor(source: TextSource) {
    const { context, skipsMalformed } = source;
    this.#source = source;
    this.#onMalformed =
      skipsMalformed === undefined
        ? createRejectingHandler(context)
        : createMalformedHandler(skipsMalformed, context);
  }

  /** Begins a block or a row group, which shares no string with an earlier one. */
  beginBlock(start: number): void {
    this.#blockStart = start;
    this.#firstInvalid = null;
  }

  readonly decode: Decoder = (bytes, start, end) => {
    const { context } = this.#source;
    const text = context.decode(bytes, start, end);
    if (!text.includes('\uFFFD') || !isInvalid(context, bytes, start, end)) return text;
    if (allowsInvalidText(context)) {
      this.#report(this.#blockStart, text, this.#onMalformed);
      return text;
    }
    this.#firstInvalid ??= text;
    return markInvalid(context, bytes, start, end);
  };

  /** Returns whether a record is valid. Otherwise it reports the record as malformed. */
  accepts(record: unknown, offset: number): boolean {
    if (this.#firstInvalid === null || !hasInvalidMark(record)) return true;
    this.#report(offset, removeMarks(recordText(record)), this.#onMalformed);
    return false;
  }

  /** Throws if the block has had an invalid string, for a caller that may not build its record. */
  assertValid(): void {
    if (this.#firstInvalid === null) return;
    this.#report(this.#blockStart, this.#firstInvalid, (malformed) => {
      throw malformedError(malformed);
    });
  }

  #report(offset: number, text: string, onMalformed: OnMalformed): void {
    const { context, format, file } = this.#source;
    acceptsInvalidText(context, format, { record: { input: file, offset, text } }, onMalformed);
  }
}
