// Writes the Avro input of `types.ts` with avsc, since Lisping only reads that format.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import avsc from 'avsc';

const BIGINT = avsc.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(BigInt(value)).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: () => true,
  compare: (a: bigint, b: bigint) => Math.sign(Number(a - b)),
});

const microsecondsOf = (text: string): number => 1000 * Date.parse(`${text.slice(0, 23)}Z`);

function decimalType(precision: number, scale: number) {
  const encode = (value: { toFixed(digits: number): string }): Buffer => {
    const hex = BigInt(value.toFixed(scale).replace('.', '')).toString(16);
    return Buffer.from(hex.padStart(precision > 18 ? 32 : 12, '0'), 'hex');
  };
  return [{ type: 'bytes', logicalType: 'decimal', precision, scale }, encode] as const;
}

/**
 * The Avro schema for each type of the benchmark, and the conversion of its values if they need
 * one.
 */
const AVRO_TYPES: Record<string, readonly [schema: unknown, encode?: (value: never) => unknown]> = {
  string: ['string'],
  boolean: ['boolean'],
  int32: ['int'],
  int: ['long'],
  bigint: ['long'],
  float32: ['float'],
  number: ['double'],
  'decimal(12,2)': decimalType(12, 2),
  'decimal(38,10)': decimalType(38, 10),
  day: [{ type: 'int', logicalType: 'date' }, (text: string) => Date.parse(text) / 86_400_000],
  date: [{ type: 'long', logicalType: 'timestamp-millis' }, Number],
  timestamp: [{ type: 'long', logicalType: 'timestamp-micros' }, microsecondsOf],
  datetime: [{ type: 'long', logicalType: 'local-timestamp-micros' }, microsecondsOf],
  bytes: ['bytes', (bytes: Uint8Array) => Buffer.from(bytes)],
  struct: [
    { type: 'record', name: 'point', fields: ['x', 'y'].map((name) => ({ name, type: 'long' })) },
  ],
  list: [{ type: 'array', items: 'long' }],
  map: [{ type: 'map', values: 'long' }, Object.fromEntries],
};

export function avroFile(typeName: string, rows: readonly { value: unknown }[]): Promise<Buffer> {
  const [type, encode = (value) => value] = AVRO_TYPES[typeName]!;
  const schema = { type: 'record', name: 'row', fields: [{ name: 'value', type }] } as avsc.Schema;
  // A compiled type would leave the logical types out of the file's header.
  const written =
    typeName === 'bigint' ? avsc.Type.forSchema(schema, { registry: { long: BIGINT } }) : schema;
  const records = rows.map(({ value }) => ({ value: encode(value as never) }));
  return buffer(Readable.from(records).pipe(new avsc.streams.BlockEncoder(written)));
}
