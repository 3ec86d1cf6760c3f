// Creates tables in a real metastore, as Hive's DDL would. Lisping itself creates none.
//
//   const database = await createDatabase({ HIVE_CONF_DIR: metastore.conf }, 'shop', `file:${directory}`);
//   const sales = await database.createTable('sales', { format: 'orc', columns: { id: 'int' }, partitionBy: ['dt'] });
//   await sales.addPartition(['2026-03-01']);
import {
  bool,
  call,
  COLUMN,
  i16,
  i32,
  PARTITION,
  readList,
  readStruct,
  readText,
  readTextMap,
  SERDE,
  STORAGE,
  struct,
  structList,
  TABLE,
  text,
  textList,
  textMap,
  type Value,
} from '@lisping/storage/metastore/testing';

type Strings = Readonly<Record<string, string>>;

const MAPRED = 'org.apache.hadoop.mapred';
const IO = 'org.apache.hadoop.hive.ql.io';
const SERDES = 'org.apache.hadoop.hive.serde2';

/**
 * The classes that `STORED AS` selects, by the extension of the files in
 * core/testdata/formats/hive.
 */
const FORMATS = {
  txt: {
    serde: `${SERDES}.lazy.LazySimpleSerDe`,
    input: `${MAPRED}.TextInputFormat`,
    output: `${IO}.HiveIgnoreKeyTextOutputFormat`,
  },
  seq: {
    serde: `${SERDES}.lazy.LazySimpleSerDe`,
    input: `${MAPRED}.SequenceFileInputFormat`,
    output: `${IO}.HiveSequenceFileOutputFormat`,
  },
  avro: {
    serde: `${SERDES}.avro.AvroSerDe`,
    input: `${IO}.avro.AvroContainerInputFormat`,
    output: `${IO}.avro.AvroContainerOutputFormat`,
  },
  orc: {
    serde: `${IO}.orc.OrcSerde`,
    input: `${IO}.orc.OrcInputFormat`,
    output: `${IO}.orc.OrcOutputFormat`,
  },
  parquet: {
    serde: `${IO}.parquet.serde.ParquetHiveSerDe`,
    input: `${IO}.parquet.MapredParquetInputFormat`,
    output: `${IO}.parquet.MapredParquetOutputFormat`,
  },
};

/** The fields of the struct `Database` in hive_metastore.thrift. */
const DATABASE = { name: 1, location: 3 } as const;

/** What both a table and a partition have. */
interface Definition {
  readonly format: keyof typeof FORMATS;
  /** Hive's type of each column. */
  readonly columns: Strings;
  /**
   * A URL. By default, the metastore chooses the usual directory. It creates the directory in
   * either case.
   */
  readonly location?: string;
  readonly serdeProperties?: Strings;
  readonly properties?: Strings;
}

interface TableDefinition extends Definition {
  /** The names of the partition columns, which are strings. */
  readonly partitionBy?: readonly string[];
}

export interface TestDatabase {
  /** Creates an external table. */
  createTable(name: string, definition: TableDefinition): Promise<TestTable>;
}

export interface TestTable {
  /** `table://DATABASE.NAME` */
  readonly url: string;
  /** The partition has the table's columns, format and serde properties, except for `changes`. */
  addPartition(values: readonly string[], changes?: Partial<Definition>): Promise<void>;
  /** Keeps the partition's files. */
  dropPartition(values: readonly string[]): Promise<void>;
  /** Returns the partitions in the order of their names. */
  listPartitions(): Promise<RegisteredPartition[]>;
}

interface RegisteredPartition {
  readonly values: readonly string[];
  readonly location: string;
  readonly properties: Strings;
}

/**
 * `variables` name the metastore and the user, as for `lisping`. `location` is a URL, by default in
 * the warehouse.
 */
export async function createDatabase(
  variables: Strings,
  database: string,
  location?: string,
): Promise<TestDatabase> {
  const fields = {
    [DATABASE.name]: text(database),
    ...(location !== undefined && { [DATABASE.location]: text(location) }),
  };
  await call(variables, 'create_database', struct(fields));
  return {
    createTable: (table, definition) => createTable(variables, database, table, definition),
  };
}

export async function listDatabases(variables: Strings): Promise<string[]> {
  return readList(await call(variables, 'get_all_databases')).map(readText);
}

async function createTable(
  variables: Strings,
  database: string,
  table: string,
  definition: TableDefinition,
): Promise<TestTable> {
  const { format, columns, serdeProperties = {}, partitionBy = [], properties } = definition;
  const fields = {
    [TABLE.database]: text(database),
    [TABLE.name]: text(table),
    [TABLE.type]: text('EXTERNAL_TABLE'),
    [TABLE.storage]: encodeStorage(definition),
    [TABLE.partitionColumns]: encodeColumns(partitionBy.map((name) => [name, 'string'])),
    [TABLE.properties]: textMap({ EXTERNAL: 'TRUE', ...properties }),
  };
  await call(variables, 'create_table', struct(fields));
  const name = [text(database), text(table)];
  return {
    url: `table://${database}.${table}`,
    async addPartition(values, changes = {}) {
      const partition = {
        [PARTITION.database]: text(database),
        [PARTITION.table]: text(table),
        [PARTITION.values]: textList(values),
        [PARTITION.storage]: encodeStorage({ format, columns, serdeProperties, ...changes }),
        [PARTITION.properties]: textMap(changes.properties ?? {}),
      };
      await call(variables, 'add_partition', struct(partition));
    },
    async dropPartition(values) {
      const deleteData = bool(false);
      await call(variables, 'drop_partition', ...name, textList(values), deleteData);
    },
    async listPartitions() {
      const noLimit = i16(-1);
      return readList(await call(variables, 'get_partitions', ...name, noLimit)).map(
        decodePartition,
      );
    },
  };
}

function encodeStorage({ format, columns, location, serdeProperties }: Definition): Value {
  const { serde, input, output } = FORMATS[format];
  return struct({
    [STORAGE.columns]: encodeColumns(Object.entries(columns)),
    ...(location !== undefined && { [STORAGE.location]: text(location) }),
    [STORAGE.inputFormat]: text(input),
    [STORAGE.outputFormat]: text(output),
    [STORAGE.buckets]: i32(-1),
    [STORAGE.serde]: struct({
      [SERDE.className]: text(serde),
      [SERDE.properties]: textMap({ 'serialization.format': '1', ...serdeProperties }),
    }),
  });
}

function encodeColumns(columns: readonly (readonly [string, string])[]): Value {
  return structList(
    columns.map(([name, type]) => ({ [COLUMN.name]: text(name), [COLUMN.type]: text(type) })),
  );
}

function decodePartition(partition: Value): RegisteredPartition {
  const fields = readStruct(partition);
  return {
    values: readList(fields[PARTITION.values]).map(readText),
    location: readText(readStruct(fields[PARTITION.storage])[STORAGE.location]),
    properties: readTextMap(fields[PARTITION.properties]),
  };
}
