// Checks the quota and write permission of a directory before a job is submitted. These operations
// are not part of the Hdfs interface: only the preflight needs them, and old clusters lack them.
import { parseJson } from '@lisping/core';
import * as v from 'valibot';
import { createClient, type Client } from './http/client.ts';
import { HdfsFailure } from './failure.ts';
import type { HdfsOptions } from './options.ts';

/** The remaining quota. A field is null if that quota is not set. */
interface Quota {
  readonly names: number | null;
  /** Includes replication. */
  readonly bytes: number | null;
}

/** Whether the user can create entries in a directory. `unknown` if the server does not say. */
export type Access = 'allowed' | 'missing' | 'unknown' | HdfsFailure;

export interface WriteProbe {
  /** Null if the directory does not exist or the server does not report quotas. */
  quotaOf(path: string): Promise<Quota | null>;
  /** Returns a permission error instead of throwing it. */
  accessTo(path: string): Promise<Access>;
  close(): void;
}

export function createWriteProbe(options: HdfsOptions): WriteProbe {
  const client = createClient(options);
  return {
    quotaOf: (path) => quotaOf(client, path),
    accessTo: (path) => accessTo(client, path),
    close: () => client.transport.close(),
  };
}

async function accessTo(client: Client, path: string): Promise<Access> {
  const parameters = { fsaction: '-wx' };
  try {
    const operation = { method: 'GET', op: 'CHECKACCESS', path, parameters } as const;
    await client.request({ ...operation, idempotent: true }, () => undefined);
    return 'allowed';
  } catch (error) {
    if (!(error instanceof HdfsFailure) || error.retryAction !== 'fail') throw error;
    if (error.code === 'LISPING_E_HDFS_DENIED') return error;
    return error.code === 'LISPING_E_HDFS_MISSING' ? 'missing' : 'unknown';
  }
}

async function quotaOf(client: Client, path: string): Promise<Quota | null> {
  try {
    const operation = { method: 'GET', op: 'GETQUOTAUSAGE', path, idempotent: true } as const;
    const parsed = await client.request(operation, ({ text }) =>
      v.safeParse(QUOTA_RESPONSE, parseJson(text)),
    );
    if (!parsed.success) return null;
    const { quota, fileAndDirectoryCount, spaceQuota, spaceConsumed } = parsed.output.QuotaUsage;
    return {
      names: quota < 0 ? null : quota - fileAndDirectoryCount,
      bytes: spaceQuota < 0 ? null : spaceQuota - spaceConsumed,
    };
  } catch (error) {
    if (error instanceof HdfsFailure && error.retryAction === 'fail') return null;
    throw error;
  }
}

const QUOTA_RESPONSE = v.object({
  QuotaUsage: v.object({
    quota: v.number(),
    fileAndDirectoryCount: v.number(),
    spaceQuota: v.number(),
    spaceConsumed: v.number(),
  }),
});
