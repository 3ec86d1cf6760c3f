// The directory in HDFS that holds the files of a submitted job. It is the same on both routes.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Hdfs } from '@lisping/storage/hdfs';
import { jobIdOf } from '../yarn/mapreduce-job.ts';
import type { ClusterConfig } from './cluster-config.ts';

/** The staging directory of one application. */
export function stagingDirectory(
  cluster: ClusterConfig,
  user: string,
  application: string,
): string {
  return `${userStagingDirectory(cluster, user)}/${jobIdOf(application)}`;
}

/** The directory that contains a user's staging directories. */
export function userStagingDirectory({ staging }: ClusterConfig, user: string): string {
  return `${staging}/${user}/.staging`;
}

/**
 * The delay between deletions of a staging directory. YARN reports a container as exited once its
 * shell has exited, but the JVM's last writes can still arrive.
 */
const QUIET_MS = 500;
const DELETE_ATTEMPTS = 10;

/** Deletes a directory repeatedly until it stops reappearing. */
export async function deleteUntilGone(hdfs: Hdfs, directory: string): Promise<void> {
  for (let attempt = 0; attempt < DELETE_ATTEMPTS; attempt++) {
    if (!(await hdfs.delete(directory, { recursive: true }).catch(() => false))) return;
    await sleep(QUIET_MS);
  }
}
