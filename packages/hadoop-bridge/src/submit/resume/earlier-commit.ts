// Finds out whether an earlier client of the same command has committed before it died. If so, the
// submission reports that run's success, and runs nothing.
//
// This must come before the output is opened. After the commit, a run into a new directory would be
// refused, and an `--update` would be applied to its own result.
import { createWarning, LispingError, shellCommand, type Warning } from '@lisping/core';
import { unlessGone } from '@lisping/runtime/driver';
import {
  childOf,
  hasReceipt,
  splitOrigin,
  type CommitRecord,
  type TableCommit,
  type TableCommits,
} from '@lisping/storage/io';
import { settingsOfOutput, type Context } from '../context.ts';
import { findInputs } from '../preflight.ts';
import { findChangedSource, identifyCommand, identifyInputs, identifyLoad } from './identity.ts';
import { LOG_PREFIX } from './clean-up.ts';
import { findUndone, isStillInOutput, type Commits } from './later-changes.ts';
import { RunLog, type CommitOutcome, type PlannedCommit, type RunStart } from './run-log.ts';
import { Workspace } from './workspace.ts';

/** What the submission does: it reports the earlier run, or else runs the program. */
export type Decision =
  | { readonly kind: 'report'; readonly planned: PlannedCommit; readonly outcome: CommitOutcome }
  | {
      readonly kind: 'run';
      /** The members of `outputs()` that must not be committed again. */
      readonly committedMembers: readonly string[];
      readonly warnings: readonly Warning[];
      /** True if the earlier run has committed, and all of that has been undone since. */
      readonly isUndone?: boolean;
    };

const RUN = { kind: 'run', committedMembers: [], warnings: [] } as const;
const SECOND_CHANGE_HINT =
  'To make a further change, remove from the input what the interrupted run has applied, and pass `--no-resume`.';

/**
 * Decides whether the logged run has already done this submission's work. If that run has begun its
 * commit, this client takes it over, and completes or undoes the commit.
 */
export async function examineEarlierCommit(
  context: Context,
  log: RunLog | null,
): Promise<Decision> {
  if (log?.plannedCommit === undefined) return RUN;
  await log.takeOver();
  const { start, plannedCommit: planned } = log;
  const commits = await settleCommit(context, log, planned);
  const { resume, output, mode } = context.options;
  if (commits.size === 0 || resume === false) return RUN;
  const { undone, isCertain } = await findUndone(context, log, planned, commits);
  const committedMembers = [...commits.keys()].filter((member) => !undone.includes(member));
  if (committedMembers.length === 0) {
    context.onNote(
      `An interrupted run of this command had committed to ${output}, but that has been undone`,
    );
    return { ...RUN, isUndone: true };
  }
  // This note also explains a later error, such as a missing input or an existing output.
  const fact = `An interrupted run of this command has already committed to ${output}`;
  context.onNote(fact);

  // A table recognizes an append by its name, even if the input is gone.
  const finding = findInputs(context);
  const found = await (mode.kind === 'append' ? unlessGone(finding) : finding);
  if (found === null) return RUN;
  const changed = findChangedSource(
    start.inputs,
    await identifyInputs(context.fileSystems, found, start),
  );
  if (changed !== undefined) {
    // This may be the next scheduled run, or a retry after one more file has arrived. Only the user
    // can tell.
    const mayApplyTwice = start.readsOutput && mode.kind !== 'append';
    const warning = createWarning(
      'LISPING_W_ALREADY_COMMITTED',
      `${fact}. Since ${changed} has changed, this is a second change to the table`,
      `If this run is a retry, the table already has its change. ${SECOND_CHANGE_HINT}`,
    );
    return { ...RUN, warnings: mayApplyTwice ? [warning] : [] };
  }
  const outcome = undone.length === 0 ? log.outcome : undefined;
  if (!isIdempotent(context, start)) {
    if (!isCertain) throw uncertainError(fact);
    return outcome === undefined
      ? { ...RUN, committedMembers }
      : { kind: 'report', planned, outcome };
  }
  // Running again does no harm, so the earlier result counts only if it is complete and certainly
  // not stale.
  const hasSameClock = start.loading === undefined || resume === true;
  if (outcome === undefined || !hasSameClock) return RUN;
  return (await isStillInOutput(context, planned)) ? { kind: 'report', planned, outcome } : RUN;
}

function uncertainError(fact: string): LispingError {
  const message = `${fact}, but the output has been rewritten or restored since, and may or may not have that change`;
  return new LispingError('LISPING_E_OUTPUT_TAKEN', message, {
    hint: 'Look at the rows. If they have the change, nothing is left to do. Otherwise pass `--no-resume`, which applies it.',
  });
}

/** Returns the error of an append that has been undone in a way that has left its name taken. */
export function undoneAppendError(output: string): LispingError {
  const message = `An interrupted run of this command has appended to ${output}. Its rows have been deleted since, but the table still has its name`;
  return new LispingError('LISPING_E_OUTPUT_EXISTS', message, {
    hint: 'To load the rows again, pass a new name to `--append`.',
  });
}

