// Watches for the events that stop a command early: signals, and write errors on stdout.
import { isatty } from 'node:tty';
import { errorCode, LispingError } from '@lisping/core';

/** `interrupt` is SIGINT, SIGTERM or a failed write to stdout. `hangup` is a closed terminal. */
export type StopReason = 'interrupt' | 'hangup';

interface SignalState {
  /** Resolves to the first write error on stdout, or to null if all writes so far succeeded. */
  readonly stdoutError: () => Promise<LispingError | null>;
  readonly hungUp: () => boolean;
}

const DUPLICATE_SIGNAL_MS = 200;
const ignore = (): void => undefined;

/** Installs the process-wide listeners. A second SIGINT or SIGTERM kills the process at once. */
export function watchSignals(onStop: (reason: StopReason) => void): SignalState {
  // Accessing process.stdin would make an inherited pipe non-blocking, so test the descriptors.
  const hasTerminal = [0, 1, 2].some(isatty);
  let stdoutError: LispingError | null = null;
  let hungUp = false;

  process.once('SIGINT', () => onStop('interrupt'));
  // `timeout` signals both the process and its group. Do not count that as a second signal.
  process.on('SIGTERM', ignore);
  process.once('SIGTERM', () => {
    setTimeout(() => process.off('SIGTERM', ignore), DUPLICATE_SIGNAL_MS).unref();
    onStop('interrupt');
  });
  process.on('SIGHUP', () => {
    // Node resets the ignored SIGHUP that nohup sets up. Without a terminal, assume nohup.
    if (!hasTerminal) return;
    hungUp = true;
    onStop('hangup');
  });
  // Loading oclif installs a listener that rethrows everything except EPIPE.
  process.stdout.removeAllListeners('error');
  process.stdout.on('error', (error: Error) => {
    stdoutError ??= toStdoutError(error);
    if (stdoutError !== null) onStop('interrupt');
  });
  // There is nowhere to report an error on stderr.
  process.stderr.on('error', ignore);

  return {
    // A stream emits 'error' only after the failed write's callback, so wait one turn.
    stdoutError: () => new Promise((resolve) => setImmediate(() => resolve(stdoutError))),
    hungUp: () => hungUp,
  };
}

/** Classifies a write error on stdout. Returns null for EPIPE, which is normal under `| head`. */
export function toStdoutError(error: Error): LispingError | null {
  const code = errorCode(error);
  if (code === 'EPIPE') return null;
  const hint = 'Redirect stdout to a writable file on a disk with free space, then try again.';
  return code === 'ENOSPC' || code === 'EDQUOT'
    ? new LispingError('LISPING_E_DISK_FULL', 'Cannot write to stdout: no space left', { hint })
    : new LispingError('LISPING_E_OUTPUT_WRITE', `Cannot write to stdout (${code})`, { hint });
}
