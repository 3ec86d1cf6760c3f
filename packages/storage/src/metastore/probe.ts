// Tests for `lisping doctor` whether the metastore answers.
import { plural } from '@lisping/core';
import { listDatabases } from './methods.ts';
import { RpcClient } from './rpc.ts';
import { findSettings, type Environment } from './settings.ts';

/** Short, because the doctor is run interactively. */
const TIMEOUT_MS = 15_000;

/**
 * Logs in and makes one call. Describes the result, or returns null if no metastore is configured.
 */
export async function probeMetastore(environment: Environment): Promise<string | null> {
  const settings = findSettings(environment);
  if (settings === null) return null;
  const { login, timeoutMs } = settings;
  const rpc = new RpcClient({ ...settings, timeoutMs: Math.min(timeoutMs, TIMEOUT_MS) });
  try {
    const databases = await rpc.call(listDatabases());
    const identity = login.kind === 'kerberos' ? 'with Kerberos' : `as ${login.user}`;
    return `${rpc.server?.href} ${identity}, ${plural(databases.length, 'database')}`;
  } finally {
    rpc.close();
  }
}
