// An Avro type, and the encodings of integers and collections (Avro 1.12, "Binary Encoding").
import { Cursor } from '../binary/cursor.ts';
import type { Dialect } from '../binary/dialect.ts';
import type { ReadText } from '../binary/synced-format.ts';
import type { Describe } from '../binary/description.ts';
import type { StoredTime } from '../legacy-time/stored-time.ts';
import type { Field } from '../types/column-type.ts';
import {
  emptyValuesError,
  recordValuesError,
  VALUE_DEPTH_MAX,
  valueDepthError,
  VALUES_MAX,
} from './limits.ts';

/** A record with more values is checked against the limits before the rest of it is built. */
const UNCHECKED_VALUES_MAX = 250_000;

/** A cursor in a block. Its methods throw `LISPING_E_LIMIT` before a record gets too large. */
export class Decoder extends Cursor {
  readonly readText: ReadText;
  readonly #skipRecord: Read | null;
  #emptyValuesLeft = VALUES_MAX;
  #recordStart = 0;
  #values = 0;
  #valuesMax = 0;
  #levelsLeft = 0;

  /** `skipRecord` moves past a whole record. It is null for a decoder that only skips. */
  constructor(bytes: Uint8Array, readText: ReadText, skipRecord: Read | null) {
    super(bytes);
    this.readText = readText;
    this.#skipRecord = skipRecord;
  }

  /**
   * Throws if the block cannot hold `count` more records or items of a type. `emptyValues` is that
   * of the type.
   */
  reserve(count: number, emptyValues: number): void {
    if (emptyValues > 0) this.countEmptyValues(count * emptyValues);
    else if (count > this.bytes.length - this.at) throw new Error('a count in it is corrupt');
  }

  countEmptyValues(count: number): void {
    if ((this.#emptyValuesLeft -= count) < 0) throw emptyValuesError();
  }

  beginRecord(): void {
    this.#recordStart = this.at;
    this.#values = 0;
    this.#valuesMax = UNCHECKED_VALUES_MAX;
    this.#levelsLeft = VALUE_DEPTH_MAX - 1;
  }

  countValues(count: number): void {
    if ((this.#values += count) > this.#valuesMax) this.#checkLargeRecord();
  }

  /** Skips the record once, since its values can take gigabytes before they reach the limit. */
  #checkLargeRecord(): void {
    if (this.#values > VALUES_MAX) throw recordValuesError();
    this.#valuesMax = VALUES_MAX;
    if (this.#skipRecord === null) return;
    const scout = new Decoder(this.bytes.subarray(this.#recordStart), this.readText, null);
    scout.beginRecord();
    this.#skipRecord(scout);
  }

  /** Begins an object or an array within the record. */
  enter(): void {
    if (--this.#levelsLeft < 0) throw valueDepthError();
  }

  leave(): void {
    this.#levelsLeft++;
  }
}

export type Read = (decoder: Decoder) => unknown;

/** How the values of one file are read. */
export interface Reading extends Dialect {
  /** What all times of the file have in common. */
  readonly times: Omit<StoredTime, 'kind'>;
}

/** The size of a type once its named types are expanded, up to where one contains itself. */
export interface Extent {
  /** The levels of records, arrays and maps. */
  readonly depth: number;
  /** The fields, items and map values at all levels. */
  readonly parts: number;
  /** If a value takes no bytes, the number of values in it, including itself. Otherwise 0. */
  readonly emptyValues: number;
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
  /** Absent for a type without parts. */
  readonly extent?: Extent | undefined;
  /** Present for a record. */
  readonly fields?: readonly (readonly [name: string, type: AvroType])[];
}

const SCALAR_EXTENT: Extent = { depth: 0, parts: 0, emptyValues: 0 };

export function extentOf(type: AvroType): Extent {
  return type.extent ?? SCALAR_EXTENT;
}

export function skipperOf(type: AvroType): Read {
  return type.skip ?? type.read;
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

/** Reads how many items of an array or a map follow. They come in blocks, and 0 ends them. */
export function itemCount(cursor: Cursor): number {
  const count = varint(cursor);
  if (count < 0) varint(cursor); // the block's size in bytes
  return Math.abs(count);
}

/** Reads the index of an enum's symbol or a union's branch. */
export function choose<T>(cursor: Cursor, choices: readonly T[]): T {
  const choice = choices[varint(cursor)];
  if (choice === undefined) throw new Error('a value in it does not fit its schema');
  return choice;
}
