// Looks up the `Wire` of a codec, and encodes missing values.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { WIRE, type Block, type Codec, type Wire } from './codec.ts';
import { userWire } from './user-codec.ts';

const BACKSLASH = 0x5c;
const LETTER_N = 0x4e;

/** Returns the `Wire` of a built-in codec, or wraps a custom one. */
export function wireOf(codec: Codec<unknown>): Wire {
  // Spreading a built-in codec copies this symbol too, so check that the methods are unchanged.
  const own = WIRE in codec ? (codec[WIRE] as Wire) : null;
  return own === null || own.isOf?.(codec) === false ? userWire(codec) : own;
}

/**
 * Returns `text`, `int`, `sortableInt`, `json` or `bytes`, or `codec` for a custom codec.
 *
 * @example
 * codecName(job.key); // 'text'
 */
export function codecName(codec: Codec<unknown>): string {
  return wireOf(codec).name;
}

/** Appends a value. `undefined` is written as a missing value. */
export function writeValue(out: ByteWriter, wire: Wire, value: unknown): void {
  if (value !== undefined) {
    wire.write(out, value, 'value');
  } else if (wire.missing === 'marked') {
    out.writeByte(BACKSLASH); // \N cannot occur in escaped text
    out.writeByte(LETTER_N);
  }
}

/** The inverse of `writeValue`. */
export function readValue(
  wire: Wire,
  bytes: Uint8Array,
  start: number,
  end: number,
  block?: Block,
): unknown {
  const missing =
    wire.missing === 'empty'
      ? start === end
      : end - start === 2 && bytes[start] === BACKSLASH && bytes[start + 1] === LETTER_N;
  return missing ? undefined : wire.read(bytes, start, end, 'value', block);
}
