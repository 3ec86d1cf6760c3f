// Gives Avro values the meaning of their logical types, with the same results as for Parquet.
import { decimalOf, exactly, nanoseconds, widened, type Describe } from '../binary/description.ts';
import { dateOf, decimalText, timestampText } from '../binary/exact-values.ts';
import { DAY_MS } from '../types/time-text.ts';
import type { AvroType } from './types.ts';

const SCALE_MAX = 1000;

/**
 * Returns `base` with the conversion that its schema's `logicalType` asks for, such as from an int to a Date for
 * `date`. As the specification requires, an unknown or invalid logical type is ignored.
 */
export function logicalType(base: AvroType, schema: Readonly<Record<string, unknown>>): AvroType {
  const { type, logicalType: name, precision, scale = 0, size } = schema;
  const isLocal = String(name).startsWith('local-');
  const fine = isLocal ? 'datetime' : 'timestamp';
  /** The parameter of `convert` has the underlying type. */
  const as = (describe: Describe, convert: (value: never) => unknown): AvroType => ({
    name: base.name,
    read: (decoder) => convert(base.read(decoder) as never),
    skip: base.skip ?? base.read,
    describe,
  });
  switch (`${String(type)} ${String(name).replace(/^local-/, '')}`) {
    case 'bytes decimal':
    case 'fixed decimal':
      if (!Number.isInteger(scale) || Number(scale) < 0 || Number(scale) > SCALE_MAX) return base;
      return as(decimalOf(Number(precision), Number(scale)), (bytes: Uint8Array) =>
        decimalText(bytes, Number(scale)),
      );
    case 'fixed uuid':
      return size === 16 ? as(widened('uuid', 'string'), uuidText) : base;
    case 'int date':
      return as(exactly('day'), (days: number) => dateOf(days * DAY_MS));
    case 'long timestamp-millis':
      return as(isLocal ? widened(String(name), fine) : exactly('date'), (time: bigint) =>
        dateOf(Number(time)),
      );
    case 'long timestamp-micros':
      return as(exactly(fine), (time: bigint) => timestampText(time, 6));
    case 'long timestamp-nanos':
      return as(nanoseconds(String(name), fine), (time: bigint) => timestampText(time, 9));
    case 'string uuid':
      return { ...base, describe: widened('uuid', 'string') };
    case 'int time-millis':
      return { ...base, describe: widened('time-millis', 'int32') };
    case 'long time-micros':
      return { ...base, describe: widened('time-micros', 'int') };
    default:
      return base;
  }
}

function uuidText(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('hex')
    .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
