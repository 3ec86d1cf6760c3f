// Reads and changes the structs that describe tables and partitions. The numbers of their fields
// are those of hive_metastore.thrift, which are the same in every version of Hive.
import type {
  LoadedPartition,
  MetastoreColumn,
  MetastorePartition,
  MetastoreTable,
  StorageDescriptor,
} from '@lisping/storage/io';
import {
  readBool,
  readI32,
  readList,
  readStruct,
  readText,
  readTextMap,
  requireField,
  struct,
  text,
  textList,
  textMap,
  type Fields,
  type Value,
} from './thrift/values.ts';

export const TABLE = {
  name: 1,
  database: 2,
  storage: 7,
  partitionColumns: 8,
  properties: 9,
  type: 12,
} as const;
export const PARTITION = { values: 1, database: 2, table: 3, storage: 6, properties: 7 } as const;
export const STORAGE = {
  columns: 1,
  location: 2,
  inputFormat: 3,
  outputFormat: 4,
  buckets: 6,
  serde: 7,
  hasSkewDirectories: 12,
} as const;
export const SERDE = { className: 2, properties: 3 } as const;
export const COLUMN = { name: 1, type: 2 } as const;

/** A struct as the server sent it, and what it means. */
export interface Fetched<T> {
  readonly fields: Fields;
  readonly value: T;
}

/**
 * The properties that hold statistics. Without `COLUMN_STATS_ACCURATE`, Hive also distrusts those
 * of the columns.
 */
const STATISTICS = [
  /^(numRows|numFiles|numFilesErasureCoded|rawDataSize|totalSize)$/,
  /^(COLUMN_STATS_ACCURATE|STATS_GENERATED|STATS_GENERATED_VIA_STATS_TASK)$/,
  /^spark\.sql\.statistics\./,
  /^impala(_intermediate_stats_|\.lastComputeStatsTime$)/,
];
/** The server sets this property to the current time if it is missing. */
const MODIFICATION_TIME = 'transient_lastDdlTime';

export function isStatistic(property: string): boolean {
  return STATISTICS.some((pattern) => pattern.test(property));
}

export function readTable(table: Value): Fetched<MetastoreTable> {
  const fields = readStruct(table);
  const value = {
    type: readText(fields[TABLE.type]),
    partitionColumns: readList(fields[TABLE.partitionColumns]).map(readColumn),
    storage: readStorage(readStruct(fields[TABLE.storage])),
    properties: readTextMap(fields[TABLE.properties]),
  };
  return { fields, value };
}

export function readPartition(partition: Value): Fetched<MetastorePartition> {
  const fields = readStruct(partition);
  const value = {
    values: readList(requireField(fields, PARTITION.values)).map(readText),
    storage: readStorage(readStruct(fields[PARTITION.storage])),
    properties: readTextMap(fields[PARTITION.properties]),
  };
  return { fields, value };
}

function readStorage(fields: Fields): StorageDescriptor {
  const serde = readStruct(fields[STORAGE.serde]);
  return {
    columns: readList(fields[STORAGE.columns]).map(readColumn),
    location: readText(fields[STORAGE.location]),
    inputFormat: readText(fields[STORAGE.inputFormat]),
    serde: readText(serde[SERDE.className]),
    serdeProperties: readTextMap(serde[SERDE.properties]),
    buckets: readI32(fields[STORAGE.buckets]),
    hasSkewDirectories: readBool(fields[STORAGE.hasSkewDirectories]),
  };
}

function readColumn(column: Value): MetastoreColumn {
  const fields = readStruct(column);
  return {
    name: readText(requireField(fields, COLUMN.name)),
    type: readText(fields[COLUMN.type]),
  };
}

/**
 * Builds a partition with the storage of `table`. It keeps what else the `old` partition has,
 * except statistics.
 */
export function buildPartition(table: Fields, loaded: LoadedPartition, old: Fields = {}): Fields {
  const storage = readStruct(table[TABLE.storage]);
  return {
    ...old,
    [PARTITION.values]: textList(loaded.values),
    [PARTITION.database]: requireField(table, TABLE.database),
    [PARTITION.table]: requireField(table, TABLE.name),
    [PARTITION.storage]: struct({ ...storage, [STORAGE.location]: text(loaded.location) }),
    [PARTITION.properties]: removeStaleProperties(old[PARTITION.properties]),
  };
}

export function removeTableStatistics(table: Fields): Fields {
  return { ...table, [TABLE.properties]: removeStaleProperties(table[TABLE.properties]) };
}

function removeStaleProperties(properties: Value | undefined): Value {
  const kept = Object.entries(readTextMap(properties)).filter(
    ([name]) => !isStatistic(name) && name !== MODIFICATION_TIME,
  );
  return textMap(Object.fromEntries(kept));
}
