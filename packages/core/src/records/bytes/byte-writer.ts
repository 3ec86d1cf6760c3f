// A growable byte buffer. Tasks write their output through it to avoid an allocation per record.
import { LispingError } from '../errors/lisping-error.ts';

const CAPACITY_MIN = 64;
const LOOP_COPY_MAX = 32;
const CAPACITY_MAX = 0x7fff_ffff; // offsets into the buffer are stored as Int32
const INT32_MAX = 0x7fff_ffff;
const INT32_CHARACTERS_MAX = 11;

/** Adds up the sizes of the buffers of several writers, in bytes. */
interface CapacityMeter {
  capacity: number;
}

/**
 * An append-only buffer. `bytes[0, length)` is valid until the next write, which may reallocate.
 */
export class ByteWriter {
  bytes: Uint8Array;
  length = 0;
  #view: DataView | null = null; // created lazily, since most writers never need it
  readonly #meter: CapacityMeter | undefined;

  constructor(capacity: number = CAPACITY_MIN, meter?: CapacityMeter) {
    this.bytes = new Uint8Array(Math.max(capacity, CAPACITY_MIN));
    this.#meter = meter;
    if (meter !== undefined) meter.capacity += this.bytes.length;
  }

  /** A view of `bytes` for multi-byte writes. */
  get view(): DataView {
    return (this.#view ??= new DataView(this.bytes.buffer));
  }

  /** Ensures capacity for `extra` more bytes. */
  reserve(extra: number): void {
    if (this.length + extra > this.bytes.length) this.#grow(this.length + extra);
  }

  /**
   * Reallocates the buffer. This is a separate method so that `reserve` stays small enough for V8
   * to inline.
   */
  #grow(needed: number): void {
    if (needed > CAPACITY_MAX) {
      throw new LispingError('LISPING_E_TASK_MEMORY', 'Task output exceeds the 2 GiB buffer limit');
    }
    const grown = new Uint8Array(Math.min(CAPACITY_MAX, Math.max(needed, this.bytes.length * 2)));
    grown.set(this.bytes.subarray(0, this.length));
    if (this.#meter !== undefined) this.#meter.capacity += grown.length - this.bytes.length;
    this.bytes = grown;
    this.#view = null;
  }

  writeByte(byte: number): void {
    if (this.length === this.bytes.length) this.reserve(1);
    this.bytes[this.length++] = byte;
  }

  writeBytes(source: Uint8Array, start = 0, end: number = source.length): void {
    this.reserve(end - start);
    copyBytes(source, start, end, this.bytes, this.length);
    this.length += end - start;
  }

  /** Appends a string that the caller knows to be ASCII. */
  writeAscii(text: string): void {
    this.reserve(text.length);
    const { bytes } = this;
    let at = this.length;
    for (let i = 0; i < text.length; i++) bytes[at++] = text.charCodeAt(i);
    this.length = at;
  }

  /**
   * Appends a safe integer in decimal, as `String` would, but usually without creating a string.
   */
  writeInteger(value: number): void {
    if (Math.abs(value) > INT32_MAX) {
      this.writeAscii(String(value));
      return;
    }
    this.reserve(INT32_CHARACTERS_MAX);
    const { bytes } = this;
    if (value < 0) bytes[this.length++] = 0x2d;
    let rest = Math.abs(value) | 0;
    let end = this.length + 1;
    for (let higher = rest; higher >= 10; higher = (higher / 10) | 0) end++;
    for (let at = end - 1; at >= this.length; at--, rest = (rest / 10) | 0) {
      bytes[at] = 0x30 + (rest % 10);
    }
    this.length = end;
  }

  /** Returns a copy of the contents. Does not reset the writer. */
  take(): Uint8Array {
    return this.bytes.slice(0, this.length);
  }
}

/** Copies a byte range. Short ranges use a loop, which is cheaper than allocating a subarray. */
export function copyBytes(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): void {
  if (end - start >= LOOP_COPY_MAX) {
    target.set(source.subarray(start, end), at);
    return;
  }
  for (let i = start, j = at; i < end; i++, j++) target[j] = source[i]!;
}

/** The number of bytes that `appendWords` may read beyond the end of its range. */
export const WORD_SLACK = 8;
const WORD_COPY_MAX = 256; // longer ranges are copied natively, which needs a subarray

/** Appends a range that is usually short, eight bytes at a time. `view` covers `source`. */
export function appendWords(
  out: ByteWriter,
  source: Uint8Array,
  view: DataView,
  start: number,
  end: number,
): void {
  out.reserve(end - start + WORD_SLACK);
  if (end - start > WORD_COPY_MAX) {
    out.bytes.set(source.subarray(start, end), out.length);
  } else {
    const target = out.view;
    for (let from = start, to = out.length; from < end; from += 8, to += 8) {
      target.setInt32(to, view.getInt32(from, true), true);
      target.setInt32(to + 4, view.getInt32(from + 4, true), true);
    }
  }
  out.length += end - start;
}
