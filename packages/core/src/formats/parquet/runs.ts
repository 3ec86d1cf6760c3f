// Reads and writes Parquet's hybrid of repeated and bit-packed runs, which holds levels and
// dictionary indexes. See "Run Length Encoding / Bit-Packing Hybrid" in Encodings.md of
// apache/parquet-format.
//
// Each run starts with a varint whose lowest bit gives its kind. For example, 30 ones are the
// header 60 (twice the count) and the value 1. Eight mixed values are the header 3 (twice the
// number of groups of eight, plus 1) and their bits.
import { appendVarint, type ByteWriter } from '@lisping/core';

/** A bit-packed run consists of groups of this many values. */
const GROUP_VALUES = 8;
/** Fewer repetitions stay in a bit-packed run, since two more headers would cost about as much. */
const REPEATS_MIN = 24;
/** A writer may pad the last run of a page, as DuckDB does to 256 values. */
const RUN_PADDING = 1024;
/** Room after the runs, so that a header or a value can be loaded before its bounds are checked. */
const BYTE_PADDING = 16;

/**
 * Fills `out` with values of `width` bits. Each must be less than `limit`, which is at most 2^25,
 * so that one 32-bit load reads a value at any bit. The part of a run beyond `out` is not expanded.
 *
 * @throws An `Error` if the runs are corrupt.
 */
export function readRuns(bytes: Uint8Array, width: number, limit: number, out: Int32Array): void {
  if (width === 0 && limit > 0) {
    out.fill(0);
    return;
  }
  const padded = new Uint8Array(bytes.length + BYTE_PADDING);
  padded.set(bytes);
  if (width > 32 || !expandRuns(new DataView(padded.buffer), bytes.length, width, limit, out))
    throw new Error('a page has invalid levels or dictionary indexes');
}

function expandRuns(
  view: DataView,
  size: number,
  width: number,
  limit: number,
  out: Int32Array,
): boolean {
  const mask = width >= 31 ? 0x7fff_ffff : (1 << width) - 1;
  const { length } = out;
  let signs = 0; // negative once a value has reached the limit
  for (let at = 0, from = 0; at < length;) {
    let header = 0; // a varint
    for (let shift = 0, byte = 0x80; byte >= 0x80 && shift < 32; shift += 7) {
      byte = view.getUint8(from++);
      header |= (byte & 0x7f) << shift;
    }
    const isPacked = (header & 1) === 1;
    const run = (header >>> 1) * (isPacked ? 8 : 1);
    const end = Math.min(length, at + run) | 0;
    const storedValues = isPacked ? end - at : 1;
    const next = from + ((storedValues * width + 7) >> 3);
    if (next > size || at + run > length + RUN_PADDING) return false;
    // A repeated run reads the same bits each time.
    for (let bit = 0, step = isPacked ? width : 0; at < end; bit = (bit + step) | 0) {
      const value = (view.getInt32((from + (bit >> 3)) | 0, true) >>> (bit & 7)) & mask;
      signs |= limit - 1 - value;
      out[at++] = value;
    }
    from = next;
  }
  return signs >= 0;
}

/** Appends values of `width` bits, which is at most 16. */
export function writeRuns(out: ByteWriter, values: Uint16Array, width: number): void {
  let written = 0;
  for (let at = 0; at < values.length;) {
    const value = values[at]!;
    let end = at + 1;
    while (end < values.length && values[end] === value) end++;
    if (end - at < REPEATS_MIN) {
      at += GROUP_VALUES; // only the last bit-packed run may end within a group
      continue;
    }
    writePackedRun(out, values.subarray(written, at), width);
    appendVarint(out, 2 * (end - at));
    out.writeByte(value & 0xff);
    if (width > 8) out.writeByte(value >> 8);
    written = end;
    at = end;
  }
  writePackedRun(out, values.subarray(written), width);
}

function writePackedRun(out: ByteWriter, values: Uint16Array, width: number): void {
  if (values.length === 0) return;
  appendVarint(out, 2 * Math.ceil(values.length / GROUP_VALUES) + 1);
  writePacked(out, values, width);
}

/** Appends `width` bits of each value, from the lowest. Zeros complete the last group. */
export function writePacked(out: ByteWriter, values: Uint16Array, width: number): void {
  const size = Math.ceil(values.length / GROUP_VALUES) * width;
  out.reserve(size);
  const { bytes } = out;
  let to = out.length;
  let pending = 0;
  let pendingBits = 0;
  for (let at = 0; at < values.length; at++) {
    pending |= values[at]! << pendingBits;
    for (pendingBits += width; pendingBits >= 8; pendingBits -= 8) {
      bytes[to++] = pending;
      pending >>= 8;
    }
  }
  out.length += size;
  for (; to < out.length; pending = 0) bytes[to++] = pending;
}
