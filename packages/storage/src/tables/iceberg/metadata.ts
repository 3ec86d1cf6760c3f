// The metadata file of an Iceberg table, in the format versions 1 to 3 of
// https://iceberg.apache.org/spec.
import { gunzipSync } from 'node:zlib';
import { errorCode, errorMessage } from '@lisping/core';
import * as v from 'valibot';
import { corruptError, unsupportedError } from '../errors.ts';
import { JSON_BYTES_MAX, tooLargeError } from '../metadata/budget.ts';
import { readBytes, type ReadableFiles } from '../metadata/files.ts';
import { Count, Long, mapOf, parseJsonAs, Time, validate, type Parsed } from '../metadata/json.ts';
import { assertShallowJson } from '../metadata/limits.ts';
import { SchemaJson, type IcebergSchema } from './schema.ts';

const FORMAT_VERSION_MAX = 3;
/** The id of the first partition field. In format version 1, the others follow it by default. */
export const FIRST_PARTITION_FIELD_ID = 1000;
export const MAIN_BRANCH = 'main';
const NO_SNAPSHOT = -1n;
const GZIP_START = 0x1f;

export interface Metadata {
  /** The file or the name in a catalog from which the metadata was read. */
  readonly source: string;
  readonly formatVersion: number;
  readonly uuid: string | undefined;
  /** The URL of the table's directory. */
  readonly location: string;
  readonly lastSequenceNumber: bigint;
  /** The greatest field id that any schema has had. */
  readonly lastColumnId: number | undefined;
  readonly currentSchemaId: number;
  readonly schemas: ReadonlyMap<number, IcebergSchema>;
  readonly defaultSpecId: number;
  /** The partition specs, by id. */
  readonly specs: ReadonlyMap<number, readonly SpecField[]>;
  readonly properties: ReadonlyMap<string, string>;
  readonly currentSnapshotId: bigint | null;
  readonly snapshots: readonly Snapshot[];
  /**
   * Says when each snapshot became current, from the oldest. A snapshot that was restored occurs
   * again.
   */
  readonly snapshotLog: readonly Parsed<typeof SnapshotLogEntry>[];
  /** When the metadata was written, in milliseconds since 1970. */
  readonly lastUpdatedMs: number;
  /**
   * The metadata files that came before this one, from the oldest. Writers list the last 100 by
   * default.
   */
  readonly metadataLog: readonly Parsed<typeof MetadataLogEntry>[];
  /** The branches and tags, by name. */
  readonly refs: ReadonlyMap<string, Parsed<typeof SnapshotRef>>;
}

/**
 * One field of a partition spec: a transform, such as `identity` or `month`, of a source column.
 */
export interface SpecField {
  readonly name: string;
  readonly transform: string;
  /** The field id of the source column. Absent for a transform of several columns. */
  readonly 'source-id'?: number | undefined;
  readonly 'field-id': number;
}

const Snapshot = v.object({
  'snapshot-id': Long,
  'parent-snapshot-id': v.nullish(Long),
  /** Grows with each commit. It is always 0 in format version 1. */
  'sequence-number': v.nullish(Long, 0),
  // Without a time, a snapshot can still be read, and never counts as old.
  'timestamp-ms': v.nullish(Time, Date.now),
  summary: v.nullish(mapOf(v.unknown()), {}),
  /**
   * The URL of the file that lists the snapshot's manifests. Only the earliest writers have omitted
   * it.
   */
  'manifest-list': v.nullish(v.string()),
  'schema-id': v.nullish(Count),
});
export type Snapshot = Parsed<typeof Snapshot>;

/**
 * A branch or a tag: a name for a snapshot, with optional settings for how long snapshots are kept.
 */
const SnapshotRef = v.object({
  'snapshot-id': Long,
  type: v.picklist(['branch', 'tag']),
  'min-snapshots-to-keep': v.nullish(Long),
  'max-snapshot-age-ms': v.nullish(Long),
  'max-ref-age-ms': v.nullish(Long),
});

const SnapshotLogEntry = v.object({ 'snapshot-id': Long, 'timestamp-ms': Time });
const MetadataLogEntry = v.object({ 'metadata-file': v.string(), 'timestamp-ms': Time });

const SpecFields = v.pipe(
  v.array(
    v.object({
      name: v.string(),
      transform: v.string(),
      'source-id': v.optional(Count),
      'field-id': v.optional(Count),
    }),
  ),
  v.transform((fields) =>
    fields.map((field, at): SpecField => ({
      ...field,
      'field-id': field['field-id'] ?? FIRST_PARTITION_FIELD_ID + at,
    })),
  ),
);

const Header = v.looseObject({
  'format-version': Count,
  'encryption-keys': v.nullish(v.array(v.unknown()), []),
});

