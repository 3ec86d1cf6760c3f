// Finds the names of appends that a Delta Lake table has let expire. With the property
// `delta.setTransactionRetentionDuration`, Spark leaves older `txn` actions out of its checkpoints
// (InMemoryLogReplay.scala in delta-io/delta). A late repetition of an append would then find its
// name free, and add its rows again.
//
// The commit that took a name still has it, until Spark deletes that commit too.
import { createWarning, type Warning } from '@lisping/core';
import { requestAll } from '@lisping/storage/io';
import { parseInterval } from '../metadata/durations.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import { readActions } from './actions.ts';
import { knowsAppendName } from './append-names.ts';
import { commitLocation, listLog, NO_VERSION, type Snapshot } from './log.ts';

const RETENTION = 'delta.setTransactionRetentionDuration';

/**
 * Returns the snapshot with the transactions of the commits that its checkpoint covers. It reads
 * nothing unless the table lets transactions expire.
 */
export async function recoverExpiredNames(
  files: ReadableFiles,
  snapshot: Snapshot,
): Promise<Snapshot> {
  const { root, metadata, checkpointVersion } = snapshot;
  const retention = metadata.configuration.get(RETENTION);
  if (!retention || checkpointVersion === NO_VERSION) return snapshot;
  const { commits } = await listLog(files, root);
  const covered = commits.filter((version) => version <= checkpointVersion);
  const recovered = await requestAll(covered, async (version) => {
    const actions = await readActions(files, commitLocation(root, version));
    return actions.flatMap(({ txn }) => (txn ? [[txn.appId, txn] as const] : []));
  });
  const hasAllCommits = covered.length === checkpointVersion + 1;
  // Nothing has expired in a table that is younger than its retention.
  const ageMs = Date.now() - Number(metadata.createdTime ?? 0);
  const isYoung = ageMs < (parseInterval(retention) ?? 0);
  return {
    ...snapshot,
    transactions: new Map([...recovered.flat(), ...snapshot.transactions]),
    mayLackTransactions: !hasAllCommits && !isYoung,
  };
}

/** Returns a stop if the table cannot tell whether it has had an append of this name. */
export function findExpiredNameStops(snapshot: Snapshot, name: string): Warning[] {
  if (snapshot.mayLackTransactions !== true || knowsAppendName(snapshot, name)) return [];
  const { root, metadata } = snapshot;
  const message = `Cannot tell whether the table ${root} already has the append "${name}": its property ${RETENTION} lets names expire after ${metadata.configuration.get(RETENTION)}, and its oldest commits are deleted`;
  return [createWarning('LISPING_W_APPEND_EXPIRED', message)];
}
