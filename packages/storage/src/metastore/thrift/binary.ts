// Thrift's binary protocol
// (https://github.com/apache/thrift/blob/master/doc/specs/thrift-binary-protocol.md). The call
// `f(1: "a")` is:
//
//   80 01 00 01     00 00 00 01 66   00 00 00 07   0b 00 01        00 00 00 01 61   00
//   version, call   "f"              sequence      string, field 1 "a"              stop
//
// A message does not state its length, so it is decoded while it arrives.
//
// Apache's package `thrift` is not used. It has no SASL, and it cannot suspend in an incomplete
// reply, so it would parse a large reply again after each chunk. Its generated code would also drop
// the fields that its version of Hive lacks. That loses data, because a client changes a table by
// sending all of it back.
import { formatCount } from '@lisping/core';
import { assertReplyBytes, decodeLength, type ByteReader } from './byte-reader.ts';
import {
  encodeInteger,
  MalformedReply,
  OversizedReply,
  struct,
  TYPE,
  type Fields,
  type Value,
} from './values.ts';

export const MESSAGE = { call: 1, reply: 2, exception: 3 } as const;

export interface Message {
  /** One of `MESSAGE`. */
  readonly type: number;
  readonly method: string;
  /** A reply repeats the number of its call. */
  readonly sequence: number;
  readonly fields: Fields;
}

/** The peer speaks another protocol. */
export class NotThrift extends MalformedReply {
  readonly start: Buffer;

  constructor(start: Buffer) {
    super(`it starts with 0x${start.toString('hex')}, which is not Thrift`);
    this.start = start;
  }
}

const VERSION = Buffer.of(0x80, 1, 0);
const STOP = 0;
/** Hive's own structs are nested less than 10 deep, so a deeper reply is not valid. */
const DEPTH_MAX = 64;
/** Limits the memory for a reply, since a value of one byte becomes an object of about 150. */
const VALUES_MAX = 5_000_000;
const WIDTHS = new Map<number, number>([
  [TYPE.bool, 1],
  [TYPE.byte, 1],
  [TYPE.i16, 2],
  [TYPE.i32, 4],
  [TYPE.i64, 8],
  [TYPE.double, 8],
  [TYPE.uuid, 16],
]);

/** Puts the length before `bytes`. */
export function encodeFrame(bytes: Buffer): Buffer {
  return Buffer.concat([encodeInteger(bytes.length, 4), bytes]);
}

export function encodeMessage({ type, method, sequence, fields }: Message): Buffer {
  const name = encodeFrame(Buffer.from(method));
  const chunks = [VERSION, Buffer.of(type), name, encodeInteger(sequence, 4)];
  appendValue(chunks, struct(fields));
  return Buffer.concat(chunks);
}

function appendValue(chunks: Buffer[], value: Value): void {
  switch (value.kind) {
    case 'scalar':
      chunks.push(value.type === TYPE.string ? encodeFrame(value.bytes) : value.bytes);
      break;
    case 'struct':
      for (const [id, field] of Object.entries(value.fields)) {
        chunks.push(Buffer.of(field.type), encodeInteger(Number(id), 2));
        appendValue(chunks, field);
      }
      chunks.push(Buffer.of(STOP));
      break;
    case 'list':
      chunks.push(Buffer.of(value.itemType), encodeInteger(value.items.length, 4));
      for (const item of value.items) appendValue(chunks, item);
      break;
    case 'map':
      chunks.push(
        Buffer.of(value.keyType, value.valueType),
        encodeInteger(value.entries.length, 4),
      );
      for (const item of value.entries.flat()) appendValue(chunks, item);
  }
}

/** @throws `MalformedReply` */
export async function readMessage(reader: ByteReader): Promise<Message> {
  const decoding = new Decoder(reader).decodeMessage();
  let step = decoding.next();
  while (step.done !== true) step = decoding.next(await reader.read(step.value));
  return step.value;
}

/**
 * Yields a number of bytes that have not yet arrived, and is resumed with them. This avoids a
 * promise for each value.
 */
type Decoding<T> = Generator<number, T, Buffer>;

class Decoder {
  readonly #reader: ByteReader;
  #byteCount = 0;
  #valueCount = 0;

  constructor(reader: ByteReader) {
    this.#reader = reader;
  }

  *decodeMessage(): Decoding<Message> {
    const version = yield* this.#take(VERSION.length);
    if (!version.equals(VERSION)) throw new NotThrift(version);
    const type = yield* this.#takeByte();
    const method = (yield* this.#takeString()).toString();
    const sequence = (yield* this.#take(4)).readInt32BE();
    return { type, method, sequence, fields: yield* this.#decodeFields(0) };
  }

  *#decodeValue(type: number, depth: number): Decoding<Value> {
    if (depth > DEPTH_MAX) throw new MalformedReply('it is nested too deeply');
    switch (type) {
      case TYPE.string:
        return { kind: 'scalar', type, bytes: yield* this.#takeString() };
      case TYPE.struct:
        return struct(yield* this.#decodeFields(depth + 1));
      case TYPE.list:
      case TYPE.set:
        return yield* this.#decodeList(type, depth + 1);
      case TYPE.map:
        return yield* this.#decodeMap(depth + 1);
      default: {
        const width = WIDTHS.get(type);
        if (width === undefined) throw new MalformedReply(`it has the unknown type ${type}`);
        return { kind: 'scalar', type, bytes: yield* this.#take(width) };
      }
    }
  }

  *#decodeFields(depth: number): Decoding<Fields> {
    const fields: Record<number, Value> = {};
    for (;;) {
      const type = yield* this.#takeByte();
      if (type === STOP) return fields;
      this.#countValues(1);
      const id = (yield* this.#take(2)).readInt16BE();
      fields[id] = yield* this.#decodeValue(type, depth);
    }
  }

  *#decodeList(type: number, depth: number): Decoding<Value> {
    const itemType = yield* this.#takeByte();
    const length = decodeLength(yield* this.#take(4));
    this.#countValues(length);
    const items: Value[] = [];
    while (items.length < length) items.push(yield* this.#decodeValue(itemType, depth));
    return { kind: 'list', type, itemType, items };
  }

  *#decodeMap(depth: number): Decoding<Value> {
    const keyType = yield* this.#takeByte();
    const valueType = yield* this.#takeByte();
    const length = decodeLength(yield* this.#take(4));
    this.#countValues(2 * length);
    const entries: [Value, Value][] = [];
    while (entries.length < length) {
      const key = yield* this.#decodeValue(keyType, depth);
      entries.push([key, yield* this.#decodeValue(valueType, depth)]);
    }
    return { kind: 'map', type: TYPE.map, keyType, valueType, entries };
  }

  /** Counts values when they are announced, so that a long list is refused before it is read. */
  #countValues(count: number): void {
    this.#valueCount += count;
    if (this.#valueCount > VALUES_MAX)
      throw new OversizedReply(`${formatCount(VALUES_MAX)} values`);
  }

  *#takeString(): Decoding<Buffer> {
    return yield* this.#take(decodeLength(yield* this.#take(4)));
  }

  *#takeByte(): Decoding<number> {
    return (yield* this.#take(1)).readUInt8();
  }

  *#take(length: number): Decoding<Buffer> {
    this.#byteCount += length;
    assertReplyBytes(this.#byteCount);
    return this.#reader.tryRead(length) ?? (yield length);
  }
}
