// Checks the write permission of a directory before a job is submitted. This operation
// is not part of the Hdfs interface: only the preflight needs it, and old clusters lack it.
import { createClient, type Client } from './http/client.ts';
import { HdfsFailure } from './failure.ts';
import { readOperation } from './operations/metadata.ts';
import type { HdfsOptions } from './options.ts';

/** Whether the user can create entries in a directory. `unknown` if the server does not say. */
export type Access = 'allowed' | 'missing' | 'unknown' | HdfsFailure;

export interface WriteProbe extends Disposable {
  /** Returns a permission error instead of throwing it. */
  accessTo(path: string): Promise<Access>;
}

export function createWriteProbe(options: HdfsOptions): WriteProbe {
  const client = createClient(options);
  return {
    accessTo: (path) => accessTo(client, path),
    [Symbol.dispose]: () => client.transport.close(),
  };
}

async function accessTo(client: Client, path: string): Promise<Access> {
  const operation = readOperation('CHECKACCESS', path, { fsaction: '-wx' });
  try {
    await client.request(operation, () => undefined);
    return 'allowed';
  } catch (error) {
    if (!(error instanceof HdfsFailure) || error.retryAction !== 'fail') throw error;
    if (error.code === 'LISPING_E_HDFS_DENIED') return error;
    return error.code === 'LISPING_E_HDFS_MISSING' ? 'missing' : 'unknown';
  }
}
