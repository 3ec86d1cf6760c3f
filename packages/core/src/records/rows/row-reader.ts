// Decodes rows directly from a buffer of many rows (a block), in the encoding of row-format.ts.
// Each value starts with a tag, and an object's values precede its shape, the list of its property
// names. A decoded row shares no memory with the block, so the block can be reused.
import { SLICED_LENGTH_MIN } from '../bytes/detach.ts';
import { decodeLatin1, decodeUtf8 } from '../bytes/native-text.ts';
import type { Block } from '../codec/codec.ts';
import { fromUnscaled, type Decimal } from '../decimal/decimal.ts';
import { joinLimbs } from './limbs.ts';
import {
  ARRAY,
  BIGINT,
  BYTES,
  DATE,
  DECIMAL,
  DIGIT_MAX,
  DIGIT_ZERO,
  DOUBLE,
  END,
  FALSE,
  fromDigits,
  fromTagged,
  IN_KEY,
  LARGE,
  LIMB,
  LIMB_BITS,
  NULL,
  OBJECT,
  SMALL,
  STRING,
  TRUE,
  WORD_VALUES,
  type CreateToObject,
} from './row-format.ts';
import { dateAt } from './row.ts';
import { corruptRowError, ShapeCache, type ShapeCodec } from './shapes.ts';
import { endOfPlain, unescapeString } from './strings.ts';

/** How much of a block is converted to text at once, for short strings. */
const TEXT_BYTES = 16 * 1024;
/**
 * The longest array that is copied to free its spare capacity. In V8, the first `push` allocates 17
 * items.
 */
const TRIMMED_LENGTH_MAX = 15;
/** The limbs of a BigInt above this many bits are joined at once, and not added one by one. */
const SHIFT_MAX = 24n * LIMB_BITS;
const bits = new DataView(new ArrayBuffer(8));

export class RowReader {
  /** The position of the next byte. After `read`, it is the end of the row. */
  at = 0;
  readonly #shapes: ShapeCache;
  /** Whether to decode the text of the following rows in advance. */
  readonly #readsAhead: boolean;
  /** For each depth: the values of the object that is being read. */
  readonly #values: unknown[][] = [];
  #keyString = '';

  constructor(shapes: ShapeCodec, order: 'stored' | 'random', createToObject?: CreateToObject) {
    this.#shapes = new ShapeCache(shapes, createToObject);
    this.#readsAhead = order === 'stored';
  }

  /** Decodes the row at `start`. `keyString` is the value of the `keyColumn` of its writer. */
  read(block: Block, start: number, keyString = ''): unknown {
    this.at = start;
    this.#keyString = keyString;
    return this.#value(block, 0);
  }

  #value(block: Block, depth: number): unknown {
    const tag = block.bytes[this.at];
    if (tag === STRING) return this.#string(block);
    if (tag === SMALL || tag === LARGE || tag === DOUBLE) return this.#number(block);
    this.at++;
    switch (tag) {
      case DECIMAL:
        return this.#decimal(block);
      case OBJECT:
        return this.#object(block, depth);
      case ARRAY:
        return this.#array(block, depth);
      case DATE:
        return dateAt(this.#number(block));
      case IN_KEY:
        return this.#keyString;
      case NULL:
        return null;
      case FALSE:
      case TRUE:
        return tag === TRUE;
      case BIGINT:
        return this.#bigint(block);
      case BYTES:
        return this.#bytes(block);
      case undefined:
      default:
        throw corruptRowError();
    }
  }

  #number({ view }: Block): number {
    const { at } = this;
    const word = view.getInt32(at);
    const first = fromTagged(word);
    if (word >> 24 === SMALL) {
      this.at = at + 4;
      return first;
    }
    const second = fromDigits(view.getInt32(at + 4));
    if (word >> 24 === LARGE) {
      this.at = at + 8;
      // Integer arithmetic lets V8 keep a number below 2^31 unboxed.
      return first < 128 ? (first << 24) | second : first * WORD_VALUES + second;
    }
    this.at = at + 12;
    bits.setInt32(0, (first << 16) | (second >> 8));
    bits.setInt32(4, (second << 24) | fromDigits(view.getInt32(at + 8)));
    return bits.getFloat64(0);
  }

  #bigint(block: Block): bigint {
    let value = 0n;
    let shift = 0n;
    for (; block.bytes[this.at] === LIMB; shift += LIMB_BITS) {
      if (shift === SHIFT_MAX) return value + (this.#hugeBigint(block) << shift);
      this.at++;
      value += BigInt(this.#number(block)) << shift;
    }
    return value + (BigInt(this.#number(block)) << shift);
  }

  #hugeBigint(block: Block): bigint {
    const limbs: number[] = [];
    while (block.bytes[this.at] === LIMB) {
      this.at++;
      limbs.push(this.#number(block));
    }
    const highest = BigInt(this.#number(block)) << (BigInt(limbs.length) * LIMB_BITS);
    return highest + joinLimbs(limbs);
  }

  #decimal(block: Block): Decimal {
    const { bytes } = block;
    let scale = 0;
    let digit;
    do {
      digit = bytes[this.at++]! - DIGIT_ZERO;
      scale += digit;
    } while (digit === DIGIT_MAX);
    return fromUnscaled(bytes[this.at] === LIMB ? this.#bigint(block) : this.#number(block), scale);
  }

  #string(block: Block): string {
    const { bytes, view } = block;
    const start = this.at + 1;
    const end = endOfPlain(bytes, view, start);
    if (bytes[end] !== END) return this.#escapedString(bytes, start);
    this.at = end + 1;
    if (!this.#readsAhead || end - start >= SLICED_LENGTH_MIN)
      return decodeLatin1(bytes, start, end);
    if (start < block.textStart || end > block.textStart + block.text.length) {
      block.text = decodeLatin1(bytes, start, Math.min(start + TEXT_BYTES, bytes.length));
      block.textStart = start;
    }
    return block.text.slice(start - block.textStart, end - block.textStart);
  }

  #escapedString(bytes: Uint8Array, start: number): string {
    const end = bytes.indexOf(END, start);
    if (end < 0) throw corruptRowError();
    this.at = end + 1;
    return unescapeString(decodeUtf8(bytes, start, end));
  }

  #bytes(block: Block): Uint8Array {
    const bytes = new Uint8Array(this.#number(block));
    // A typed array ignores what is written beyond its end.
    for (let to = 0; to < bytes.length; to += 3, this.at += 4) {
      const three = fromDigits(block.view.getInt32(this.at));
      bytes[to] = three >> 16;
      bytes[to + 1] = three >> 8;
      bytes[to + 2] = three;
    }
    return bytes;
  }

  #array(block: Block, depth: number): unknown[] {
    const items: unknown[] = [];
    while (block.bytes[this.at] !== END) items.push(this.#value(block, depth + 1));
    this.at++;
    return items.length <= TRIMMED_LENGTH_MAX ? items.slice() : items;
  }

  #object(block: Block, depth: number): unknown {
    // Starting with null keeps V8 from storing the integers in the array as doubles.
    while (this.#values.length <= depth) this.#values.push([null]);
    const values = this.#values[depth]!;
    let count = 0;
    while (block.bytes[this.at] !== END) values[count++] = this.#value(block, depth + 1);
    const shape = this.#shapes.find(block, this.at + 1, count);
    this.at += 1 + shape.length;
    return shape.toObject(values);
  }
}
