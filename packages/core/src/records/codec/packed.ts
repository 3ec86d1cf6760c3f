// Encodes an accumulator that consists of numbers, in printable ASCII and without intermediate
// strings. After the tag `~`, each number is one of:
//
//   a 32-bit integer   one word
//   NaN                `!`
//   any other          `$`, and the two words of its bits
//
// A word (32 bits) is written in groups of 5 bits, the lowest first. Its last group has its own
// range of characters, which marks the end of the word. For example, the numbers 3, NaN and 32
// become `~3!_1`.
import { ByteWriter } from '../bytes/byte-writer.ts';
import { builtIn, WIRE, type BuiltInCodec, type Wire } from './codec.ts';

/** Converts an accumulator to `width` numbers and back. */
export interface Packing<A = unknown> {
  readonly width: number;
  /** Writes the numbers from `at` on. Returns false if this accumulator holds anything else. */
  pack(total: A, numbers: Float64Array, at: number): boolean;
  unpack(numbers: Float64Array, at: number): A;
}

const PACKED = 0x7e;
const NAN = 0x21;
const DOUBLE = 0x24;
/** The characters for the value 0 in the last group of a word, and in the others. */
const LAST_GROUP = 0x30;
const OTHER_GROUP = 0x5f;
const GROUP_BITS = 5;
const GROUP_MASK = 31;
const bits = new DataView(new ArrayBuffer(8));

/**
 * Creates a codec that writes accumulators as packed numbers. `fallback` encodes those that cannot
 * be packed, and its text must not start with `~`. A caller that already has the numbers can write
 * their Float64Array directly.
 */
export function packedCodec(
  packing: Packing,
  fallback: BuiltInCodec<unknown>,
): BuiltInCodec<unknown> {
  const numbers = new Float64Array(packing.width);
  const plain = fallback[WIRE];
  const wire: Wire = {
    name: plain.name,
    missing: plain.missing,
    write(out, total, role) {
      if (total instanceof Float64Array) writeNumbers(out, total);
      else if (packing.pack(total, numbers, 0)) writeNumbers(out, numbers);
      else plain.write(out, total, role);
    },
    read(bytes, start, end, role, block) {
      if (bytes[start] !== PACKED) return plain.read(bytes, start, end, role, block);
      readNumbers(bytes, start + 1, numbers);
      return packing.unpack(numbers, 0);
    },
  };
  const encode = (total: unknown): Uint8Array => {
    const out = new ByteWriter();
    wire.write(out, total, 'value');
    return out.take();
  };
  const decode = (bytes: Uint8Array): unknown => wire.read(bytes, 0, bytes.length, 'value');
  return builtIn({ encode, decode }, wire);
}

function writeNumbers(out: ByteWriter, numbers: Float64Array): void {
  out.writeByte(PACKED);
  for (let at = 0; at < numbers.length; at++) {
    const value = numbers[at]!;
    if (Object.is(value, value | 0)) writeWord(out, value | 0);
    else if (Number.isNaN(value)) out.writeByte(NAN);
    else {
      bits.setFloat64(0, value);
      out.writeByte(DOUBLE);
      writeWord(out, bits.getInt32(0));
      writeWord(out, bits.getInt32(4));
    }
  }
}

function writeWord(out: ByteWriter, word: number): void {
  let rest = word;
  for (; rest >>> GROUP_BITS !== 0; rest >>>= GROUP_BITS)
    out.writeByte(OTHER_GROUP + (rest & GROUP_MASK));
  out.writeByte(LAST_GROUP + rest);
}

function readNumbers(bytes: Uint8Array, start: number, numbers: Float64Array): void {
  let from = start;
  for (let at = 0; at < numbers.length; at++) {
    const tag = bytes[from];
    if (tag === NAN) {
      from++;
      numbers[at] = Number.NaN;
    } else if (tag === DOUBLE) {
      from = readWord(bytes, from + 1, 0);
      from = readWord(bytes, from, 4);
      numbers[at] = bits.getFloat64(0);
    } else {
      from = readWord(bytes, from, 0);
      numbers[at] = bits.getInt32(0);
    }
  }
}

/** Reads a word into `bits` at `offset`, and returns the position after it. */
function readWord(bytes: Uint8Array, start: number, offset: number): number {
  let from = start;
  let word = 0;
  let shift = 0;
  for (; bytes[from]! >= OTHER_GROUP; shift += GROUP_BITS)
    word |= (bytes[from++]! - OTHER_GROUP) << shift;
  bits.setInt32(offset, word | ((bytes[from]! - LAST_GROUP) << shift));
  return from + 1;
}
