// Interprets the properties with which Spark marks its own tables, those of `CREATE TABLE … USING`.
//
// Spark usually also describes such a table for Hive. If it cannot, as for a type that Hive lacks,
// it leaves placeholders for the columns and the location, and only the properties have the truth.
import { shellCommand } from '@lisping/core';
import type { MetastoreColumn, MetastoreTable, Properties } from '@lisping/storage/io';
import { parseSparkFields, type SparkType } from '../delta/schema.ts';
import type { Refuse } from './storage.ts';

const SCHEMA_KEY = 'spark.sql.sources.schema';
const HIVE_NAMES: ReadonlyMap<string, string> = new Map([
  ['byte', 'tinyint'],
  ['short', 'smallint'],
  ['long', 'bigint'],
]);

/**
 * Refuses a table of Spark whose rows Hive's serdes and the metastore's partitions would not give.
 */
export function assertKnownProvider(table: MetastoreTable, refuse: Refuse): void {
  const { storage, properties, partitionColumns } = table;
  const provider = properties['spark.sql.sources.provider']?.toLowerCase() ?? 'hive';
  if (provider === 'hive') return;
  const byPath = `Use its directory in place of its name. ${shellCommand`lisping head ${findLocation(table)}`} shows how to read it.`;
  if (!/^(parquet|orc|avro)$/.test(provider) || !storage.serde.toLowerCase().includes(provider))
    refuse(
      `Spark's provider ${provider}`,
      /^(delta|csv|json|text|avro)$/.test(provider) ? byPath : undefined,
    );
  const isPartitioned =
    partitionColumns.length > 0 || Number(properties[`${SCHEMA_KEY}.numPartCols`]) > 0;
  if (isPartitioned && properties['spark.sql.partitionProvider'] !== 'catalog')
    refuse('partitions that Spark finds without the metastore', byPath);
}

/** Returns the URL of a table's directory. */
export function findLocation({ storage }: MetastoreTable): string {
  const { location, serdeProperties } = storage;
  return location.endsWith('__PLACEHOLDER__') ? (serdeProperties['path'] ?? location) : location;
}

/**
 * Returns the stored columns from Spark's schema, or null if the metastore's own columns are the
 * true ones.
 */
export function findSparkColumns(table: MetastoreTable, name: string): MetastoreColumn[] | null {
  const { storage, properties, partitionColumns } = table;
  const isPlaceholder = storage.columns.every(
    (column) => column.name === 'col' && column.type === 'array<string>',
  );
  const json = joinSchema(properties);
  if (!isPlaceholder || json === '') return null;
  return parseSparkFields(json, name)
    .map((field) => ({ name: field.name.toLowerCase(), type: spellForHive(field.type) }))
    .filter((column) => !partitionColumns.some((each) => each.name === column.name));
}

/** A long schema is divided among several properties. */
function joinSchema(properties: Properties): string {
  const parts: string[] = [];
  for (let part; (part = properties[`${SCHEMA_KEY}.part.${parts.length}`]) !== undefined;)
    parts.push(part);
  return properties[SCHEMA_KEY] ?? parts.join('');
}

function spellForHive(type: SparkType): string {
  if (typeof type === 'string') return HIVE_NAMES.get(type) ?? type;
  switch (type.type) {
    case 'array':
      return `array<${spellForHive(type.elementType)}>`;
    case 'map':
      return `map<${spellForHive(type.keyType)},${spellForHive(type.valueType)}>`;
    case 'struct': {
      const fields = type.fields.map((field) => `\`${field.name}\`:${spellForHive(field.type)}`);
      return `struct<${fields.join()}>`;
    }
  }
}
