// The Protocol Buffers in which ORC stores its metadata. The field numbers are those of
// orc_proto.proto in apache/orc-format. pbf decodes the wire format, but trusts lengths, so they
// are checked here.
import { assertWithin, LIMITS } from '../columnar/limits.ts';
import { pbf } from '../libraries.ts';

export const POSTSCRIPT = {
  footerLength: 1,
  compression: 2,
  chunkBytes: 3,
  version: 4,
  metadataLength: 5,
  writerVersion: 6,
  magic: 8000,
} as const;
export const FOOTER = {
  stripes: 3,
  types: 4,
  rows: 6,
  writer: 9,
  encryption: 10,
  calendar: 11,
} as const;
export const STRIPE = {
  start: 1,
  indexLength: 2,
  dataLength: 3,
  footerLength: 4,
  rows: 5,
} as const;
export const TYPE = { kind: 1, children: 2, fieldNames: 3, precision: 5, scale: 6 } as const;
export const STRIPE_FOOTER = { streams: 1, encodings: 2, zone: 3 } as const;
export const STREAM = { kind: 1, column: 2, length: 3 } as const;
export const ENCODING = { kind: 1, dictionarySize: 2 } as const;
export const METADATA = { stripes: 1 } as const;
export const STRIPE_STATISTICS = { columns: 1 } as const;
export const STATISTICS = {
  values: 1,
  integers: 2,
  strings: 4,
  dates: 7,
  times: 9,
  hasNull: 10,
} as const;
export const BOUNDS = { min: 1, max: 2 } as const;
export const UTC_BOUNDS = { min: 3, max: 4 } as const;

const WIRE_TYPE = { varint: 0, bytes: 2 } as const;
const CORRUPT = 'its metadata is corrupt';

/** A message whose fields are looked up by their numbers. */
export class Message {
  readonly #fields = new Map<number, (number | Uint8Array)[]>();

  constructor(bytes: Uint8Array) {
    const reader = new (pbf().PbfReader)(bytes);
    let count = 0;
    reader.readFields((field) => {
      assertWithin(LIMITS.orcFooterValues, ++count, 'its footer');
      const values = this.#valuesOf(field);
      if (reader.type === WIRE_TYPE.varint) values.push(reader.readVarint());
      if (reader.type === WIRE_TYPE.bytes) values.push(reader.readBytes());
      this.#fields.set(field, values);
    }, null);
    if (reader.pos !== bytes.length) throw new Error(CORRUPT);
  }

  has(field: number): boolean {
    return this.#fields.has(field);
  }

  /** Returns an unsigned integer, which is 0 if it is absent. */
  number(field: number): number {
    return this.numbers(field).at(-1) ?? 0;
  }

  /** Returns repeated integers, whether or not they are packed. */
  numbers(field: number): number[] {
    return this.#valuesOf(field).flatMap((value) =>
      typeof value === 'number' ? value : unpackNumbers(value),
    );
  }

  strings(field: number): string[] {
    return this.byteArrays(field).map((bytes) => Buffer.from(bytes).toString());
  }

  /** Yields repeated messages, parsing each only when it is reached. */
  *messages(field: number): Generator<Message, undefined> {
    for (const bytes of this.byteArrays(field)) yield new Message(bytes);
  }

  byteArrays(field: number): Uint8Array[] {
    const values = this.#valuesOf(field);
    if (values.every((value) => typeof value !== 'number')) return values;
    throw new Error(CORRUPT);
  }

  #valuesOf(field: number): (number | Uint8Array)[] {
    return this.#fields.get(field) ?? [];
  }
}

function unpackNumbers(bytes: Uint8Array): number[] {
  const reader = new (pbf().PbfReader)(bytes);
  const numbers: number[] = [];
  while (reader.pos < bytes.length)
    assertWithin(LIMITS.orcFooterValues, numbers.push(reader.readVarint()), 'its footer');
  return numbers;
}
