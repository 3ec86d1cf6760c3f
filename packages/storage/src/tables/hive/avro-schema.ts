// Finds the columns of a table that has `avro.schema.literal` or `avro.schema.url`. Hive takes them
// from that schema, and the metastore's own list may be empty or out of date.
import type { TableColumn } from '@lisping/core';
import * as v from 'valibot';
import { corruptError } from '../errors.ts';
import { readBytes, resolveUrl, type ReadableFiles } from '../metadata/files.ts';
import { parseJsonAs, validate } from '../metadata/json.ts';
import { assertWithinLimits } from '../metadata/limits.ts';
import type { HiveTable } from './table.ts';

const Field = v.object({
  name: v.string(),
  type: v.unknown(),
  default: v.optional(v.unknown(), null),
  aliases: v.optional(v.array(v.string()), []),
});
const Definition = v.object({
  type: v.unknown(),
  name: v.optional(v.string()),
  logicalType: v.optional(v.string(), ''),
  precision: v.optional(v.number(), 0),
  scale: v.optional(v.number(), 0),
  fields: v.optional(v.array(Field), []),
  items: v.optional(v.unknown()),
  values: v.optional(v.unknown()),
});

/** By the name of a primitive or a logical type. */
const SCALARS: ReadonlyMap<string, string> = new Map([
  ['int', 'int32'],
  ['long', 'bigint'],
  ['float', 'float32'],
  ['double', 'number'],
  ['enum', 'string'],
  ['fixed', 'bytes'],
  ['date', 'day'],
  ['timestamp-millis', 'datetime'],
  ['timestamp-micros', 'datetime'],
]);

type Type = Pick<TableColumn, 'type' | 'children'>;

/**
 * Returns null unless an Avro schema defines the table's columns.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if it is invalid, and `LISPING_E_LIMIT` if it is too large.
 */
export async function readAvroColumns(
  files: ReadableFiles,
  table: HiveTable,
): Promise<readonly TableColumn[] | null> {
  const json = await readSchema(files, table);
  if (json === null) return null;
  const source = `the Avro schema of ${table.location}`;
  const { type, children = [] } = new Converter(source).convert(
    parseJsonAs(v.unknown(), json, source),
  );
  if (type !== 'struct') throw corruptError(source, 'it is not a record');
  assertWithinLimits(children, source);
  return children;
}

async function readSchema(
  files: ReadableFiles,
  { definition, root }: HiveTable,
): Promise<string | null> {
  const { storage, properties } = definition;
  if (!storage.serde.endsWith('.AvroSerDe')) return null;
  // Hive cannot unset a property of a serde, so `none` stands for that.
  const { 'avro.schema.literal': literal = 'none', 'avro.schema.url': url = 'none' } = {
    ...storage.serdeProperties,
    ...properties,
  };
  if (literal !== 'none') return literal;
  return url === 'none' ? null : String(await readBytes(files, resolveUrl(url, root)));
}

class Converter {
  readonly #source: string;
  /** The named types that have been defined so far, without their namespaces. */
  readonly #named = new Map<string, Type>();

  constructor(source: string) {
    this.#source = source;
  }

  convert(schema: unknown): Type {
    if (typeof schema === 'string')
      return this.#named.get(withoutNamespace(schema)) ?? { type: SCALARS.get(schema) ?? schema };
    if (Array.isArray(schema)) {
      const branches = schema.filter((branch) => branch !== 'null');
      return branches.length === 1 ? this.convert(branches[0]) : { type: 'uniontype' };
    }
    const definition = validate(Definition, schema, this.#source);
    const type = this.#convertDefinition(definition);
    if (definition.name !== undefined) this.#named.set(withoutNamespace(definition.name), type);
    return type;
  }

  #convertDefinition(definition: v.InferOutput<typeof Definition>): Type {
    const { type, logicalType, precision, scale, fields, items, values } = definition;
    if (logicalType === 'decimal') return { type: `decimal(${precision},${scale})` };
    if (type === 'array') return { type: 'list', children: [this.#createColumn('element', items)] };
    if (type === 'map') {
      const key = { name: 'key', type: 'string', isNullable: false };
      return { type: 'map', children: [key, this.#createColumn('value', values)] };
    }
    if (type !== 'record') return this.convert(SCALARS.has(logicalType) ? logicalType : type);
    const children = fields.map((field) => ({
      ...this.#createColumn(field.name.toLowerCase(), field.type),
      mustBeStored: field.default !== null || field.aliases.length > 0,
    }));
    return { type: 'struct', children };
  }

  #createColumn(name: string, schema: unknown): TableColumn {
    return { name, storedNames: [name], isNullable: true, ...this.convert(schema) };
  }
}

function withoutNamespace(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}
