// Shortcuts for plain strings: ASCII without a backslash, so that nothing in them is escaped. They
// are sliced out of one string per 16 KiB of a block, which saves a native call each. A value that
// `reduce` emits as it received it is printed by copying its bytes.
import { appendWords, WORD_SLACK, type ByteWriter } from '../../bytes/byte-writer.ts';
import { decodeLatin1 } from '../../bytes/native-text.ts';
import { SLICED_LENGTH_MIN } from '../../bytes/detach.ts';
import { writePlain } from '../../bytes/utf8-encode.ts';
import type { Wire } from '../../codec/codec.ts';
import type { TaskConfig } from '../config.ts';
import type { SegmentReader } from '../segment/segment-reader.ts';

const TAB = 0x09;
const LF = 0x0a;
const QUOTE = 0x22;
const ONES = 0x0101_0101;
const BACKSLASHES = 0x5c * ONES;
/** Small, because a string that the job retains keeps all of this text alive. */
const TEXT_BYTES = 16 * 1024;

/** Reads and prints the plain strings of one reduce task. */
export class PlainStrings {
  /** Whether the printer would write a plain string as it is. */
  readonly #canPrint: boolean;
  /** The current value if it is plain, and its position. */
  #value: string | null = null;
  #reader: SegmentReader | null = null;
  #start = 0;

  constructor({ job, onResult }: TaskConfig) {
    this.#canPrint = job.output === null && !job.escapesBackslash && onResult === undefined;
  }

  /** Decodes a range of the reader's block if it is a plain string. Otherwise, returns null. */
  read(wire: Wire, reader: SegmentReader, start: number, end: number): string | null {
    if (wire.name === 'text') return this.#slice(reader, start, end);
    // Rows may retain parts of a dataset's key, and a long slice would keep all 16 KiB of text
    // alive. V8 copies a short slice, so only short keys take the shortcut.
    if (wire.name === 'encoded-text')
      return end - start < SLICED_LENGTH_MIN ? this.#slice(reader, start, end) : null;
    const isString = wire.name === 'json' && end - start > 1 && reader.bytes[start] === QUOTE;
    return isString ? this.#slice(reader, start + 1, end - 1) : null;
  }

  /** Like `read`, and remembers the value for `printUnchanged`. */
  readValue(wire: Wire, reader: SegmentReader, start: number, end: number): string | null {
    const value = this.read(wire, reader, start, end);
    if (value === null) return null;
    this.#reader = reader;
    this.#start = wire.name === 'text' ? start : start + 1;
    return (this.#value = value);
  }

  /** Must be called before the reader of the current value moves. */
  forgetValue(): void {
    this.#value = null;
  }

  /** Prints the pair if its key needs no escaping and its value is the current one. */
  printUnchanged(out: ByteWriter, key: unknown, value: unknown): boolean {
    const current = this.#value;
    if (current === null || !this.#canPrint || value !== current) return false;
    if (typeof key !== 'string' || !writePlain(out, key)) return false;
    const { bytes, view } = this.#reader!;
    out.writeByte(TAB);
    appendWords(out, bytes, view, this.#start, this.#start + current.length);
    out.writeByte(LF);
    return true;
  }

  #slice(reader: SegmentReader, start: number, end: number): string | null {
    const { bytes, view } = reader;
    if (end - start > TEXT_BYTES || end + WORD_SLACK > bytes.length) return null;
    if (!isPlain(view, start, end)) return null;
    if (end > reader.textStart + reader.text.length) {
      reader.text = decodeLatin1(bytes, start, Math.min(start + TEXT_BYTES, bytes.length));
      reader.textStart = start; // a reader's ranges are read in ascending order
    }
    return reader.text.slice(start - reader.textStart, end - reader.textStart);
  }
}

/** Checks four bytes at a time. It reads up to four bytes beyond the range. */
function isPlain(view: DataView, start: number, end: number): boolean {
  let found = 0;
  let at = start;
  for (; at + 4 <= end; at += 4) found |= specialBits(view.getInt32(at, true));
  found |= specialBits(view.getInt32(at, true) & ~(-1 << (8 * (end - at))));
  return (found & 0x8080_8080) === 0;
}

/** Sets the high bit of some byte if any byte is a backslash or is not ASCII. */
function specialBits(word: number): number {
  return word | ((word ^ BACKSLASHES) - ONES);
}
