// A key as a short list of 32-bit words, for hash tables and Bloom filters. For example, 7 is the
// one word 7, and `[7, null]` is the four words ARRAY, 2, 7, NULL. This is much cheaper to build
// than the key's encoding for the shuffle, which must be text, and must sort in the order of the
// keys.
import {
  assert,
  checkNesting,
  fieldNamesOf,
  isDate,
  isDecimal,
  isStruct,
  scaleOf,
  unscaledOf,
  withPath,
  type ByteWriter,
} from '@lisping/core';
import { KeyBuffer } from '../encoding.ts';
import { canonicalScalar } from '../keys.ts';
import { IntList } from './int-list.ts';

// An integer from 0 to 2³¹ - 1 is one word. Any other value starts with one of these negative tags.
const NULL = -1;
const FALSE = -2;
const TRUE = -3;
/** Followed by the two words of a double. */
const NUMBER = -4;
/** Followed by the time, as a number. */
const DATE = -5;
/** Followed by a number if that is exact, and otherwise by a string of digits. */
const BIGINT = -6;
/** Followed by the scale and the unscaled value. */
const DECIMAL = -7;
/** Followed by the length and the items. */
const ARRAY = -8;
/** Followed by the length, and four bytes in each word. */
const BYTES = -9;
/**
 * The tag of the empty string. A string's tag is this minus its length, and each word holds two
 * UTF-16 units.
 */
const STRING = -10;
/**
 * Follows `ARRAY` in place of a length. Then come the number of fields, and the name and the value
 * of each.
 */
const STRUCT = -1;

const SIGN_BIT = 1 << 31;
const SURROGATES_START = 0xd800;
/** 2³² divided by the golden ratio, the multiplier of Fibonacci hashing. */
export const FIBONACCI = 0x9e37_79b1;

const bits = new DataView(new ArrayBuffer(8));
const encoder = new KeyBuffer();

/**
 * A reusable buffer for one key. Two keys have the same words if and only if they are equal.
 *
 * @example
 * const key = new TypedKey({ forms: 'equal' });
 * key.set([7, 'a']).code() === key.set([7n, 'a']).code(); // true
 */
export class TypedKey {
  readonly words: IntList = new IntList();
  /** True if the key is or contains null. */
  hasNull = false;
  readonly #equatesForms: boolean;

  /**
   * `forms` says whether 1, 1n and `decimal(1)` are one key, as in a join, or three. The same holds
   * for structs that differ only in the order of their fields.
   */
  constructor({ forms }: { readonly forms: 'equal' | 'distinct' }) {
    this.#equatesForms = forms === 'equal';
  }

  clear(): void {
    this.words.length = 0;
    this.hasNull = false;
  }

  /** Replaces the key. @throws `LISPING_E_VALUE` for an invalid key. */
  set(key: unknown): this {
    this.clear();
    this.append(key);
    return this;
  }

  /**
   * Appends one part of a compound key, which lies at `depth` in it.
   *
   * @throws `LISPING_E_VALUE` for an invalid key.
   */
  append(part: unknown, depth = 0): void {
    if (typeof part === 'number') this.#appendNumber(part);
    else if (typeof part === 'string') this.#appendString(part);
    else this.#appendOther(this.#equatesForms ? canonicalScalar(part) : part, depth);
  }

  /** Appends a part that is already encoded. */
  appendBytes({ bytes, view, length }: ByteWriter): void {
    const { words } = this;
    words.push(BYTES);
    words.push(length);
    let at = 0;
    for (; at + 4 <= length; at += 4) words.push(view.getInt32(at, true));
    let rest = 0;
    for (; at < length; at++) rest = (rest << 8) | bytes[at]!;
    words.push(rest);
  }

  /**
   * Returns a 32-bit code that equal keys share on every host. A key that is one integer from 0 to
   * 2³¹ - 1 is its own code. The code of any other key is a negative hash.
   */
  code(): number {
    const { items, length } = this.words;
    if (length === 1 && items[0]! >= 0) return items[0]!;
    let hash = length;
    for (let at = 0; at < length; at++) {
      hash = Math.imul(hash ^ items[at]!, FIBONACCI);
      hash ^= hash >>> 15;
    }
    return hash | SIGN_BIT;
  }

  #appendNumber(value: number): void {
    const { words } = this;
    if ((value | 0) === value && value >= 0) {
      words.push(value | 0); // -0 equals 0
      return;
    }
    if (Number.isNaN(value)) reject(value);
    bits.setFloat64(0, value);
    words.push(NUMBER);
    words.push(bits.getInt32(0));
    words.push(bits.getInt32(4));
  }

  #appendString(text: string): void {
    const { words } = this;
    const { length } = text;
    words.reserve(2 + (length >> 1));
    const { items } = words;
    let end = words.length;
    let allBits = 0;
    items[end++] = STRING - length;
    for (let at = 0; at < length; at += 2) {
      const first = text.charCodeAt(at);
      const second = at + 1 < length ? text.charCodeAt(at + 1) : 0;
      allBits |= first | second;
      items[end++] = first | (second << 16);
    }
    words.length = end;
    if (allBits >= SURROGATES_START) encoder.encode(text); // throws for a lone surrogate
  }

  #appendOther(value: unknown, depth: number): void {
    const { words } = this;
    if (Array.isArray(value)) {
      checkNesting(value, depth);
      words.push(ARRAY);
      words.push(value.length);
      try {
        for (let at = 0; at < value.length; at++) this.append(value[at], depth + 1);
      } catch (error) {
        throw depth === 0 ? withPath(error, value) : error;
      }
    } else if (value === null) {
      words.push(NULL);
      this.hasNull = true;
    } else if (typeof value === 'number') {
      this.#appendNumber(value);
    } else if (typeof value === 'boolean') {
      words.push(value ? TRUE : FALSE);
    } else if (typeof value === 'bigint') {
      words.push(BIGINT);
      this.#appendInteger(value);
    } else if (isDecimal(value)) {
      words.push(DECIMAL);
      words.push(scaleOf(value));
      this.#appendInteger(unscaledOf(value));
    } else if (isDate(value) && !Number.isNaN(value.getTime())) {
      words.push(DATE);
      this.#appendNumber(value.getTime());
    } else if (isStruct(value)) {
      this.#appendStruct(value, depth);
    } else {
      reject(value);
    }
  }

  #appendStruct(struct: Record<string, unknown>, depth: number): void {
    checkNesting(struct, depth);
    const { words } = this;
    const names = this.#equatesForms ? fieldNamesOf(struct) : Object.keys(struct);
    words.push(ARRAY);
    words.push(STRUCT);
    words.push(names.length);
    for (const name of names) {
      this.#appendString(name);
      try {
        this.append(struct[name], depth + 1);
      } catch (error) {
        throw depth === 0 ? withPath(error, struct) : error;
      }
    }
  }

  #appendInteger(value: number | bigint): void {
    const nearest = Number(value);
    if (Number.isSafeInteger(nearest)) this.#appendNumber(nearest);
    else this.#appendString(String(value));
  }
}

/** Throws the error with which the shuffle rejects an invalid key. */
function reject(value: unknown): never {
  encoder.encode(value);
  assert(false, 'the shuffle accepts the same keys as a TypedKey');
}