const MetadataJson = v.object({
  'table-uuid': v.nullish(v.string()),
  location: v.string(),
  'last-sequence-number': v.nullish(Long, 0),
  'current-schema-id': v.nullish(Count),
  schemas: v.nullish(v.array(SchemaJson)),
  schema: v.nullish(SchemaJson),
  'default-spec-id': v.nullish(Count, 0),
  'partition-specs': v.nullish(v.array(v.object({ 'spec-id': Count, fields: SpecFields }))),
  'partition-spec': v.nullish(SpecFields, []),
  properties: v.nullish(mapOf(v.string()), {}),
  'current-snapshot-id': v.nullish(Long, NO_SNAPSHOT),
  snapshots: v.nullish(v.array(Snapshot), []),
  'snapshot-log': v.nullish(v.array(SnapshotLogEntry), []),
  'last-updated-ms': v.nullish(Time, 0),
  'metadata-log': v.nullish(v.array(MetadataLogEntry), []),
  'last-column-id': v.optional(Count),
  refs: v.nullish(mapOf(SnapshotRef), {}),
});

/**
 * Reads a metadata file, which may be compressed.
 *
 * @throws `LISPING_E_TABLE_FORMAT` or `LISPING_E_INPUT_MISSING`.
 */
export async function readMetadata(
  files: Omit<ReadableFiles, 'list'>,
  location: string,
): Promise<Metadata> {
  let bytes = await readBytes(files, location);
  try {
    if (bytes[0] === GZIP_START) bytes = gunzipSync(bytes, { maxOutputLength: JSON_BYTES_MAX });
  } catch (error) {
    if (errorCode(error) === 'ERR_BUFFER_TOO_LARGE') throw tooLargeError(location, JSON_BYTES_MAX);
    throw corruptError(location, errorMessage(error), error);
  }
  return parseMetadata(parseJsonAs(v.unknown(), bytes.toString(), location), location);
}

/**
 * Validates the result of `parseExactJson`. Format version 1 may have only one schema and one
 * partition spec.
 */
export function parseMetadata(value: unknown, source: string): Metadata {
  assertShallowJson(value, source);
  const { 'format-version': formatVersion, 'encryption-keys': keys } = validate(
    Header,
    value,
    source,
  );
  if (formatVersion > FORMAT_VERSION_MAX)
    throw unsupportedError(source, 'read', `format version ${formatVersion}`);
  if (keys.length > 0) throw unsupportedError(source, 'read', 'encrypted files');
  const json = validate(MetadataJson, value, source);
  const schemas = json.schemas ?? (json.schema ? [json.schema] : []);
  const specs = json['partition-specs'] ?? [
    { 'spec-id': json['default-spec-id'], fields: json['partition-spec'] },
  ];
  const current = json['current-snapshot-id'];
  return {
    source,
    formatVersion,
    uuid: json['table-uuid'] ?? undefined,
    location: json.location.replace(/(?<!\/)\/+$/, ''),
    lastSequenceNumber: json['last-sequence-number'],
    currentSchemaId: json['current-schema-id'] ?? json.schema?.['schema-id'] ?? 0,
    schemas: new Map(schemas.map((schema) => [schema['schema-id'], schema])),
    defaultSpecId: json['default-spec-id'],
    specs: new Map(specs.map((spec) => [spec['spec-id'], spec.fields])),
    properties: json.properties,
    currentSnapshotId: current === NO_SNAPSHOT ? null : current,
    snapshots: json.snapshots,
    snapshotLog: json['snapshot-log'],
    lastUpdatedMs: json['last-updated-ms'],
    metadataLog: json['metadata-log'],
    lastColumnId: json['last-column-id'],
    refs: json.refs,
  };
}

/** @throws `LISPING_E_TABLE_FORMAT` if the metadata lacks the schema. */
export function schemaOf({ schemas, source }: Metadata, id: number): IcebergSchema {
  const schema = schemas.get(id);
  if (schema === undefined) throw corruptError(source, `it has no schema ${id}`);
  return schema;
}

/** @throws `LISPING_E_TABLE_FORMAT` if the metadata lacks the partition spec. */
export function specOf({ specs, source }: Metadata, id: number): readonly SpecField[] {
  const spec = specs.get(id);
  if (spec === undefined) throw corruptError(source, `it has no partition spec ${id}`);
  return spec;
}

/**
 * Returns a snapshot and its ancestors, from the newest. The list ends before the first ancestor
 * that has expired.
 */
export function lineageOf({ snapshots }: Metadata, id: bigint | null): Snapshot[] {
  const unvisited = new Map<unknown, Snapshot>(
    snapshots.map((each) => [each['snapshot-id'], each]),
  );
  const lineage: Snapshot[] = [];
  for (
    let next = unvisited.get(id);
    next !== undefined;
    next = unvisited.get(next['parent-snapshot-id'])
  ) {
    unvisited.delete(next['snapshot-id']); // corrupt metadata may have a cycle
    lineage.push(next);
  }
  return lineage;
}
