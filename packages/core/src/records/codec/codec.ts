// The public `Codec` interface, and `Wire`, the engine's internal form of a codec.
//
// An encoded key or value contains no LF or CR, and a key contains no TAB, so a pair passes through
// Hadoop Streaming unchanged as `key TAB value LF`. Every host hashes and sorts this encoded form.
import type { ByteWriter } from '../bytes/byte-writer.ts';

/** A buffer that holds many encoded values. */
export interface Block {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** A cache: the bytes from `textStart` on, with one character per byte. */
  text: string;
  textStart: number;
}

export function blockOf(bytes: Uint8Array): Block {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return { bytes, view, text: '', textStart: 0 };
}

/**
 * Converts keys or values to bytes and back. `decode(encode(x))` must equal `x`; each task verifies
 * this for its first 16 values and fails with `LISPING_E_CODEC` otherwise.
 *
 * Keys are grouped, sorted and partitioned by their encoded bytes, so equal keys must encode
 * identically. The engine escapes backslash, TAB, LF and CR, so any bytes are allowed.
 *
 * @example
 * const date: Codec<Date> = {
 *   encode: (value) => value.toISOString(),
 *   decode: (bytes) => new Date(String.fromCharCode(...bytes)),
 * };
 */
export interface Codec<T> {
  /** Returns the encoded form. A string is stored as UTF-8. */
  encode(value: T): Uint8Array | string;
  /** Restores a value from its encoded form. */
  decode(bytes: Uint8Array): T;
}

/** Which half of a pair is being encoded. */
export type Role = 'key' | 'value';

/** Copies a byte range to `target` at `at` and returns the end position. */
type PutRange = (
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
) => number;

/** A codec that writes directly into the engine's buffers. */
export interface Wire {
  readonly name: string;
  /** How a missing value is encoded: as zero bytes if no real value is, otherwise as `\N`. */
  readonly missing: 'empty' | 'marked';
  /** Its keys and values refer to buffers that are reused, so they are valid only for a moment. */
  readonly borrowsBuffers?: true;
  /** For a tuple: the codecs of its elements. */
  readonly elements?: readonly Codec<unknown>[];
  /** Appends the encoded form. May leave partial output if it throws an `InvalidValueError`. */
  write(out: ByteWriter, value: unknown, role: Role): void;
  /**
   * Present if keys are raw bytes. Copies a key into `target`, which must have room for it, and
   * throws the same errors as `write`.
   */
  readonly putKeyRange?: PutRange;
  /** `block` holds `bytes`, if the caller has one. */
  read(bytes: Uint8Array, start: number, end: number, role: Role, block?: Block): unknown;
  /** Returns false if `codec` is a copy of this built-in codec with an overridden method. */
  readonly isOf?: (codec: Codec<unknown>) => boolean;
}

/** The property that holds a built-in codec's `Wire`. Shared by all copies of this module. */
export const WIRE: unique symbol = Symbol.for('lisping.wire') as never; // cast to unique

/** A codec that comes with its own `Wire`. */
export interface BuiltInCodec<T> extends Codec<T> {
  readonly [WIRE]: Wire;
}

/** Creates a built-in codec from its public methods and its `Wire`. */
export function builtIn<T>(codec: Codec<T>, wire: Wire): BuiltInCodec<T> {
  const isOf = (other: Codec<unknown>): boolean =>
    other.encode === codec.encode && other.decode === codec.decode;
  return { ...codec, [WIRE]: { ...wire, isOf } };
}

/** Returns whether `value` has the methods of a codec. */
export function isCodec(value: unknown): value is Codec<unknown> {
  if (typeof value !== 'object' || value === null) return false;
  return ['encode', 'decode'].every((method) => typeof Reflect.get(value, method) === 'function');
}
