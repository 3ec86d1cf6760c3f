// Encodes the manifests and the manifest list of a new Iceberg snapshot, in format version 2. Both
// are Avro files. A manifest lists data files with their partitions and statistics, and the
// manifest list names a snapshot's manifests. The numbers in the schemas below are the field ids
// under "Manifests" and "Manifest Lists" in the specification.
import { assert } from '@lisping/core';
import { stringifyExactJson } from '../metadata/json.ts';
import type { NewFile } from '../lake-table.ts';
import { encodeAvroFile, type AvroField, type AvroType } from './avro-writer.ts';
import { CONTENT, STATUS, type ListedManifest, type ManifestEntry } from './manifests.ts';
import { schemaOf, specOf, type Metadata } from './metadata.ts';
import {
  STORED_TYPES,
  storedTypeOf,
  type Level,
  type StoredType,
  type StoredValue,
} from './partitions.ts';

type Status = keyof typeof STATUS;

/** A data file in a new manifest. */
export interface NewEntry extends Omit<ManifestEntry, 'data_file'> {
  readonly status: Status;
  /** The members of the file, apart from its partition. */
  readonly file: { readonly [member: string]: unknown; readonly record_count: number };
  readonly partition: readonly StoredValue[];
}

/** The snapshot that adds a manifest. */
export interface NewSnapshot {
  readonly id: bigint;
  readonly sequenceNumber: bigint;
}

const STATUSES: readonly Status[] = ['added', 'existing', 'deleted'];
const FORMAT_VERSION = { 'format-version': '2' };

function required(id: number, name: string, type: AvroType): AvroField {
  return { name, type, 'field-id': id };
}

function optional(id: number, name: string, type: AvroType): AvroField {
  return { name, type: ['null', type], default: null, 'field-id': id };
}

function record(name: string, fields: readonly AvroField[]): AvroType {
  return { type: 'record', name, fields };
}

function list(elementId: number, items: AvroType): AvroType {
  return { type: 'array', items, 'element-id': elementId };
}

/**
 * The Avro type of a statistic: a map from a column's id to a value. The value's own field id is
 * `keyId + 1`.
 */
function byFieldId(keyId: number, type: AvroType): AvroType {
  const fields = [required(keyId, 'key', 'int'), required(keyId + 1, 'value', type)];
  return { type: 'array', logicalType: 'map', items: record(`k${keyId}_v${keyId + 1}`, fields) };
}

const MANIFEST_FILE = record('manifest_file', [
  required(500, 'manifest_path', 'string'),
  required(501, 'manifest_length', 'long'),
  required(502, 'partition_spec_id', 'int'),
  required(517, 'content', 'int'),
  required(515, 'sequence_number', 'long'),
  required(516, 'min_sequence_number', 'long'),
  required(503, 'added_snapshot_id', 'long'),
  ...STATUSES.map((status, at) => required(504 + at, `${status}_files_count`, 'int')),
  ...STATUSES.map((status, at) => required(512 + at, `${status}_rows_count`, 'long')),
  optional(
    507,
    'partitions',
    list(
      508,
      record('r508', [
        required(509, 'contains_null', 'boolean'),
        optional(518, 'contains_nan', 'boolean'),
        optional(510, 'lower_bound', 'bytes'),
        optional(511, 'upper_bound', 'bytes'),
      ]),
    ),
  ),
]);

function entryType(partition: readonly AvroField[]): AvroType {
  const dataFile = record('r2', [
    required(134, 'content', 'int'),
    required(100, 'file_path', 'string'),
    required(101, 'file_format', 'string'),
    required(102, 'partition', record('r102', partition)),
    required(103, 'record_count', 'long'),
    required(104, 'file_size_in_bytes', 'long'),
    optional(108, 'column_sizes', byFieldId(117, 'long')),
    optional(109, 'value_counts', byFieldId(119, 'long')),
    optional(110, 'null_value_counts', byFieldId(121, 'long')),
    optional(137, 'nan_value_counts', byFieldId(138, 'long')),
    optional(125, 'lower_bounds', byFieldId(126, 'bytes')),
    optional(128, 'upper_bounds', byFieldId(129, 'bytes')),
    optional(131, 'key_metadata', 'bytes'),
    optional(132, 'split_offsets', list(133, 'long')),
    optional(140, 'sort_order_id', 'int'),
  ]);
  return record('manifest_entry', [
    required(0, 'status', 'int'),
    optional(1, 'snapshot_id', 'long'),
    optional(3, 'sequence_number', 'long'),
    optional(4, 'file_sequence_number', 'long'),
    required(2, 'data_file', dataFile),
  ]);
}

/** Returns the `file` of a `NewEntry` for a file that a run has written. */
export function describeNewFile(
  { size, rows, statistics }: NewFile,
  url: string,
): NewEntry['file'] {
  const boundsAt = (end: 'min' | 'max'): object[] =>
    statistics.flatMap(({ column: { id, type }, bounds }) => {
      const bound = bounds?.[end];
      if (bound === undefined) return [];
      const width = STORED_TYPES.get(type)?.avro === 'int' ? 'int' : 'long';
      const value = typeof bound === 'string' ? Buffer.from(bound) : boundBytes(width, bound);
      return { key: id, value };
    });
  return {
    content: CONTENT.data,
    file_path: url,
    file_format: 'PARQUET',
    record_count: rows,
    file_size_in_bytes: size,
    value_counts: statistics.map(({ column }) => ({ key: column.id, value: rows })),
    null_value_counts: statistics.map(({ column, nulls }) => ({ key: column.id, value: nulls })),
    lower_bounds: boundsAt('min'),
    upper_bounds: boundsAt('max'),
  };
}

