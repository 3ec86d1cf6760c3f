// Writes the Avro files of Iceberg's metadata (https://avro.apache.org/docs/current/specification).
// It knows only the types that those have, and writes one block without compression.
//
// The library avsc would add a dependency, and save little. Its `long` cannot hold a 64-bit
// snapshot id without a type of our own, and it writes a container file only through an
// asynchronous stream.
import { randomBytes } from 'node:crypto';
import { assert } from '@lisping/core';

type AvroPrimitive = 'boolean' | 'int' | 'long' | 'string' | 'bytes';

/** An Avro schema. Each object may have further members, which readers get as they are. */
export type AvroType =
  | AvroPrimitive
  | readonly ['null', AvroType]
  | { readonly type: AvroPrimitive }
  | { readonly type: 'array'; readonly items: AvroType; readonly [member: string]: unknown }
  | { readonly type: 'record'; readonly name: string; readonly fields: readonly AvroField[] };

export interface AvroField {
  readonly name: string;
  readonly type: AvroType;
  readonly [member: string]: unknown;
}

const MAGIC = Buffer.from('Obj\x01');
const SYNC_MARKER_BYTES = 16;

/**
 * Returns an object container file. `header` has the entries of its metadata besides the schema.
 */
export function encodeAvroFile(
  schema: AvroType,
  header: Readonly<Record<string, string>>,
  records: readonly object[],
): Buffer {
  const entries = Object.entries({
    ...header,
    'avro.codec': 'null',
    'avro.schema': JSON.stringify(schema),
  });
  const marker = randomBytes(SYNC_MARKER_BYTES);
  const file = new Encoder();
  file.writeRaw(MAGIC);
  file.writeLong(entries.length);
  for (const text of entries.flat()) file.write('string', text);
  file.writeLong(0);
  file.writeRaw(marker);
  if (records.length > 0) {
    const block = new Encoder();
    for (const record of records) block.write(schema, record);
    file.writeLong(records.length);
    file.write('bytes', block.toBuffer());
    file.writeRaw(marker);
  }
  return file.toBuffer();
}

class Encoder {
  #bytes = Buffer.alloc(1024);
  #length = 0;

  /** @throws An internal error if the value does not have the type. */
  write(schema: AvroType, value: unknown): void {
    if (typeof schema === 'string') {
      this.#writePrimitive(schema, value);
    } else if (!('type' in schema)) {
      const isNull = value === null || value === undefined;
      this.writeLong(isNull ? 0 : 1);
      if (!isNull) this.write(schema[1], value);
    } else if (schema.type === 'record') {
      assert(typeof value === 'object' && value !== null, 'the value has the type record');
      for (const { name, type } of schema.fields) this.write(type, Reflect.get(value, name));
    } else if (schema.type === 'array') {
      assert(Array.isArray(value), 'the value has the type array');
      if (value.length > 0) this.writeLong(value.length);
      for (const item of value) this.write(schema.items, item);
      this.writeLong(0);
    } else {
      this.#writePrimitive(schema.type, value);
    }
  }

  /** Writes an integer in the zigzag encoding, seven bits at a time. */
  writeLong(value: number | bigint): void {
    let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
    for (; rest >= 0x80n; rest >>= 7n) this.#writeByte(0x80 | Number(rest & 0x7fn));
    this.#writeByte(Number(rest));
  }

  writeRaw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  toBuffer(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  #writePrimitive(type: AvroPrimitive, value: unknown): void {
    if (type === 'boolean') {
      assert(typeof value === 'boolean', 'the value has the type boolean');
      this.#writeByte(Number(value));
    } else if (type === 'int' || type === 'long') {
      assert(typeof value === 'number' || typeof value === 'bigint', 'the value is an integer');
      this.writeLong(value);
    } else {
      const bytes = typeof value === 'string' ? Buffer.from(value) : value;
      assert(bytes instanceof Uint8Array, 'the value is a string or bytes');
      this.writeLong(bytes.length);
      this.writeRaw(bytes);
    }
  }

  #writeByte(byte: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = byte;
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    this.#bytes = Buffer.concat([this.toBuffer()], 2 * (this.#length + count));
  }
}
