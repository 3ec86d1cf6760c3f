// Finds or creates an Iceberg table in a catalog.
import { LispingError, type TableColumn } from '@lisping/core';
import type { FileSystem } from '@lisping/storage/io';
import type { CatalogTable } from '../catalog/catalog.ts';
import { corruptError } from '../errors.ts';
import type { TableDefinition, TableStore, WritableTable } from '../lake-table.ts';
import { IcebergHistory } from './history.ts';
import { ManifestReader } from './manifests.ts';
import { FIRST_PARTITION_FIELD_ID, parseMetadata, schemaOf, type Metadata } from './metadata.ts';
import { extendNameMapping, NAME_MAPPING } from './name-mapping.ts';
import { prepareRestore } from './restore.ts';
import { icebergRetention } from './retention.ts';
import { columnsOf, newSchema, SchemaBuilder } from './schema.ts';
import { SnapshotReader, type IcebergTable } from './table.ts';
import { IcebergWriter } from './writer.ts';

export function icebergStore(files: FileSystem, catalog: CatalogTable): TableStore {
  const manifestReader = new ManifestReader(files);
  const readerOf = (metadata: Metadata): SnapshotReader =>
    new SnapshotReader(files, metadata, { manifestReader });
  const loadReader = async (): Promise<SnapshotReader | null> => {
    const json = await catalog.load();
    return json && readerOf(parseMetadata(json, catalog.name));
  };
  const asWritable = (table: IcebergTable, reader: SnapshotReader): WritableTable => ({
    ...table,
    history: new IcebergHistory(reader),
    writer: (effect) =>
      new IcebergWriter(files, catalog, table, { effect, committed: reader.metadata }),
    withColumnsOf(written) {
      const extended = extendSchema(reader.metadata, written);
      const { list, manifests } = table;
      return (
        extended && asWritable(readerOf(extended).present(undefined, { list, manifests }), reader)
      );
    },
    prepareRestore: async (version) => prepareRestore(catalog, reader.metadata, version),
    retention: () => icebergRetention(files, catalog, reader, loadReader),
  });
  const load = async (): Promise<WritableTable | null> => {
    const reader = await loadReader();
    return reader && asWritable(await reader.open(), reader);
  };
  return {
    load,
    // This creates an empty table at once. The protocol can also defer the creation to the first
    // commit, but some catalogs, such as Amazon S3 Tables, do not support that.
    async create(definition) {
      await catalog.create(creationOf(definition));
      const table = await load();
      if (table !== null) return table;
      throw new LispingError(
        'LISPING_E_OUTPUT_TAKEN',
        `Another client has dropped the new table ${catalog.name}`,
        {
          hint: 'Run the command again.',
        },
      );
    },
  };
}

/**
 * Returns the metadata with a new current schema that has all fields of `written`, or null if it
 * needs none.
 */
function extendSchema(metadata: Metadata, written: readonly TableColumn[]): Metadata | null {
  const { source, schemas, currentSchemaId, lastColumnId } = metadata;
  if (lastColumnId === undefined) throw corruptError(source, 'it has no last-column-id');
  const current = schemaOf(metadata, currentSchemaId);
  const builder = new SchemaBuilder(lastColumnId);
  const fields = builder.extendFields(current.fields, written);
  if (builder.lastId === lastColumnId) return null;
  const id = Math.max(...schemas.keys()) + 1;
  const schema = { ...current, 'schema-id': id, fields };
  const properties = new Map(metadata.properties);
  const mapping = properties.get(NAME_MAPPING);
  if (mapping !== undefined)
    properties.set(
      NAME_MAPPING,
      extendNameMapping(mapping, columnsOf(schema, null), lastColumnId, source),
    );
  return {
    ...metadata,
    schemas: new Map(schemas).set(id, schema),
    properties,
    currentSchemaId: id,
    lastColumnId: builder.lastId,
  };
}

/** Returns the body of the request that creates a table in the catalog. */
function creationOf({ columns, partitionBy }: TableDefinition): object {
  const schema = newSchema(columns);
  const fields = partitionBy.map((name, at) => ({
    name,
    transform: 'identity',
    'field-id': FIRST_PARTITION_FIELD_ID + at,
    'source-id': schema.fields.find((field) => field.name === name)?.id,
  }));
  return {
    schema,
    'partition-spec': { 'spec-id': 0, fields },
    properties: { 'format-version': '2' },
  };
}
