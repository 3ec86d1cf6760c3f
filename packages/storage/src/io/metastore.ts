// The interface to a Hive metastore: the service that knows a warehouse's tables, their columns,
// and the directories of their partitions. @lisping/storage/metastore implements it, and
// @lisping/storage/tables gives its answers their meaning. All values are plain data, so that they
// can pass between threads.

/** Both parts are in lower case, as the metastore keeps them. */
export interface TableName {
  readonly database: string;
  readonly table: string;
}

export type Properties = Readonly<Record<string, string>>;

export interface MetastoreColumn {
  readonly name: string;
  /** As Hive spells it, such as `array<struct<sku:string>>`. */
  readonly type: string;
}

/**
 * Where and how the files of a table, or of one partition, are stored. A member that is not set is
 * empty, or 0.
 */
export interface StorageDescriptor {
  /** Without the partition columns. */
  readonly columns: readonly MetastoreColumn[];
  /**
   * A URL as Hadoop prints it, such as `hdfs://prod/warehouse/sales`. It is not percent-encoded.
   */
  readonly location: string;
  /** The name of the Java class that divides a file into records. */
  readonly inputFormat: string;
  /** The name of the Java class that makes a row of a record. */
  readonly serde: string;
  readonly serdeProperties: Properties;
  /** The number of buckets of `CLUSTERED BY`. It is 0 or less if there are none. */
  readonly buckets: number;
  /** True for `SKEWED BY … STORED AS DIRECTORIES`. */
  readonly hasSkewDirectories: boolean;
}

export interface MetastoreTable {
  /** Such as `MANAGED_TABLE`, `EXTERNAL_TABLE` or `VIRTUAL_VIEW`. */
  readonly type: string;
  readonly partitionColumns: readonly MetastoreColumn[];
  readonly storage: StorageDescriptor;
  readonly properties: Properties;
}

export interface MetastorePartition {
  /** One for each partition column, without escapes. Null is `__HIVE_DEFAULT_PARTITION__`. */
  readonly values: readonly string[];
  readonly storage: StorageDescriptor;
  readonly properties: Properties;
}

/** A partition whose files a run has committed. */
export interface LoadedPartition extends Pick<MetastorePartition, 'values'> {
  /** As in `StorageDescriptor`. */
  readonly location: string;
}

/**
 * The calls that change nothing. Each throws `LISPING_E_CONFIG` if no server accepts a connection,
 * and an error with the exit code 4 if a connection breaks or times out.
 */
export interface MetastoreReader {
  /** Returns null if there is no such table or database. */
  getTable(name: TableName): Promise<MetastoreTable | null>;
  /** Returns the names of all partitions, such as `dt=2026-03-01/shop=a%2Fb`, in one call. */
  listPartitionNames(name: TableName): Promise<string[]>;
  /** Returns those of the named partitions that exist, in any order. It fetches them in batches. */
  getPartitions(name: TableName, partitionNames: readonly string[]): Promise<MetastorePartition[]>;
}

/** Each change can be repeated, with the same result. None touches a file. */
export interface Metastore extends MetastoreReader {
  /**
   * Adds partitions with the table's columns and format. One that exists gets those too, and its
   * new location. It loses its statistics, and keeps its other properties. Returns how many of the
   * partitions existed.
   */
  registerPartitions(name: TableName, partitions: readonly LoadedPartition[]): Promise<number>;
  /** Drops those of the named partitions that exist, never with their data. */
  dropPartitions(name: TableName, partitionNames: readonly string[]): Promise<void>;
  /**
   * Removes the statistics of the table itself, from which Hive would answer `count(*)`, and keeps
   * its other properties.
   */
  clearStatistics(name: TableName): Promise<void>;
}

export interface PartitionDirectory {
  /** Such as `month=3`. For a partition that the metastore has, it is spelled as there. */
  readonly name: string;
  /** The path within the table's directory, such as `month=03`. */
  readonly directory: string;
}

/** What a commit has done to the partitions of a table. */
export interface Registration {
  readonly written: readonly PartitionDirectory[];
  /** The registered partitions that the flags replace, and that have got no rows. */
  readonly emptied: readonly PartitionDirectory[];
}
