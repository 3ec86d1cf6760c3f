// Gives Avro values the meaning of their logical types, with the same results as for Parquet.
import { decimalOf, exactly, nanoseconds, widened, type Describe } from '../binary/description.ts';
import { dateOf, decimalText, localTimeText, timestampText } from '../types/exact-values.ts';
import type { AdjustTime } from '../legacy-time/file-calendar.ts';
import { adjustDay, adjustFineTime, type TimeKind } from '../legacy-time/stored-time.ts';
import type { Field } from '../types/column-type.ts';
import { DAY_MS } from '../types/time-text.ts';
import { skipperOf, type AvroType } from './types.ts';

const SCALE_MAX = 1000;

/**
 * Returns `base` with the conversion that its schema's `logicalType` asks for, such as from an int
 * to a Date for `date`. As the specification requires, an unknown or invalid logical type is
 * ignored.
 */
export function logicalType(base: AvroType, schema: Readonly<Record<string, unknown>>): AvroType {
  const { type, logicalType: name, precision, scale = 0, size } = schema;
  if (typeof type !== 'string' || typeof name !== 'string') return base;
  const isLocal = name.startsWith('local-');
  const timeType = isLocal ? 'datetime' : 'timestamp';
  /** The parameter of `convert` has the underlying type. */
  const withConversion = (describe: Describe, convert: (value: never) => unknown): AvroType => ({
    name: base.name,
    read: (decoder) => convert(base.read(decoder) as never),
    skip: skipperOf(base),
    extent: base.extent,
    describe,
  });
  /**
   * Like `withConversion`, for a day or a time. `shift` applies an adjustment to its underlying
   * value.
   */
  const asTime = <T>(
    kind: TimeKind,
    describe: Describe,
    convert: (value: T, declared?: Field) => unknown,
    shift: (value: T, adjust: AdjustTime) => T,
  ): AvroType => ({
    ...withConversion(describe, convert),
    adapt(declared, { timeRule, times }) {
      // A local time is newer than the hybrid calendar.
      const calendar = isLocal ? 'gregorian' : times.calendar;
      const adjust = timeRule({ ...times, calendar, kind }, declared);
      const convertAdjusted = (value: T): unknown =>
        convert(adjust ? shift(value, adjust) : value, declared);
      return withConversion(describe, convertAdjusted).read;
    },
  });
  const asTimestamp = (
    describe: Describe,
    perMillisecond: bigint,
    convert: (time: bigint, declared?: Field) => unknown,
  ): AvroType =>
    asTime(isLocal ? 'local' : 'instant', describe, convert, (time, adjust) =>
      adjustFineTime(time, perMillisecond, adjust),
    );
  const createPrinter =
    (digits: 6 | 9) =>
    (time: bigint, declared?: Field): string =>
      isLocal && declared?.type.name === 'string'
        ? localTimeText(time, digits)
        : timestampText(time, digits);
  switch (`${type} ${name.replace(/^local-/, '')}`) {
    case 'bytes decimal':
    case 'fixed decimal':
      if (!Number.isInteger(scale) || Number(scale) < 0 || Number(scale) > SCALE_MAX) return base;
      return withConversion(decimalOf(Number(precision), Number(scale)), (bytes: Uint8Array) =>
        decimalText(bytes, Number(scale)),
      );
    case 'fixed uuid':
      return size === 16 ? withConversion(widened('uuid', 'string'), uuidText) : base;
    case 'int date':
      return asTime('day', exactly('day'), (days: number) => dateOf(days * DAY_MS), adjustDay);
    case 'long timestamp-millis':
      return asTimestamp(isLocal ? widened(name, timeType) : exactly('date'), 1n, (time) =>
        dateOf(Number(time)),
      );
    case 'long timestamp-micros':
      return asTimestamp(exactly(timeType), 1000n, createPrinter(6));
    case 'long timestamp-nanos':
      return asTimestamp(nanoseconds(name, timeType), 1_000_000n, createPrinter(9));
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