/**
 * Returns a stop if another command has committed an update of the same table, with the same
 * parameters, and has not reported it. This submission may be its retry, with a program that was
 * deployed again. The other run is not taken over, since its own command may still be repeated.
 *
 * @throws `LISPING_E_LATER_FORMAT` or `LISPING_E_JOURNAL` if such a command's log is unreadable.
 */
export async function checkUnreportedUpdates(context: Context): Promise<Warning[]> {
  const { options, output, logs, fileSystems: files } = context;
  if (options.mode.kind !== 'update' || options.resume === false) return [];
  const own = LOG_PREFIX + identifyCommand(options, output);
  const prefix = LOG_PREFIX + identifyLoad(options, output);
  for (const { name } of (await files.list(logs)) ?? []) {
    if (name === own || !name.startsWith(prefix)) continue;
    const log = await RunLog.read(files, childOf(logs, name));
    if (log?.plannedCommit === undefined) continue;
    const commits = await findCommits(context, log, log.plannedCommit);
    if (commits.size === 0) continue;
    const { undone } = await findUndone(context, log, log.plannedCommit, commits);
    if (undone.length > 0) continue;
    const message = `An interrupted run with the same parameters has already updated ${options.output}. Since it had another program, path, flag or version of Lisping, this is a second change to the table`;
    const hint = `If this run is its retry, the table already has its change. ${SECOND_CHANGE_HINT} Once nothing will repeat the interrupted command, delete its files, so that later updates are not stopped: ${await forgetCommand(context, log)}.`;
    return [createWarning('LISPING_W_ALREADY_COMMITTED', message, hint)];
  }
  return [];
}

/** Returns the command that deletes the log and the workspace of a run that has committed. */
async function forgetCommand(context: Context, log: RunLog): Promise<string> {
  const nameNodes = context.route.nameNodes.join();
  const [, directory] = splitOrigin(log.directory);
  const workspace = await Workspace.find(context, log);
  if (workspace === null)
    return shellCommand`lisping hdfs rm --recursive ${directory} --namenode ${nameNodes}`;
  const [, files] = splitOrigin(workspace.location);
  return shellCommand`lisping hdfs rm --recursive ${directory} ${files} --namenode ${nameNodes}`;
}

/**
 * Returns true if a run replaces rows without reading them, so that doing it twice gives the same
 * output.
 */
export function isIdempotent({ options: { mode } }: Context, { readsOutput }: RunStart): boolean {
  return mode.kind !== 'create' && mode.kind !== 'append' && mode.kind !== 'update' && !readsOutput;
}

/** Finds what a commit that has begun has done, and logs its outcome if it is complete. */
async function settleCommit(
  context: Context,
  log: RunLog,
  planned: PlannedCommit,
): Promise<Commits> {
  // The earlier client may be alive, and about to move its staged files into the output.
  if (log.state === 'committing') await Workspace.delete(context, log.start);
  const commits = await findCommits(context, log, planned);
  const { record } = planned;
  const expected = record.kind === 'lake tables' ? Object.keys(record.tables).length : 1;
  if (log.outcome === undefined && commits.size === expected)
    await log.recordCommitted({
      ...(await completeCommit(context, record, commits)),
      warnings: [],
    });
  return commits;
}

/**
 * Returns the outcome of a commit whose files are all in place. A Hive table may still have to
 * register them.
 */
async function completeCommit(
  { fileSystems }: Context,
  record: CommitRecord,
  commits: Commits,
): Promise<TableCommits> {
  if (record.kind === 'directory') return {};
  if (record.kind === 'Hive table') {
    const { registerHiveCommit } = await import('@lisping/storage/tables');
    return { metastore: await registerHiveCommit(fileSystems, record) };
  }
  const commit = commits.get('');
  if (commit) return { commit };
  return {
    commits: Object.fromEntries(
      [...commits].flatMap(([member, each]) => (each ? [[member, each]] : [])),
    ),
  };
}

async function findCommits(
  context: Context,
  { start, outcome }: RunLog,
  { record }: PlannedCommit,
): Promise<Commits> {
  if (outcome !== undefined)
    return new Map(Object.entries(outcome.commits ?? { '': outcome.commit ?? null }));
  if (record.kind === 'lake tables') return await findLakeCommits(context, start, record);
  const isCommitted = await hasReceipt(
    context.fileSystems,
    record.location,
    start.runId,
    settingsOfOutput(context),
  );
  return new Map(isCommitted ? [['', null]] : []);
}

async function findLakeCommits(
  context: Context,
  { runId, earlierRunIds }: RunStart,
  { tables }: Extract<CommitRecord, { readonly kind: 'lake tables' }>,
): Promise<Commits> {
  const { findLakeCommit } = await import('@lisping/storage/tables');
  const runIds = [runId, ...earlierRunIds];
  const commits = new Map<string, TableCommit>();
  for (const [member, table] of Object.entries(tables)) {
    const commit = await findLakeCommit(
      context.fileSystems,
      table,
      runIds,
      settingsOfOutput(context),
    );
    if (commit !== null) commits.set(member, commit);
  }
  return commits;
}
