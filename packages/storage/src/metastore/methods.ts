// The methods of hive_metastore.thrift that Lisping calls. Hive is replacing each method by one
// that ends in `_req` and takes a single struct, and 4.0.1 began to remove the old ones. The
// alternative that most versions have comes first.
import type { MetastorePartition, MetastoreTable, TableName } from '@lisping/storage/io';
import { RESULT, type Alternatives, type Call } from './rpc.ts';
import { readPartition, readTable, type Fetched } from './structs.ts';
import {
  bool,
  i16,
  i32,
  list,
  readList,
  readStruct,
  readText,
  requireField,
  struct,
  structList,
  text,
  textList,
  textMap,
  TYPE,
  type Fields,
  type Value,
} from './thrift/values.ts';

/**
 * Without this capability, Hive 3 throws for an insert-only transactional table, instead of
 * describing it.
 */
const INSERT_ONLY_TABLES = 2;
const CAPABILITIES = struct({ 1: list(TYPE.i32, [i32(INSERT_ONLY_TABLES)]) });
/**
 * An `EnvironmentContext` that keeps the server from listing the files to gather new statistics.
 */
const NO_STATISTICS = struct({ 1: textMap({ DO_NOT_UPDATE_STATS: 'true' }) });
const DEFAULT_CATALOG = 'hive';
const NO_LIMIT = i16(-1);
const NO_SUCH_TABLE = 2;

export function listDatabases(): Alternatives<string[]> {
  return [{ method: 'get_all_databases', fields: {}, read: readNames }];
}

export function getTable(name: TableName): Alternatives<Fetched<MetastoreTable> | null> {
  return [
    {
      method: 'get_table_req',
      fields: request({ ...encodeName(name), 3: CAPABILITIES }),
      expectedException: NO_SUCH_TABLE,
      read: (reply) => (NO_SUCH_TABLE in reply ? null : readTable(readResponse(reply))),
    },
    {
      method: 'get_table',
      fields: encodeName(name),
      expectedException: NO_SUCH_TABLE,
      read: (reply) => (NO_SUCH_TABLE in reply ? null : readTable(readResult(reply))),
    },
  ];
}

export function listPartitionNames(name: TableName): Alternatives<string[]> {
  return [
    {
      method: 'get_partition_names',
      fields: { ...encodeName(name), 3: NO_LIMIT },
      read: readNames,
    },
    {
      method: 'fetch_partition_names_req',
      fields: request({ ...encodeFullName(name), 4: NO_LIMIT }),
      read: readNames,
    },
  ];
}

export function getPartitions(
  name: TableName,
  partitionNames: readonly string[],
): Alternatives<Fetched<MetastorePartition>[]> {
  const fields = { ...encodeName(name), 3: textList(partitionNames) };
  return [
    {
      method: 'get_partitions_by_names',
      fields,
      read: (reply) => readList(readResult(reply)).map(readPartition),
    },
    {
      method: 'get_partitions_by_names_req',
      fields: request(fields),
      read: (reply) => readList(readResponse(reply)).map(readPartition),
    },
  ];
}

export function addPartitions(name: TableName, partitions: readonly Fields[]): Alternatives<void> {
  const ifNotExists = bool(true);
  const needResult = bool(false);
  const fields = { ...encodeName(name), 3: structList(partitions), 4: ifNotExists, 5: needResult };
  return [change('add_partitions_req', request(fields))];
}

export function alterPartitions(
  name: TableName,
  partitions: readonly Fields[],
): Alternatives<void> {
  return alter('alter_partitions', name, structList(partitions));
}

/** The server moves a table's files only if its name changes. */
export function alterTable(name: TableName, table: Fields): Alternatives<void> {
  return alter('alter_table', name, struct(table));
}

export function dropPartitions(
  name: TableName,
  partitionNames: readonly string[],
): Alternatives<void> {
  const names = struct({ 1: textList(partitionNames) });
  const deleteData = bool(false);
  const ifExists = bool(true);
  const needResult = bool(false);
  const fields = { ...encodeName(name), 3: names, 4: deleteData, 5: ifExists, 8: needResult };
  return [change('drop_partitions_req', request(fields))];
}

function alter(method: string, name: TableName, changed: Value): Alternatives<void> {
  return [
    change(`${method}_with_environment_context`, {
      ...encodeName(name),
      3: changed,
      4: NO_STATISTICS,
    }),
    change(`${method}_req`, request({ ...encodeFullName(name), 4: changed, 5: NO_STATISTICS })),
  ];
}

/** A call whose result is not needed. */
function change(method: string, fields: Fields): Call<void> {
  return { method, fields, read() {} };
}

/** The first two fields of most calls. */
function encodeName({ database, table }: TableName): Fields {
  return { 1: text(database), 2: text(table) };
}

/**
 * The first three fields of the newer requests. Hive 4 fails without the catalog, although it is
 * optional.
 */
function encodeFullName({ database, table }: TableName): Fields {
  return { 1: text(DEFAULT_CATALOG), 2: text(database), 3: text(table) };
}

/** The arguments of a `_req` method. */
function request(fields: Fields): Fields {
  return { 1: struct(fields) };
}

function readResult(reply: Fields): Value {
  return requireField(reply, RESULT);
}

/** Unwraps the struct in which a `_req` method returns its result. */
function readResponse(reply: Fields): Value {
  return requireField(readStruct(readResult(reply)), 1);
}

function readNames(reply: Fields): string[] {
  return readList(readResult(reply)).map(readText);
}
