// An Avro type, and the encodings of integers and collections (Avro 1.12, "Binary Encoding").
import { Cursor } from '../binary/cursor.ts';
import type { Dialect } from '../binary/dialect.ts';
import type { ReadText } from '../binary/synced-format.ts';
import type { Describe } from '../binary/description.ts';
import type { StoredTime } from '../legacy-time/stored-time.ts';
import type { Field } from '../types/column-type.ts';

/**
 * How many more items than bytes a block may have. A null or an empty record takes no bytes, so a
 * corrupt count of them would never run into the end of the block.
 */
const EMPTY_ITEMS_MAX = 1_000_000;

/** A cursor in a block. */
export class Decoder extends Cursor {
  readonly readText: ReadText;
  #itemsLeft: number;

  constructor(bytes: Uint8Array, readText: ReadText) {
    super(bytes);
    this.readText = readText;
    this.#itemsLeft = bytes.length + EMPTY_ITEMS_MAX;
  }

  /** Throws if the block cannot hold `count` more records or items. */
  reserve(count: number): void {
    if ((this.#itemsLeft -= count) < 0) throw new Error('a count in it is corrupt');
  }
}

export type Read = (decoder: Decoder) => unknown;

/** How the values of one file are read. */
export interface Reading extends Dialect {
  /** What all times of the file have in common. */
  readonly times: Omit<StoredTime, 'kind'>;
}

export interface AvroType {
  /** The name of the type, which labels its values in a union of several types. */
  readonly name: string;
  readonly read: Read;
  /**
   * Present if the type may hold times or records, whose values depend on the `Reading`. Call it
   * through `readAs`.
   */
  readonly adapt?: (declared: Field | undefined, reading: Reading) => Read;
  /** Moves past a value, if that is faster or safer than reading it. */
  readonly skip?: (decoder: Decoder) => unknown;
  /** Gives the type in a Lisping schema that holds its values. */
  readonly describe: Describe;
  /** Present for a record. */
  readonly fields?: readonly (readonly [name: string, type: AvroType])[];
}

/** Returns the function that reads a type's values for a field of a schema, or for none. */
export function readAs(type: AvroType, declared: Field | undefined, reading: Reading): Read {
  return type.adapt?.(declared, reading) ?? type.read;
}

/** Reads a zigzag varint that is a safe integer, as every length and count is. */
export function varint(cursor: Cursor): number {
  let value = 0;
  for (let scale = 1; scale < 2 ** 49; scale *= 128) {
    const byte = cursor.byte();
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }
  throw new Error('an integer in it is too long');
}

export function int(cursor: Cursor): number {
  const value = varint(cursor);
  if (value !== (value | 0)) throw new Error('an int in it exceeds 32 bits');
  return value | 0;
}

export function long(cursor: Cursor): bigint {
  const start = cursor.at;
  while (cursor.byte() >= 0x80 && cursor.at - start <= 10);
  const end = cursor.at;
  if (end - start <= 7) {
    cursor.at = start;
    return BigInt(varint(cursor));
  }
  let value = 0n;
  for (let at = end - 1; at >= start; at--)
    value = (value << 7n) | BigInt(cursor.bytes[at]! & 0x7f);
  if (value >> 64n > 0n || end - start > 10) throw new Error('a long in it exceeds 64 bits');
  return (value >> 1n) ^ -(value & 1n);
}

/** Reads the bytes that follow their length. */
export function sized(cursor: Cursor): Buffer {
  return cursor.take(varint(cursor));
}

/** Reads the items of an array or a map, which come in blocks. */
export function items<C extends Cursor, T>(cursor: C, read: (cursor: C) => T): T[] {
  const all: T[] = [];
  for (let count; (count = varint(cursor)) !== 0;) {
    if (count < 0) varint(cursor); // the block's size in bytes
    if (cursor instanceof Decoder) cursor.reserve(Math.abs(count));
    for (let left = Math.abs(count); left > 0; left--) all.push(read(cursor));
  }
  return all;
}

/** Reads the index of an enum's symbol or a union's branch. */
export function choose<T>(cursor: Cursor, choices: readonly T[]): T {
  const choice = choices[varint(cursor)];
  if (choice === undefined) throw new Error('a value in it does not fit its schema');
  return choice;
}
