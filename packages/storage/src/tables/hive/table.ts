// Looks up a table in a Hive metastore, and refuses the kinds whose rows are not simply those of
// their files.
import { type TableColumn, usageError } from '@lisping/core';
import {
  TABLE_SCHEME,
  type MetastoreReader,
  type MetastoreTable,
  type TableName,
} from '@lisping/storage/io';
import { unsupportedError } from '../errors.ts';
import { resolveUrl } from '../metadata/files.ts';
import type { Table } from '../table.ts';
import { assertKnownProvider, findLocation, findSparkColumns } from './spark.ts';
import type { Refuse } from './storage.ts';
import { parseColumn } from './types.ts';

/**
 * A table whose rows are in the directories that the metastore names. Unlike a lake table, it has
 * no versions.
 */
export interface HiveTable extends Table {
  readonly kind: 'Hive';
  /** As the user has named it, such as `table://shop.sales`. */
  readonly location: string;
  readonly name: TableName;

  /** The columns in the files. */
  readonly storedColumns: readonly TableColumn[];
  readonly partitionColumns: readonly TableColumn[];
  readonly definition: MetastoreTable;
}

/** For an Iceberg table, the metastore only names the current metadata file. */
export interface IcebergPointer {
  readonly kind: 'Iceberg';
  readonly metadataLocation: string;
}

type Access = 'read' | 'write';

/**
 * Returns null if the metastore has no such table.
 *
 * @throws `LISPING_E_USAGE` for an invalid name, or `LISPING_E_TABLE_FORMAT`.
 */
export async function lookUpTable(
  metastore: MetastoreReader,
  location: string,
  access: Access,
): Promise<HiveTable | IcebergPointer | null> {
  const name = parseTableName(location);
  const definition = await metastore.getTable(name);
  if (definition === null) return null;
  const url = findUrlOfTable(definition);
  if (findIcebergMetadata(definition) !== undefined)
    return { kind: 'Iceberg', metadataLocation: resolveUrl(url) };
  const refuse = createRefuse(location, access);
  assertKnownProvider(definition, refuse);
  assertPlainFiles(definition, refuse);
  const sparkColumns = findSparkColumns(definition, location);
  if (sparkColumns !== null && access === 'write') refuse('columns that only Spark knows');
  const storedColumns = (sparkColumns ?? definition.storage.columns).map(parseColumn);
  const partitionColumns = definition.partitionColumns.map(parseColumn);
  return {
    kind: 'Hive',
    location,
    name,
    root: resolveUrl(url),
    version: null,
    columns: [...storedColumns, ...partitionColumns],
    storedColumns,
    partitionColumns,
    definition,
  };
}

/**
 * Returns the URL of a table's directory, or for an Iceberg table that of its current metadata
 * file.
 */
export function findUrlOfTable(definition: MetastoreTable): string {
  return findIcebergMetadata(definition) ?? findLocation(definition);
}

function findIcebergMetadata({ properties }: MetastoreTable): string | undefined {
  const isIceberg = properties['table_type']?.toUpperCase() === 'ICEBERG';
  return isIceberg ? properties['metadata_location'] : undefined;
}

function parseTableName(location: string): TableName {
  const [, database, table] =
    /^([^./]+)\.([^.]+)$/.exec(location.slice(TABLE_SCHEME.length).toLowerCase()) ?? [];
  if (database !== undefined && table !== undefined && !table.includes('='))
    return { database, table };
  throw usageError(
    `${location} is not the name of a table in a metastore`,
    "Write table://DATABASE.NAME, such as table://default.sales. To read only some partitions, filter the program's rows.",
  );
}

/** `subject` names the table, and may add one of its partitions. */
export function createRefuse(subject: string, access: Access): Refuse {
  const copyHint =
    'In Hive or Spark, copy its rows with `INSERT … SELECT` to an external table that is `STORED AS PARQUET`, and read the copy.';
  return (feature, hint = access === 'read' ? copyHint : undefined) => {
    throw unsupportedError(subject, access, feature, hint);
  };
}

function assertPlainFiles({ type, storage, properties }: MetastoreTable, refuse: Refuse): void {
  if (type.endsWith('_VIEW')) refuse('the query of a view');
  // Hive accepts this key in either case.
  const transactional = properties['transactional'] ?? properties['TRANSACTIONAL'];
  if (transactional?.toLowerCase() === 'true') refuse('the property transactional=true');
  const handler = properties['storage_handler'];
  if (handler !== undefined) refuse(`the storage handler ${handler}`);
  if (storage.location === '') refuse('no location');
}
