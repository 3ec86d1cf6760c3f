// Converts between the schema of a Delta Lake table, which is Spark's JSON, and columns.
import { assert, type TableColumn } from '@lisping/core';
import { byTypeName, type LakeScalarName } from '@lisping/core/formats/tables';
import * as v from 'valibot';
import { corruptError, unsupportedError } from '../errors.ts';
import {
  Count,
  mapOf,
  parseJsonAs,
  stringifyExactJson,
  validate,
  type Schema,
} from '../metadata/json.ts';
import { assertWithinLimits } from '../metadata/limits.ts';
import { logDirectoryOf, type Snapshot } from './log.ts';

/** Delta Lake's name for each scalar type of a schema. A decimal has the same name in both. */
const DELTA_NAMES = byTypeName<LakeScalarName, string>({
  string: 'string',
  boolean: 'boolean',
  bigint: 'long',
  int32: 'integer',
  number: 'double',
  float32: 'float',
  bytes: 'binary',
  day: 'date',
  timestamp: 'timestamp',
  datetime: 'timestamp_ntz',
});
const SCHEMA_NAMES = new Map([...DELTA_NAMES].map(([own, delta]) => [delta, own]));

export type SparkType = string | StructType | ArrayType | MapType;

interface StructType {
  readonly type: 'struct';
  readonly fields: readonly SparkField[];
}

interface ArrayType {
  readonly type: 'array';
  readonly elementType: SparkType;
  readonly containsNull: boolean;
}

interface MapType {
  readonly type: 'map';
  readonly keyType: SparkType;
  readonly valueType: SparkType;
  readonly valueContainsNull: boolean;
}

interface SparkField {
  readonly name: string;
  readonly type: SparkType;
  readonly nullable: boolean;
  readonly metadata: ReadonlyMap<string, unknown>;
}

const Type: Schema<SparkType> = v.lazy((input) =>
  typeof input === 'string' ? v.string() : Nested,
);
const Struct = v.object({
  type: v.literal('struct'),
  fields: v.array(
    v.object({
      name: v.string(),
      type: Type,
      nullable: v.boolean(),
      metadata: v.nullish(mapOf(v.unknown()), {}),
    }),
  ),
});
const Nested = v.variant('type', [
  Struct,
  v.object({ type: v.literal('array'), elementType: Type, containsNull: v.boolean() }),
  v.object({
    type: v.literal('map'),
    keyType: Type,
    valueType: Type,
    valueContainsNull: v.boolean(),
  }),
]);

/** Parses the JSON of a schema. @throws `LISPING_E_TABLE_FORMAT` that names `file`. */
export function parseSparkFields(json: string, file: string): readonly SparkField[] {
  return parseJsonAs(Struct, json, file).fields;
}

/**
 * How a table finds its columns in a file: by their names, by names that never change, or by field
 * ids.
 */
type ColumnMapping = 'none' | 'name' | 'id';

interface DeltaSchema {
  /**
   * The columns. Each has one entry in `storedNames`: the name that the log uses in partitions and
   * statistics.
   */
  readonly columns: readonly TableColumn[];
  readonly partitionColumns: readonly TableColumn[];
  readonly mapping: ColumnMapping;
  /** The keys in the metadata of all fields. Some of them set rules for writers. */
  readonly annotations: ReadonlySet<string>;
}

