// Presents a catalog as a read-only file system, in which `table://NAME` is a file with the table's
// current metadata. A thread that resolves inputs can then reach the catalog as it reaches S3,
// through the main thread, and never holds its secrets. A Hive metastore has no such files, and is
// reached through `openMetastore`.
import { createHash } from 'node:crypto';
import { usageError, withOverrides } from '@lisping/core';
import {
  inputChangedError,
  TABLE_SCHEME,
  type FileSystem,
  type Metastore,
} from '@lisping/storage/io';
import { findUrlOfTable } from '../hive/table.ts';
import { createLocationCheck, type ClientSettings, type LocationCheck } from '../metadata/trust.ts';
import { restTable } from './catalog.ts';
import { RestClient } from './rest-client.ts';

const refuse = async (location: string): Promise<never> => {
  throw usageError(
    `Cannot use ${location} as a directory: it is a table in a catalog`,
    'Only `lisping run` and `lisping submit` write to tables.',
  );
};

const NO_DIRECTORIES = {
  list: async () => null,
  create: refuse,
  createExclusive: refuse,
  move: refuse,
  delete: refuse,
  deleteAtMostOnce: refuse,
  stage: refuse,
};

/**
 * Returns the file system of `table://`, for the Hive metastore or the Iceberg REST catalog that
 * the variables configure.
 *
 * @throws `LISPING_E_CONFIG` if they configure neither.
 */
export async function catalogFileSystem(settings: ClientSettings): Promise<FileSystem> {
  const { findMetastore } = await import('@lisping/storage/metastore');
  const metastore = findMetastore(settings.environment);
  if (metastore === null) return restFileSystem(settings);
  const checked = withLocationCheck(metastore, createLocationCheck(metastore.servers, settings));
  return {
    ...NO_DIRECTORIES,
    status: async () => null,
    read(file) {
      throw inputChangedError(file);
    },
    openMetastore: async () => checked,
    close: async () => metastore.close(),
  };
}

function withLocationCheck(metastore: Metastore, checkLocation: LocationCheck): Metastore {
  return withOverrides(metastore, {
    async getTable(name) {
      const table = await metastore.getTable(name);
      const url = table && findUrlOfTable(table);
      // A view has no location, and `lookUpTable` refuses it.
      if (url) checkLocation(`${TABLE_SCHEME}${name.database}.${name.table}`, url);
      return table;
    },
  });
}

function restFileSystem(settings: ClientSettings): FileSystem {
  const client = new RestClient(settings.environment);
  /**
   * The metadata that `status` has fetched, by its hash. `read` serves these bytes without another
   * request.
   */
  const contents = new Map<string, Buffer>();
  return {
    ...NO_DIRECTORIES,
    close: async () => client.close(),
    async status(location) {
      const metadata = await restTable(client, location, settings).load();
      if (metadata === null) return null;
      const bytes = Buffer.from(JSON.stringify(metadata));
      const version = createHash('sha256').update(bytes).digest('hex');
      contents.set(version, bytes);
      return { kind: 'file', size: bytes.length, version };
    },
    async *read(file, { start, length }) {
      const bytes = contents.get(file.version);
      if (bytes === undefined) throw inputChangedError(file);
      yield bytes.subarray(start, start + length);
    },
  };
}
