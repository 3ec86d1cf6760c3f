// Decides what becomes of the data of a failed run: it is kept for `--resume`, or deleted (ADR 70).
import { isLispingError, type ErrorCode } from '@lisping/core';
import { resumeHint, type ResumeCommands } from './open-run.ts';
import type { RunLog } from './run-log.ts';

/** A run that fails with one of these would fail again, or be refused, if it were resumed. */
const FINAL_ERRORS: readonly ErrorCode[] = [
  'LISPING_E_STRICT',
  'LISPING_E_ITERATIONS',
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
  /** Null if Hadoop commits the output in place, so that the run has no directory. */
  readonly run: OwnedRun | null;
  /** An application may still be running, so no file may be deleted. */
  readonly mayRun: boolean;
  /** Deletes everything that the run has written. */
  readonly abort: () => Promise<void>;
}

interface Settled {
  /** The error to report. */
  readonly error: unknown;
  /** Null if the directory was deleted, or another client has taken it over. */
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

/** Says how to resume a run and how to delete its data. Returns null if it has no data to keep. */
export function hintToResume(run: OwnedRun | null, mayRun: boolean): string | null {
  if (run === null || run.log.isPublishing) return null;
  const { log, commands } = run;
  const hasData = mayRun || log.isResumed || log.finishedCount > 0;
  return hasData ? resumeHint(log, commands) : null;
}

function isWorthResuming({ error, run, mayRun }: Failure): boolean {
  if (mayRun) return true;
  // A resumed run may fail at once, as under a new `strict`, before it has adopted its application.
  if (run?.log.isResumed === true) return true;
  return !isLispingError(error) || !FINAL_ERRORS.includes(error.code);
}

function withResumeHint(error: unknown, hint: string): unknown {
  if (!isLispingError(error)) return error;
  const isOfProgram = error.exit === 1;
  const lines = [error.hint, ...(isOfProgram ? [KEPT_NOTE] : []), hint];
  return error.replacing({ hint: lines.join('\n') });
}
