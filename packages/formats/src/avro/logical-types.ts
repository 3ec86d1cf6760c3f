// Gives Avro values the meaning of their logical types, with the same results as for Parquet.
import { dateOf, decimalText, timestampText } from '../binary/exact-values.ts';
import type { AvroType } from './types.ts';

const DAY_MS = 86_400_000;
const SCALE_MAX = 1000;

/** As the specification requires, an unknown or invalid logical type is ignored. */
export function logicalType(base: AvroType, schema: Readonly<Record<string, unknown>>): AvroType {
  const { type, logicalType: name, scale = 0, size } = schema;
  /** The parameter of `convert` has the underlying type. */
  const as = (column: AvroType['column'], convert: (value: never) => unknown): AvroType => ({
    name: base.name,
    read: (decoder) => convert(base.read(decoder) as never),
    skip: base.skip ?? base.read,
    column,
  });
  switch (`${String(type)} ${String(name).replace(/^local-/, '')}`) {
    case 'bytes decimal':
    case 'fixed decimal':
      if (!Number.isInteger(scale) || Number(scale) < 0 || Number(scale) > SCALE_MAX) return base;
      return as('number', (bytes: Uint8Array) => decimalText(bytes, Number(scale)));
    case 'fixed uuid':
      return size === 16 ? as('string', uuidText) : base;
    case 'int date':
      return as('date', (days: number) => dateOf(days * DAY_MS));
    case 'long timestamp-millis':
      return as('date', (time: bigint) => dateOf(Number(time)));
    case 'long timestamp-micros':
      return as('date', (time: bigint) => timestampText(time, 6));
    case 'long timestamp-nanos':
      return as('date', (time: bigint) => timestampText(time, 9));
    default:
      return base;
  }
}

function uuidText(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('hex')
    .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
