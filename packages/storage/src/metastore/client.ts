// Implements the interface `Metastore` by calls to a Hive metastore.
//
// The client takes none of Hive's locks, so an `ALTER` between its read of a table or a partition
// and its write is lost. A change removes the statistics from the properties, but the metastore
// keeps column statistics separately, and those stay. Hive no longer answers a query from them, but
// an optimizer may use them for estimates.
//
// With Kerberos, the user's ticket must still be valid when a long run registers its partitions.
import { LispingError } from '@lisping/core';
import { escapePathName } from '@lisping/core/formats/partitions';
import type {
  LoadedPartition,
  Metastore,
  MetastorePartition,
  MetastoreTable,
  TableName,
} from '@lisping/storage/io';
import * as methods from './methods.ts';
import { RpcClient } from './rpc.ts';
import { findSettings, type Environment, type MetastoreSettings } from './settings.ts';
import { buildPartition, isStatistic, removeTableStatistics, type Fetched } from './structs.ts';

/** The partitions in one call: the default of `hive.metastore.batch.retrieve.max`. */
const BATCH_SIZE = 300;

/**
 * Returns a client of the metastore that the variables configure, or null if there is none. It
 * connects on first use.
 *
 * @throws `LISPING_E_CONFIG` if a setting is invalid or unsupported.
 */
export function findMetastore(environment: Environment): MetastoreClient | null {
  const settings = findSettings(environment);
  return settings === null ? null : new MetastoreClient(settings);
}

export class MetastoreClient implements Metastore {
  /** The servers that it may connect to. */
  readonly servers: readonly URL[];
  readonly #rpc: RpcClient;

  constructor(settings: MetastoreSettings) {
    this.servers = settings.servers;
    this.#rpc = new RpcClient(settings);
  }

  async getTable(name: TableName): Promise<MetastoreTable | null> {
    return (await this.#rpc.call(methods.getTable(name)))?.value ?? null;
  }

  async listPartitionNames(name: TableName): Promise<string[]> {
    return await this.#rpc.call(methods.listPartitionNames(name));
  }

  async getPartitions(
    name: TableName,
    partitionNames: readonly string[],
  ): Promise<MetastorePartition[]> {
    const partitions: MetastorePartition[] = [];
    for (const batch of splitIntoBatches(partitionNames)) {
      const fetched = await this.#rpc.call(methods.getPartitions(name, batch));
      partitions.push(...fetched.map(({ value }) => value));
    }
    return partitions;
  }

  async registerPartitions(
    name: TableName,
    partitions: readonly LoadedPartition[],
  ): Promise<number> {
    if (partitions.length === 0) return 0;
    const table = await this.#requireTable(name);
    let updated = 0;
    for (const batch of splitIntoBatches(partitions))
      updated += await this.#registerBatch(name, table, batch);
    return updated;
  }

  async dropPartitions(name: TableName, partitionNames: readonly string[]): Promise<void> {
    for (const batch of splitIntoBatches(partitionNames))
      await this.#rpc.call(methods.dropPartitions(name, batch));
  }

  async clearStatistics(name: TableName): Promise<void> {
    const { fields, value } = await this.#requireTable(name);
    if (!Object.keys(value.properties).some(isStatistic)) return;
    await this.#rpc.call(methods.alterTable(name, removeTableStatistics(fields)));
  }

  close(): void {
    this.#rpc.close();
  }

  async #registerBatch(
    name: TableName,
    table: Fetched<MetastoreTable>,
    batch: readonly LoadedPartition[],
  ): Promise<number> {
    const loaded = new Map(
      batch.map((each) => [formatPartitionName(table.value, each.values), each]),
    );
    const fetched = await this.#rpc.call(methods.getPartitions(name, [...loaded.keys()]));
    const existing = new Map(
      fetched.map(({ value, fields }) => [formatPartitionName(table.value, value.values), fields]),
    );
    const added = [];
    const altered = [];
    for (const [partitionName, partition] of loaded) {
      const old = existing.get(partitionName);
      if (old === undefined) added.push(buildPartition(table.fields, partition));
      else altered.push(buildPartition(table.fields, partition, old));
    }
    if (altered.length > 0) await this.#rpc.call(methods.alterPartitions(name, altered));
    if (added.length > 0) await this.#rpc.call(methods.addPartitions(name, added));
    return altered.length;
  }

  async #requireTable(name: TableName): Promise<Fetched<MetastoreTable>> {
    const table = await this.#rpc.call(methods.getTable(name));
    if (table !== null) return table;
    throw new LispingError(
      'LISPING_E_METASTORE',
      `The metastore no longer has the table ${name.database}.${name.table}`,
      {
        hint: 'Check whether the table was dropped or renamed during the run.',
      },
    );
  }
}

/**
 * Returns the name under which the metastore keeps a partition, such as `dt=2026-03-01/shop=a%2Fb`.
 */
function formatPartitionName(table: MetastoreTable, values: readonly string[]): string {
  return table.partitionColumns
    .map(
      ({ name }, index) =>
        `${escapePathName(name.toLowerCase())}=${escapePathName(values[index] ?? '')}`,
    )
    .join('/');
}

function* splitIntoBatches<T>(items: readonly T[]): Generator<readonly T[]> {
  for (let start = 0; start < items.length; start += BATCH_SIZE)
    yield items.slice(start, start + BATCH_SIZE);
}
