// Tells the metastore about files that are already committed. Registering them twice has the same
// result.
import { isLispingError, LispingError } from '@lisping/core';
import {
  childOf,
  requestAll,
  type MetastoreChanges,
  type PartitionDirectory,
  type Registration,
} from '@lisping/storage/io';
import { parsePartitionValues } from '../partition-names.ts';
import { findLocation } from '../spark.ts';
import type { OpenTable } from './open.ts';

const STATISTIC = /^(numRows$|COLUMN_STATS_ACCURATE$|spark\.sql\.statistics\.)/;

/** @throws `LISPING_E_OUTPUT_WRITE` */
export async function register(
  open: OpenTable,
  registration: Registration,
): Promise<MetastoreChanges> {
  try {
    return await changeMetastore(open, registration);
  } catch (cause) {
    if (!isLispingError(cause)) throw cause;
    const message = `The files of ${open.table.location} are committed, but not registered in the metastore: ${cause.message}`;
    throw new LispingError('LISPING_E_OUTPUT_WRITE', message, {
      hint: 'Run the same command again, which is safe. Until then, queries may miss new partitions, or answer from old statistics.',
      cause,
    });
  }
}

/** Registers the commit of an earlier run, without the partitions that a later load has removed. */
export async function registerEarlier(
  open: OpenTable,
  registration: Registration,
): Promise<MetastoreChanges> {
  const written = await filterExisting(open, registration.written);
  return await register(open, { ...registration, written });
}

async function changeMetastore(
  open: OpenTable,
  { written, emptied }: Registration,
): Promise<MetastoreChanges> {
  const { metastore, table } = open;
  const { properties } = table.definition;
  const loaded = written.map(({ name, directory }) => ({
    values: parsePartitionValues(name),
    location: childOf(findLocation(table.definition), directory),
  }));
  const updated = loaded.length > 0 ? await metastore.registerPartitions(table.name, loaded) : 0;

  // Another run may have filled a directory again. But two names for one written directory would
  // repeat its rows.
  const directories = new Set(written.map(({ directory }) => directory));
  const others = emptied.filter(({ directory }) => !directories.has(directory));
  const refilled = new Set(await filterExisting(open, others));
  const dropped = emptied.filter((each) => !refilled.has(each)).map(({ name }) => name);
  if (dropped.length > 0) await metastore.dropPartitions(table.name, dropped);

  // Spark and Impala also keep totals for a table with partitions.
  const hasTotals = Object.keys(properties).some((key) => STATISTIC.test(key));
  if (table.partitionColumns.length === 0 || hasTotals) await metastore.clearStatistics(table.name);
  const registered = loaded.length - updated;
  return { registered, updated, dropped: dropped.length, isOfEarlierRun: false };
}

/** Returns the partitions whose directories exist. */
async function filterExisting(
  { files, table }: OpenTable,
  partitions: readonly PartitionDirectory[],
): Promise<PartitionDirectory[]> {
  const statuses = await requestAll(partitions, ({ directory }) =>
    files.status(childOf(table.root, directory)),
  );
  return partitions.filter((_, at) => statuses[at] !== null);
}
