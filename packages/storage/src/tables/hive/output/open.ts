// Finds the Hive table that a run loads, and refuses the kinds whose readers would not get the
// right rows from plain Parquet files in `column=value` directories.
import { LispingError, type TableColumn } from '@lisping/core';
import type { FileSystem, Metastore } from '@lisping/storage/io';
import { identifyFormat } from '../storage.ts';
import { createRefuse, lookUpTable, type HiveTable } from '../table.ts';

/** A table, with the connections through which a load changes it. */
export interface OpenTable {
  readonly files: FileSystem;
  readonly metastore: Metastore;
  readonly table: HiveTable;
}

/** The types of time that are not stored as INT96, which `hive()` writes. */
const OTHER_TIME = /(?<=^|[<,:])(timestamp_ntz|timestamp with local time zone)(?=$|[>,])/i;

/**
 * @throws `LISPING_E_OUTPUT_MISSING`, or `LISPING_E_TABLE_FORMAT` if Lisping cannot write the
 * table.
 */
export async function openToLoad(
  files: FileSystem,
  metastore: Metastore,
  location: string,
): Promise<OpenTable> {
  const table = await lookUpTable(metastore, location, 'write');
  if (table === null) {
    throw new LispingError('LISPING_E_OUTPUT_MISSING', `The metastore has no table ${location}`, {
      hint: 'Correct the name, or create the table in Hive or Spark, with `CREATE EXTERNAL TABLE … STORED AS PARQUET`.',
    });
  }
  if (table.kind === 'Iceberg') {
    const message = `Cannot write the Iceberg table ${location} through a Hive metastore`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
      hint: "Set LISPING_CATALOG to a REST catalog that has the table. Or write to a directory, and load that with the table's own tools.",
    });
  }
  assertLoadable(table);
  return { files, metastore, table: { ...table, partitionColumns: spellPartitionColumns(table) } };
}

function assertLoadable({ location, definition }: HiveTable): void {
  const { storage, properties } = definition;
  const refuse = createRefuse(location, 'write');
  const format = identifyFormat(storage, { ...storage.serdeProperties, ...properties }, refuse);
  if (format !== 'Parquet') {
    const message = `Cannot write the table ${location}: it is stored as ${format}, and hive() writes only Parquet`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
      hint: 'Load a table that is `STORED AS PARQUET`, and copy its rows with `INSERT … SELECT` in Hive or Spark.',
    });
  }
  if (storage.buckets > 0 || 'spark.sql.sources.schema.numBuckets' in properties) refuse('buckets');
  if (storage.hasSkewDirectories) refuse('directories for skewed values');
  for (const { name, type } of storage.columns) {
    const [time] = OTHER_TIME.exec(type) ?? [];
    if (time !== undefined) refuse(`the type ${time} in the column "${name}"`);
  }
}

/**
 * The metastore has names in lower case, but Spark names the directories of its own tables as their
 * creator did.
 */
function spellPartitionColumns({
  definition: { properties },
  partitionColumns,
}: HiveTable): readonly TableColumn[] {
  const provider = properties['spark.sql.sources.provider']?.toLowerCase() ?? 'hive';
  if (provider === 'hive') return partitionColumns;
  return partitionColumns.map((column, at) => {
    const name = properties[`spark.sql.sources.schema.partCol.${at}`];
    return name?.toLowerCase() === column.name ? { ...column, name } : column;
  });
}
