// Decides what becomes of a failed run: it is kept, so that the same command resumes it, or it is
// deleted.
import { isLispingError, shellQuote, type ErrorCode } from '@lisping/core';
import { nullOnLispingError, splitOrigin } from '@lisping/storage/io';
import type { Context } from '../context.ts';
import { endRun, RETENTION_DAYS } from './clean-up.ts';
import type { Run } from './open-run.ts';
import { displacedError, RunLog } from './run-log.ts';
import { Workspace } from './workspace.ts';

/** The errors that are not worth resuming from, since the resumed run would fail again. */
const FINAL_ERRORS: readonly ErrorCode[] = [
  'LISPING_E_STOPPED',
  'LISPING_E_STRICT',
  'LISPING_E_ITERATIONS',
  'LISPING_E_EXPECTATION',
  'LISPING_E_LOOKUP',
  'LISPING_E_MERGE',
  'LISPING_E_INPUT_CHANGED',
  'LISPING_E_OUTPUT_DELETED',
  'LISPING_E_HDFS_MISSING',
  'LISPING_E_OTHER_PARTITION',
  'LISPING_E_TABLE_MISMATCH',
];

interface Failure {
  readonly error: unknown;
  /**
   * Whether this client follows an application that may still be running, in which case no file may
   * be deleted.
   */
  readonly mayRun: boolean;
  /** Whether the run has stopped because its last pass has left no counters. */
  readonly lacksCounters: boolean;
  /** Deletes the staged output, which for S3 is not in the workspace. */
  readonly abort: () => Promise<void>;
}

/**
 * Keeps the files of a failed run if that saves work, and otherwise deletes them. Returns the error
 * to report.
 */
export async function settleFailure(
  context: Context,
  run: Run,
  failure: Failure,
): Promise<unknown> {
  const { log } = run;
  const { error, mayRun, lacksCounters, abort } = failure;
  // A client that takes over moves files and kills applications, which causes misleading errors
  // here.
  if (await log.isDisplaced()) {
    await nullOnLispingError(deleteIfEnded(context, log));
    return displacedError();
  }
  const isPending = mayRun || lacksCounters;
  const isFinal = !isPending && isLispingError(error) && FINAL_ERRORS.includes(error.code);
  const hint = isFinal ? null : hintToResume(context, run, isPending);
  if (hint !== null)
    return isLispingError(error) ? error.replacing({ hint: `${error.hint}\n${hint}` }) : error;
  await nullOnLispingError(discard(context, log, abort));
  return error;
}

/**
 * Returns a hint on how to resume a run and how to delete its files, or null if the run has nothing
 * to resume. `isPending` says that a resumed run can adopt this client's application.
 */
export function hintToResume(
  { route }: Context,
  { log, workspace }: Run,
  isPending: boolean,
): string | null {
  const { pending, start } = log;
  const hasApplication = isPending || (pending !== undefined && pending.client !== log.client);
  if (log.state !== 'running' || !(hasApplication || log.finishedCount > 0)) return null;
  const flag = start.loading === undefined ? '' : ' with `--resume`';
  const when =
    hasApplication && pending !== undefined ? `, once ${pending.application} has ended` : '';
  const [, path] = splitOrigin(workspace.location);
  const words = [
    'lisping',
    'hdfs',
    'rm',
    '--recursive',
    path,
    '--namenode',
    route.nameNodes.join(),
  ];
  return `To continue the run, repeat the command${flag}. Its finished passes are kept for ${RETENTION_DAYS} days. To delete them sooner${when}:\n${words.map(shellQuote).join(' ')}`;
}

async function discard(context: Context, log: RunLog, abort: Failure['abort']): Promise<void> {
  if (log.state === 'running') await log.recordDiscarded();
  await abort();
  // A commit may take effect although it reports an error. The next client needs the log and the
  // receipt to find out.
  if (log.plannedCommit !== undefined) return await Workspace.delete(context, log.start);
  await endRun(context, log);
  await log.delete();
}

/**
 * Deletes the workspace if its new owner has already ended the run, since this client may have
 * created it again.
 */
async function deleteIfEnded(context: Context, { directory, start }: RunLog): Promise<void> {
  const current = await RunLog.read(context.fileSystems, directory);
  if (current?.start.runId !== start.runId) await Workspace.delete(context, start);
}