/** A manifest of data files that share a partition spec. */
export interface NewManifest {
  readonly specId: number;
  readonly levels: readonly Level[];
  readonly entries: readonly NewEntry[];
}

export function encodeManifest(
  { specId, levels, entries }: NewManifest,
  metadata: Metadata,
): Buffer {
  // A partition field whose name is invalid in Avro gets another. That is safe, since readers find
  // fields by id.
  const names = levels.map(({ name, id }) => (/^[a-z_]\w*$/i.test(name) ? name : `_${id}`));
  const fields = levels.map((level, at) => {
    const { avro, logical } = typeOf(level);
    return optional(
      level.id,
      names[at] ?? '',
      logical === undefined ? avro : { type: avro, ...logical },
    );
  });
  const header = {
    ...FORMAT_VERSION,
    content: 'data',
    schema: stringifyExactJson(schemaOf(metadata, metadata.currentSchemaId)),
    'schema-id': String(metadata.currentSchemaId),
    'partition-spec': stringifyExactJson(specOf(metadata, specId)),
    'partition-spec-id': String(specId),
  };
  const records = entries.map(({ status, file, partition, ...numbers }) => ({
    ...numbers,
    status: STATUS[status],
    data_file: {
      ...file,
      partition: Object.fromEntries(names.map((name, at) => [name, partition[at]])),
    },
  }));
  return encodeAvroFile(entryType(fields), header, records);
}

/**
 * Returns the record of the manifest list for a new manifest, which has `length` bytes at `url`.
 */
export function listManifest(
  { specId, levels, entries }: NewManifest,
  { url, length }: { readonly url: string; readonly length: number },
  snapshot: NewSnapshot,
): ListedManifest {
  const counts = STATUSES.flatMap((status) => {
    const files = entries.filter((entry) => entry.status === status).map(({ file }) => file);
    const rows = files.reduce((sum, file) => sum + file.record_count, 0);
    return [
      [`${status}_files_count`, files.length] as const,
      [`${status}_rows_count`, rows] as const,
    ];
  });
  const live = entries
    .filter(({ status }) => status !== 'deleted')
    .map((entry) => entry.sequence_number);
  return {
    ...Object.fromEntries(counts),
    manifest_path: url,
    manifest_length: length,
    partition_spec_id: specId,
    content: CONTENT.data,
    added_snapshot_id: snapshot.id,
    sequence_number: snapshot.sequenceNumber,
    min_sequence_number: live.reduce(
      (least, each) => (each < least ? each : least),
      snapshot.sequenceNumber,
    ),
    partitions: levels.map((level, at) =>
      summarize(
        typeOf(level),
        entries.map(({ partition }) => partition[at] ?? null),
      ),
    ),
  };
}

export function encodeManifestList(
  manifests: readonly ListedManifest[],
  snapshot: NewSnapshot,
): Buffer {
  const header = {
    ...FORMAT_VERSION,
    'snapshot-id': String(snapshot.id),
    'sequence-number': String(snapshot.sequenceNumber),
  };
  // A record copied from an older writer's list may have `added_data_files_count` for
  // `added_files_count`, and so on.
  const records = manifests.map((listed) => ({
    ...Object.fromEntries(
      STATUSES.map((status) => [`${status}_files_count`, listed[`${status}_data_files_count`]]),
    ),
    ...listed,
  }));
  return encodeAvroFile(MANIFEST_FILE, header, records);
}

function typeOf(level: Level): StoredType {
  const type = storedTypeOf(level);
  assert(type !== undefined, 'the writer has checked the partition spec');
  return type;
}

/**
 * Returns the range of one level's values in a manifest, by which other readers skip the manifest.
 */
function summarize({ avro }: StoredType, values: readonly StoredValue[]): object {
  const compare = (a: NonNullable<StoredValue>, b: NonNullable<StoredValue>): number =>
    avro === 'string'
      ? Buffer.compare(boundBytes(avro, a), boundBytes(avro, b))
      : Number(a > b) - Number(a < b);
  const sorted = [...new Set(values)].filter((value) => value !== null).sort(compare);
  const [lower, upper] = [sorted[0], sorted.at(-1)].map((value) =>
    value === undefined ? null : boundBytes(avro, value),
  );
  return {
    contains_null: values.includes(null),
    contains_nan: false,
    lower_bound: lower,
    upper_bound: upper,
  };
}

/** Implements the "binary single-value serialization" of the specification. */
function boundBytes(type: StoredType['avro'], value: NonNullable<StoredValue>): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (typeof value === 'string') return Buffer.from(value);
  if (typeof value === 'boolean') return Uint8Array.of(Number(value));
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(BigInt(value));
  return type === 'int' ? bytes.subarray(0, 4) : bytes;
}
