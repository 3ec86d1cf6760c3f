// A Hive metastore in memory, with one table, for the tests that need no Java.
import { createPartitionNamer } from '@lisping/core/formats';
import type {
  LoadedPartition,
  Metastore,
  MetastoreColumn,
  MetastorePartition,
  MetastoreTable,
  Properties,
  StorageDescriptor,
  TableName,
} from '@lisping/storage/io';

const HIVE = 'org.apache.hadoop.hive';

/** The classes that `STORED AS` chooses. */
export const STORED_AS = {
  text: {
    serde: `${HIVE}.serde2.lazy.LazySimpleSerDe`,
    inputFormat: 'org.apache.hadoop.mapred.TextInputFormat',
  },
  avro: {
    serde: `${HIVE}.serde2.avro.AvroSerDe`,
    inputFormat: `${HIVE}.ql.io.avro.AvroContainerInputFormat`,
  },
  orc: { serde: `${HIVE}.ql.io.orc.OrcSerde`, inputFormat: `${HIVE}.ql.io.orc.OrcInputFormat` },
  parquet: {
    serde: `${HIVE}.ql.io.parquet.serde.ParquetHiveSerDe`,
    inputFormat: `${HIVE}.ql.io.parquet.MapredParquetInputFormat`,
  },
  rcfile: {
    serde: `${HIVE}.serde2.columnar.LazyBinaryColumnarSerDe`,
    inputFormat: `${HIVE}.ql.io.RCFileInputFormat`,
  },
};

export interface TableDefinition {
  /** Hive's type of each column, by name. */
  readonly columns: Properties;
  readonly partitionBy?: Properties;
  /** [default: Parquet] */
  readonly storage?: Partial<StorageDescriptor>;
  readonly properties?: Properties;
  readonly type?: string;
}

export function toColumns(types: Properties): MetastoreColumn[] {
  return Object.entries(types).map(([name, type]) => ({ name, type }));
}

/** Its table is `table://shop.sales`. */
export class MemoryMetastore implements Metastore {
  table: MetastoreTable;
  /** By name. */
  readonly partitions = new Map<string, MetastorePartition>();
  /** The name of each method that was called. */
  readonly calls: string[] = [];

  constructor(root: string, definition: TableDefinition) {
    const {
      columns,
      partitionBy = {},
      storage,
      properties = {},
      type = 'EXTERNAL_TABLE',
    } = definition;
    this.table = {
      type,
      properties,
      partitionColumns: toColumns(partitionBy),
      storage: {
        ...STORED_AS.parquet,
        columns: toColumns(columns),
        location: `file:${root}`,
        serdeProperties: {},
        buckets: -1,
        hasSkewDirectories: false,
        ...storage,
      },
    };
  }

  /** Adds a partition, by default in the table's format, and in its usual directory. */
  addPartition(values: readonly string[], storage: Partial<StorageDescriptor> = {}): void {
    const levels = this.table.partitionColumns.map(({ name }, at) =>
      createPartitionNamer({ name })(
        values[at] === '__HIVE_DEFAULT_PARTITION__' ? null : values[at],
      ),
    );
    const name = levels.join('/');
    const location = `${this.table.storage.location}/${name}`;
    this.partitions.set(name, {
      values,
      properties: {},
      storage: { ...this.table.storage, location, ...storage },
    });
  }

  async getTable({ database, table }: TableName): Promise<MetastoreTable | null> {
    this.calls.push('getTable');
    return database === 'shop' && table === 'sales' ? this.table : null;
  }

  async listPartitionNames(): Promise<string[]> {
    this.calls.push('listPartitionNames');
    return [...this.partitions.keys()];
  }

  async getPartitions(_: TableName, names: readonly string[]): Promise<MetastorePartition[]> {
    this.calls.push('getPartitions');
    return names.flatMap((name) => this.partitions.get(name) ?? []);
  }

  async registerPartitions(_: TableName, loaded: readonly LoadedPartition[]): Promise<number> {
    this.calls.push('registerPartitions');
    const before = this.partitions.size;
    for (const { values, location } of loaded) this.addPartition(values, { location });
    return loaded.length - (this.partitions.size - before);
  }

  async dropPartitions(_: TableName, names: readonly string[]): Promise<void> {
    this.calls.push('dropPartitions');
    for (const name of names) this.partitions.delete(name);
  }

  async clearStatistics(): Promise<void> {
    this.calls.push('clearStatistics');
  }
}
