// Finds out whether an earlier client of the same command has committed before it died. If so, the submission reports
// that run's success, and runs nothing.
//
// This must come before the output is opened. After the commit, a run into a new directory would be refused, and an
// `--update` would be applied to its own result.
import { createWarning, type Warning } from '@lisping/core';
import { hasReceipt, requestAll, type CommitRecord, type TableCommit } from '@lisping/io';
import { settingsOfOutput, type Context } from '../context.ts';
import { findInputs } from '../preflight.ts';
import { findChangedSource, identifyInputs } from './identity.ts';
import type { CommitOutcome, PlannedCommit, RunLog, RunStart } from './run-log.ts';
import { Workspace } from './workspace.ts';

/** How much of its output a run has committed. */
type Progress =
  | { readonly kind: 'nothing' }
  /** The members of `outputs()` are lake tables, which commit one after the other. */
  | { readonly kind: 'some members'; readonly members: readonly string[] }
  | { readonly kind: 'all'; readonly planned: PlannedCommit; readonly outcome: CommitOutcome };

/** What the submission does: it reports the earlier run, or else runs the program. */
export type Decision =
  | { readonly kind: 'report'; readonly planned: PlannedCommit; readonly outcome: CommitOutcome }
  | {
      readonly kind: 'run';
      /** The members of `outputs()` that must not be committed again. */
      readonly committedMembers: readonly string[];
      readonly warnings: readonly Warning[];
    };

const RUN = { kind: 'run', committedMembers: [], warnings: [] } as const;
const NOTHING: Progress = { kind: 'nothing' };

/**
 * Decides whether the logged run has already done this submission's work. If that run has begun its commit, this client
 * takes it over, and completes or undoes the commit.
 */
export async function examineEarlierCommit(
  context: Context,
  log: RunLog | null,
): Promise<Decision> {
  if (log?.plannedCommit === undefined) return RUN;
  await log.takeOver();
  const progress = await settleCommit(context, log, log.plannedCommit);
  const { resume, output, mode } = context.options;
  if (progress.kind === 'nothing' || resume === false) return RUN;
  // This note also explains a later error, such as a missing input or an existing output.
  const fact = `An interrupted run of this command has already committed to ${output}`;
  context.onNote(fact);

  const { start } = log;
  const inputs = await identifyInputs(context.fileSystems, await findInputs(context), start);
  const changed = findChangedSource(start.inputs, inputs);
  if (changed !== undefined) {
    // This may be the next scheduled run, or a retry after one more file has arrived. Only the user can tell.
    const mayApplyTwice = start.readsOutput && mode.kind !== 'append';
    const warning = createWarning(
      'LISPING_W_ALREADY_COMMITTED',
      `${fact}. Since ${changed} has changed, this is a second change to the table`,
    );
    return { ...RUN, warnings: mayApplyTwice ? [warning] : [] };
  }
  if (!isIdempotent(context, start)) {
    if (progress.kind === 'some members') return { ...RUN, committedMembers: progress.members };
    return { ...progress, kind: 'report' };
  }
  // Running again does no harm, so the earlier result counts only if it is complete and certainly not stale.
  const hasSameClock = start.loading === undefined || resume === true;
  if (progress.kind === 'some members' || !hasSameClock) return RUN;
  const isCurrent = await isStillInOutput(context, progress.planned);
  return isCurrent ? { ...progress, kind: 'report' } : RUN;
}

/** Returns true if a run replaces rows without reading them, so that doing it twice gives the same output. */
export function isIdempotent({ options: { mode } }: Context, { readsOutput }: RunStart): boolean {
  return mode.kind !== 'create' && mode.kind !== 'append' && mode.kind !== 'update' && !readsOutput;
}

/** Finds the outcome of a commit that has begun, and logs a success. */
async function settleCommit(
  context: Context,
  log: RunLog,
  planned: PlannedCommit,
): Promise<Progress> {
  const { start, outcome } = log;
  if (outcome !== undefined) {
    const roots = await requestAll(start.roots, (root) => context.fileSystems.status(root));
    const isDeleted = roots.includes(null);
    return isDeleted ? NOTHING : { kind: 'all', planned, outcome };
  }
  // The earlier client may be alive, and about to move its staged files into the output.
  if (log.state === 'committing') await Workspace.delete(context, start);
  const progress = await examineOutput(context, start, planned);
  if (progress.kind === 'all') await log.recordCommitted(progress.outcome);
  return progress;
}

async function examineOutput(
  context: Context,
  start: RunStart,
  planned: PlannedCommit,
): Promise<Progress> {
  const { fileSystems: files } = context;
  const { record } = planned;
  const committed = (outcome: Omit<CommitOutcome, 'warnings'>): Progress => ({
    kind: 'all',
    planned,
    outcome: { ...outcome, warnings: [] },
  });
  if (record.kind === 'lake tables') {
    const commits = await findLakeCommits(context, start, record);
    const members = Object.keys(commits);
    if (members.length === 0) return NOTHING;
    if (members.length < Object.keys(record.tables).length)
      return { kind: 'some members', members };
    return committed('' in commits ? { commit: commits[''] } : { commits });
  }
  if (!(await hasReceipt(files, record.location, start.runId, settingsOfOutput(context))))
    return NOTHING;
  if (record.kind === 'directory') return committed({});
  const { registerHiveCommit } = await import('@lisping/tables');
  return committed({ metastore: await registerHiveCommit(files, record) });
}

/** Returns the commits of a run by the names of their members. */
async function findLakeCommits(
  context: Context,
  { runId, earlierRunIds }: RunStart,
  { tables }: Extract<CommitRecord, { readonly kind: 'lake tables' }>,
): Promise<Record<string, TableCommit>> {
  const { findLakeCommit } = await import('@lisping/tables');
  const runIds = [runId, ...earlierRunIds];
  const commits: Record<string, TableCommit> = {};
  for (const [member, table] of Object.entries(tables)) {
    const commit = await findLakeCommit(
      context.fileSystems,
      table,
      runIds,
      settingsOfOutput(context),
    );
    if (commit !== null) commits[member] = commit;
  }
  return commits;
}

/** Returns true if a commit has added files, and it is certain that no later load has replaced any of them. */
async function isStillInOutput(
  context: Context,
  { record, parts }: PlannedCommit,
): Promise<boolean> {
  const { fileSystems: files } = context;
  if (parts.length === 0) return false;
  if (record.kind === 'lake tables') {
    const { matchCurrentFiles } = await import('@lisping/tables');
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
