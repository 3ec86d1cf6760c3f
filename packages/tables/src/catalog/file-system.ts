// Presents a catalog as a read-only file system, in which `table://NAME` is a file with the table's current metadata.
// A thread that resolves inputs can then reach the catalog as it reaches S3, through the main thread, and never holds
// its secrets.
import { createHash } from 'node:crypto';
import { LispingError } from '@lisping/core';
import { inputChangedError, type FileSystem } from '@lisping/io';
import type { Variables } from './authorization.ts';
import { restTable } from './catalog.ts';
import { RestClient } from './rest-client.ts';

/** @throws `LISPING_E_CONFIG` if the variables name no catalog. */
export function catalogFileSystem(environment: Variables): FileSystem {
  const client = new RestClient(environment);
  /** The metadata that `status` has fetched, by its hash. `read` serves these bytes without another request. */
  const contents = new Map<string, Buffer>();
  const refuse = async (location: string): Promise<never> => {
    throw new LispingError(
      'LISPING_E_USAGE',
      `Cannot use ${location} as a directory: it is a table in a catalog`,
      {
        hint: 'Only `lisping run` and `lisping submit` write to tables.',
      },
    );
  };
  return {
    async status(location) {
      const metadata = await restTable(client, location).load();
      if (metadata === null) return null;
      const bytes = Buffer.from(JSON.stringify(metadata));
      const version = createHash('sha256').update(bytes).digest('hex');
      contents.set(version, bytes);
      return { kind: 'file', size: bytes.length, version };
    },
    list: async () => null,
    async *read(file, { start, length }) {
      const bytes = contents.get(file.version);
      if (bytes === undefined) throw inputChangedError(file);
      yield bytes.subarray(start, start + length);
    },
    create: refuse,
    createExclusive: refuse,
    move: refuse,
    delete: refuse,
    deleteAtMostOnce: refuse,
    stage: refuse,
  };
}
