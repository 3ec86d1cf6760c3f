// The doctor's HDFS checks: NameNode reachability, write permission and a DataNode round trip.
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { isLispingError, LispingError, shellCommand, type InputFile } from '@lisping/core';
import {
  childOf,
  exists,
  parentOf,
  webHdfs,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/storage/hdfs';
import type { Finding } from './check.ts';
import { withPeers, type Peer } from './peers.ts';

const PROBE_BYTES = 64 * 1024;

/** Checks that an active NameNode responds, and reports the state of its peers. */
export async function checkNameNode(options: HdfsOptions): Promise<Finding> {
  const { nameNodes } = options;
  const hdfs = webHdfs(options);
  try {
    await hdfs.status('/');
  } finally {
    await hdfs.close();
  }
  if (nameNodes.length === 1) return `Connected to ${nameNodes[0]}`;
  const all = await Promise.all(nameNodes.map((url) => nameNodeState(url, options)));
  const active = all.find(({ state }) => state === 'active');
  const peers = all.filter((each) => each !== active);
  return withPeers(`Connected to ${active?.url ?? 'the nameservice'}`, peers);
}

async function nameNodeState(url: string, options: HdfsOptions): Promise<Peer> {
  const retry = { ...options.retry, unavailableTimeoutMs: 0, maxAttempts: 1 };
  const hdfs = webHdfs({ ...options, nameNodes: [url], retry });
  try {
    await hdfs.status('/');
    return { url, state: 'active' };
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return { url, state: error.code === 'LISPING_E_HDFS_STANDBY' ? 'standby' : null };
  } finally {
    await hdfs.close();
  }
}

/** Creates and removes a directory in `directory`, or in its nearest existing ancestor. */
export async function checkWritable(hdfs: Hdfs, directory: string): Promise<void> {
  let existing = directory;
  while (existing !== '/' && !(await exists(hdfs, existing))) existing = parentOf(existing);
  const probe = childOf(existing, `.lisping-doctor-${randomBytes(4).toString('hex')}`);
  try {
    await hdfs.mkdirs(probe);
  } catch (error) {
    throw isLispingError(error) && error.code === 'LISPING_E_HDFS_DENIED'
      ? denied(error, directory, existing)
      : error;
  }
  await hdfs.delete(probe);
}

/**
 * Adds a hint to a permission error if `directory` does not exist. A new user often has no home
 * directory and no permission to create one.
 */
function denied(error: LispingError, directory: string, existing: string): LispingError {
  const hint =
    existing === directory
      ? undefined
      : `${directory} does not exist and you cannot create it. Ask an administrator to run ${shellCommand`hdfs dfs -mkdir -p ${directory}; hdfs dfs -chown USER ${directory}`}.`;
  return new LispingError(error.code, error.message, { hint: hint ?? error.hint, cause: error });
}

/** Writes a file, reads it back, and reports which DataNodes stored it. */
export async function checkDataNode(hdfs: Hdfs, directory: string): Promise<string> {
  const path = childOf(directory, `probe-${randomBytes(4).toString('hex')}`);
  const sent = randomBytes(PROBE_BYTES);
  await hdfs.create(path, sent);
  try {
    if (!sent.equals(await buffer(hdfs.open(path)))) {
      throw new LispingError(
        'LISPING_E_HDFS_BAD_RESPONSE',
        `The test file ${path} was corrupt when read back`,
        {
          hint: 'Check for a proxy that modifies traffic between this machine and the DataNode.',
        },
      );
    }
    const hosts = (await hdfs.blockLocations(path)).flatMap((block) => block.hosts);
    return `Wrote 64 KiB to ${[...new Set(hosts)].join(', ')} and read it back`;
  } finally {
    await hdfs.delete(path);
  }
}

/** Reads one byte of the first non-empty file, because listing does not prove read permission. */
export async function checkReadable(hdfs: Hdfs, files: readonly InputFile[]): Promise<void> {
  const file = files.find(({ size }) => size > 0);
  if (file === undefined) return;
  for await (const chunk of hdfs.open(file.path, { length: 1 })) if (chunk.length > 0) return;
}
