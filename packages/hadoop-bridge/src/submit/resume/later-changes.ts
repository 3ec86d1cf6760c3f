// Finds out what has become of the commit of a dead client. A restore or emptying the output undoes
// it. A later load or a compaction does not, even if it replaces all the commit's files.
import {
  hasReceipt,
  holdsData,
  listFiles,
  requestAll,
  type TableCommit,
} from '@lisping/storage/io';
import { settingsOfOutput, type Context } from '../context.ts';
import type { PlannedCommit, RunLog } from './run-log.ts';

/**
 * What a run has committed, by the name of the member, or by '' for its only output. The members of
 * `outputs()` count apart if they are lake tables, which commit one after the other. The value is
 * null for a directory or a Hive table.
 */
export type Commits = ReadonlyMap<string, TableCommit | null>;

/**
 * Returns the keys of the `commits` that have been undone, and whether it is certain that the
 * others have not.
 */
export async function findUndone(
  context: Context,
  log: RunLog,
  planned: PlannedCommit,
  commits: Commits,
): Promise<{ readonly undone: readonly string[]; readonly isCertain: boolean }> {
  const { record } = planned;
  if (record.kind !== 'lake tables') {
    const isUndone = await isDirectoryUndone(context, log, planned, record.location);
    return { undone: isUndone === true ? [''] : [], isCertain: isUndone !== 'unknown' };
  }
  const { isLakeCommitUndone } = await import('@lisping/storage/tables');
  const runIds = [log.start.runId, ...log.start.earlierRunIds];
  const undone: string[] = [];
  let isCertain = true;
  for (const [member, table] of Object.entries(record.tables)) {
    const commit = commits.get(member);
    if (!commit) continue;
    const isUndone = await isLakeCommitUndone(
      context.fileSystems,
      table,
      { ...commit, runIds },
      settingsOfOutput(context),
    );
    if (isUndone === true) undone.push(member);
    if (isUndone === 'unknown') isCertain = false;
  }
  return { undone, isCertain };
}

async function isDirectoryUndone(
  context: Context,
  log: RunLog,
  planned: PlannedCommit,
  location: string,
): Promise<boolean | 'unknown'> {
  const { fileSystems: files } = context;
  if ((await files.status(location)) === null) return true;
  // This call also waits for a running commit, during which the directory may seem empty.
  const keepsReceipt = await hasReceipt(
    files,
    location,
    log.start.runId,
    settingsOfOutput(context),
  );
  if (await isStillInOutput(context, planned)) return false;
  if (planned.parts.length > 0 && !(await listFiles(files, location)).some(holdsData)) return true;
  // Later loads keep the receipt. Without it, another tool has rewritten the directory, from its
  // rows or from older ones.
  return keepsReceipt || log.isDiscarded ? false : 'unknown';
}

/**
 * Returns true if a commit has added files, and it is certain that no later load has replaced any
 * of them.
 */
export async function isStillInOutput(
  context: Context,
  { record, parts }: PlannedCommit,
): Promise<boolean> {
  const { fileSystems: files } = context;
  if (parts.length === 0) return false;
  if (record.kind === 'lake tables') {
    const { matchCurrentFiles } = await import('@lisping/storage/tables');
    const isListed = await matchCurrentFiles(
      files,
      Object.values(record.tables),
      settingsOfOutput(context),
    );
    return parts.every(({ location }) => isListed(location));
  }
  const areSame = await requestAll(
    parts,
    async ({ location, version }) =>
      version !== undefined && (await files.status(location))?.version === version,
  );
  return !areSame.includes(false);
}
