// Finds or creates an Iceberg table in a catalog.
import { LispingError } from '@lisping/core';
import type { FileSystem } from '@lisping/io';
import type { CatalogTable } from '../catalog/catalog.ts';
import type { TableDefinition, TableStore, WritableTable } from '../table.ts';
import { ManifestReader } from './manifests.ts';
import { FIRST_PARTITION_FIELD_ID, parseMetadata } from './metadata.ts';
import { newSchema } from './schema.ts';
import { icebergTable } from './table.ts';
import { IcebergWriter } from './writer.ts';

export function icebergStore(files: FileSystem, catalog: CatalogTable): TableStore {
  const manifestReader = new ManifestReader(files);
  const load = async (): Promise<WritableTable | null> => {
    const json = await catalog.load();
    if (json === null) return null;
    const table = await icebergTable(files, parseMetadata(json, catalog.name), { manifestReader });
    return { ...table, writer: (options) => new IcebergWriter(files, catalog, table, options) };
  };
  return {
    load,
    // Not every catalog can stage a table and create it with its first commit. Amazon S3 Tables cannot.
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
