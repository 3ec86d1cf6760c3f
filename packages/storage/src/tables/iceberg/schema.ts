// Converts between the schema of an Iceberg table and columns.
import { assert, type TableColumn } from '@lisping/core';
import { byTypeName, type LakeScalarName } from '@lisping/core/formats/tables';
import * as v from 'valibot';
import { Count, type Schema } from '../metadata/json.ts';
import type { StoredNames } from './name-mapping.ts';

/** Iceberg's name for each scalar type of a schema. A decimal has the same name in both. */
const ICEBERG_NAMES = byTypeName<LakeScalarName, string>({
  string: 'string',
  boolean: 'boolean',
  bigint: 'long',
  int32: 'int',
  number: 'double',
  float32: 'float',
  bytes: 'binary',
  day: 'date',
  timestamp: 'timestamptz',
  datetime: 'timestamp',
});
const SCHEMA_NAMES = new Map([...ICEBERG_NAMES].map(([own, iceberg]) => [iceberg, own]));

type IcebergType = string | StructType | ListType | MapType;

export interface StructType {
  readonly type: 'struct';
  readonly fields: readonly IcebergField[];
}

interface ListType {
  readonly type: 'list';
  readonly 'element-id': number;
  readonly element: IcebergType;
  readonly 'element-required': boolean;
}

interface MapType {
  readonly type: 'map';
  readonly 'key-id': number;
  readonly key: IcebergType;
  readonly 'value-id': number;
  readonly value: IcebergType;
  readonly 'value-required': boolean;
}

interface IcebergField {
  readonly id: number;
  readonly name: string;
  readonly type: IcebergType;
  readonly required: boolean;
  readonly 'initial-default'?: unknown;
}

export interface IcebergSchema extends StructType {
  readonly 'schema-id': number;
}

const Type: Schema<IcebergType> = v.lazy((input) =>
  typeof input === 'string' ? v.string() : Nested,
);
const Struct = v.object({
  type: v.literal('struct'),
  fields: v.array(
    // A new schema must repeat the members that Lisping does not use, such as a field's
    // documentation.
    v.looseObject({
      id: Count,
      name: v.string(),
      type: Type,
      required: v.boolean(),
      'initial-default': v.optional(v.unknown()),
    }),
  ),
});
const Nested = v.variant('type', [
  Struct,
  v.object({
    type: v.literal('list'),
    'element-id': Count,
    element: Type,
    'element-required': v.boolean(),
  }),
  v.object({
    type: v.literal('map'),
    'key-id': Count,
    key: Type,
    'value-id': Count,
    value: Type,
    'value-required': v.boolean(),
  }),
]);

export const SchemaJson: Schema<IcebergSchema> = v.looseObject({
  ...Struct.entries,
  'schema-id': v.optional(Count, 0),
});

/** Returns the columns of a schema. `names` is the table's name mapping, if it has one. */
export function columnsOf({ fields }: StructType, names: StoredNames | null): TableColumn[] {
  const convert = (field: IcebergField): TableColumn => {
    const { id, name, type, required } = field;
    const initialValue = initialValueOf(field);
    return {
      name,
      id,
      isNullable: !required,
      ...(names !== null && { storedNames: names.get(id) ?? [] }),
      ...(initialValue !== undefined && { initialValue }),
      ...(typeof type === 'string'
        ? { type: scalarTypeOf(type) }
        : { type: type.type, children: partsOf(type).map(convert) }),
    };
  };
  return fields.map(convert);
}

function partsOf(type: Exclude<IcebergType, string>): readonly IcebergField[] {
  if (type.type === 'struct') return type.fields;
  if (type.type === 'list')
    return [
      {
        id: type['element-id'],
        name: 'element',
        type: type.element,
        required: type['element-required'],
      },
    ];
  return [
    { id: type['key-id'], name: 'key', type: type.key, required: true },
    { id: type['value-id'], name: 'value', type: type.value, required: type['value-required'] },
  ];
}

function scalarTypeOf(name: string): string {
  if (name.startsWith('fixed[')) return 'fixed';
  return SCHEMA_NAMES.get(name) ?? name.replaceAll(' ', '');
}

/**
 * Returns the text of a field's default for the files that were written before the field existed.
 * The default of a nested column becomes JSON, which Lisping cannot read as a value, so a program
 * that needs it fails.
 */
function initialValueOf({
  type,
  'initial-default': value = null,
}: IcebergField): string | undefined {
  if (value === null) return undefined;
  if (typeof value !== 'string') return JSON.stringify(value);
  if (type === 'time') return microsecondsOfDay(value);
  const isBinary = typeof type === 'string' && ['bytes', 'fixed'].includes(scalarTypeOf(type));
  return isBinary ? Buffer.from(value, 'hex').toString('base64') : value;
}

/**
 * Converts `HH:MM:SS.ffffff` to the microseconds since midnight, which is how Lisping reads
 * Iceberg's type `time`.
 */
function microsecondsOfDay(time: string): string {
  const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return String(Math.round(seconds * 1e6));
}

/**
 * Returns the schema of a new table. The top-level columns get the ids from 1 on, but a catalog may
 * assign others.
 */
export function newSchema(columns: readonly TableColumn[]): IcebergSchema {
  return { type: 'struct', 'schema-id': 0, fields: new SchemaBuilder(0).extendFields([], columns) };
}

/**
 * Creates fields. Each gets an id that no field has had, since old files may hold a dropped column
 * under its id.
 */
export class SchemaBuilder {
  /** The greatest id so far. */
  lastId: number;

  constructor(lastId: number) {
    this.lastId = lastId;
  }

  /**
   * Returns the fields of a struct, extended at any depth by the fields of `written` that the
   * struct lacks.
   */
  extendFields(fields: readonly IcebergField[], written: readonly TableColumn[]): IcebergField[] {
    const added = written.filter(({ name }) => fields.every((field) => field.name !== name));
    const firstId = this.lastId + 1;
    this.lastId += added.length;
    return [
      ...fields.map((field) => ({
        ...field,
        type: this.#extendType(field.type, field.name, written),
      })),
      ...added.map((column, at) => ({
        id: firstId + at,
        name: column.name,
        required: !column.isNullable,
        type: this.#createType(column),
      })),
    ];
  }

  /**
   * Extends the nested type of the field `name`. `siblings` are the columns that the program writes
   * at its depth.
   */
  #extendType(type: IcebergType, name: string, siblings: readonly TableColumn[]): IcebergType {
    const written = siblings.find((column) => column.name === name)?.children;
    if (typeof type === 'string' || written === undefined) return type;
    if (type.type === 'list')
      return { ...type, element: this.#extendType(type.element, 'element', written) };
    if (type.type === 'map')
      return { ...type, value: this.#extendType(type.value, 'value', written) };
    return { ...type, fields: this.extendFields(type.fields, written) };
  }

  #createType({ type, children }: TableColumn): IcebergType {
    if (children === undefined) return ICEBERG_NAMES.get(type) ?? type;
    const fields = this.extendFields([], children);
    if (type === 'struct') return { type, fields };
    const [first, second] = fields;
    assert(first !== undefined, 'a list has an item, and a map has a key');
    if (second === undefined)
      return {
        type: 'list',
        'element-id': first.id,
        element: first.type,
        'element-required': first.required,
      };
    const key = { 'key-id': first.id, key: first.type };
    return {
      type: 'map',
      ...key,
      'value-id': second.id,
      value: second.type,
      'value-required': second.required,
    };
  }
}
