// Decides what becomes of the data of a failed run: it is kept for `--resume`, or deleted (ADR 70).
import { isLispingError, type ErrorCode } from '@lisping/core';
import { resumeHint, type ResumeCommands } from './open-run.ts';
import type { RunLog } from './run-log.ts';

/** The errors that are not worth resuming from: the resumed run would fail again, or be refused. */
const FINAL_ERRORS: readonly ErrorCode[] = [
  'LISPING_E_STRICT',
  'LISPING_E_ITERATIONS',
  'LISPING_E_EXPECTATION',
  'LISPING_E_LOOKUP',
  'LISPING_E_MERGE',
  'LISPING_E_INPUT_CHANGED',
  'LISPING_E_OTHER_PARTITION',
  'LISPING_E_TABLE_MISMATCH',
];

const KEPT_NOTE =
  'The finished passes were kept. If you change the program or its input, delete them and start again.';

/** The directory of a run, while this client owns it. */
export interface OwnedRun {
  readonly log: RunLog;
  readonly commands: ResumeCommands;
}

/** A run that has failed. */
interface Failure {
  readonly error: unknown;
  /** The run's directory, or null if it has none because Hadoop commits the output in place. */
  readonly run: OwnedRun | null;
  /** Whether an application may still be running, in which case no file may be deleted. */
  readonly mayRun: boolean;
  /** Deletes everything that the run has written. */
  readonly abort: () => Promise<void>;
}

interface Settled {
  /** The error to report. */
  readonly error: unknown;
  /** The run's directory, or null if it was deleted or another client has taken it over. */
  readonly run: OwnedRun | null;
}

/** Keeps the data of a failed run if that saves work, and otherwise deletes it. */
export async function keepOrAbort(failure: Failure): Promise<Settled> {
  const { error, run, mayRun, abort } = failure;
  if (run !== null && (await run.log.ownership()) === 'lost') return { error, run: null };
  const hint = isWorthResuming(failure) ? hintToResume(run, mayRun) : null;
  if (hint !== null) return { error: withResumeHint(error, hint), run };
  if (mayRun) return { error, run };
  await abort();
  return { error, run: null };
}

/** Returns a hint on how to resume a run and how to delete its data, or null if the run has no data to keep. */
export function hintToResume(run: OwnedRun | null, mayRun: boolean): string | null {
  if (run === null || run.log.isPublishing) return null;
  const { log, commands } = run;
  const hasData = mayRun || log.isResumed || log.finishedCount > 0;
  return hasData ? resumeHint(log, commands) : null;
}

function isWorthResuming({ error, run, mayRun }: Failure): boolean {
  if (mayRun) return true;
  // Always keep a resumed run. It may fail early, for example under a newly added `strict`, before it has
  // adopted the earlier client's application, which may still be running.
  if (run?.log.isResumed === true) return true;
  return !isLispingError(error) || !FINAL_ERRORS.includes(error.code);
}

function withResumeHint(error: unknown, hint: string): unknown {
  if (!isLispingError(error)) return error;
  const isOfProgram = error.exit === 1;
  const lines = [error.hint, ...(isOfProgram ? [KEPT_NOTE] : []), hint];
  return error.replacing({ hint: lines.join('\n') });
}
