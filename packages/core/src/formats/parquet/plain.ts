// Writes values in Parquet's PLAIN encoding. See Encodings.md in apache/parquet-format.
import { putUtf8, type ByteWriter } from '@lisping/core';
import type { ParquetType, SchemaElement } from 'hyparquet';
import type { PhysicalValue } from '../types/column-type.ts';

/** A BYTE_ARRAY starts with its length. */
export const LENGTH_BYTES = 4;
/** For a shorter string, a loop is faster than a call of the native encoder. */
const NATIVE_LENGTH_MIN = 32;
const WORD = 2 ** 32;

/** How the values of a column are stored. */
export interface Layout {
  readonly type: ParquetType;
  /**
   * The bytes of each value, or 0 for a BYTE_ARRAY. A boolean has a byte until its page is written.
   */
  readonly width: number;
}

const WIDTHS = { BOOLEAN: 1, INT32: 4, FLOAT: 4, INT64: 8, DOUBLE: 8, INT96: 12, BYTE_ARRAY: 0 };

export function layoutOf(element: Omit<SchemaElement, 'name'>): Layout {
  const { type = 'BYTE_ARRAY', type_length: length = 0 } = element;
  return { type, width: type === 'FIXED_LEN_BYTE_ARRAY' ? length : WIDTHS[type] };
}

/** Appends a value that the type of its column has returned from `store`. */
export function writePlain(out: ByteWriter, layout: Layout, value: PhysicalValue): void {
  if (typeof value === 'number') writeNumber(out, layout, value);
  else if (typeof value === 'string') writeText(out, value);
  else if (typeof value === 'bigint') writeBigint(out, layout, value);
  else if (typeof value === 'boolean') out.writeByte(value ? 1 : 0);
  else writeByteArray(out, value);
}

export function writeInt32(out: ByteWriter, value: number): void {
  out.reserve(4);
  out.view.setInt32(out.length, value | 0, true);
  out.length += 4;
}

/** Appends a safe integer. */
export function writeInt64(out: ByteWriter, value: number): void {
  out.reserve(8);
  const { view, length: at } = out;
  out.length = at + 8;
  view.setInt32(at, value | 0, true); // keeps the low 32 bits
  view.setInt32(at + 4, Math.floor(value / WORD) | 0, true);
}

function writeNumber(out: ByteWriter, { type, width }: Layout, value: number): void {
  if (type === 'INT64') return writeInt64(out, value);
  if (type === 'INT32') return writeInt32(out, value);
  out.reserve(width);
  const { view, length: at } = out;
  out.length = at + width;
  if (type === 'FIXED_LEN_BYTE_ARRAY') {
    setBigEndian(view, at, width, value);
  } else if (Number.isNaN(value)) {
    // NaN has many bit patterns, and which one a computation gives depends on the processor.
    if (type === 'DOUBLE') view.setBigUint64(at, 0x7ff8_0000_0000_0000n, true);
    else view.setUint32(at, 0x7fc0_0000, true);
  } else if (type === 'DOUBLE') {
    view.setFloat64(at, value, true);
  } else {
    view.setFloat32(at, value, true);
  }
}

/**
 * Sets `width` bytes to a safe integer, in two's complement. Each step keeps the low bits of the
 * rest.
 */
function setBigEndian(view: DataView, at: number, width: number, value: number): void {
  let end = at + width;
  let rest = value;
  for (; end - at >= 4; end -= 4, rest = Math.floor(rest / WORD)) view.setInt32(end - 4, rest);
  for (; end > at; end--, rest >>= 8) view.setInt8(end - 1, rest);
}

/** Writes an INT64, an INT96, or the bytes of a decimal, which are big-endian. */
function writeBigint(out: ByteWriter, { type, width }: Layout, value: bigint): void {
  out.reserve(width);
  const { view, length: at } = out;
  out.length = at + width;
  if (type === 'INT64') {
    view.setBigInt64(at, value, true);
    return;
  }
  if (type === 'INT96') {
    view.setBigInt64(at, value, true); // keeps the low 64 bits
    view.setInt32(at + 8, Number(value >> 64n), true);
    return;
  }
  let end = at + width;
  let rest = value;
  for (; end - at >= 8; end -= 8, rest >>= 64n) view.setBigInt64(end - 8, rest);
  for (; end > at; end--, rest >>= 8n) view.setUint8(end - 1, Number(rest & 0xffn));
}

export function writeText(out: ByteWriter, text: string): void {
  out.reserve(LENGTH_BYTES + 3 * text.length);
  const start = out.length + LENGTH_BYTES;
  const isCopied = text.length < NATIVE_LENGTH_MIN && copyAscii(text, out.bytes, start);
  const length = isCopied ? text.length : putUtf8(text, out.bytes, start);
  out.view.setInt32(out.length, length, true);
  out.length = start + length;
}

/** Returns false if the text is not ASCII. The bytes are then meaningless. */
function copyAscii(text: string, bytes: Uint8Array, start: number): boolean {
  let allBits = 0;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    allBits |= unit;
    bytes[start + at] = unit;
  }
  return allBits < 0x80;
}

function writeByteArray(out: ByteWriter, bytes: Uint8Array): void {
  out.reserve(LENGTH_BYTES + bytes.length);
  out.view.setInt32(out.length, bytes.length, true);
  out.length += LENGTH_BYTES;
  out.writeBytes(bytes);
}

/** Encoded values, none of which is null. */
export interface PlainValues {
  readonly layout: Layout;
  readonly count: number;
  /** Starts at the beginning of its buffer. */
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The offset of each value, and then the end of the last. */
  readonly starts: Int32Array;
}

/**
 * Locates the values that have been written to `out`. `starts` has room for their offsets and their
 * end.
 */
export function locateValues(out: ByteWriter, layout: Layout, starts: Int32Array): PlainValues {
  const { view } = out;
  fillStarts(starts, view, layout.width);
  return {
    layout,
    count: starts.length - 1,
    bytes: out.bytes.subarray(0, out.length),
    view,
    starts,
  };
}

/**
 * This loop has its own function, because V8 optimizes a long loop before the code after it has
 * ever run.
 */
function fillStarts(starts: Int32Array, view: DataView, width: number): void {
  starts[0] = 0;
  for (let at = 1, start = 0; at < starts.length; at++) {
    start += width > 0 ? width : LENGTH_BYTES + view.getInt32(start, true);
    starts[at] = start;
  }
}
