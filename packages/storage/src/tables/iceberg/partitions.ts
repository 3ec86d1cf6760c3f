// Converts the partition values of an Iceberg table between the Avro of its manifests and the text
// that Lisping uses. For example, a table partitioned by `month(at)` stores March 2026 as 674, the
// months since 1970. Its text is `2026-03`.
import { assert, isDate, type PartitionTransform, type TableColumn } from '@lisping/core';
import {
  byTypeName,
  convertValue,
  parseScalar,
  periodOf,
  type LakeScalarName,
} from '@lisping/core/formats/tables';
import type { PartitionValues } from '../lake-table.ts';
import { specOf, type Metadata } from './metadata.ts';

type Period = Exclude<PartitionTransform, 'identity'>;

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const EPOCH_YEAR = 1970;

/**
 * Converts between the start of a period and its ordinal, which Iceberg stores: the number of
 * periods since 1970.
 */
const PERIODS: Readonly<
  Record<Period, { start(ordinal: number): number; ordinal(start: Date): number }>
> = {
  year: {
    start: (years) => Date.UTC(EPOCH_YEAR, 12 * years),
    ordinal: (start) => start.getUTCFullYear() - EPOCH_YEAR,
  },
  month: {
    start: (months) => Date.UTC(EPOCH_YEAR, months),
    ordinal: (start) => 12 * (start.getUTCFullYear() - EPOCH_YEAR) + start.getUTCMonth(),
  },
  day: { start: (days) => days * DAY_MS, ordinal: (start) => start.getTime() / DAY_MS },
  hour: { start: (hours) => hours * HOUR_MS, ordinal: (start) => start.getTime() / HOUR_MS },
};

/** A field of a partition spec, with the column that it is computed from. */
export interface Level {
  readonly name: string;
  readonly id: number;
  readonly transform: string;
  /** Absent if the source is a nested field, or has been dropped. */
  readonly column: TableColumn | undefined;
}

/** A partition's value as Avro stores it. */
export type StoredValue = boolean | number | bigint | string | Uint8Array | null;

export function isPeriod(transform: string): transform is Period {
  return Object.hasOwn(PERIODS, transform);
}

export function levelsOf(
  metadata: Metadata,
  specId: number,
  columns: readonly TableColumn[],
): Level[] {
  return specOf(metadata, specId).map(
    ({ name, transform, 'field-id': id, 'source-id': source }) => ({
      name,
      id,
      transform,
      column: columns.find((column) => column.id === source),
    }),
  );
}

/** Returns the text of a value that the Avro reader has given. */
export function partitionText({ transform, column }: Level, value: unknown): string | null {
  if (value === null) return null;
  if (isPeriod(transform)) {
    // Writers disagree on whether a day is an `int` or a `date`.
    const start = isDate(value) ? value : new Date(PERIODS[transform].start(Number(value)));
    return Number.isNaN(start.getTime())
      ? plainText(value)
      : periodOf(start.toISOString(), transform);
  }
  const text =
    transform === 'identity' && column !== undefined ? typedText(column.type, value) : undefined;
  return text ?? plainText(value);
}

/**
 * Returns the canonical text of a value, or undefined if Lisping lacks its type or the value does
 * not fit the type.
 */
function typedText(type: string, stored: unknown): string | undefined {
  const scalar = parseScalar(type, '')?.type;
  if (scalar === undefined) return undefined;
  const isDayNumber = type === 'day' && typeof stored === 'number';
  const value = convertValue(scalar, isDayNumber ? new Date(stored * DAY_MS) : stored);
  return value === undefined ? undefined : scalar.toText(value, '');
}

/**
 * Returns some text for any other value, such as a bucket's number. It only has to tell partitions
 * apart.
 */
function plainText(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  return isDate(value) ? value.toISOString() : String(value);
}

/** Reverses `partitionText` for each level. The levels must have a `storedTypeOf`. */
export function storedValues(levels: readonly Level[], texts: PartitionValues): StoredValue[] {
  return levels.map((level, at) => {
    const text = texts[at] ?? null;
    return text === null ? null : storedValue(level, text);
  });
}

function storedValue({ transform, column }: Level, text: string): StoredValue {
  if (isPeriod(transform)) {
    const [year = '', month = '01', day = '01', hour = '00'] = text.split('-');
    return PERIODS[transform].ordinal(new Date(`${year}-${month}-${day}T${hour}:00Z`));
  }
  if (transform.startsWith('bucket')) return Number(text);
  const scalar = parseScalar(column?.type ?? '', '')?.type;
  const value = scalar?.fromText(text);
  assert(scalar !== undefined && value !== undefined, 'a partition value fits its column');
  return scalar.parquet.store(value, '');
}

/** The type of a partition's values in Avro. */
export interface StoredType {
  readonly avro: 'boolean' | 'int' | 'long' | 'string';
  /** The annotation of the Avro type, if it has one. */
  readonly logical?: object;
}

const TIME = { logicalType: 'timestamp-micros' };
/**
 * How a manifest stores a value of each type. Null if Lisping cannot write a partition of that
 * type.
 */
export const STORED_TYPES: ReadonlyMap<string, StoredType> = byTypeName<LakeScalarName, StoredType>(
  {
    boolean: { avro: 'boolean' },
    int32: { avro: 'int' },
    bigint: { avro: 'long' },
    string: { avro: 'string' },
    day: { avro: 'int', logical: { logicalType: 'date' } },
    timestamp: { avro: 'long', logical: { ...TIME, 'adjust-to-utc': true } },
    datetime: { avro: 'long', logical: { ...TIME, 'adjust-to-utc': false } },
    number: null,
    float32: null,
    bytes: null,
  },
);

/**
 * Returns the type in which a manifest stores a level's values, or undefined if Lisping cannot
 * write that type. Lisping never computes `bucket` or `truncate` for a new file, but it copies such
 * values when it rewrites a manifest of an earlier partition spec.
 */
export function storedTypeOf({ transform, column }: Level): StoredType | undefined {
  if (transform === 'day') return STORED_TYPES.get('day');
  if (isPeriod(transform) || transform.startsWith('bucket')) return STORED_TYPES.get('int32');
  // A dropped level of format version 1 stays in the spec as `void`, and has only nulls.
  if (transform === 'void') return STORED_TYPES.get(column?.type ?? 'int32');
  const keepsType = transform === 'identity' || transform.startsWith('truncate');
  return keepsType ? STORED_TYPES.get(column?.type ?? '') : undefined;
}
