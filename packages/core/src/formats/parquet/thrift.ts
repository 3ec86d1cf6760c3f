// Checks a struct in Thrift's compact protocol, before hyparquet parses it. The library allocates a
// list for any length that it finds, and takes quadratic time for an integer that never ends.
//
// A field starts with a byte that has its type in the lower four bits, and a 0 ends the struct. So
// `15 04 00` is a struct with one integer. See doc/specs/thrift-compact-protocol.md in
// apache/thrift.
import { assertWithin, LIMITS } from '../columnar/limits.ts';

/** Parquet uses no other types. */
const TYPE = {
  stop: 0,
  true: 1,
  false: 2,
  byte: 3,
  i16: 4,
  i32: 5,
  i64: 6,
  double: 7,
  binary: 8,
  list: 9,
  struct: 12,
} as const;
/** In the header of a list, this length means that the real one follows. */
const LONG_LIST = 15;
/** Parquet's own structs are nested about eight deep, whatever the schema. */
const DEPTH_MAX = 64;
const VARINT_BYTES_MAX = 10;
const CORRUPT = 'its footer or the header of a page is corrupt';

/** Moves over Thrift's values without creating them. It throws an `Error` if they are corrupt. */
export class ThriftScanner {
  at: number;
  readonly #bytes: Uint8Array;
  #valueCount = 0;

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes;
    this.at = at;
  }

  /** @throws `LISPING_E_LIMIT` if the parsed struct would have too many values. */
  skipStruct(depth = 0): void {
    for (let type = this.fieldType(); type !== TYPE.stop; type = this.fieldType()) {
      // The type of a boolean field is also its value.
      if (type !== TYPE.true && type !== TYPE.false) this.skipValue(type, depth);
    }
    if (depth === 0) assertWithin(LIMITS.parquetFooterValues, this.#valueCount, 'its footer');
  }

  /** Reads the header of a field. Its number is a difference in the upper bits, or else follows. */
  fieldType(): number {
    const header = this.#byte();
    const type = header & 15;
    if (type !== TYPE.stop && header >> 4 === 0) this.#varint();
    return type;
  }

  skipValue(type: number, depth = 0): void {
    if (depth > DEPTH_MAX) throw new Error(CORRUPT);
    this.#valueCount++;
    if (type >= TYPE.i16 && type <= TYPE.i64) this.#skipVarint();
    else if (type === TYPE.struct) this.skipStruct(depth + 1);
    else if (type === TYPE.binary) this.#skip(this.#varint());
    else if (type === TYPE.list) this.#skipList(depth + 1);
    else if (type === TYPE.double) this.#skip(8);
    else if (type >= TYPE.true && type <= TYPE.byte) this.#skip(1);
    else throw new Error(CORRUPT);
  }

  /** Reads the header of a list. */
  beginList(): { readonly itemType: number; readonly length: number } {
    const header = this.#byte();
    return {
      itemType: header & 15,
      length: header >> 4 === LONG_LIST ? this.#varint() : header >> 4,
    };
  }

  #skipList(depth: number): void {
    const { itemType, length } = this.beginList();
    if (length > this.#bytes.length - this.at) throw new Error(CORRUPT);
    for (let left = length; left > 0; left--) this.skipValue(itemType, depth);
  }

  #skipVarint(): void {
    for (let count = 1; this.#byte() >= 0x80; count++)
      if (count === VARINT_BYTES_MAX) throw new Error(CORRUPT);
  }

  #varint(): number {
    let value = 0;
    for (let count = 0, weight = 1; count < VARINT_BYTES_MAX; count++, weight *= 128) {
      const byte = this.#byte();
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
    throw new Error(CORRUPT);
  }

  #byte(): number {
    const byte = this.#bytes[this.at++];
    if (byte === undefined) throw new Error(CORRUPT);
    return byte;
  }

  #skip(length: number): void {
    this.at += length;
    if (this.at > this.#bytes.length) throw new Error(CORRUPT);
  }
}