/** @throws `LISPING_E_TABLE_FORMAT` or `LISPING_E_LIMIT`. */
export function parseSchema(snapshot: Snapshot): DeltaSchema {
  const file = logDirectoryOf(snapshot.root);
  const mapping = columnMappingOf(snapshot);
  const annotations = new Set<string>();
  const convertField = ({ name, type, nullable, metadata }: SparkField): TableColumn => {
    for (const key of metadata.keys()) annotations.add(key);
    const stored =
      mapping === 'none'
        ? name
        : validate(v.string(), metadata.get('delta.columnMapping.physicalName'), file);
    const id =
      mapping === 'id' ? validate(Count, metadata.get('delta.columnMapping.id'), file) : undefined;
    return {
      ...convert(name, type, nullable),
      storedNames: [stored],
      ...(id !== undefined && { id }),
    };
  };
  const convert = (name: string, type: SparkType, isNullable: boolean): TableColumn => {
    if (typeof type === 'string') return { name, isNullable, type: scalarTypeOf(type) };
    if (type.type === 'struct')
      return { name, isNullable, type: 'struct', children: type.fields.map(convertField) };
    if (type.type === 'array')
      return {
        name,
        isNullable,
        type: 'list',
        children: [convert('element', type.elementType, type.containsNull)],
      };
    const children = [
      convert('key', type.keyType, false),
      convert('value', type.valueType, type.valueContainsNull),
    ];
    return { name, isNullable, type: 'map', children };
  };
  const columns = parseSparkFields(snapshot.metadata.schemaString, file).map(convertField);
  assertWithinLimits(columns, file);
  const partitionColumns = snapshot.metadata.partitionColumns.map((wanted) => {
    const column = columns.find(({ name }) => name.toLowerCase() === wanted.toLowerCase());
    if (column === undefined)
      throw corruptError(file, `its schema lacks the partition column "${wanted}"`);
    return column;
  });
  return { columns, partitionColumns, mapping, annotations };
}

function scalarTypeOf(name: string): string {
  return SCHEMA_NAMES.get(name) ?? name.replaceAll(' ', '');
}

function columnMappingOf({ root, metadata, protocol }: Snapshot): ColumnMapping {
  const mode = metadata.configuration.get('delta.columnMapping.mode')?.toLowerCase() ?? 'none';
  if (mode === 'none') return mode;
  if (mode !== 'name' && mode !== 'id')
    throw unsupportedError(root, 'read', `the column mapping "${mode}"`);
  if (protocol.minReaderVersion === 2 || protocol.readerFeatures?.includes('columnMapping'))
    return mode;
  // The table sets a mapping mode, but its protocol lacks the feature. Other readers disagree on
  // whether the mapping then applies, so we do not guess.
  throw unsupportedError(root, 'read', 'a column mapping that its protocol does not enable');
}

/** Returns the `schemaString` of a new table. */
export function formatSchema(columns: readonly TableColumn[]): string {
  return stringifyExactJson(formatStruct(columns));
}

/**
 * Returns the table's `schemaString` with the fields of `written` that it lacks, or null if it
 * lacks none.
 */
export function extendSchema(
  { root, metadata }: Snapshot,
  written: readonly TableColumn[],
): string | null {
  const struct = parseJsonAs(Struct, metadata.schemaString, logDirectoryOf(root));
  const extended = stringifyExactJson(extendType(struct, written));
  return extended === stringifyExactJson(struct) ? null : extended;
}

/**
 * Adds to a nested type the struct fields that it lacks, at any depth. `written` are the children
 * of the same type in the program's output. Existing fields keep their comments and other metadata.
 */
function extendType(type: SparkType, written: readonly TableColumn[] = []): SparkType {
  if (typeof type === 'string') return type;
  const extendPart = (name: string, part: SparkType): SparkType =>
    extendType(part, written.find((column) => column.name === name)?.children);
  if (type.type === 'array')
    return { ...type, elementType: extendPart('element', type.elementType) };
  if (type.type === 'map') return { ...type, valueType: extendPart('value', type.valueType) };
  const old = type.fields.map((field) => ({ ...field, type: extendPart(field.name, field.type) }));
  const added = written.filter(({ name }) => old.every((field) => field.name !== name));
  return { ...type, fields: [...old, ...formatStruct(added).fields] };
}

function formatStruct(columns: readonly TableColumn[]): StructType {
  const fields = columns.map((column) => ({
    name: column.name,
    type: formatType(column),
    nullable: column.isNullable,
    metadata: new Map(),
  }));
  return { type: 'struct', fields };
}

function formatType({ type, children }: TableColumn): SparkType {
  if (children === undefined) return DELTA_NAMES.get(type) ?? type;
  if (type === 'struct') return formatStruct(children);
  const [first, second] = children;
  assert(first !== undefined, 'a list has an item, and a map has a key');
  if (second === undefined)
    return { type: 'array', elementType: formatType(first), containsNull: first.isNullable };
  return {
    type: 'map',
    keyType: formatType(first),
    valueType: formatType(second),
    valueContainsNull: second.isNullable,
  };
}
