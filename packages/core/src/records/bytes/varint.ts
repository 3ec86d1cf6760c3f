// Writes unsigned LEB128 varints, for integers from 0 to 2^53 - 1.
//
// Each byte holds seven bits, lowest first, and its top bit says that another byte follows: 300 is
// `AC 02`.
import type { ByteWriter } from './byte-writer.ts';

/** The length of the longest varint: 53 bits at seven per byte. */
const VARINT_BYTES_MAX = 8;

/** Writes `value` at `start` and returns the end position. The caller ensures that it fits. */
export function putVarint(into: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  // A shift would drop all but the lowest 32 bits, so this divides.
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) into[at++] = (rest & 0x7f) | 0x80;
  into[at++] = rest;
  return at;
}

/** Appends `value`, and grows the buffer if necessary. */
export function appendVarint(out: ByteWriter, value: number): void {
  out.reserve(VARINT_BYTES_MAX);
  out.length = putVarint(out.bytes, out.length, value);
}
